"""The directories and addresses of the lab's virtual machines."""

from __future__ import annotations

from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
KEYS = ROOT / "lab/.state/ssh"
BUNDLE = ROOT / "lab/.state/bundle"
# lab/setup links the keys into the cache.
CACHE = KEYS.resolve().parents[1]
STATE = ROOT / "lab/.state/vm"
INVENTORY = STATE / "inventory"
SERVED = STATE / "served"

BRIDGE = "qk-vm"
PREFIX_LENGTH = 24
# This machine. lab/vm/image writes it, and the server's port, into the guests' sources.list.
GATEWAY = "198.18.65.1"
SERVER_PORT = 18080
PROXY_PORT = 18081
SERVER = f"http://{GATEWAY}:{SERVER_PORT}"
PROXY = f"http://{GATEWAY}:{PROXY_PORT}"
VIP = "198.18.65.10"
