#!/usr/bin/env python3
"""See `make_bundle.py --help`."""

import sys
from pathlib import Path

if __name__ == "__main__":
    if sys.platform != "linux" or sys.version_info < (3, 10):
        sys.exit("error: making a bundle needs Linux, whose kubeadm it runs, and Python 3.10 or later: use such a machine, and copy the bundle")
    sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
    from lab.bundle.cli import main

    sys.exit(main())
