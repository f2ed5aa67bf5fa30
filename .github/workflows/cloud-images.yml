---
name: Cloud images

"on":
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  cluster:
    name: ${{ matrix.image.name }}, ${{ matrix.source }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        # upstream: the example inventory, with upstream's repositories, registries and Calico.
        source: [upstream, bundle]
        image:
          - name: Ubuntu 24.04
            url: https://cloud-images.ubuntu.com/noble/current/noble-server-cloudimg-amd64.img
          - name: Debian 13
            url: https://cloud.debian.org/images/cloud/trixie/latest/debian-13-generic-amd64.qcow2
          - name: Rocky Linux 9
            url: https://dl.rockylinux.org/pub/rocky/9/images/x86_64/Rocky-9-GenericCloud-Base.latest.x86_64.qcow2
    env:
      ANSIBLE_INVENTORY: lab/.state/vm/inventory
      SOURCE: ${{ matrix.source }}
      URL: ${{ matrix.image.url }}
    steps:
      - name: Check out the repository
        uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Install Python
        uses: actions/setup-python@v7
        with:
          python-version: "3.15"
      - name: Download the image
        run: curl --fail --location --retry 3 --output "$RUNNER_TEMP/image" "$URL"
      - name: Build a cluster
        run: make vm IMAGE="$RUNNER_TEMP/image" SOURCE="$SOURCE"
      - name: Reboot its nodes
        run: .venv/bin/ansible-playbook quorum.kubeadm.reboot -e reboot_all=yes
      - name: Verify it
        run: .venv/bin/ansible-playbook quorum.kubeadm.verify
      - name: Show the consoles
        if: failure()
        run: sudo tail -n 200 lab/.state/vm/*/console.log
