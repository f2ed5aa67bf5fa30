# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Completes the commands in a message when it is printed, so that they can be pasted.

A message names a playbook and the options that are its point: "run `ansible-playbook quorum.kubeadm.repair -e repair=lab`", or just "run quorum.kubeadm.site".
"Check it with quorum.kubeadm.verify" names one too.
After the running playbook or after "instead", "with the same options" stands for all options of this run, and may go on with ", but without stop_after".
In an option -e, three dots stand for a value that is not known. A text that is complete stays as it is.
"""

from __future__ import annotations

import json
import re
import shlex
from collections.abc import Collection, Iterable, Iterator

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.invocation import NAMESPACE, OWN_FLAGS, Invocation, Option
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import TAKEOVER
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.registry import PROCEDURES

KUBECTL = "kubectl --kubeconfig /etc/kubernetes/admin.conf "
# Playbook variables that describe the surroundings. The others choose or confirm what one run does.
SETTINGS = {
    *("reboot_boot_id_command", "reboot_command", "reboot_timeout", "restore_identity", "verify_image"),
    *("repair_archive", "repair_identity", "repair_power_off_command", "repair_wait"),
}
# Playbook variables without which a run does more.
LIMITS = {"keep_old_endpoint", "stop_after", "stop_before", "upgrade_trial"}
ADD = "add your "

_PLAYBOOK = rf"quorum\.kubeadm\.(?P<playbook>{'|'.join(PROCEDURES)})\b"
NAMED = re.compile(rf"(?:(?<=\b[Rr]un )|(?<= with )){_PLAYBOOK}(?!\.\w)(?: -e \w+=\w+)*")
QUOTED = re.compile(
    rf"`ansible-playbook {_PLAYBOOK}(?P<own>[^`\n]*)`(?P<noted> \({ADD})?"
    r"(?P<same>(?P<again> again| instead)? with the same (?P<what>options|--limit)(?:, but without (?P<without>\w+(?: and \w+)?))?)?"
)
# In a summary, a command ends its line.
UNQUOTED = re.compile(rf"(?:^|(?<=  )|(?<=: ))ansible-playbook {_PLAYBOOK}(?P<own>(?: -[^`#\n]*?)?)(?P<noted> # {ADD}.*)?$", re.MULTILINE)
AD_HOC = re.compile(r"`ansible (?P<hosts>\S+)(?P<own> [^`\n]*-m quorum\.kubeadm\.[^`\n]*)`")
# Advice, as opposed to the name of a subcommand or to a call that has failed.
ADVISED_KUBECTL = re.compile(r"`kubectl (?!--kubeconfig|rollout restart`)[^\s`]+ [^`\n]+`(?! failed| did not finish)")
UNKNOWN = re.compile(r" (-e \w+)=\.\.\.(?!\S)")
# A line in which Ansible shows a result.
IN_JSON = re.compile(r'=> \{"|^\{"|^\s+".*",?$')


def _has(own: str, option: Option) -> bool:
    return bool(re.search(rf" {re.escape(option.name)}(?:[ =]|$)", own) or (option.words and f" {shlex.join(option.words)} " in f"{own} "))


def _needed(options: Iterable[Option], playbook: str, repeats: Collection[str], without: Collection[str]) -> Iterator[Option]:
    """Those options of this run that a playbook needs. `repeats`: the names of those that count although they were meant for this run."""
    settings = SETTINGS.intersection(PROCEDURES[playbook].words if playbook else ())
    for one in options:
        is_needed = one.name in repeats or (one.name not in OWN_FLAGS.values() and one.procedure_words <= settings)
        if one.name.startswith("-e @"):
            # A file cannot be taken apart. Another playbook would refuse its variables, and a confirmation is for one run.
            yield one if is_needed else Option(f"other variables of {one.name.removeprefix('-e @')}", ())
        elif is_needed and not one.procedure_words & {TAKEOVER, *without}:
            yield one


def _options(run: Invocation, playbook: str, own: str, repeats: Collection[str] = (), without: Collection[str] = ()) -> tuple[str, str]:
    """All options of a command, with those of the message last; and what the user has to add, if anything."""
    unknown, own = UNKNOWN.findall(own), UNKNOWN.sub("", own)
    needed = list(_needed((one for one in run.options if not _has(own, one)), playbook, {*repeats, *unknown}, without))
    missing = [*(one.name for one in needed if not one.words), *(name for name in unknown if name not in (one.name for one in needed))]
    return "".join(f" {shlex.join(one.words)}" for one in needed if one.words) + own, f"{ADD}{listed(missing)}" if missing else ""


def _quoted(found: re.Match[str], run: Invocation) -> str:
    playbook, same, without = found["playbook"], found["same"] or "", (found["without"] or "").replace(" and ", " ").split()
    names, repeats = [one.name for one in run.options], []
    if same and not run.playbook:
        # The user's own playbook may have imported any of ours. So the words stay, and a variable that may be a confirmation is only named.
        run = run._replace(options=[one if one.procedure_words <= SETTINGS | LIMITS else one._replace(words=()) for one in run.options])
        accepted = [one.name for one in run.options if one.procedure_words.issubset(PROCEDURES[playbook].words)]
        repeats = accepted if found["what"] == "options" else ["--limit"]
    elif same and (playbook == run.playbook or found["again"] == " instead"):
        repeats = names if found["what"] == "options" else ["--limit"]
        # The inventory or a file may have set what is to be left out.
        left = [word for word in without if f"-e {word}" not in names]
        same = (found["again"] or "") + (f", but without {listed(left)}" if left else "")
    options, missing = _options(run, playbook, found["own"], repeats, without)
    note = found["noted"] or (f" ({missing})" if missing else "")
    return f"`{run.environment}ansible-playbook {NAMESPACE}{playbook}{options}`{note}{same}"


def _unquoted(found: re.Match[str], run: Invocation) -> str:
    options, missing = _options(run, found["playbook"], found["own"])
    return f"{run.environment}ansible-playbook {NAMESPACE}{found['playbook']}{options}{found['noted'] or (f' # {missing}' if missing else '')}"


def _ad_hoc(found: re.Match[str], run: Invocation) -> str:
    return f"`{run.environment}ansible {found['hosts']}{_options(run, '', found['own'])[0]}`"


def _without_named_inputs(line: str, run: Invocation) -> Invocation:
    """A message that names an input asks for another value, which this run's -e would override."""
    named = {f"-e {name}" for name in re.findall(r"\bcluster_\w+", re.sub(r"`[^`]*`|ansible-playbook .*", "", line))}
    return run._replace(options=[one._replace(words=()) if one.name in named else one for one in run.options])


def _line(line: str, run: Invocation) -> str:
    run = _without_named_inputs(line, run)
    line = NAMED.sub(r"`ansible-playbook \g<0>`", line)
    line = ADVISED_KUBECTL.sub(lambda found: re.sub(r"(?:(?<=`)|(?<=\| )|(?<=&& ))kubectl ", KUBECTL, found[0]), line)
    line = QUOTED.sub(lambda found: _quoted(found, run), line)
    line = UNQUOTED.sub(lambda found: _unquoted(found, run), line)
    return AD_HOC.sub(lambda found: _ad_hoc(found, run), line)


def has_command(text: str) -> bool:
    """A quick test of whether there may be something to complete."""
    return NAMESPACE in text or "`kubectl " in text


def is_ours(text: str) -> bool:
    """Of all that Ansible prints, whether this may be a message of the collection. A banner or a diff has to stay as it is."""
    return NAMESPACE in text and not re.match(r"\s*(TASK|PLAY|RUNNING HANDLER) \[|(\x1b\[[\d;]*m)?--- before", text)


def completed(text: str, run: Invocation) -> str:
    """A text whose commands have what they need of this run. Comments, as of a file that is shown, stay."""

    def line_of(line: str) -> str:
        if not has_command(line) or line.lstrip(" +-").startswith("#"):
            return line
        if not IN_JSON.search(line):
            return _line(line, run)
        # Whoever parses Ansible's output needs valid JSON.
        return re.sub(r'"(?:[^"\\]|\\.)*"', string_of, line)

    def string_of(found: re.Match[str]) -> str:
        try:
            plain = json.loads(found[0])
        except ValueError:
            return found[0]
        whole = "\n".join(_line(line, run) for line in plain.split("\n")) if has_command(plain) else plain
        return found[0] if whole == plain else json.dumps(whole, ensure_ascii=False)

    return "\n".join(map(line_of, text.split("\n")))
