# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Resolve the Service `kubernetes` ten times a second, without retries, until a file exists. Prints the count of each result."""

from __future__ import annotations

import collections
import json
import os
import socket
import sys
import time

QUERY = b"\0\1\1\0\0\1\0\0\0\0\0\0\x0akubernetes\7default\3svc\7cluster\5local\0\0\1\0\1"
address, stop = sys.argv[1:]
results = collections.Counter()
end = time.monotonic() + 1500
while not os.path.exists(stop) and time.monotonic() < end:
    with socket.socket(type=socket.SOCK_DGRAM) as connection:
        connection.settimeout(5)
        try:
            connection.sendto(QUERY, (address, 53))
            results[f"rcode {connection.recv(512)[3] & 15}"] += 1
        except OSError as error:
            results[f"{time.strftime('%T')} {error!r}"] += 1
    time.sleep(0.1)
print(json.dumps(results))
