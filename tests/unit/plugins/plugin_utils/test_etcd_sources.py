# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which copy of etcd's data is offered after a lost quorum."""

from __future__ import annotations

import json
import re
import shlex
from datetime import datetime, timezone

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.splitter import parse_kv

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.snapshot_archive import archive_name, write
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore import newer_data
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.etcd.diagnosis import diagnose
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts, Machine

from builders.etcd_causes import ALONE, CAPTURED, DEAD, SILENT
from builders.snapshot_archive import CONTENTS, described, parts

NOW = datetime(2026, 11, 28, 18, tzinfo=timezone.utc)
# The survivor's last write.
THEN, REVISION = int(NOW.timestamp()) - 3600, CAPTURED["healthy"]["cp3"]["revision"]
IDS = [one["id"] for one in CAPTURED["healthy"]["cp3"]["members"]]
CA, RETIRED, OTHER = (f"sha256:{digit * 64}" for digit in "abc")
DIRECTORY = "/var/lib/quorum.kubeadm/snapshots"
CONSENT = {"repair_survivor": "cp3"}
LOST = {**DEAD, "members": [], "revision": 0}


def snapshot(name="timer", seconds=8, revisions=20, **more):
    found = {"path": f"{DIRECTORY}/{name}.db", "revision": REVISION + revisions, "written": THEN + seconds}
    return {**found, "members": IDS, "cas": [CA], "empty": False, "damaged": False, **more}


def archive(directory, seconds=600, revisions=900, **more):
    taken = datetime.fromtimestamp(THEN + seconds, timezone.utc)
    path = directory / archive_name("production", taken)
    write(path, {**described(False), "taken": f"{taken:%Y-%m-%dT%H:%M:%SZ}", "revision": REVISION + revisions, "ca_hash": CA, **more}, CONTENTS, parts(), None)
    return path


def facts(files=(), words=None, inputs=None, more=None, **changes):
    """cp1 and cp2 have lost their databases. `files` are on cp1; a change is other evidence, or the error of a silent host."""
    hosts = {name: Machine(name, name, f"198.18.64.1{name[-1]}", control_plane=True, etcd=True) for name in CAPTURED["healthy"]}
    changes = {"cp1": LOST, "cp2": LOST, "cp3": {**ALONE, "written": THEN}, **changes}
    silent = {name: change for name, change in changes.items() if isinstance(change, str)}
    found = {}
    for name in hosts.keys() - silent:
        member = changes[name] if "absent" in changes[name] else {**CAPTURED["healthy"][name], **changes[name]}
        damage = {"etcd": member, "snapshots": {"files": list(files) if name == "cp1" else [], "cas": [CA, RETIRED]}}
        found[name] = {"state": "clean" if "absent" in member else "control_plane", "api_ready": False, "damage": damage}
    for name, known in (more or {}).items():
        hosts.setdefault(name, Machine(name, name, "", control_plane=known.get("state") == "control_plane"))
        found[name] = {**found.get(name, {}), **known}
    return Facts(hosts, found, silent, inputs={"name": "production", **(inputs or {})}, words=words or {}, now=NOW)


def cause(*arguments, **options):
    (found,) = diagnose(facts(*arguments, **options))
    return found


def commands(found):
    """The variables of each command in the remedy, as a shell and Ansible read them."""
    options = ([word for word in shlex.split(command)[2:] if word != "-e"] for command in re.findall("`(ansible-playbook .*?)`", found.remedy))
    return [{name: value for one in words for name, value in (DataLoader().load(one) if one[0] == "{" else parse_kv(one)).items()} for words in options]


def offered(*arguments, **options):
    found = cause(*arguments, words=CONSENT, **options)
    return found.step.hosts[0] if found.step else commands(found)[0]["restore"].replace(f"{DIRECTORY}/", "")


def test_a_newer_snapshot_is_offered_with_the_age_of_each_copy():
    found = cause([snapshot("before-1.37.2", -86400 * 3, -900), snapshot()])
    assert found.step is None and commands(found)[0] == {"restore": f"cp1:{DIRECTORY}/timer.db"}
    assert found.evidence[2:] == [
        "cp3: it has data up to revision 1153, 2026-11-28 17:00:00 UTC (60 minutes ago)",
        f"the snapshot cp1:{DIRECTORY}/timer.db has data up to revision 1173, 2026-11-28 17:00:08 UTC (60 minutes ago)",
    ]


@pytest.mark.parametrize("changes", [{}, {"cp2": SILENT}])
def test_the_second_command_continues_from_the_survivor(changes):
    words = commands(cause([snapshot()], {"repair_gone": "cp2"}, **changes))[1]
    found = cause([snapshot()], words, **changes)
    assert (words["repair"], found.step.hosts[0]) == ("production", "cp3") and "although the snapshot cp1:" in found.remedy
    assert cause([snapshot()], {**words, "repair_discard_newer": "no"}, **changes).step is None
    assert cause([snapshot()], {**words, "repair_survivor": ""}, **changes).step is None


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        pytest.param([], "cp3", id="none"),
        pytest.param([snapshot(revisions=1, seconds=0)], "cp1:timer.db", id="one write more"),
        pytest.param([snapshot(revisions=0, seconds=900)], "cp3", id="a new file with the same data"),
        pytest.param([snapshot(seconds=-900)], "cp1:timer.db", id="a clock was wrong"),
        pytest.param([snapshot(damaged=True)], "cp3", id="damaged"),
        pytest.param([snapshot("new", 60, 90, damaged=True), snapshot("during-1.37.2")], "cp1:during-1.37.2.db", id="the one before a damaged one"),
        pytest.param([snapshot(seconds=900, members=["1"], cas=[OTHER])], "cp3", id="another cluster"),
        pytest.param([snapshot(seconds=900, members=["1"], cas=[RETIRED])], "cp1:timer.db", id="before a rotation"),
        pytest.param([snapshot(seconds=900, members=["1"], cas=[])], "cp1:timer.db", id="encrypted ConfigMaps"),
        pytest.param([snapshot(cas=[OTHER])], "cp1:timer.db", id="pods trust another CA"),
        pytest.param([snapshot(seconds=900, members=IDS[:1], empty=True)], "cp3", id="of a member that started anew"),
        pytest.param([snapshot(seconds=-900, revisions=10**6, members=[IDS[0], "1", "2"])], "cp3", id="before a restore by hand"),
        pytest.param([snapshot(seconds=-900, revisions=10**9, members=["1"])], "cp3", id="of an earlier repair"),
    ],
)
def test_which_snapshot_counts(files, expected):
    assert offered(files) == expected


def test_a_raised_revision_does_not_make_old_data_new():
    restored = {**ALONE, "written": THEN, "revision": 10**9}
    assert offered([snapshot(seconds=900, members=["1", "2", "3"])], cp3=restored) == "cp1:timer.db"
    assert offered([snapshot(seconds=-900, members=["1", "2", "3"])], cp3=restored) == "cp3"


def test_without_an_age_revisions_decide():
    assert [offered([snapshot(revisions=more, members=["1"])], cp3=ALONE) for more in (-1, 1)] == ["cp3", "cp1:timer.db"]


def test_what_is_not_offered_is_named_if_it_is_newer():
    found = cause([snapshot("a", 300, 90, damaged=True), snapshot("b", 200, members=["1"], cas=[OTHER]), snapshot("old", -200, -90, damaged=True)])
    assert [line.replace(f"{DIRECTORY}/", "") for line in found.evidence[3:]] == [
        "the snapshot cp1:a.db is damaged",
        "the snapshot cp1:b.db belongs to another cluster",
    ]


def test_archives_on_the_controller(tmp_path):
    directory = tmp_path / "my 'backups'"
    inputs = {"snapshot_directory": str(directory)}
    assert offered(inputs=inputs) == "cp3"
    archive(directory, -600, -500)
    archive(directory, 700, ca_hash=OTHER)
    archive(directory, 800, cluster="staging")
    assert offered(inputs=inputs) == "cp3"
    good, flipped, cut = archive(directory), archive(directory, 900, 1000), archive(directory, 1000, 1100)
    flipped.write_bytes(flipped.read_bytes().replace(parts()[0], bytes(len(parts()[0]))))
    cut.write_bytes(cut.read_bytes()[:3000])
    assert offered([snapshot()], inputs=inputs) == str(good)
    assert {f"the archive {one} is damaged" for one in (flipped, cut)} < set(cause(inputs=inputs).evidence)


def test_the_last_upload():
    url, inputs = "s3://backups/production-aaaaaaaa-c21eff35-20261128T{}Z.tar.age", {"snapshot_destination": "s3://backups"}
    assert offered(inputs=inputs, more={"cp2": {"uploads": {"url": url.format("160000")}}}) == "cp3"
    found = cause([snapshot()], inputs=inputs, more={"cp2": {"uploads": {"url": url.format("173000")}}})
    assert commands(found)[0] == {"restore": url.format("173000"), "restore_identity": "KEY_FILE"}
    assert "s3://backups may have archives" in cause(inputs=inputs).evidence[-1]


@pytest.mark.parametrize(
    ("damage", "expected"),
    [
        ({"logged": "failed to read WAL, cannot be repaired: walpb: crc mismatch"}, "cp2:/var/lib/etcd/member/snap/db"),
        ({"torn": "it has no valid write-ahead log"}, "cp2:/var/lib/etcd/member/snap/db"),
        ({"torn": "it is cut short", "whole": False}, "cp3"),
        ({"logged": "page 7 already freed"}, "cp3"),
    ],
)
def test_the_database_of_a_member_without_its_log(damage, expected):
    assert offered(cp2={**ALONE, "answers": False, "whole": True, **damage}) == expected


def test_without_a_survivor_the_newest_backup_is_offered(tmp_path):
    files, inputs = [snapshot(members=["1", "2"])], {"snapshot_directory": str(tmp_path)}
    assert cause(cp3=LOST).evidence[-1] == "no snapshot or archive was found"
    assert offered(files, cp3=LOST) == "cp1:timer.db" and cause(files, cp3=LOST).evidence[-1].endswith("from before a restore or a repair")
    path, new = archive(tmp_path), dict.fromkeys(("cp1", "cp2", "cp3"), {"absent": True})
    assert offered(inputs=inputs, more={"w1": {"state": "worker"}}, **new) == str(path)
    assert not list(diagnose(facts(inputs=inputs, **new)))


def test_the_command_replaces_an_empty_cluster_that_serves():
    anew = {**CAPTURED["lost"]["cp1"], "empty": True, "written": THEN + 3000, "whole": True}
    found = cause([snapshot()], more={"cp1": {"api_ready": True}}, cp1=anew, cp2=SILENT, cp3=SILENT)
    assert commands(found) == [{"restore": f"cp1:{DIRECTORY}/timer.db", "restore_over": "production"}]
    assert "replace cp2 and cp3 or delete them" in found.remedy


def test_a_snapshot_on_a_control_plane_is_copied_to_the_dedicated_etcd():
    found = cause(more={"api": {"state": "control_plane", "damage": {"snapshots": {"files": [snapshot()], "cas": []}}}})
    assert "copy it to cp1:/root/timer.db" in found.remedy and commands(found)[0] == {"restore": "cp1:/root/timer.db"}


def test_restore_warns_of_newer_data():
    def warned(path, seconds, revisions, **changes):
        named = {"host": "cp1", "path": path, "taken": datetime.fromtimestamp(THEN + seconds, timezone.utc).isoformat(), "revision": REVISION + revisions}
        return json.dumps(list(newer_data.warnings(facts([snapshot()], **changes), named)))

    assert f"-e restore=cp1:{DIRECTORY}/timer.db" in warned("/root/old.db", -9000, -900)
    assert warned(f"{DIRECTORY}/timer.db", 9, 20) == "[]"
    assert warned("/root/old.db", -9000, -900, cp2={}, cp3={}) == "[]"


def test_restore_warns_of_a_newer_database_without_its_log():
    named = {"host": "cp1", "path": "/root/old.db", "taken": datetime.fromtimestamp(THEN - 9000, timezone.utc).isoformat(), "revision": REVISION - 900}
    (warning,) = newer_data.warnings(facts(cp3={**ALONE, "answers": False, "whole": True, "torn": "it has no valid write-ahead log"}), named)
    assert "-e restore=cp3:/var/lib/etcd/member/snap/db" in warning


def uploaded(time):
    url = f"s3://backups/production-aaaaaaaa-c21eff35-20261128T{time}Z.tar.age"
    return url, {"cp2": {"uploads": {"url": url}}}


@pytest.mark.parametrize(("time", "written"), [("010000", None), ("173000", None), ("170008", THEN)])
def test_an_upload_that_cannot_be_compared_with_the_survivor_leaves_the_choice_to_the_owner(time, written):
    (url, more), survivor = uploaded(time), {**ALONE, "written": written}
    found = cause(words=CONSENT, more=more, cp3=survivor)
    assert found.step is None and "has newer data" not in found.remedy and "has the newest" not in found.remedy
    assert f"the uploaded archive {url} could not be compared with the member on cp3: either may be newer" in found.evidence
    continues, restores = commands(found)
    assert restores["restore"] == url
    assert cause(words=continues, more=more, cp3=survivor).step.hosts[0] == "cp3"


@pytest.mark.parametrize("written", [THEN, None])
def test_an_upload_outranks_a_snapshot_only_beyond_the_tolerance(written):
    survivor, (url, later) = {**ALONE, "written": written}, uploaded("170100")
    assert offered([snapshot()], more=uploaded("170009")[1], cp3=survivor) == "cp1:timer.db"
    assert offered([snapshot()], more=later, cp3=survivor) == url


def test_a_database_that_cannot_be_compared_is_not_called_the_newest():
    url, more = uploaded("010000")
    found = cause(more=more, cp3={**ALONE, "answers": False, "whole": True, "torn": "it has no valid write-ahead log"})
    assert [one["restore"] for one in commands(found)] == ["cp3:/var/lib/etcd/member/snap/db", url] and "newest" not in found.remedy


def test_restore_warns_of_what_cannot_be_compared():
    url, more = uploaded("010000")
    named = {"host": "cp3", "path": "/var/lib/etcd/member/snap/db", "taken": NOW.isoformat(), "revision": None}
    (warning,) = newer_data.warnings(facts(more=more, cp3=ALONE), named)
    assert warning.startswith(f"Newer data may exist: the uploaded archive {url} could not be compared")
