# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Make the bundle of an inventory: find out what each directory needs, fetch what is lacking, and only then change the directories."""

from __future__ import annotations

import json
import os
import shutil
import uuid
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from concurrent.futures import wait
from contextlib import nullcontext
from functools import partial
from pathlib import Path
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm.program import ARCHITECTURES
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_images import component
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.containers import containers_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_config
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons import calico_manifest, chart_source, manifest_source
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.chart_checks import is_path, is_remote
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.encodings import decoded
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle import bundle_layout
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle.bundle_layout import Item, image_name
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle.packages import fetching as packages
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.minors import MINORS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle import charts, programs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.checks import OVERWRITE, PUSH, REFRESH, TEST_IMAGE, VERIFY_IMAGE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.downloads import Downloads, is_excluded, public
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.images import Images, is_omitted
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.jobs import Jobs, Skipped, explained
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.pushing import Pusher, destination
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.registries import ELSEWHERE, Skopeo, split
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.sharing import User
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.store import Held, Store, short_hash
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software.logins import with_logins
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.upgrade import minor

Contents = dict[tuple[str, str], list[Held]]
# These keep the link busy while kubeadm names its images and skopeo looks them up.
AFTER_KUBEADM = ("kubelet", "kubectl")


def image_configuration(inputs: ClusterInputs, version: str) -> str:
    """Only the fields that name images: others may be unknown to this version's kubeadm, or make it leave an image out."""

    def named(fields: Mapping[str, Any] | None) -> dict[str, Any]:
        return {key: value for key, value in (fields or {}).items() if key in ("imageRepository", "imageTag")}

    given = inputs.kubeadm_config
    parts = {"dns": named(given.get("dns")), "etcd": {"local": named((given.get("etcd") or {}).get("local"))}}
    return json.dumps(
        kubeadm_config.cluster_configuration({"kubernetesVersion": f"v{version}", "imageRepository": inputs.image_repository, **named(given), **parts})
    )


def _images(objects: list[KubernetesObject]) -> set[str]:
    return {image_name(container["image"]) for container in containers_of(objects)}


def warn_of_images(mentioned: Iterable[str], contents: Contents, mirrors: Mapping[str, str]) -> Iterator[str]:
    """They are not fetched: an operator may name dozens of which it starts one, and every node loads all images of a bundle."""
    there = {held.item.name for files in contents.values() for held in files}
    if lacking := sorted(name for name in set(map(image_name, mentioned)) - there if not is_excluded(split(name)[0], mirrors)):
        yield (
            f"Manifests or charts name images outside of containers, which the bundle lacks: {', '.join(lacking)}. Add those that an operator will start "
            "to cluster_bundle_images. To leave one out without this warning, write its repository with the value `none` into cluster_bundle_mirrors."
        )


def check_report(lacking: Sequence[str], changed: Sequence[str], target: str) -> list[str]:
    lines = [*(f"  would fetch {title}" for title in lacking), *(f"  would update {directory}" for directory in changed)]
    if lacking:
        lines.append("  Images that only a lacking kubeadm, manifest or chart names are not listed.")
    if target:
        lines.append(f"  would push the images that {public(target)} lacks")
    return lines or ["  It is complete already."]


def report(directories: Mapping[str, Sequence[Held]], changed: Sequence[str], target: str, pushed: Sequence[str], has_packages: bool) -> Iterator[str]:
    yield "Done: the bundle is complete." if changed else "Done: the bundle was complete already."
    for directory, files in directories.items():
        yield f"  {directory}: {len(files)} files, {sum(Path(directory, held.item.path).stat().st_size for held in files) >> 20} MiB"
    if target:
        yield f"  {public(target)} has all images; {len(pushed)} pushed"
    if not has_packages:
        yield "  It has no packages of a distribution, such as HAProxy. For those, set cluster_bundle_systems."


class Maker:
    """One run. Its private methods are jobs."""

    def __init__(self, situation: Situation, scratch: Path, say: Callable[[str], None], check: bool, inventory: Sequence[str] = ()) -> None:
        self.situation, self.inputs, self.scratch = situation, with_logins(situation.inputs, situation.request.variables), scratch
        self.versions = list(dict.fromkeys([*self.inputs.upgrade_path, self.inputs.kubernetes_version]))
        self.architectures = sorted(set(self.inputs.bundle_architectures))
        self.own_architecture = ARCHITECTURES[os.uname().machine]
        self.refresh, self.releases = situation.said(REFRESH), charts.releases(situation)
        self.jobs = Jobs(say, check)
        endpoint = self.inputs.endpoint_name or self.inputs.endpoint_address
        user = User(sorted(map(os.path.realpath, inventory)), f"{self.inputs.name} at {endpoint}" if endpoint else self.inputs.name)
        self.store, self.downloads = Store(self.inputs.bundle_path, self.jobs, user), Downloads(self.inputs, self.jobs)
        self.skopeo = Skopeo(scratch, self.downloads.proxy, self.jobs)
        self.images = Images(self.inputs, self.skopeo, self.store, self.jobs, self.refresh)
        self.mentioned: set[str] = set()

    def _programs(self, published: programs.Published) -> list[Held]:
        return programs.fetch(published, self.downloads, self.store, self.jobs)

    def _tool(self, published: programs.Published) -> Path:
        """A program to run here. A removable disk may not allow that."""
        file = self.jobs.start(self._programs, published).result()[0].file
        if not os.access(file, os.X_OK):
            file = Path(shutil.copyfile(file, self.scratch / uuid.uuid4().hex))
            file.chmod(0o700)
        return file

    def _kubernetes_images(self, version: str) -> dict[str, str]:
        """By the names of their archives."""
        kubeadm = self._tool(programs.kubernetes("kubeadm", version, self.own_architecture))
        said = run([str(kubeadm), "config", "images", "list", "--config=/dev/stdin"], image_configuration(self.inputs, version), timeout=120)
        if said.rc:
            raise Refused(f"kubeadm {version} does not list its images: {' '.join(said.stderr.split())}; correct cluster_kubeadm_config")
        found, row = {component(image): image_name(image) for image in said.stdout.split()}, MINORS[minor(version)]
        further = {
            "sandbox": f"{self.inputs.image_repository}/pause:{row.pause}",
            "agnhost": self.situation.request.words.get(VERIFY_IMAGE) or TEST_IMAGE,
            **({"etcd-later": f"{split(found['etcd'])[0]}:{row.etcd_before}"} if row.etcd_before and not self.situation.etcd_tag else {}),
        }
        return found | {name: image_name(image) for name, image in further.items() if image_name(image) not in found.values()}

    def _objects(self, source: str, objects: list[KubernetesObject]) -> list[KubernetesObject]:
        """As they will be applied."""
        if not objects:
            raise Refused(f"{public(source)} contains no object; write the path or URL of a manifest")
        inputs = self.inputs
        settings = calico_manifest.CalicoSettings(inputs.pod_subnets, inputs.calico_encapsulation, inputs.calico_backend, inputs.calico_image_registry)
        return calico_manifest.edit_calico(objects, settings) if inputs.pod_network == "calico" else objects

    def _manifest(self, source: str) -> tuple[list[Held], list[KubernetesObject]]:
        """An empty source is upstream's Calico."""
        if source.startswith("/"):
            return [], self._objects(source, manifest_source.documents(source))
        url = source or calico_manifest.UPSTREAM.format(version=self.inputs.calico_version)
        name = bundle_layout.manifest_name(url)
        item = Item(
            f"manifests/{short_hash(name) if source else 'calico'}.yaml", name, "" if source else self.inputs.calico_version, self.downloads.source(url), ""
        )
        held = None if self.refresh else self.store.find("", item)
        with nullcontext() if held else self.jobs.transfer(public(url)):
            content = held.file.read_bytes() if held else self.downloads.read(url)
            # Before it is kept, since it has no checksum.
            objects = self._objects(url, manifest_source.parse_manifest(decoded(content, "replace"), item.source))
            return [(held or self.store.write("", item, [content])).at(item.path, _images(objects))], objects

    def _helm(self) -> Path:
        return self._tool(programs.helm(self.inputs, self.own_architecture))

    def _chart(self, name: str, version: str) -> Held:
        release = next(one for one in self.releases if bundle_layout.chart_name(one) == name and one["version"].removeprefix("v") == version)
        chart = os.path.basename(name)
        is_unique = all(other == name or os.path.basename(other) != chart for other in map(bundle_layout.chart_name, filter(is_remote, self.releases)))
        item = Item(f"charts/{'' if is_unique else short_hash(name) + '-'}{chart}-{release['version']}.tgz", name, release["version"], "", "")
        if not self.refresh and (held := self.store.find("", item)):
            return held.at(item.path)
        program = None if "repository" in release or self.jobs.check else self.jobs.start(self._helm).result()

        def pull(program: Path) -> tuple[str, bytes]:
            with charts.helm_for(release, program, self.scratch, self.downloads.proxy) as helm:
                return charts.from_registry(chart_source.wanted(release, ""), helm, self.inputs)

        with self.jobs.transfer(f"{name} {version}"):
            source, content = self.jobs.retried(partial(pull, program)) if program else charts.from_repository(release, self.downloads)
            if not content.startswith(b"\x1f\x8b"):
                raise Refused(f"{source} is not the archive of a chart; correct the mirror or the proxy")
            return self.store.write("", item._replace(source=source), [content])

    def _addons(self, version: str) -> tuple[list[Held], set[str], set[str]]:
        """The manifests and charts, their images, and those of the pod network among them."""
        inputs, start = self.inputs, self.jobs.start
        sources = {"calico": [inputs.calico_manifest], "manifests": inputs.pod_network_manifests}.get(inputs.pod_network, [])
        archives = [start(self._chart, bundle_layout.chart_name(one), one["version"].removeprefix("v")) if is_remote(one) else None for one in self.releases]
        manifests = [job.result() for job in [start(self._manifest, source) for source in sources]]
        files = {held.item.path: held for fetched, _objects in manifests for held in fetched}
        objects = [one for _fetched, some in manifests for one in some]
        of_network = _images(objects)
        self.mentioned.update(manifest_source.images_of(objects))
        images, apis = set(of_network), set(charts.api_versions(objects))
        for release, archive in zip(self.releases, archives, strict=True):
            held = archive.result() if archive else None
            with charts.helm_for(release, start(self._helm).result(), self.scratch, self.downloads.proxy) as helm:
                directory = bundle_layout.directory(inputs.bundle_path, version, self.architectures[0])
                if not (held or is_path(release["chart"]) or chart_source.bundled(directory, release["chart"])):
                    raise Refused(f"the chart {release['chart']} has no repository; write the URL of its repository, or the path of its archive as the chart")
                wanted = chart_source.wanted(release, "" if held else directory)
                objects = charts.render(wanted, str(held.file) if held else helm.fetch(wanted), helm, version, apis)
            of_chart = _images(objects)
            self.mentioned.update(manifest_source.images_of(objects))
            images |= of_chart
            of_network |= of_chart if release.get("pod_network") else set()
            apis.update(charts.api_versions(objects))
            if held:
                path = held.item.path
                files[path] = held.at(path, {*files.get(path, held).item.images, *of_chart})
        return list(files.values()), images, of_network

    def _packages(self, system: str, architecture: str) -> list[Held]:
        fetch = partial(packages.fetch, self.inputs, system, architecture, self.store.cache / "packages", refresh=self.refresh)
        found = fetch(check=True)
        if found is None:
            with self.jobs.transfer(f"packages of {system} ({architecture})"):
                found = fetch(say=lambda text: self.jobs.say(f"  {text}"))
        return [Held(*one) for one in found or ()]

    def _directory(self, version: str, architecture: str) -> list[Held]:
        inputs, start = self.inputs, self.jobs.start
        published = [*([programs.helm(inputs, architecture)] if self.releases else []), *programs.of_nodes(inputs, version, architecture)]
        parts = [start(self._packages, system, architecture) for system in packages.systems(inputs)]
        parts += [start(self._programs, one) for one in published if one.name not in AFTER_KUBEADM]
        addons = start(self._addons, version)
        images = {name: start(self.images.fetch, name, architecture) for name in map(image_name, inputs.bundle_images)}
        wait([start(self._programs, programs.kubernetes("kubeadm", version, self.own_architecture))])
        parts += [start(self._programs, one) for one in published if one.name in AFTER_KUBEADM]
        archives = {name: archive for archive, name in start(self._kubernetes_images, version).result().items()}
        images |= {name: start(self.images.fetch, name, architecture) for name in archives}
        images |= {name: start(self.images.fetch, name, architecture) for name in sorted(addons.result()[1])}
        files = [*(held for part in parts for held in part.result()), *addons.result()[0]]
        for name, job in images.items():
            if is_omitted(held := job.result()):
                self._check_omission(held.item, name in archives, name in addons.result()[2])
            files.append(held if is_omitted(held) else held.at(f"images/{archives.get(name) or f'{component(name)}-{short_hash(name)}'}.tar"))
        return files

    def _check_omission(self, note: Item, of_kubernetes: bool, of_network: bool) -> None:
        """In a mixed cluster, an application may run on only some of the nodes."""
        if is_excluded(split(note.name)[0], self.inputs.bundle_mirrors):
            if of_kubernetes:
                raise Refused(f"{note.name} is {note.version}, but every bundle needs it; write a mirror for it under a longer key")
        elif of_kubernetes or of_network or all(is_omitted(self.jobs.start(self.images.fetch, note.name, one).result()) for one in self.architectures):
            raise Refused(f"{note.name} has {note.version}; use another image, or correct cluster_bundle_architectures")
        else:
            self.store.warnings.append(f"{note.name} has {note.version}. Keep its pods off such nodes, with a nodeSelector for kubernetes.io/arch.")

    def wait(self) -> None:
        if problems := self.jobs.problems(str(self.store.root)):
            raise Refused("\n- ".join(problems))

    def gather(self) -> Contents:
        """In check mode, without the directories that lack something."""
        self.store.scan(self.versions)
        for version in self.versions:
            # These first, since the images wait for them.
            self.jobs.start(self._programs, programs.kubernetes("kubeadm", version, self.own_architecture))
        jobs = {(version, one): self.jobs.start(self._directory, version, one) for version in self.versions for one in self.architectures}
        self.wait()
        return {place: job.result() for place, job in jobs.items() if not (self.jobs.check and isinstance(job.exception(), Skipped))}

    def push(self, contents: Contents, target: str) -> list[str]:
        """Returns the images that the registry lacked."""
        images: dict[str, dict[str, Held]] = {}
        for place, files in contents.items():
            for item in (held.item for held in files if held.item.path.startswith("images/")):
                images.setdefault(item.name, {})[place[1]] = Held(item, Path(bundle_layout.directory(self.inputs.bundle_path, *place), item.path))
        remotes, taken = {name: destination(name, target, self.inputs) for name in images}, dict[str, str]()
        for name, remote in remotes.items():
            other = taken.setdefault(remote.repository + split(name)[1], name)
            if [held.item.digest for held in images[other].values()] != [held.item.digest for held in images[name].values()]:
                raise Refused(f"{other} and {name} would have the same name in the registry; use only one of them")
        pusher = Pusher(self.skopeo, self.images, self.store, self.jobs, self.situation.said(OVERWRITE))
        jobs = {there: self.jobs.start(partial(pusher.push, images[name], remotes[name])) for there, name in taken.items()}
        try:
            self.wait()
        except Refused as error:
            raise Refused(str(error).replace(ELSEWHERE, f"correct {PUSH}, or let the registry accept the image")) from None
        return sorted(there for there, job in jobs.items() if job.result())

    def make(self) -> dict[str, Any]:
        """Returns the task's result; raises Refused with all problems."""
        jobs, store, target = self.jobs, self.store, self.situation.request.words.get(PUSH) or ""
        heading, pushed = "The bundle is not finished; the next run continues with what has been fetched.", []
        jobs.say(f"Plan: a bundle of Kubernetes {', '.join(self.versions)} for {' and '.join(self.architectures)} in {store.root}.")
        if self.situation.said(OVERWRITE) and not target:
            store.warnings.append(f"{OVERWRITE} has no effect without {PUSH}. To fetch tags, charts, manifests and packages again, use -e {REFRESH}=yes.")
        try:
            with nullcontext() if jobs.check else store.locked():
                contents = self.gather()
                fetched, changed = sorted(jobs.transfers), store.assemble(contents)
                store.warn_of_earlier_layout(contents)
                store.warnings.extend(warn_of_images(self.mentioned if contents else (), contents, self.inputs.bundle_mirrors))
                if not jobs.check:
                    heading = "The bundle is finished, but its images were not all pushed." if target else heading
                    pushed = self.push(contents, target) if target else []
                    store.tidy(held for files in contents.values() for held in files)
        except (Refused, OSError) as error:
            raise Refused(f"{heading}\n- {explained(error, str(store.root)) if isinstance(error, OSError) else error}") from None
        directories = {bundle_layout.directory(self.inputs.bundle_path, *place): files for place, files in contents.items()}
        lines = check_report(fetched, changed, target) if jobs.check else report(directories, changed, target, pushed, bool(packages.systems(self.inputs)))
        jobs.say("\n".join(lines))
        return {"changed": bool(changed or pushed or (jobs.check and fetched)), "directories": list(directories), "fetched": fetched, "pushed": pushed}
