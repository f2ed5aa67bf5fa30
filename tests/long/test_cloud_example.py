# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""inventories/aws: against moto, and with the lab's machines in the place of its instances."""

from __future__ import annotations

import json
import re
import socket

import pytest
from harness import aws, checks, client, machines
from harness.commands import ROOT, STATE, CommandFailed, command, environment, report
from harness.inventory import Inventory, load
from harness.lab import BALANCER, add_balancer
from harness.machines import NETWORK, Machine
from harness.waiting import wait_for

REQUIRED = {"region": "eu-west-1", "ssh_from": ["203.0.113.7/32"]}
# Docker's DNS has this name. moto's is below amazonaws.com, which no machine may ask for.
BALANCER_NAME = f"{BALANCER.container}.quorum-{NETWORK.name}"
# The controller has the address of the lab's gateway. As a unit, the rule survives a reboot.
CLOSED = f"""
[Unit]
Before=ssh.service
[Service]
Type=oneshot
ExecStart=iptables --wait --table mangle --insert PREROUTING --source {NETWORK.addresses}1 --protocol tcp --syn --jump DROP
[Install]
WantedBy=multi-user.target
"""


@pytest.fixture
def example(tmp_path):
    with aws.Example(tmp_path).running() as example:
        yield example


def new_key(path):
    command("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", path)
    return str(path)


def attributes(answer):
    return {one["Key"]: one["Value"] for one in answer["Attributes"]}


def assert_machines_are_closed(example, instances):
    assert [name for name, one in instances.items() if one.get("PublicIpAddress")] == ["kubernetes-bastion"]
    assert {one["MetadataOptions"]["HttpTokens"] for one in instances.values()} == {"required"}
    assert [volume["Encrypted"] for volume in example.ask("ec2", "describe_volumes")["Volumes"]] == [True] * len(instances)
    groups = {one["GroupId"]: one for one in example.ask("ec2", "describe_security_groups")["SecurityGroups"] if one["GroupName"] != "default"}
    names = {group: one["GroupName"].removeprefix("kubernetes-") for group, one in groups.items()}
    admitted = {
        (f"{rule['FromPort']}/{rule['IpProtocol']}", names[group], source)
        for group, one in groups.items()
        for rule in one["IpPermissions"]
        for source in [*(names[pair["GroupId"]] for pair in rule["UserIdGroupPairs"]), *(network["CidrIp"] for network in rule["IpRanges"])]
    }
    listed = {(row["port"], row["to"], source) for row in load(example.directory / "ports.yml") for source in row["from"]}
    assert admitted == listed | {("22/tcp", "bastion", "203.0.113.7/32")}


def assert_balancer_serves(example, control_planes, name):
    (balancer,) = example.ask("elbv2", "describe_load_balancers")["LoadBalancers"]
    assert (balancer["DNSName"], balancer["Scheme"], len(balancer["AvailabilityZones"])) == (name, "internal", 3)
    settings = attributes(example.ask("elbv2", "describe_load_balancer_attributes", LoadBalancerArn=balancer["LoadBalancerArn"]))
    assert settings["load_balancing.cross_zone.enabled"] == "true"
    (group,) = example.ask("elbv2", "describe_target_groups")["TargetGroups"]
    assert (group["HealthCheckProtocol"], group["HealthCheckPort"]) == ("HTTP", "16445")
    settings = attributes(example.ask("elbv2", "describe_target_group_attributes", TargetGroupArn=group["TargetGroupArn"]))
    assert settings["preserve_client_ip.enabled"] == settings["target_health_state.unhealthy.connection_termination.enabled"] == "false"
    targets = example.ask("elbv2", "describe_target_health", TargetGroupArn=group["TargetGroupArn"])["TargetHealthDescriptions"]
    assert {one["Target"]["Id"] for one in targets} == {host["ansible_host"] for host in control_planes.values()}


def test_the_example_is_applied_and_destroyed(example, tmp_path):
    given = {**REQUIRED, "ssh_key": new_key(tmp_path / "key"), "image": {"name": aws.IMAGES[0]["name"]}}
    example.tofu("fmt", "-check")
    example.tofu("validate")
    example.describe(**given | {"ssh_from": ["0.0.0.0/0"]})
    with pytest.raises(CommandFailed, match=r"not the whole\s+internet"):
        example.tofu("plan")

    report("applying")
    example.describe(**given)
    example.tofu("apply", "-auto-approve")
    example.tofu("plan", "-detailed-exitcode")
    instances, hosts = example.instances(), load(example.inventory / "hosts.yml")
    for group in ("control_planes", "workers"):
        assert sorted(host["zone"] for host in hosts[group]["hosts"].values()) == ["eu-west-1a", "eu-west-1b", "eu-west-1c"]
        for name, host in hosts[group]["hosts"].items():
            instance = instances[f"kubernetes-{name}"]
            assert host["cluster_provider_id"] == f"aws:///{instance['Placement']['AvailabilityZone']}/{instance['InstanceId']}"
            # -G only prints the configuration.
            options = command("ssh", "-G", "-F", example.inventory / ".ssh_config", host["ansible_host"]).splitlines()
            assert {f"hostname {instance['PrivateIpAddress']}", "proxyjump bastion"} < set(options)
    assert_machines_are_closed(example, instances)
    assert_balancer_serves(example, hosts["control_planes"]["hosts"], hosts["all"]["vars"]["cluster_endpoint_name"])

    report("a lost control plane and another worker; a newer image and other instance types apply only to these two")
    example.ask("ec2", "terminate_instances", InstanceIds=[instances["kubernetes-cp2"]["InstanceId"]])
    given |= {"image": {}, "instance_types": {"control_plane": "m6i.xlarge", "worker": "m6i.xlarge"}, "workers": {"w1": "a", "w2": "b", "w4": "c"}}
    example.describe(**given)
    example.tofu("apply", "-auto-approve")
    later, hosts = example.instances(), load(example.inventory / "hosts.yml")
    for group, name in (("control_planes", "cp2"), ("workers", "w4")):
        new = later.pop(f"kubernetes-{name}")
        assert (new["ImageId"], new["InstanceType"]) == (aws.IMAGES[1]["ami_id"], "m6i.xlarge")
        assert hosts[group]["hosts"][name]["ansible_host"] == new["InstanceId"]
    assert later == {name: one for name, one in instances.items() if name not in ("kubernetes-cp2", "kubernetes-w3")}
    assert_balancer_serves(example, hosts["control_planes"]["hosts"], hosts["all"]["vars"]["cluster_endpoint_name"])

    report("a control plane is not replaced by accident")
    example.describe(**given, control_planes={"cp1": "b", "cp2": "b", "cp3": "c"})
    with pytest.raises(CommandFailed, match=r'control_plane\["cp1"\] has\s+lifecycle.prevent_destroy'):
        example.tofu("apply", "-auto-approve")

    report("destroying")
    (example.directory / "protection_override.tf").unlink()
    example.tofu("destroy", "-auto-approve")
    assert example.instances() == {} and example.ask("elbv2", "describe_load_balancers")["LoadBalancers"] == []
    assert [vpc for vpc in example.ask("ec2", "describe_vpcs")["Vpcs"] if not vpc["IsDefault"]] == []
    assert [path.name for path in example.inventory.iterdir()] == ["group_vars"]


def start_scaled_worker(example, like):
    """An instance that OpenTofu does not know, with the tags that the manual's dynamic inventory looks for."""
    tags = [{"ResourceType": "instance", "Tags": [{"Key": "cluster", "Value": "kubernetes"}, {"Key": "role", "Value": "worker"}]}]
    answer = example.ask("ec2", "run_instances", ImageId=like["ImageId"], SubnetId=like["SubnetId"], MinCount=1, MaxCount=1, TagSpecifications=tags)
    return answer["Instances"][0]


def balancer_settings(example):
    """The load balancer that the example has created, as settings of the lab's."""
    (group,) = example.ask("elbv2", "describe_target_groups")["TargetGroups"]
    targets = example.ask("elbv2", "describe_target_health", TargetGroupArn=group["TargetGroupArn"])["TargetHealthDescriptions"]
    addresses = {one["InstanceId"]: one["PrivateIpAddress"] for one in example.instances().values()}
    return {
        "backends": [{"name": one["Target"]["Id"], "address": addresses[one["Target"]["Id"]], "port": group["Port"]} for one in targets],
        "path": group["HealthCheckPath"],
        "check_port": int(group["HealthCheckPort"]),
        "interval": group["HealthCheckIntervalSeconds"],
        "timeout": group["HealthCheckTimeoutSeconds"],
        "rise": group["HealthyThresholdCount"],
        "fall": group["UnhealthyThresholdCount"],
        "hairpin": True,
        "fail_open": True,
    }


def replace(file, old, new):
    text = file.read_text()
    assert text.count(old) == 1, f"{file} has not exactly one {old}"
    file.write_text(text.replace(old, new))


def move_to_the_lab(example, bastion, lab_inventory):
    """Replace the two addresses that moto makes up, and add what containers and a bundle need."""
    inventory = Inventory(example.inventory)
    replace(inventory.path / "hosts.yml", inventory.read("hosts.yml")["all"]["vars"]["cluster_endpoint_name"], BALANCER_NAME)
    replace(inventory.path / ".ssh_config", f"HostName {bastion['PublicIpAddress']}\n", f"HostName {bastion['PrivateIpAddress']}\n")
    replace(inventory.path / ".ssh_config", "Host *\n", f"Host *\n  UserKnownHostsFile {inventory.path}/.known_hosts\n")
    lab = {name: value for file in ("cluster", "calico", "containers", "reboot") for name, value in lab_inventory.read(f"group_vars/all/{file}.yml").items()}
    lab = {name: value for name, value in lab.items() if not re.match("cluster_(endpoint|statistics|etcd)_", name)}
    inventory.describe(lab | {"lab_state": str(STATE), "cluster_fetch_kubeconfig_to": str(example.directory / "kubeconfig")})
    return inventory


def assert_closed(machine, port):
    with pytest.raises(TimeoutError):
        socket.create_connection((machine.address, port), timeout=1)


def nodes_through_a_proxy(cluster, kubeconfig):
    """kubectl on the controller, as the manual shows it."""
    with socket.create_server(("127.0.0.1", 0)) as unused:
        address = "{}:{}".format(*unused.getsockname())
    tunnel = cluster.start_command("tunnel", "ssh", "-F", cluster.inventory.path / ".ssh_config", "-N", "-D", address, "bastion")
    words = (STATE / "bundle/bin/kubectl", f"--kubeconfig={kubeconfig}", f"--cache-dir={cluster.logs}/kubectl", "get", "nodes", "--output=json")
    proxy = environment(HTTPS_PROXY=f"socks5://{address}", NO_PROXY="", no_proxy="")
    nodes = json.loads(wait_for("kubectl through the bastion", lambda: command(*words, env=proxy), seconds=30))["items"]
    tunnel.kill()
    return {node["metadata"]["name"]: node for node in nodes}


def test_its_output_builds_a_cluster_through_a_bastion(cluster):
    report("applying")
    with aws.Example(cluster.logs).running() as example:
        small = {"network": f"{NETWORK.addresses}0/24", "control_planes": {"cp1": "a"}, "workers": {"w1": "b"}}
        example.describe(**REQUIRED, **small, ssh_key=str(STATE / "ssh/id_ed25519"), image={"user": "deploy"})
        example.tofu("apply", "-auto-approve")
        instances, balancer = example.instances(), balancer_settings(example)
        scaled = start_scaled_worker(example, like=instances["kubernetes-w1"])
        (source,) = re.findall(r"^```yaml\n(plugin:.*?)^```", (ROOT / "docs/install/cloud-machines.md").read_text(), re.MULTILINE | re.DOTALL)
        listed = example.list_hosts(source)
    cluster.inventory.reset()
    inventory = move_to_the_lab(example, instances["kubernetes-bastion"], cluster.inventory)

    report("creating machines")
    cp1, w1, bastion = (Machine(name, instances[f"kubernetes-{name}"]["PrivateIpAddress"]) for name in ("cp1", "w1", "bastion"))
    w2 = Machine("w2", scaled["PrivateIpAddress"])
    machines.create(cp1, w1, w2, bastion)
    add_balancer(cluster, **balancer)
    assert cp1.run("getent", "ahostsv4", BALANCER_NAME).split()[0] == BALANCER.address
    # The lab's pods have no DNS server, and kube-proxy needs this name.
    for worker in (w1, w2):
        worker.write("/etc/hosts", f"{worker.read('/etc/hosts')}{BALANCER.address} {BALANCER_NAME}\n")
    for machine in (cp1, w1, w2, BALANCER):
        machine.install("iptables")
        machine.write("/etc/systemd/system/closed.service", CLOSED)
        machine.run("systemctl", "enable", "--now", "closed.service")
        assert_closed(machine, 22)
    cluster.inventory = inventory

    cluster.run("site")
    assert_closed(cp1, 6443)
    assert_closed(BALANCER, 6443)

    report("a worker from the dynamic inventory, with a unit in the place of cloud-init")
    (inventory.path / "scaled").write_text(f"#!/bin/sh\ncat <<'END'\n{listed}\nEND\n")
    (inventory.path / "scaled").chmod(0o755)
    w2.run("mkdir", "/run/cloud-init")
    w2.run("systemd-run", "--unit=cloud-final", "--service-type=oneshot", "--no-block", "sh", "-c", "until test -e /run/finish; do sleep 1; done")
    run = cluster.start("site", f"--limit={scaled['InstanceId']}")
    run.wait_for("the wait for cloud-init", lambda: run.lines(f"^{scaled['InstanceId']}: cloud-init is still running"))
    with pytest.raises(AssertionError, match="waited 15 s"):
        wait_for("the plan", lambda: run.lines("Plan the run"), seconds=15)
    w2.run("touch", "/run/finish")
    run.succeeds()

    booted = w1.booted_at()
    cluster.run("reboot", "--limit=w1", reboot_all="yes")
    assert w1.booted_at() != booted
    assert_closed(w1, 22)
    checks.assert_healthy(cluster, (cp1, w1, w2))

    nodes = nodes_through_a_proxy(cluster, example.directory / "kubeconfig")
    expected = {"cp1": instances["kubernetes-cp1"], "w1": instances["kubernetes-w1"], scaled["InstanceId"]: scaled}
    assert set(nodes) == set(expected)
    for name, instance in expected.items():
        node, zone = nodes[name], instance["Placement"]["AvailabilityZone"]
        assert client.ready_condition(node)["status"] == "True"
        assert {"type": "InternalIP", "address": instance["PrivateIpAddress"]} in node["status"]["addresses"]
        assert (node["metadata"]["labels"]["topology.kubernetes.io/zone"], node["spec"]["providerID"]) == (zone, f"aws:///{zone}/{instance['InstanceId']}")
