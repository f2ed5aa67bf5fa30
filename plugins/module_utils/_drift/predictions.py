# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What modules would change on this host, found in one process and without changing anything."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import TextFile, unwritten
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.unit_files import look_at_units
from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle import bundle_files, bundle_images
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import content_of, mode_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.hosts_file import Entry
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.settings_change import Settings
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.apt_packages import Apt
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.own_source import OwnSource

ROOT = Path("/")
Arguments = Mapping[str, Any]
Warn = Callable[[str], None]


def _texts(files: Sequence[Arguments]) -> list[TextFile]:
    complete = ({"secret_content": None, "mode": "0644", **file} for file in files)
    return [TextFile(file["path"], content_of(file), mode_of(file)) for file in complete]


def _written(texts: Sequence[TextFile]) -> Iterator[str]:
    return (f"{'create' if found.content is None else 'rewrite'} {text.path}" for text, found in unwritten(texts))


def _units(running: Sequence[str], at_boot: Sequence[str], paths: Sequence[str], changes: bool) -> Iterator[str]:
    units = look_at_units(run, running, paths)
    yield from (f"install {unit}" for unit in units.missing)
    yield from (f"start and enable {unit}" for unit in units.idle)
    # A file that is rewritten says enough.
    yield from (f"reload or restart {unit}" for unit in units.stale if not changes)
    yield from (f"enable {unit}" for unit in look_at_units(run, at_boot, []).disabled if unit not in units.idle)


def _config_files(given: Arguments, _warn: Warn) -> Iterator[str]:
    texts = _texts(given["files"])
    changes = [*(f"create {path}" for path in given["directories"] if not os.path.isdir(path)), *_written(texts)]
    yield from changes
    running = [*given["reload_units"], *given["restart_units"], *given["run_units"]]
    yield from _units(running, given["boot_units"], [text.path for text in texts], bool(changes))


def _bundle_files(given: Arguments, _warn: Warn) -> Iterator[str]:
    files, texts = [bundle_files.Wanted(*file) for file in given["_wanted"]], _texts(given["texts"])
    missing, own = bundle_files.to_install(files), [file.dest for file in files if not file.shared]
    changes = [f"install {file.dest}" for file in files if file in missing or not (file.shared or bundle_files.has_mode(file.dest, int(given["mode"], 8)))]
    changes += _written(texts)
    yield from changes
    yield from _units(given["run_units"], given["boot_units"], [*own, *(text.path for text in texts)], bool(changes))


def _bundle_images(given: Arguments, _warn: Warn) -> Iterator[str]:
    # ctr would wait ten seconds for a containerd that is stopped.
    listed = run(["ctr", "--connect-timeout=2s", "--address", given["address"], "--namespace", given["namespace"], "images", "ls"])
    if listed.rc:
        yield "check the images"
        return
    there = bundle_images.parse_list(listed.stdout)
    wanted = [bundle_images.Image(*image) for images in given["_archives"].values() for image in images]
    yield from (f"load {image.name}" for image in bundle_images.absent(wanted, there))
    yield from (f"pin {name}" for name in bundle_images.unpinned(wanted, listed.stdout))


def _apt_source(given: Arguments, _warn: Warn) -> Iterator[str]:
    source = OwnSource.of(given, ROOT)
    yield from (f"install {package}" for package in given["packages"])
    yield from _written(source.files(has_key=source.key.exists()))
    yield from (f"delete {path}" for path in source.unwanted)


def _apt_packages(given: Arguments, _warn: Warn) -> Iterator[str]:
    apt = Apt(0, run, ROOT)
    yield from (f"install {package}" for package in apt.missing(given["packages"]))
    if given["hold"]:
        yield from (f"hold {name}" for name in apt.unheld([package.partition("=")[0] for package in given["packages"]]))


def _node_settings(given: Arguments, warn: Warn) -> Iterator[str]:
    settings = Settings(check_mode=True)
    settings.hosts([Entry(**entry) for entry in given["hosts"]])
    settings.apply(given)
    for warning in settings.warnings:
        warn(warning)
    yield from settings.changes


class Prediction(NamedTuple):
    """How the changes of a module are found."""

    changes: Callable[[Arguments, Warn], Iterator[str]]
    options: Mapping[str, Any]
    """Those that `changes` accounts for, with their defaults. A task that has another one is not predicted."""
    unchanged: Mapping[str, Any] = {}
    """What the module returns besides `changed` if there are no changes, as far as later tasks depend on it."""


PREDICTIONS = {
    "config_files": Prediction(
        _config_files,
        {"files": [], "directories": [], "reload_units": [], "restart_units": [], "run_units": [], "boot_units": []},
        {"missing_units": [], "idle_units": []},
    ),
    "bundle_files": Prediction(_bundle_files, {"path": "", "files": [], "texts": [], "mode": "0755", "run_units": [], "boot_units": []}),
    "bundle_images": Prediction(_bundle_images, {name: option.get("default") for name, option in bundle_images.OPTIONS.items()}),
    "apt_source": Prediction(_apt_source, {"name": "", "uri": "", "suite": "", "components": [], "key_url": "", "packages": []}, {"known": True}),
    "_apt_packages": Prediction(_apt_packages, {"packages": [], "hold": False}),
    "node_settings": Prediction(
        _node_settings, {"hosts": [], "kernel_modules": [], "sysctls": {}, "minimum_sysctls": {}, "swap": "keep", "unmanaged_interfaces": []}
    ),
}


def predict(module: str, arguments: Arguments, warn: Warn) -> list[str]:
    """Return the changes that a module would make, in words."""
    prediction = PREDICTIONS[module]
    return list(prediction.changes({**prediction.options, **arguments}, warn))
