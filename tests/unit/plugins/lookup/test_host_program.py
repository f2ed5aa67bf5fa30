# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The services run without Ansible and without the rest of the collection."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import jinja2
import pytest
import yaml
from ansible_collections.quorum.kubeadm.plugins.lookup._host_program import LookupModule, program_files

from builders.machines import lay_out


@pytest.mark.parametrize("module", ["_metrics.exporter", "_certificates.renewal.renewer", "_backup.uploads.uploader"])
def test_a_program_has_all_that_it_imports(module, tmp_path):
    lay_out(tmp_path, {file["path"]: file["content"] for file in program_files(module, "own/program")})
    done = subprocess.run([sys.executable, "-BSE", tmp_path / "own/program"], capture_output=True, text=True, check=False)
    assert "TypeError: main() missing" in done.stderr


@pytest.mark.parametrize(("role", "directory"), [("etcd_snapshots", "programs"), ("kubelet_certificates", "modules")])
def test_a_script_finds_its_modules_where_its_role_puts_them(role, directory, tmp_path):
    script = Path(__file__).parents[4] / f"roles/{role}/files/{role}.py"
    variables = {**yaml.safe_load((script.parents[1] / "vars/main.yml").read_text(encoding="utf-8")), f"__{role}_programs": "own"}
    modules = LookupModule().run([str(script), jinja2.Template(variables[f"__{role}_{directory}"]).render(variables)])
    lay_out(tmp_path, {f"own/{script.name}": script.read_text(encoding="utf-8"), **{file["path"]: file["content"] for file in modules}})
    subprocess.run([sys.executable, "-BSE", "-c", f"import {role}"], cwd=tmp_path / "own", check=True)
