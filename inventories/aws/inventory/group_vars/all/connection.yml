---
# Through the bastion. `tofu apply` writes this file; options on the command line of ssh would not apply to the bastion.
ansible_ssh_common_args: -F {{ inventory_dir }}/.ssh_config
