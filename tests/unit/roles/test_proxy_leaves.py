# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host does with the endpoint's address when its HAProxy stops as planned, or when it is to be worked on."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.state_file import Worth

PROGRAM = Path(__file__).parents[3] / "roles/haproxy/files/proxy-leaves"
VIP = "198.18.64.10"
# Shows the address until it has been asked so many times.
IP = f"""#!/bin/sh
case "$*" in *"address show"*) ;; *) exit ;; esac
echo >>"$0.asked"
[ "$(wc -l <"$0.asked")" -gt "$LOOKS" ] || echo "2: eth0    inet {VIP}/32 scope global eth0"
"""


@pytest.mark.parametrize(("looks", "worth", "status"), [(5, Worth.DEAD, 0), (10_000, Worth.EMPTY, 1)])
def test_the_address_stays_where_nobody_takes_it(tmp_path: Path, looks: int, worth: Worth, status: int) -> None:
    for name, text in {"ip": IP, "sleep": "#!/bin/sh\n"}.items():
        (tmp_path / name).write_text(text)
        (tmp_path / name).chmod(0o755)
    told = tmp_path / "proxy"
    environment = {"PATH": f"{tmp_path}:{os.environ['PATH']}", "SERVICE_RESULT": "success", "LOOKS": str(looks)}
    done = subprocess.run(["sh", str(PROGRAM), str(told), VIP], env=environment, check=False)
    assert (int(told.read_text()), done.returncode) == (worth, status)
