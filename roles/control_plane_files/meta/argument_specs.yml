---
argument_specs:
  main:
    short_description: Write files that control plane components read, such as an audit policy
    description:
      - Writes files such as an audit policy or an admission or encryption configuration, before kubeadm creates the components that read them.
      - The components find them through their flags and volumes in kubeadm's ClusterConfiguration. They are not restarted when a file changes.
    options:
      control_plane_files_list:
        description: The files. Missing directories are created; each file belongs to root.
        type: list
        elements: dict
        default: []
        options:
          path: {type: str, required: true, description: The absolute path on the node.}
          content: {type: str, description: What the file contains. Either this or source is given.}
          source: {type: str, description: "A text file on the controller with the content, also one that ansible-vault has encrypted."}
          mode: {type: str, default: "0600", description: "Permissions, as an octal string."}
          secret: {type: bool, default: false, description: "Whether content and differences are kept out of Ansible's output."}
