# Ansible reads every file of an inventory's directory that is not hidden, so the inventory has a directory of its own.

locals {
  nodes = merge(aws_instance.control_plane, aws_instance.worker)

  hosts = {
    for name, node in local.nodes : name => {
      # Ansible shares connections by this name. Two clusters can have the same private addresses, but not the same IDs.
      ansible_host        = node.id
      cluster_provider_id = "aws:///${node.availability_zone}/${node.id}"
      zone                = node.availability_zone
    }
  }

  inventory = {
    all = {
      vars = {
        ansible_user          = var.image.user
        cluster_name          = var.name
        cluster_endpoint_name = lower(aws_lb.api.dns_name)
      }
    }
    control_planes = { hosts = { for name in keys(var.control_planes) : name => local.hosts[name] } }
    workers        = { hosts = { for name in keys(var.workers) : name => local.hosts[name] } }
  }
}

resource "local_file" "hosts" {
  filename        = "${path.module}/inventory/hosts.yml"
  file_permission = "0644"
  content         = "---\n# Written by `tofu apply`. Put your own inputs into group_vars, and other hosts into another file.\n${yamlencode(local.inventory)}"
}

resource "local_file" "ssh_config" {
  filename        = "${path.module}/inventory/.ssh_config"
  file_permission = "0644"
  content = templatefile("${path.module}/ssh_config.tftpl", {
    bastion = { id = aws_instance.bastion.id, address = aws_eip.bastion.public_ip }
    nodes   = local.nodes
    user    = var.image.user
    key     = abspath(pathexpand(var.ssh_key))
  })
}
