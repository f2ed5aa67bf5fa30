---
- name: Pods | Make the target the leader of everything
  when: __drill_scene.pods.followers | length > 0
  become: true
  block:
    - name: Pods | Pause the other controller managers and schedulers
      quorum.kubeadm._drill_cluster:
        drill_leaders:
          state: paused
      delegate_to: "{{ item }}"
      loop: "{{ __drill_scene.pods.followers }}"
      register: __drill_paused

    - name: Pods | Move etcd's leadership to the target
      quorum.kubeadm.etcd_leader:
        away_from: "{{ __drill_health.etcd_leader }}"
        rather_not: "{{ __drill_scene.pods.followers | map('extract', drill_nodes, 'name') }}"
      delegate_to: "{{ __drill_scene.target }}"
      when: __drill_health.etcd_leader not in ['', __drill_scene.pods.other]

    - name: Pods | Resume them when the target leads
      quorum.kubeadm._drill_cluster:
        drill_leaders:
          state: resumed
          away_from: "{{ __drill_paused.results | map(attribute='hostname') }}"
          timeout: "{{ drill_recovery }}"
      delegate_to: "{{ item }}"
      loop: "{{ __drill_scene.pods.followers }}"

- name: Pods | Place the drill's pods
  quorum.kubeadm._drill_cluster:
    drill_pods:
      view: "{{ __drill_scene.pods }}"
      namespace: "{{ __drill_access.namespace }}"
      existing_namespace: "{{ drill_namespace }}"
      labels: "{{ drill_labels }}"
      timeout: "{{ drill_recovery if __drill_scene.pods.required else 60 }}"
  delegate_to: "{{ __drill_control_planes | first }}"
  become: true
  register: __drill_placed
  failed_when: __drill_scene.pods.required and __drill_placed.client is not defined
