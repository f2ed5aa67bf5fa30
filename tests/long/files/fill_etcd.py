# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write into the etcd member of this machine, past the API servers, which would keep all of it in memory.

Usage: fill_etcd.py MEBIBYTES
"""

from __future__ import annotations

import base64
import http.client
import json
import os
import ssl
import sys
import time
from concurrent.futures import ThreadPoolExecutor

WRITERS = 4
PKI = "/etc/kubernetes/pki/etcd"

context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
context.load_verify_locations(f"{PKI}/ca.crt")
context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
context.load_cert_chain(f"{PKI}/healthcheck-client.crt", f"{PKI}/healthcheck-client.key")


def write(writer):
    connection = http.client.HTTPSConnection("127.0.0.1", 2379, context=context)
    # Of 32 KiB each: etcd keeps the last thousands of requests in memory.
    for number in range(writer, 32 * int(sys.argv[1]), WRITERS):
        pair = {"key": f"filler/{number}", "value": os.urandom(16384).hex()}
        body = json.dumps({name: base64.b64encode(text.encode()).decode() for name, text in pair.items()})
        # On a busy disk, etcd elects another leader now and then.
        for _attempt in range(100):
            connection.request("POST", "/v3/kv/put", body)
            answer = connection.getresponse()
            said = answer.read()
            if answer.status == 200:
                break
            time.sleep(0.2)
        else:
            sys.exit(f"etcd takes no more: {said}")


with ThreadPoolExecutor() as threads:
    list(threads.map(write, range(WRITERS)))
