# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lines that keep dnf-automatic from updating the cluster's daemons. It reads a single file, which is the owner's, and has no drop-ins."""

from __future__ import annotations

import re
from collections.abc import Sequence

AUTOMATIC = "etc/dnf/automatic.conf"
# The owner's lines may have a mail password or a webhook's token.
HIDDEN = r"(?m)^(?!\[|exclude|# quorum).+"
_MARK = "# quorum.kubeadm writes the next line: these must not restart on all hosts at once.\n"
# A line to which the owner has added a package is the owner's from then on.
_OWN_LINES = re.compile(rf"^{re.escape(_MARK)}(exclude(pkgs)?=( ?(containerd([.]io)?|haproxy|keepalived|kubelet))+\n)?", re.MULTILINE)
_BASE = re.compile(r"^\[base\].*\n?", re.MULTILINE)


def with_excluded(there: str, packages: Sequence[str]) -> str:
    """Return the configuration with these packages excluded, in place of those of an earlier call."""
    text = _OWN_LINES.sub("", there)
    if not packages:
        return text
    # DNF adds up the option's two names and dnf.conf, but keeps only the last line of each name. So ours takes a free name, and comes first.
    name = "exclude" if re.search(r"^excludepkgs\s*=", text, re.MULTILINE) else "excludepkgs"
    if not _BASE.search(text):
        text += "\n[base]\n"
    return _BASE.sub(lambda heading: f"{heading[0].rstrip()}\n{_MARK}{name}={' '.join(packages)}\n", text, count=1)
