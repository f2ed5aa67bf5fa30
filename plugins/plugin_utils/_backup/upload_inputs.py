# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check the inputs of uploaded snapshots. No message shows a credential or a key."""

from __future__ import annotations

import difflib
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.uploads.destination import CREDENTIALS, RCLONE_OPTIONS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup import age
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_conversion import to_bool
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import Fault

S3_KEYS = (*RCLONE_OPTIONS, "ca")
OTHER_WORDS = {"url": "endpoint", "access_key": "access_key_id", "secret_key": "secret_access_key", "secret": "secret_access_key"}


def destination_faults(value: str) -> Iterator[Fault]:
    if re.match("[a-z0-9]+://.*@", value):
        yield "contains credentials", "write them into cluster_snapshot_s3"
    elif re.match("https?://|s3://[^/]*:", value):
        yield "names a server", "write s3://BUCKET/PREFIX, and the server's URL as endpoint in cluster_snapshot_s3"
    elif not re.fullmatch(r"s3://[\w.-]{3,}(/[\w.=+-]+)*/?|(/[^/\0\n]+)+/?", value) or {".", ".."} & set(value.split("/")):
        yield "is neither a bucket nor a directory", "write s3://BUCKET/PREFIX, or the absolute path of storage that the control planes have mounted"


def recipient_faults(recipients: Sequence[str]) -> Iterator[Fault]:
    for number, recipient in enumerate(recipients, 1):
        if "SECRET-KEY" in recipient.upper():
            yield f"its entry {number} is a secret key, which must not be on the control planes", "write the public key, which `age-keygen -y FILE` prints"
        elif not age.is_recipient(recipient):
            yield f"its entry {number} is not a public key of age, or is mistyped", "write the key that `age-keygen -y FILE` prints, which begins with age1"


def keep_faults(value: int) -> Iterator[Fault]:
    if value < 0:
        yield f"is {value}", "write a positive number, or 0 to delete nothing"


def _key_faults(given: Mapping[str, Any]) -> Iterator[Fault]:
    for key, value in given.items():
        if key in ("bucket", "prefix", "path"):
            yield f"has the key {key}", "write cluster_snapshot_destination: s3://BUCKET/PREFIX"
        elif key not in S3_KEYS:
            meant = [OTHER_WORDS[key]] if key in OTHER_WORDS else difflib.get_close_matches(str(key), S3_KEYS, n=1)
            # Without a space after the colon, YAML makes a value a part of its key.
            shown = re.split("[:=]", str(key))[0]
            yield f"has the unknown key {shown}", f"did you mean {meant[0]}?" if meant else f"the keys are {', '.join(S3_KEYS)}"
        elif key == "env_auth" and not isinstance(to_bool(value or False), bool):
            yield "has an env_auth that is not a boolean", "write true or false"
        elif key != "env_auth" and not isinstance(value or "", str):
            yield f"its {key} is not a string", "put the value in quotes"


def s3_faults(given: Mapping[str, Any]) -> Iterator[Fault]:
    if faults := list(_key_faults(given)):
        yield from faults
        return
    if given.get("endpoint") and not re.fullmatch(r"https?://[^/@\s?]+(/[^@\s?]*)?", given["endpoint"]):
        yield "its endpoint is not a URL, or contains credentials", "write one such as https://s3.example.org"
    if given.get("ca") and "BEGIN CERTIFICATE" not in given["ca"]:
        yield "its ca is not a certificate in PEM", "write the certificate itself, not its path"
    missing = [name for name in CREDENTIALS if not given.get(name)]
    if to_bool(given.get("env_auth") or False):
        if len(missing) < len(CREDENTIALS):
            yield "has both env_auth and an access key", "write one of them"
    elif missing and given:
        yield f"has no {' and no '.join(missing)}", "write both, or env_auth: true to use the machine's IAM role"
