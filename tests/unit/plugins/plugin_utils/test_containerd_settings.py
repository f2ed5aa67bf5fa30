# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""containerd's config.toml: the user's fields in it, and what a run would lose of the file that a node has."""

from __future__ import annotations

import tomllib
from pathlib import Path
from typing import Any

import jinja2
import pytest
import yaml
from ansible.errors import AnsibleFilterError
from hypothesis import given, strategies

from ansible_collections.quorum.kubeadm.plugins.filter.containerd_config import containerd_config
from ansible_collections.quorum.kubeadm.plugins.filter._containerd_restarts import containerd_restarts
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.containerd_facts import redacted
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.drift import Seen
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.preservation import judge
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software import containerd_config as config

from builders.cluster_plan import CLUSTER, INPUTS, SIX, living, plan
from builders.task_files import plays_of

ROOT = Path(__file__).parents[4]
DEFAULTS = {path.stem.partition("-")[2]: path.read_text() for path in (ROOT / "tests/unit/fixtures/containerd").glob("default-*.toml")}
MOVED = 'root = "/var/lib/cdata"\n'
DEBIAN = """version = 2

[plugins]
  [plugins."io.containerd.grpc.v1.cri"]
    [plugins."io.containerd.grpc.v1.cri".cni]
      bin_dir = "/usr/lib/cni"
      conf_dir = "/etc/cni/net.d"
  [plugins."io.containerd.internal.v1.opt"]
    path = "/var/lib/containerd/opt"
"""


def template(version: int = 3, image: str = "registry.k8s.io/pause:3.10.2") -> str:
    """The file as the role renders it."""
    source = (ROOT / f"roles/containerd/templates/config_v{version}.toml.j2").read_text()
    given = {"__containerd_node": {"containerd": {"imports": True}}, "containerd_restrict_oom_score_adj": False, "containerd_systemd_cgroup": True}
    return str(jinja2.Template(source, trim_blocks=True, keep_trailing_newline=True).render(**given, containerd_sandbox_image=image))


def edited(line: str = MOVED) -> str:
    return template().replace("version = 3\n", f"version = 3\n{line}")


def facts(text: str, **differs: Any) -> dict[str, Any]:
    return {"text": redacted(text), "unedited": False, "defaults": DEFAULTS["2.3.7"], "shims": 3, "root": None, **differs}


def refusal(
    text: str, fields: dict[str, Any] | None = None, *, state: str = "worker", before: str = "site", words: dict[str, str] | None = None, **differs: Any
) -> list[str]:
    """What a procedure says where w2 has this file, and the inventory these fields for it."""
    variables = {host: {**INPUTS, **({"cluster_containerd_config": fields} if fields and host == "w2" else {})} for host in SIX}
    made = {**plan(found=living(), cluster=CLUSTER, hosts=variables), "words": words or {}, "todo": ["w2"]}
    found = {"w2": {"state": state, "containerd": {"version": "2.3.7", "configuration": facts(text, **differs)}}}
    return judge(before, Seen(made, {}, found, {})).refusal


def pasted(lines: list[str]) -> dict[str, Any]:
    """The fields in the lines that were printed for w2."""
    fields: dict[str, Any] = yaml.safe_load("\n".join(lines[lines.index("# --- host_vars/w2") : lines.index("# --- end")]))["cluster_containerd_config"]
    return fields


@pytest.mark.parametrize("before", ["site", "upgrade"])
@pytest.mark.parametrize("unedited", [False, None])
def test_a_root_that_was_moved_by_hand_is_refused_with_the_lines_that_keep_it(before: str, unedited: bool | None) -> None:
    lines = refusal(edited(), before=before, unedited=unedited, root="/var/lib/cdata")
    assert lines[1] == '- w2: /etc/containerd/config.toml has root = "/var/lib/cdata", which the inventory does not have' and "orphaned" not in str(lines)
    assert pasted(lines) == {"root": "/var/lib/cdata"}
    assert refusal(edited(), pasted(lines), before=before, unedited=unedited, root="/var/lib/cdata") == []
    assert tomllib.loads(containerd_config(template(), pasted(lines), facts(edited()))) == tomllib.loads(edited())


def test_the_lines_have_what_the_host_had_before() -> None:
    assert pasted(refusal(edited(), {"oom_score": -500})) == {"oom_score": -500, "root": "/var/lib/cdata"}


@pytest.mark.parametrize("text", [template(2), template(3), template(3, "old.example.org/k8s/pause:3.9")])
def test_the_file_of_an_earlier_release_loses_nothing(text: str) -> None:
    assert refusal(text, unedited=None) == []


def test_a_sandbox_image_that_was_set_by_hand_is_kept() -> None:
    image = "own.example.org/pause:3.9"
    assert pasted(refusal(template(3, image))) == {"plugins": {"io.containerd.cri.v1.images": {"pinned_images": {"sandbox": image}}}}


@pytest.mark.parametrize("installed", sorted(DEFAULTS))
@pytest.mark.parametrize("text", ['disabled_plugins = ["cri"]\n#root = "/var/lib/containerd"\n', DEBIAN, ""], ids=["Docker", "Debian", "empty"])
def test_the_file_of_a_package_on_a_new_machine_loses_nothing(text: str, installed: str) -> None:
    assert refusal(text, state="clean", unedited=None, defaults=DEFAULTS[installed]) == []


@pytest.mark.parametrize("version", sorted(DEFAULTS))
def test_of_containerds_default_file_only_the_changes_count(version: str) -> None:
    text = DEFAULTS[version].replace("SystemdCgroup = false", "SystemdCgroup = true")
    assert refusal(text, unedited=None, defaults=DEFAULTS[version]) == []
    assert pasted(refusal(text.replace("oom_score = 0", "oom_score = -9"), unedited=None, defaults=DEFAULTS[version])) == {"oom_score": -9}


def test_fields_of_version_2_are_kept_with_that_version() -> None:
    text = template(2).replace("  sandbox_image", "  max_concurrent_downloads = 9\n  sandbox_image")
    fields = pasted(refusal(text))
    assert fields == {"version": 2, "plugins": {"io.containerd.grpc.v1.cri": {"max_concurrent_downloads": 9}}} and refusal(text, fields) == []
    assert "which containerd ignores in version 3" in refusal(template(), {"plugins": fields["plugins"]})[1]


def test_credentials_are_named_and_never_shown() -> None:
    auth = "[plugins.'io.containerd.cri.v1.images'.registry.configs.'r.example.org'.auth]\nusername = 'me'\npassword = \"hun\\\"ter2\"\n"
    lines = "\n".join(refusal(template() + auth + "[proxy_plugins.p]\naddress = 'https://me:ter2@p.example.org'\n"))
    assert "auth.password, which cluster_containerd_config cannot keep; write cluster_registry_mirrors" in lines and "proxy_plugins.p.address" in lines
    assert "ter2" not in lines and "# ---" not in lines


def test_a_file_that_is_not_toml_is_not_replaced_unasked() -> None:
    assert "is not valid TOML" in refusal("root = /srv\n")[1]


def test_what_the_inventory_no_longer_has_goes_without_a_question() -> None:
    assert refusal(edited("oom_score = -500\n"), unedited=True) == []


def test_consent_drops_a_field_but_never_moves_the_store_of_running_containers() -> None:
    consent = {"discard_settings": "yes"}
    assert refusal(edited("oom_score = -500\n")) and not refusal(edited("oom_score = -500\n"), words=consent)
    assert "running containers would be orphaned" in refusal(edited(), words=consent)[1]
    assert refusal(edited(), words=consent, shims=0) == []


@pytest.mark.parametrize("fields", [{"root": "/srv/c"}, {"state": "/run/c"}, {"plugins": {"io.containerd.cri.v1.images": {"snapshotter": "native"}}}])
def test_the_store_changes_only_where_no_container_runs(fields: dict[str, Any]) -> None:
    lines = refusal(template(), fields, unedited=True)
    assert "running containers would be orphaned" in lines[1] and "discard_settings" not in lines[-1]
    assert refusal(template(), pasted(lines), unedited=True) == refusal(template(), fields, unedited=True, shims=0) == []
    with pytest.raises(AnsibleFilterError, match="orphaned"):
        containerd_config(template(), fields, facts(template()))


def test_a_root_that_containerd_has_not_read_yet_is_a_move() -> None:
    assert "from /var/lib/containerd to /var/lib/cdata" in refusal(edited(), {"root": "/var/lib/cdata"}, root="/var/lib/containerd")[1]


@pytest.mark.parametrize("version", [2, 3])
def test_without_fields_the_file_stays_byte_for_byte(version: int) -> None:
    assert containerd_config(template(version), {}, {}) == containerd_config(template(version), {"version": version}, {}) == template(version)


TEXTS = strategies.text(strategies.characters(codec="utf-8"), max_size=8)
VALUES = strategies.one_of(TEXTS, strategies.booleans(), strategies.integers(-9, 9), strategies.lists(strategies.dictionaries(TEXTS, TEXTS, max_size=2)))


@given(strategies.dictionaries(TEXTS, VALUES, min_size=1, max_size=3))
def test_any_fields_are_read_back_as_they_were_given(table: dict[str, Any]) -> None:
    text = config.with_fields(template(), {"timeouts": table})
    assert tomllib.loads(text) == {**tomllib.loads(template()), "timeouts": table}
    assert text.startswith(template().partition("\n")[0]) and "\nimports = " in text


@pytest.mark.parametrize(
    ("fields", "said"),
    [
        ({"rot": "/srv"}, "did you mean root?"),
        ({"root": "srv"}, "not an absolute path"),
        ({"root": None}, "TOML has no null"),
        ({"version": "3"}, "without quotes"),
        ({"plugins": {"cri": {"sandbox_image": "x"}}}, "the plugin's full name"),
        ({"disabled_plugins": ["cri"]}, "disables the CRI plugin"),
        ({"grpc": {"address": "/run/other.sock"}}, "the kubelet connects to"),
        ({"plugins": {"io.containerd.cri.v1.runtime": {"restrict_oom_score_adj": True}}}, "write cluster_restrict_oom_score_adj"),
        ({"proxy_plugins": {"p": {"token": "hunter2"}}}, "has a credential"),
    ],
)
def test_wrong_fields_are_refused_by_the_plan(fields: dict[str, Any], said: str) -> None:
    with pytest.raises(Refused) as refused:
        plan(hosts={host: {**INPUTS, "cluster_containerd_config": fields} for host in SIX})
    assert said in str(refused.value) and "hunter2" not in str(refused.value)


def test_only_members_wait_for_their_restart_and_workers_go_first() -> None:
    planned = {"plan": plan(found=living("w3"), cluster=CLUSTER)}

    def restarts(*changed: str) -> dict[str, list[str]]:
        found: dict[str, list[str]] = containerd_restarts({host: {"planned": planned, "containerd_configured": {"changed": host in changed}} for host in SIX})
        return found

    assert restarts("cp1", "w2", "w3") == {"pending": ["w2", "cp1"], "others": ["w1", "cp2", "cp3"]}
    assert restarts("w3") == containerd_restarts({}) == {"pending": [], "others": []}
    planned["plan"]["nodes"]["w1"]["existing_runtime"] = "unix:///run/crio/crio.sock"
    assert restarts("w2")["others"] == ["cp1", "cp2", "cp3"]


def test_site_restarts_containerd_on_one_member_at_a_time() -> None:
    plays = plays_of("site.yml")
    prepare = yaml.safe_load((ROOT / "playbooks/tasks/site/prepare.yml").read_text())
    (trial,) = yaml.safe_load((ROOT / "playbooks/tasks/site/restart_containerd.yml").read_text())
    files = {"tasks/site/prepare.yml": prepare, "tasks/site/restart_containerd.yml": trial["block"]}
    every = [(play, task) for play in plays for one in play.get("tasks", []) for task in next((files[name] for name in files if name in one.values()), [one])]
    running = [(play, task) for play, task in every if any(str(value).endswith("/nodes/containerd.yml") for value in task.values())]
    assert [(play.get("serial"), task.get("vars")) for play, task in running] == [(None, {"defer_restart": True}), (1, None)]
    assert trial["block"][trial["block"].index(running[1][1]) + 1]["ansible.builtin.import_tasks"] == "../nodes/containerd_serves.yml"
    states = [task["quorum.kubeadm._trial"]["containerd_trial"]["state"] for task in (trial["block"][0], trial["block"][-1], trial["rescue"][0])]
    assert states == ["kept", "passed", "restored"]
