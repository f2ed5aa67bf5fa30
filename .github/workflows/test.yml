---
name: Test

"on":
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        # Each is a job of its own. `check` shows that it needs nothing of the lab.
        targets: [check test, test-playbooks, sanity docs]
    steps:
      - name: Check out the repository
        uses: actions/checkout@v7
        with:
          persist-credentials: false
          # Tests read earlier releases and the commits of recorded results.
          fetch-depth: 0
      - name: Install Python
        uses: actions/setup-python@v7
        with:
          python-version: "3.15"
      - name: Run the tests
        run: make ${{ matrix.targets }}

  molecule:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        role: [keepalived, haproxy, kubeadm_init, control_plane_join, worker_join, calico]
    steps:
      - name: Check out the repository
        uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Install Python
        uses: actions/setup-python@v7
        with:
          python-version: "3.15"
      - name: Install the lab
        run: make setup
      - name: Test the role
        run: . .venv/bin/activate && lab/as_root molecule test -s ${{ matrix.role }}
