# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands in messages run as they are printed. The hosts are this machine, which has no cluster."""

from __future__ import annotations

import json
import os
import re
import shlex
import subprocess
import sys
from pathlib import Path

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.commands import completed, is_ours
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.invocation import invocation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.layout import fitted
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.progress import Text
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.registry import PROCEDURES, refused_words

from builders.ansible_programs import COLLECTIONS
from builders.named_commands import ROOT, messages
from builders.terminal_runs import run

SECRET = "hunter2"
SITE, REBOOT, REPAIR = (f"ansible-playbook quorum.kubeadm.{name}" for name in ("site", "reboot", "repair"))


def printed(text, playbook="reboot", searched=("/far/collections",), **arguments):
    given = {"args": (f"quorum.kubeadm.{playbook}",), "inventory": ("/mine",), "forks": 20, **arguments}
    started = invocation(given, {"forks": 20}, Path("/far/collections"), searched)
    whole = completed(text, started)
    assert completed(whole, started) == whole and SECRET not in whole
    return whole


@pytest.mark.parametrize(
    ("arguments", "options"),
    [
        ({"inventory": ("/my own", "cp1,")}, "-i '/my own' -i cp1,"),
        ({"inventory": (), "remote_user": "ops", "become": True, "forks": 50}, "-u ops -f 50 --become"),
        ({"vault_ids": ("prod@prompt",), "ssh_common_args": "-J bastion"}, "-i /mine --vault-id prod@prompt '--ssh-common-args=-J bastion'"),
        ({"vault_password_files": ("/dev/fd/63",)}, "-i /mine --ask-vault-pass"),
        ({"subset": "w1", "check": True, "tags": ("all",), "extra_vars": ("reboot_all=yes procedure_takeover=yes",)}, "-i /mine"),
        ({"extra_vars": (f"ansible_become_password={SECRET} ansible_user=ops",)}, "-i /mine --ask-become-pass -e ansible_user=ops"),
        ({"extra_vars": (f"ansible_become_password={SECRET}",), "become_password_file": "/sudo"}, "-i /mine --become-password-file /sudo"),
        ({"extra_vars": (json.dumps({"ansible_password": SECRET, "cluster_measure": False}),)}, """-i /mine --ask-pass -e '{"cluster_measure": false}'"""),
    ],
)
def test_another_playbook_gets_the_options_that_it_needs(arguments, options):
    assert printed(f"run `{SITE}` first", **arguments) == f"run `{SITE} {options}` first"


@pytest.mark.parametrize(
    ("given", "name"),
    [
        (f"vault_key={SECRET}", "-e vault_key"),
        (f"cluster_statistics_password={SECRET}", "-e cluster_statistics_password"),
        (f"cluster_repository_url=https://ops:{SECRET}@mirror/", "-e cluster_repository_url"),
        (json.dumps({"cluster_kubeadm_config": {"extraEnvs": [{"value": SECRET}]}}), "-e cluster_kubeadm_config"),
        (f"ansible_ssh_common_args='-o ProxyCommand=\"sshpass -p {SECRET}\"'", "-e ansible_ssh_common_args"),
        (f"ansible_user={{{{ {SECRET} }}}}", "other -e options"),
        ("@/dev/fd/63", "-e @FILE"),
        (f"cluster_repository_url=https://mirror/{SECRET}/", "-e cluster_repository_url"),
        (f"ansible_ssh_common_args='-o ProxyCommand=\"ncat --proxy-auth me:{SECRET}\"'", "-e ansible_ssh_common_args"),
        ("ansible_user={{lookup('env','USER')}}", "other -e options"),
    ],
)
def test_what_may_be_a_secret_is_only_named(given, name):
    assert printed(f"run `{SITE}`.", extra_vars=(given,)) == f"run `{SITE} -i /mine` (add your {name})."
    assert printed(f"  next  {SITE}", extra_vars=(given,)) == f"  next  {SITE} -i /mine # add your {name}"


def test_a_file_is_passed_on_unless_it_chooses_what_a_run_does(tmp_path):
    (tmp_path / "login.yml").write_text("ansible_password: !vault x\n")
    (tmp_path / "all.yml").write_text("reboot_all: true\n")
    given = {"extra_vars": (f"@{tmp_path}/login.yml", f"@{tmp_path}/all.yml")}
    assert printed(f"`{SITE}`", **given) == f"`{SITE} -i /mine -e @{tmp_path}/login.yml` (add your other variables of {tmp_path}/all.yml)"
    assert printed(f"`{REBOOT}` with the same options", **given) == f"`{REBOOT} -i /mine -e @{tmp_path}/login.yml -e @{tmp_path}/all.yml`"


@pytest.mark.parametrize(
    ("text", "whole"),
    [
        (f"`{REBOOT}` again with the same options.", f"`{REBOOT} -i /mine --limit 'all:!w2' -e reboot_all=yes -e reboot_timeout=9 -e stop_after=1` again."),
        (f"`{REBOOT} --limit w3` with the same options, but without stop_after", f"`{REBOOT} -i /mine -e reboot_all=yes -e reboot_timeout=9 --limit w3`"),
        (f"`{REBOOT}` with the same --limit.", f"`{REBOOT} -i /mine --limit 'all:!w2' -e reboot_timeout=9`."),
        (f"`{REBOOT} -e reboot_command=...`", f"`{REBOOT} -i /mine -e reboot_timeout=9` (add your -e reboot_command)"),
        (f"`{SITE}` again with the same options", f"`{SITE} -i /mine` again with the same options"),
        ("Run quorum.kubeadm.repair -e repair=lab, or wait", f"Run `{REPAIR} -i /mine -e repair=lab`, or wait"),
        ("finish that with quorum.kubeadm.site", f"finish that with `{SITE} -i /mine`"),
        (f"Next: {SITE} -i other", f"Next: {SITE} -i other"),
        (f"# To add a machine, run `{SITE}`.", f"# To add a machine, run `{SITE}`."),
        ("`ansible cp1 --become -m quorum.kubeadm.proxy_server`", "`ansible cp1 -i /mine --become -m quorum.kubeadm.proxy_server`"),
        ("see `kubectl get csr`", "see `kubectl --kubeconfig /etc/kubernetes/admin.conf get csr`"),
        ("`kubectl get csr` failed, so `kubectl exec` fails", "`kubectl get csr` failed, so `kubectl exec` fails"),
        ("`kubectl logs` and `kubectl exec` fail", "`kubectl logs` and `kubectl exec` fail"),
        ("run quorum.kubeadm.site.yml", "run quorum.kubeadm.site.yml"),
    ],
)
def test_what_a_message_asks_for(text, whole):
    assert printed(text, subset="all:!w2", extra_vars=("reboot_all=yes reboot_timeout=9 stop_after=1 procedure_takeover=yes",)) == whole


def test_a_key_in_the_place_of_its_file_is_not_shown():
    printed("`ansible-playbook quorum.kubeadm.restore`", extra_vars=(f"restore_identity=AGE-SECRET-KEY-{SECRET}",))


def test_an_input_that_is_to_change_is_not_passed_on():
    whole = printed(f"set cluster_kubernetes_version to 1.36.5, and run `{SITE}`", extra_vars=("cluster_kubernetes_version=1.37.2 cluster_name=a",))
    assert whole.endswith(f"`{SITE} -i /mine -e cluster_name=a` (add your -e cluster_kubernetes_version)")


@pytest.mark.parametrize(
    ("playbook", "variables", "kept", "note"),
    [
        ("reboot", "reboot_all=yes restore_over=lab procedure_takeover=yes", "", " (add your -e reboot_all)"),
        ("reboot", "stop_after=1 stop_before=05:00 reboot_timeout=9", " -e stop_after=1 -e stop_before=05:00 -e reboot_timeout=9", ""),
        ("upgrade", "upgrade_trial=yes discard_settings=yes", " -e upgrade_trial=yes", " (add your -e discard_settings)"),
        ("change_endpoint", "keep_old_endpoint=yes", " -e keep_old_endpoint=yes", ""),
        ("restore", "restore=/old.tar stop_after=1", "", " (add your -e restore)"),
    ],
)
def test_in_the_users_own_playbook_a_command_keeps_what_narrows_the_run_and_only_names_the_rest(playbook, variables, kept, note):
    command, given = f"ansible-playbook quorum.kubeadm.{playbook}", {"args": ("own.yml",), "subset": "w1", "check": True, "extra_vars": (variables,)}
    whole = f"run `{command} -i /mine --limit w1 --check{kept}`{note} again with the same options"
    assert printed(f"run `{command}` again with the same options", **given) == whole


def test_in_the_users_own_playbook_the_same_limit_is_not_also_check_mode():
    text = f"`{REPAIR} -e repair=lab` with the same --limit"
    assert printed(text, args=("own.yml",), subset="w1", check=True) == text.replace(" -e", " -i /mine --limit w1 -e")


@pytest.mark.parametrize("text", ["\nTASK [Run quorum.kubeadm.site] ***", "\x1b[0;31m--- before\n+run quorum.kubeadm.site", '"cmd": "`kubectl get pods`"'])
def test_the_users_own_output_is_not_completed(text):
    assert not is_ours(text) and is_ours(f"[WARNING]: run `{SITE}`")


def test_after_adopt_commands_take_the_new_inventory():
    assert printed(f"`{SITE}`", "adopt", inventory=("cp1,",), extra_vars=("adopt_to='my own'",)) == f"`{SITE} -i 'my own'`"


def test_a_collection_beside_the_playbook_is_named():
    assert printed(f"`{SITE}`", searched=["/elsewhere"]) == f"`ANSIBLE_COLLECTIONS_PATH=/far/collections {SITE} -i /mine`"


def test_a_result_stays_json():
    line = printed("fatal: [w1]: FAILED! => " + json.dumps({"msg": f"no\nrun `{SITE}`"}), extra_vars=('{"cluster_measure": false}',))
    assert json.loads(line.partition("=> ")[2]) == {"msg": f"""no\nrun `{SITE} -i /mine -e '{{"cluster_measure": false}}'`"""}


@pytest.mark.parametrize("text", ["Correct this, and run `{}`.", "  to verify it  {}", "Next: {}", "{}"])
@pytest.mark.parametrize("environment", ["", "ANSIBLE_COLLECTIONS_PATH='a b' "])
def test_a_narrow_terminal_does_not_break_a_command(text, environment):
    command = f"{environment}{SITE} -i 'my own' --vault-password-file password"
    assert any(command in line.text for line in fitted([Text(text.format(command))], 40))


def test_every_command_in_the_source_is_one_that_its_playbook_accepts():
    texts = [text for path in ROOT.glob("plugins/**/*.py") for text in messages(path)]
    texts += [path.read_text(encoding="utf-8") for path in (*ROOT.glob("playbooks/**/*.yml"), *ROOT.glob("roles/*/tasks/*.yml"))]
    found = {one for text in texts for one in re.findall(r"(?:ansible-playbook|\b[Rr]un) quorum\.kubeadm\.([a-z_]+)((?: --?[a-z]+(?: [^\s`]+)?)*)", text)}
    assert len(found) > 20
    # Such a name would not be completed.
    assert not [text for text in texts if re.search(rf"(?<!Before you )\b[Rr]un ({'|'.join(PROCEDURES)})\b(?!\.)", text) and "\n" not in text]
    for playbook, options in found:
        assert (ROOT / f"playbooks/{playbook}.yml").exists() and playbook in PROCEDURES, playbook
        words = [word for word in re.findall(r"-e ([a-z_]+)=", options) if not word.startswith("cluster_")]
        assert set(words) <= set(PROCEDURES[playbook].words) and not list(refused_words(PROCEDURES[playbook], words)), (playbook, options)
        assert set(re.findall(r" (--?[a-z]+)", options)) <= {"-e", "-i", "--limit", "--check"}, (playbook, options)


@pytest.mark.slow
@pytest.mark.interfaces
@pytest.mark.parametrize(("playbook", "callback"), [("quorum.kubeadm.snapshot", "default"), (str(ROOT / "site.yml"), "quorum.kubeadm.terminal")])
def test_the_command_of_a_refusal_runs_in_a_shell(tmp_path, playbook, callback):
    """Only with the inventory, the vault password and the file does the second run get as far as the misspelt input."""
    directory = tmp_path / "my clusters"
    (directory / "it's mine/group_vars").mkdir(parents=True)
    (directory / "it's mine/hosts").write_text("[control_planes]\ncp1\n")
    vault = VaultLib([("default", VaultSecret(SECRET.encode()))])
    (directory / "it's mine/group_vars/all.yml").write_bytes(vault.encrypt("cluster_kubernets_version: vaulted\n"))
    (directory / "vault password").write_text(SECRET)
    (directory / "local.yml").write_text("ansible_connection: local\nansible_python_interpreter: /nonexistent\ncluster_pod_netwrok: none\n")
    # The hosts are never reached, even if an option is lost.
    (directory / "ansible.cfg").write_text("[defaults]\ntransport = local\ninternal_poll_interval = 0.01\ncallbacks_enabled = quorum.kubeadm.result_file\n")
    environment = {
        **{name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")},
        "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}",
        "ANSIBLE_CONFIG": "ansible.cfg",
        "ANSIBLE_COLLECTIONS_PATH": str(COLLECTIONS),
        "ANSIBLE_STDOUT_CALLBACK": callback,
        "QUORUM_RESULT_FILE": "result.json",
    }

    def shell(command):
        options = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        return subprocess.run(["sh", "-c", command], **options, cwd=directory, env=environment, text=True, timeout=900, check=False).stdout

    options = ("-i", "it's mine", "--vault-pass-file=vault password", "-e", "@local.yml", "-e", f"reboot_all=yes token={SECRET}", "--limit=cp1", "--check")
    first = shell(shlex.join(["ansible-playbook", playbook, *options]))
    (command,) = set(re.findall(r"`(ansible-playbook quorum.kubeadm.reboot [^`]*)` \(add your -e token\)", first))
    result = (directory / "result.json").read_text()
    assert SECRET not in first + result and command in json.loads(result)["errors"][0]["message"]
    second = shell(command)
    assert "cluster_kubernets_version" in second and "cluster_pod_netwrok" in second, second
    assert [json.loads((directory / "result.json").read_text())[key] for key in ("playbook", "check_mode")] == ["quorum.kubeadm.reboot", True]
    assert "--limit cp1" in command and "reboot_all=yes" in command


@pytest.mark.interfaces
@pytest.mark.parametrize("callback", ["default", "quorum.kubeadm.terminal"])
def test_the_failure_of_any_task_is_completed(tmp_path, callback):
    task = {"ansible.builtin.fail": {"msg": "it is broken: run quorum.kubeadm.repair"}}
    status, output, result = run(tmp_path, [{"hosts": "{{ lookup('quorum.kubeadm._cluster_hosts') }}", "tasks": [task]}], ANSIBLE_STDOUT_CALLBACK=callback)
    whole = f"it is broken: run `{REPAIR} -i hosts.yml`"
    assert (status, whole in output, result["errors"][0]["message"]) == (2, True, whole)


@pytest.mark.interfaces
def test_the_result_file_hides_what_the_terminal_hides(tmp_path):
    """From ansible-core 2.22 on, these are the values of a vault."""
    vault = VaultLib([("default", VaultSecret(b"password"))])
    (tmp_path / "vault.yml").write_bytes(vault.encrypt(f"cluster_pod_network: {SECRET}\n"))
    (tmp_path / "password").write_text("password")
    play = {"hosts": "all", "vars_files": ["vault.yml"], "tasks": [{"quorum.kubeadm._plan": {"step": "make", "procedure": "site"}, "run_once": True}]}
    _status, output, result = run(tmp_path, [play], ANSIBLE_VAULT_PASSWORD_FILE="password")
    assert "cluster_pod_network" in json.dumps(result["output"]) and (SECRET in json.dumps(result)) == (SECRET in output)
