# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The exemptions, as Perl and APT read them, and daemons that run with replaced files."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.daemons import exemptions, outdated_daemons


@pytest.mark.needs("perl")
def test_needrestart_passes_over_the_daemons_and_keeps_its_other_exemptions(tmp_path):
    (file,) = exemptions(["containerd", "haproxy"], tmp_path)
    program = (
        "use strict; my %nrconf = (override_rc => {qr(^dbus) => 0}); eval do { local $/; <STDIN> }; die $@ if $@;"
        "for my $unit (@ARGV) { print qq($unit ) if grep { $unit =~ /$_/ && !$nrconf{override_rc}{$_} } keys %{$nrconf{override_rc}} }"
    )
    exempt = ["dbus.service", "containerd.service", "haproxy.service", "quorum-api-health.service"]
    others = ["ssh.service", "keepalived.service", "haproxy-exporter.service"]
    assert subprocess.check_output(["perl", "-e", program, *exempt, *others], input=file.content, text=True).split() == exempt


@pytest.mark.needs("apt-config")
def test_the_packages_are_added_to_the_owners_blacklist(tmp_path):
    (tmp_path / "etc/apt/apt.conf.d").mkdir(parents=True)
    (tmp_path / "etc/apt/apt.conf.d/50unattended-upgrades").write_text('Unattended-Upgrade::Package-Blacklist { "linux-"; };\n')
    file = exemptions(["containerd", "keepalived"], tmp_path)[1]
    Path(file.path).write_text(file.content, encoding="utf-8")
    (tmp_path / "apt.conf").write_text(f'Dir "{tmp_path}";\n')
    dump = ["apt-config", "dump", "--format", "%v%n", "Unattended-Upgrade::Package-Blacklist"]
    patterns = subprocess.check_output(dump, env={**os.environ, "APT_CONFIG": str(tmp_path / "apt.conf")}, text=True).split()
    listed = ["linux-image", "containerd", "containerd.io", "keepalived"]
    assert [name for name in [*listed, "haproxy", "containerd-doc"] if any(re.match(pattern, name) for pattern in patterns)] == listed


@pytest.mark.needs("linux")
def test_a_process_whose_program_was_replaced(tmp_path):
    program = tmp_path / "haproxy"
    shutil.copy(shutil.which("cat"), program)
    (tmp_path / "proc/7").mkdir(parents=True)

    def outdated(directory):
        maps = Path(f"/proc/{process.pid}/maps").read_text(encoding="utf-8")
        (tmp_path / "proc/7/maps").write_text(maps.replace(str(tmp_path), directory))
        return outdated_daemons(["haproxy.service"], lambda _argv: Result(0, "MainPID=0\nId=kubelet.service\n\nMainPID=7\nId=haproxy.service\n", ""), tmp_path)

    with subprocess.Popen([program], stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0) as process:
        process.stdin.write(b"\n")
        process.stdout.readline()
        assert not outdated("/usr/sbin")
        program.unlink()
        assert outdated("/usr/sbin") == {"haproxy.service": ["haproxy"]} and not outdated("/run")
