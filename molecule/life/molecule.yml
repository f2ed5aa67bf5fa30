---
# A life of one dual-stack cluster behind a virtual IP of each family: built, upgraded by a minor, reconfigured, and its endpoint drilled.
# inputs/ has what the inventory says at each age of it.
platforms:
  - {name: life-cp1, address: 198.18.78.11, families: dual, groups: [control_planes]}
  - {name: life-cp2, address: 198.18.78.12, families: dual, groups: [control_planes]}
  - {name: life-cp3, address: 198.18.78.13, families: dual, groups: [control_planes]}
  - {name: life-w1, address: 198.18.78.21, families: dual, groups: [workers]}
  - {name: life-w2, address: 198.18.78.22, families: dual, groups: [workers]}
provisioner:
  # What is done to the cluster later is done by the user's own command, in run.yml, with the same inputs and those of a later age.
  ansible_args:
    - --extra-vars=@${MOLECULE_PROJECT_DIRECTORY}/inventories/lab/group_vars/all/cluster.yml
    - --extra-vars=@${MOLECULE_PROJECT_DIRECTORY}/inventories/lab/group_vars/all/containers.yml
    - --extra-vars=@${MOLECULE_PROJECT_DIRECTORY}/molecule/life/inputs/always.yml
    - --extra-vars=@${MOLECULE_PROJECT_DIRECTORY}/molecule/life/inputs/built.yml
    - --extra-vars=lab_state=${MOLECULE_PROJECT_DIRECTORY}/lab/.state
    - --extra-vars=cluster_fetch_kubeconfig_to=${MOLECULE_EPHEMERAL_DIRECTORY}/kubeconfig
scenario:
  # That a second run changes nothing is shown at the end, of a cluster that has lived.
  test_sequence: [destroy, create, prepare, check, converge, verify, destroy]
