# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A login in any input is in no refusal and no plan. The tests walk the table of inputs, so they also cover a new one."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible.utils.display import Display

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.manifests import ManifestError
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls import logins
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.manifest_source import documents
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import print_lines
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.secret_modules import hidden, is_hidden
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import DEFINITIONS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import holds_urls, read
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import RefusedPlan, make_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software.logins import restored

from builders.cluster_plan import request

ROOT = Path(__file__).parents[4]
# Every part of each login has the letters zq.
VALID = ("zq1:zq2", "zq1", "zq1:zq2%2Fzq3", "zq1:zq2:zq3")
UNENCODED = ("zq1:zq2/zq3", "zq1:zq2@zq3", "zq1:zq2#zq3", "zq1:zq2?zq3", "zq1:12/zq3", "zq1:zq2@zq3/zq4", "zq1/zq2", "zq1:zq2 zq3")
ODD = ("zq1:zq2,zq3", "zq1:zq2{zq3}", "zq1:zq2'\\zq3", "zq1:[zq2]")
FORMS = (
    *("https://{}@mirror.example.org/k8s", "https://{}@mirror.example.org/k8s/deb", "https://{}@mirror.example.org:99999/", "https://{}@mirror/v1.30"),
    *("{}@mirror.example.org/k8s", "htps://{}@mirror.example.org", "https:/{}@mirror.example.org", "oci://{}@mirror.example.org/a", "s3://{}@bucket.example"),
    "https://a.example.org/a.yaml, https://{}@github.com/a/b/blob/c.yaml",
)
URL = "https://zq1:zq2@mirror.example.org/k8s"
RELEASE = {"name": "a", "namespace": "a", "chart": "a", "version": "1.0.0"}
# Those of the plan that accept a URL, but not any text in its form.
TAKING = [name for name, one in DEFINITIONS.items() if holds_urls(one) and not read(one, URL)[1] and read(one, "other://a/b")[1]]


def nested(url: str) -> dict[str, list[Any]]:
    """The places of URLs inside inputs."""
    return {
        "cluster_charts": [[{**RELEASE, "repository": url}], [{**RELEASE, "chart": url}]],
        "cluster_pod_network_chart": [{"repository": url}, {"chart": url}],
        "cluster_registry_mirrors": [
            [{"registry": url}],
            [{"registry": "a.example", "endpoints": [{"url": url}]}],
            [{"registry": "a.example", "server": url, "endpoints": [{"url": "https://b.example"}]}],
        ],
        "cluster_bundle_mirrors": [{"dl.k8s.io": url}, {url: "none"}],
        "cluster_bundle_systems": [[{"name": "debian-12", "repositories": [{"url": url}]}], [{"name": "debian-12", "key": url}]],
        "cluster_snapshot_s3": [{"endpoint": url, "env_auth": True}],
    }


def urls(*kinds: tuple[str, ...]) -> Iterator[str]:
    written = (form.format(login) for form in FORMS for kind in kinds for login in kind)
    # These cannot be told from a path or a sentence.
    return (url for url in written if not re.fullmatch(r"zq1:zq2 .*|.*(zq1:12/zq3|zq1:zq2@zq3/zq4|zq1/zq2)@mirror/v1.30", url))


@pytest.mark.parametrize("name", DEFINITIONS)
def test_no_refusal_shows_a_login(name: str) -> None:
    for url in urls(VALID, UNENCODED, ODD):
        for value in (url, [url], {"url": url}, [{"url": url}], *nested(url).get(name, ())):
            used, faults = read(DEFINITIONS[name], value)
            assert "zq" not in str([faults, used if name in TAKING else ""]), value


def test_the_inputs_that_take_a_url_are_found() -> None:
    assert {"cluster_repository_url", "cluster_helm_url", "cluster_calico_manifest", "cluster_pod_network_manifests"} <= set(TAKING)


@pytest.mark.parametrize("name", TAKING)
def test_a_login_is_not_in_the_plan_and_reaches_the_role(name: str) -> None:
    network = {"cluster_pod_network": "manifests"} if "pod_network" in name else {}
    plan: Any = make_plan(request(inputs={name: URL, **network}))
    assert "zq" not in json.dumps(plan)
    assert restored(plan["inputs"][name.removeprefix("cluster_")], URL) in (URL, [URL])
    assert any(f"quorum.kubeadm._with_login({name} " in path.read_text(encoding="utf-8") for path in ROOT.glob("playbooks/**/*.yml"))


@pytest.mark.parametrize("name", TAKING)
@pytest.mark.parametrize("login", UNENCODED)
def test_a_login_that_programs_would_misread_is_refused(name: str, login: str) -> None:
    with pytest.raises(RefusedPlan, match=f"{name}: has a login with a special character; percent-encode") as refusal:
        make_plan(request(inputs={name: f"https://{login}@mirror.example.org/k8s"}))
    assert "zq" not in str(refusal.value)


@pytest.mark.parametrize("login", UNENCODED)
@pytest.mark.parametrize("name", ["cluster_charts", "cluster_registry_mirrors", "cluster_snapshot_s3"])
def test_a_login_is_refused_where_it_has_keys_of_its_own(name: str, login: str) -> None:
    assert all(read(DEFINITIONS[name], value)[1] for value in nested(f"https://{login}@mirror.example.org/k8s")[name])


@pytest.mark.parametrize(
    "text",
    [
        "https://cdn.example.org/gh/a/b@v1.2/calico.yaml",
        "https://cdn.example.org/calico@v3.yaml",
        "https://cdn.example.org:8443/a/b@main/calico.yaml",
        "https://[2001:db8::1]:8443/a@v1/b",
        "/srv/a@example.org/b.yaml",
        f"nginx:1.29@sha256:{'0' * 64}",
    ],
)
def test_another_at_sign_is_no_login(text: str) -> None:
    assert (logins.has_login(text), logins.masked(text), logins.without_login(text)) == (False, text, text)


@pytest.mark.parametrize(
    ("planned", "given", "right"),
    [
        ("https://m.test/v1.37/deb", "https://a:b@m.test/v{minor}", "https://a:b@m.test/v1.37/deb"),
        ("https://v{minor}.m.test", "https://a:b@v{minor}.m.test", "https://a:b@v{minor}.m.test"),
        ("https://v1.37.m.test/deb", "https://a:b@v{minor}.m.test", "https://a:b@v1.37.m.test/deb"),
        ("https://pkgs.k8s.io/a", "https://a:b@m.test/a", "https://pkgs.k8s.io/a"),
        ("http://m.test/a", "https://a:b@m.test/a", "http://m.test/a"),
        ("/srv/bundle/a.yaml", "https://a:b@m.test/a", "/srv/bundle/a.yaml"),
        (["https://m.test/a", "https://m.test/ab"], "https://m.test/a, https://c:d@m.test/ab", ["https://m.test/a", "https://c:d@m.test/ab"]),
        (["https://m.test/a", "https://m.test/b"], '["https://a:b@m.test/a", https://c@m.test/b]', ["https://a:b@m.test/a", "https://c@m.test/b"]),
    ],
)
def test_a_url_gets_back_only_its_own_login(planned: Any, given: Any, right: Any) -> None:
    assert restored(planned, given) == right


def test_a_login_in_a_field_of_kubernetes_is_passed_on_and_not_shown(monkeypatch: pytest.MonkeyPatch) -> None:
    plan = make_plan(request(inputs={"cluster_kubelet_config": {"staticPodURL": URL}}))
    result = hidden({"plan": plan, "warnings": [f"{URL} is odd"]})
    assert URL in json.dumps(result["plan"]) and is_hidden(result) and result["warnings"] == ["https://***@mirror.example.org/k8s is odd"]
    printed: list[str] = []
    monkeypatch.setattr(Display(), "display", lambda line, **_options: printed.append(line))
    advice = "https://m.test: refused; write https://[USER:PASSWORD@]HOST, or ask a@example.org"
    print_lines(["-e remove=s3://zq1:zq2/zq3@m.test/a: no such node", advice])
    assert printed == ["-e remove=s3://***@m.test/a: no such node", advice]


@pytest.mark.parametrize("query", ["token=zq1", "ref=main&private_token=zq1", "X-Amz-Credential=zq1&X-Amz-Signature=zq2", "sv=1&sig=zq1"])
def test_a_token_in_a_query_is_not_shown_either(query: str) -> None:
    url = f"file:///absent/network.yaml?{query}"
    with pytest.raises(ManifestError, match="absent/network.yaml") as failure:
        documents(url)
    assert "zq" not in str(failure.value) + logins.masked_message(f"{url} is wrong")
    assert is_hidden(hidden({"inputs": [url]})) and not is_hidden(hidden({"inputs": ["https://git.example.org/network.yaml?ref=main"]}))
