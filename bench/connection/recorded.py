"""A connection that records what modules answer on the lab's nodes, and replays that for any number of simulated workers."""

from __future__ import annotations

import json
import os
import re
import subprocess
import time
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.connection import ConnectionBase

DOCUMENTATION = """
name: recorded
short_description: Record or replay the answers of modules
description: Used by bench/controller.
options:
  host:
    description: The host of the inventory.
    vars: [{name: inventory_hostname}]
  address:
    description: Its address.
    vars: [{name: ansible_host}]
"""
MODEL, MODEL_ADDRESS = "w1", "198.18.64.21"


def as_other_worker(text: str, name: str, address: str) -> str:
    """Replace the name and the address of the recorded worker."""
    return re.sub(rf"\b{MODEL}\b", name, text).replace(MODEL_ADDRESS, address)


def replayed(directory: Path, host: str, address: str, module: str) -> Any:
    """Return the answer of a host; a simulated one answers like the model."""
    simulated = json.loads((directory / "simulated.json").read_text())
    text = (directory / f"{MODEL if host in simulated['workers'] else host}.{module}").read_text()
    for recorded, wider in simulated["replace"].items():
        text = text.replace(recorded, wider)
    answer = json.loads(as_other_worker(text, host, address) if host in simulated["workers"] else text)
    if module == "node_info":
        answer["node"]["clock"] = time.time()
        if host in simulated["workers"]:
            answer["node"]["condition"].update(product_uuid=host, machine_id=host)
            for interface in answer["node"]["interfaces"]:
                interface["mac"] = host
    if module == "cluster_info":
        (model,) = (json.dumps(node) for node in answer["cluster"]["nodes"] if node["name"] == MODEL)
        answer["cluster"]["nodes"] += [json.loads(as_other_worker(model, *worker)) for worker in simulated["workers"].items()]
    return answer


class Connection(ConnectionBase):  # type: ignore[misc]  # the base class is untyped
    """Records until the directory of BENCH_ANSWERS has the file simulated.json."""

    transport = "recorded"
    has_pipelining = True
    always_pipeline_modules = True

    def _connect(self) -> Connection:
        return self

    def close(self) -> None:
        """There is nothing to close."""

    def exec_command(self, cmd: str, in_data: bytes | None = None, sudoable: bool = True) -> tuple[int, bytes, bytes]:
        directory, host = Path(os.environ["BENCH_ANSWERS"]), self.get_option("host")
        named = re.search(rb"module_fqn='[\w.]+\.(\w+)'", in_data or b"")
        if named is None:
            raise AnsibleError(f"only modules are recorded, not {cmd}")
        module = named[1].decode()
        if (directory / "simulated.json").exists():
            return 0, json.dumps(replayed(directory, host, self.get_option("address"), module)).encode(), b""
        command = ["lab/as_root", "docker", "exec", "--interactive", f"quorum-{host}", "sh", "-c", cmd]
        done = subprocess.run(command, input=in_data, capture_output=True, timeout=300, check=False)
        (directory / f"{host}.{module}").write_bytes(done.stdout)
        return done.returncode, done.stdout, done.stderr

    def put_file(self, in_path: str, out_path: str) -> None:
        raise AnsibleError("an unchanged run transfers no file")

    fetch_file = put_file
