# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Until a process has ended, watch Ansible on the controller and Python and etcdutl on the nodes. Prints the MiB of the largest process of each, as JSON.

Usage, as root: peak_memory.py PID
"""

from __future__ import annotations

import json
import os
import pathlib
import re
import sys
import time

WATCHED = {"controller": "ansible-playboo", "node": "ansible-playboo|python3|etcdutl"}

here, most = os.readlink("/proc/self/ns/pid"), dict.fromkeys(WATCHED, 0)
while os.path.exists(f"/proc/{sys.argv[1]}"):
    for process in pathlib.Path("/proc").glob("[0-9]*"):
        try:
            place = "controller" if os.readlink(process / "ns/pid") == here else "node"
            status = (process / "status").read_text()
        except OSError:
            continue  # it has ended
        # Not the pages of files.
        held = re.search(r"^RssAnon:\s+(\d+)", status, re.MULTILINE)
        if held and re.match(rf"Name:\t({WATCHED[place]})$", status, re.MULTILINE):
            most[place] = max(most[place], int(held[1]) // 1024)
    time.sleep(0.5)
print(json.dumps(most))
