# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask an API server who the client is, ten times a second over new connections, until a file exists. Prints the count of each result."""

from __future__ import annotations

import collections
import http.client
import json
import os
import ssl
import sys
import time

address, port, directory, stop = sys.argv[1:]
context = ssl.create_default_context(cafile=f"{directory}/ca.crt")
context.verify_flags &= ~ssl.VERIFY_X509_STRICT
headers = {"Content-Type": "application/json"}
if os.path.exists(f"{directory}/token"):
    with open(f"{directory}/token", encoding="ascii") as file:
        headers["Authorization"] = f"Bearer {file.read()}"
else:
    context.load_cert_chain(f"{directory}/client.pem")
results = collections.Counter()
end = time.monotonic() + 1500
while not os.path.exists(stop) and time.monotonic() < end:
    connection = http.client.HTTPSConnection(address, int(port), context=context, timeout=10)
    try:
        connection.request("POST", "/apis/authentication.k8s.io/v1/selfsubjectreviews", "{}", headers)
        results[str(connection.getresponse().status)] += 1
    except (OSError, http.client.HTTPException) as error:
        results[f"{time.strftime('%T')} {error!r}"] += 1
    connection.close()
    time.sleep(0.1)
print(json.dumps(results))
