# shellcheck shell=bash
# What the checks of tests/long have in common; each begins with `source`.
set -uo pipefail
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." || exit
export ANSIBLE_COLLECTIONS_PATH="$PWD/collections" PATH="$PWD/.venv/bin:$PATH" ANSIBLE_NOCOLOR=1 ANSIBLE_FORCE_COLOR=0
# The connections to the lab's machines that are kept open, apart from the user's own.
export ANSIBLE_SSH_CONTROL_PATH_DIR=$HOME/.ansible/cp-lab
# What the inventory says at each age of a cluster.
ages=molecule/life/inputs
logs=$PWD/lab/.state/long
inventory=inventories/lab
control_planes=(cp1 cp2 cp3)
nodes=("${control_planes[@]}" w1 w2 w3)
failures=0
mkdir -p "$logs"

on() {  # on NODE COMMAND...: as root there
    local node=$1
    shift
    lab/as_root docker exec --interactive "quorum-$node" "$@"
}

own_inventory() {  # own_inventory [TREE]: from now on by a copy of the lab's inventory, which may be changed, or of that of another release
    inventory=$logs/inventory
    rm -rf "$inventory"
    cp -r "${1:-.}/inventories/lab" "$inventory"
    # Its paths begin at the directory that it was in.
    sed -i "s|{{ inventory_dir }}/../..|$PWD|" "$inventory"/group_vars/all/*.yml
}

described() {  # described YAML: the inventory says this, too
    echo "$1" > "$inventory/group_vars/all/described.yml"
}

run() {  # run LOG PLAYBOOK WORD...: a user's command, its output into a log
    local log=$logs/$1.log playbook=$2
    shift 2
    ansible-playbook "$playbook" -i "$inventory" "$@" > "$log" 2>&1 < /dev/null
}

started() {  # started LOG PLAYBOOK WORD...: the same, going on; sets `run`
    ansible-playbook "$2" -i "$inventory" "${@:3}" > "$logs/$1.log" 2>&1 < /dev/null &
    run=$!
}

refused() { ! run refused "$@" && says refused 'nothing on any host was changed'; }  # refused PLAYBOOK WORD...

disconnect() {  # ends the connections that are kept open: through one to a machine that is gone, SSH would wait for two minutes
    local socket
    for socket in "$ANSIBLE_SSH_CONTROL_PATH_DIR"/*; do ssh -O exit -o "ControlPath=$socket" lab 2> /dev/null; done
}

machines() {  # six new ones
    disconnect
    { lab/as_root .venv/bin/ansible-playbook lab/destroy.yml && lab/as_root .venv/bin/ansible-playbook lab/create.yml; } > "$logs/create.log" 2>&1 && return
    echo "the machines cannot be made; the end of $logs/create.log:"
    tail -n 20 "$logs/create.log"
    exit 1
}

machine() {  # machine NAME ADDRESS: one more, beside those that there are
    lab/as_root .venv/bin/ansible-playbook lab/create.yml \
        --extra-vars="{\"lab_nodes\": [{\"name\": \"quorum-$1\", \"hostname\": \"$1\", \"address\": \"$2\"}]}" > "$logs/create.log" 2>&1
}

destroy() {  # destroy NODE...: these machines are gone with their disks
    disconnect
    lab/as_root docker rm --force --volumes "${@/#/quorum-}" > /dev/null
}

anew() {  # anew FILE NODE...: these machines are gone with their disks, and there are new ones, as the file describes them
    destroy "${@:2}" && lab/as_root .venv/bin/ansible-playbook lab/create.yml "--extra-vars=@$1" > "$logs/create.log" 2>&1
}

power_on() {  # power_on NODE...: machines that have lost their power get it back, and answer again
    local node
    lab/as_root docker start "${@/#/quorum-}" > /dev/null
    for node; do on "$node" timeout 60 sh -c 'until systemctl --quiet is-active ssh.service 2> /dev/null; do sleep 0.5; done'; done
}

# What the inventory says besides itself where there is a load balancer, and the machine that is one.
balanced=(--extra-vars=@molecule/cloud/vars.yml --extra-vars=cluster_endpoint_address=198.18.64.30)
balancer() {
    machine lb 198.18.64.30 \
        && ansible-playbook tests/long/files/balancer.yml -i inventories/lab -i 198.18.64.30, "--extra-vars=lab_state=$PWD/lab/.state" > "$logs/balancer.log" 2>&1
}

installed() {  # installed NODE PACKAGE...: it gets them out of what lab/image/build has fetched, since it cannot reach Debian's archive
    on "$1" env DEBIAN_FRONTEND=noninteractive apt-get -q -q install --yes --no-install-recommends "${@:2}" > /dev/null
}

built() {  # built WORD...: a cluster on new machines
    machines
    run build site.yml "$@" && return
    echo "the cluster cannot be built; the end of $logs/build.log:"
    tail -n 20 "$logs/build.log"
    exit 1
}

# Release 0.1.0 has no tag; this is its last commit.
release_0_1_0=a5c21b7

built_by_release_0_1_0() {  # a cluster of 1.36.5 on new machines, by that release with its own inventory of the lab, which then counts; sets `said`
    local node tree bundle=$PWD/lab/.state/bundles/1.36.5
    tree=$(mktemp -d)
    git archive "$release_0_1_0" | tar -x -C "$tree"
    ln -sfn "$PWD/lab/.state" "$tree/lab/.state"
    # Beside the inventory.
    said=(--extra-vars=cluster_kubernetes_version=1.36.5 "--extra-vars=cluster_bundle_path=$bundle" "--extra-vars=lab_podnet=$bundle/manifests/podnet.yaml")
    machines
    # It has apt ask Debian's archive, which these machines cannot reach, where what apt knows is older than a day.
    for node in "${control_planes[@]}"; do on "$node" touch /var/lib/apt/lists; done
    (cd "$tree" && ANSIBLE_COLLECTIONS_PATH="$tree/collections" run build site.yml "${said[@]}")
    expect "release 0.1.0 builds a cluster" test $? -eq 0
    own_inventory "$tree"
    rm -r "$tree"
}

serving() {  # a control plane whose API server answers
    local node
    for node in "${control_planes[@]}"; do
        # What the caller reads from is for its own command.
        on "$node" kubectl --kubeconfig /etc/kubernetes/admin.conf get --raw /readyz --request-timeout=2s > /dev/null 2>&1 < /dev/null && echo "$node" && return
    done
    return 1
}

ask() {  # ask WORD...: kubectl, on a control plane that serves
    local node
    node=$(serving) && on "$node" kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout=5s "$@"
}

with_etcd() {  # with_etcd NODE WORD...: runs there the Python program of the standard input, whose `context` is what etcd's gateway asks for
    { cat <<'PYTHON'; cat; } | on "$1" python3 - "${@:2}"
import ssl
pki = "/etc/kubernetes/pki/etcd"
context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
context.load_verify_locations(f"{pki}/ca.crt")
context.load_cert_chain(f"{pki}/healthcheck-client.crt", f"{pki}/healthcheck-client.key")
PYTHON
}

cordoned() { ask get nodes --output 'jsonpath={range .items[?(@.spec.unschedulable)]}{.metadata.name}{"\n"}{end}'; }

unfinished() { local node; for node in "${nodes[@]}"; do on "$node" test ! -e /etc/kubernetes/pki/quorum.kubeadm.unfinished < /dev/null || echo "$node"; done; }

# Where a moment can be seen, it is: the name of the node that is at it, or nothing.
at_kubeadm() {  # at_kubeadm NODE...: a node on which `kubeadm upgrade` runs
    local node
    for node; do on "$node" pgrep -f 'kubeadm upgrade' > /dev/null 2>&1 && echo "$node" && return; done
    return 1
}

descent() {  # descent PROCESS: itself, and all that descend from it
    local child
    echo "$1"
    for child in $(pgrep --parent "$1"); do descent "$child"; done
}

# What Ansible starts on a node belongs there to the unit of the SSH server, whatever becomes of the connection: these machines have no logind.
kill_started() {  # kill_started NODE [sshd]: all of it; with `sshd` the connections alone, and what runs goes on
    on "$1" ps -eo pid=,unit=,args= < /dev/null \
        | awk -v begins="^${2:-}" '$2 == "ssh.service" && $3 ~ begins && !/\[listener\]/ { print $1 }' \
        | xargs --no-run-if-empty lab/as_root docker exec "quorum-$1" kill -KILL 2> /dev/null
}

kill_run() {  # kill_run PROCESS NODE...: a run, Ansible's workers with it, and at the same time all that it has started on these nodes
    local node kills=()
    # So that it learns of nothing.
    kill -STOP "$1" 2> /dev/null
    for node in "${@:2}"; do
        kill_started "$node" &
        kills+=($!)
    done
    # shellcheck disable=SC2046  # each is a word
    kill -KILL $(descent "$1") 2> /dev/null
    wait "$1" "${kills[@]}" 2> /dev/null
}

expect() {  # expect WHAT COMMAND...: the command must succeed
    local what=$1
    shift
    if "$@" > /dev/null; then
        echo "✓ $what"
    else
        echo "✗ $what"
        failures=$((failures + 1))
    fi
}

on_every() {  # on_every WHAT COMMAND...: each control plane says yes
    local node
    for node in "${control_planes[@]}"; do expect "$1 on $node" on "$node" "${@:2}"; done
}

says() { grep -qE -- "$2" "$logs/$1.log"; }  # says LOG PATTERN
says_not() { [[ -s $logs/$1.log ]] && ! says "$@"; }

all_run() {  # twice, for kubectl waits in vain for a pod that is deleted meanwhile, such as those of a node that is gone
    local words=(wait pods --all --all-namespaces --for=condition=Ready --timeout=120s --request-timeout=0)
    ask "${words[@]}" || ask "${words[@]}"
}

is_well() {  # is_well LOG WORD...: what must be true of a cluster whatever was done to it; WORD: what its inventory says besides itself
    expect "  no node is cordoned" test -z "$(cordoned)"
    expect "  the Lease is free" test -z "$(ask --namespace kube-system get lease quorum.kubeadm --ignore-not-found --output 'jsonpath={.spec.holderIdentity}')"
    expect "  every pod runs" all_run
    expect "  verify.yml finds nothing wrong: members, nodes, tokens" run "$1" playbooks/verify.yml "${@:2}"
    expect "  no node counts as unfinished" test -z "$(unfinished)"
    expect "  the cluster is as it is described" says_not "$1" "^! The cluster is what the inventory"
}

is_as_described() {  # is_as_described WORD...: well, and no run of site.yml would change it
    is_well verify "$@"
    expect "site.yml passes" run nothing site.yml "$@"
    expect "site.yml finds nothing to do" eval 'says nothing "changed=0" && ! says nothing "changed=[1-9]"'
}

is_upgraded() {  # is_upgraded VERSION WORD...: what must be true of a cluster after its upgrade; WORD: what its inventory says besides
    local words=("--extra-vars=@$ages/upgraded.yml" "${@:2}")
    expect "every kubelet is of $1" test "$(ask get nodes --output 'jsonpath={range .items[*]}{.status.nodeInfo.kubeletVersion}{"\n"}{end}' | sort -u)" = "v$1"
    for node in "${control_planes[@]}"; do expect "the kubelet of $node talks to its own API server" test "$(on "$node" grep -c "server: .*://.*:6443$" /etc/kubernetes/kubelet.conf)" = 1; done
    is_as_described "${words[@]}"
}

costs_nothing() {  # costs_nothing WHAT LOG PLAYBOOK WORD...: the procedure ends well while clients use the cluster, and none of them loses anything
    local log=$2
    expect "$1" run "${@:2}"
    # A procedure of two steps says it twice.
    expect "  no request failed twice" eval "says $log '^0 requests failed twice' && ! says $log '^[1-9][0-9]* requests failed twice'"
    grep -E '^ +node  |^[✓✗]  |requests failed twice|requests to the Service' "$logs/$log.log"
}

drilled() {  # the endpoint holds its bounds
    expect "the drill holds all bounds, two rounds of each fault" run drill playbooks/drill.yml --extra-vars=drill_confirm=yes '--extra-vars={drill_repeats: 2}'
    grep -E '^ *[✓✗]' "$logs/drill.log"
}

ended() { [[ $failures -eq 0 ]] || { echo "$failures expectations failed"; exit 1; }; }
