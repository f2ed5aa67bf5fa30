---
- name: Present | Create the account of the approver of kubelet certificates
  quorum.kubeadm.apply_manifests:
    definitions: "{{ lookup('quorum.kubeadm.manifest_documents', 'access.yml') }}"
    kubeconfig: "{{ kubelet_certificates_kubeconfig }}"
  # All control planes have the same. Not for a single host: with run_once, a lost connection ends the run even where the play ignores it.
  run_once: "{{ ansible_play_batch | length > 1 }}"
  register: __kubelet_certificates_account

- name: Present | Install the approver of kubelet certificates
  quorum.kubeadm.config_files:
    files: >-
      {{ query('quorum.kubeadm._host_program', role_path ~ '/files/kubelet_certificates.py', __kubelet_certificates_modules) + __kubelet_certificates_files }}
    run_units: ["{{ __kubelet_certificates_unit }}"]
  register: __kubelet_certificates_written
