resource "aws_ebs_volume" "log" {
  for_each = var.voters

  availability_zone = each.value.zone
  type              = "gp3"
  size              = var.disk.size
  iops              = var.disk.iops
  throughput        = var.disk.throughput
  encrypted         = true
  kms_key_id        = var.kms_key_arn
  final_snapshot    = true
  tags              = { Name = each.key }

  lifecycle {
    ignore_changes  = [kms_key_id] # another key would take another disk
    prevent_destroy = true         # a plan that would lose or replace a disk is refused. docs/operate/aws.md describes how to remove voters or a region
  }
}

resource "aws_instance" "voter" {
  for_each = var.voters

  ami                    = var.ami
  instance_type          = var.instance_type
  subnet_id              = each.value.subnet_id
  private_ip             = each.value.address
  vpc_security_group_ids = [var.security_group_id]
  iam_instance_profile   = var.instance_profile
  key_name               = var.key_name
  tags                   = { Name = each.key }

  user_data = join("\n", [
    "#!/bin/bash",
    "node=${each.key}",
    "disk=/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_${replace(aws_ebs_volume.log[each.key].id, "-", "")}",
    # Not part of setup, because edge nodes share it and are replaced when it changes.
    "mkdir -p /etc/systemd/system/parley.service.d",
    "printf '%s\\n' '[Service]' 'Environment=PARLEY_AVAILABILITY_ZONE=${each.value.zone}' >/etc/systemd/system/parley.service.d/zone.conf",
    var.setup,
  ])

  metadata_options {
    http_tokens                 = "required"
    http_put_response_hop_limit = 1
  }

  root_block_device {
    volume_type = "gp3"
    encrypted   = true
  }

  lifecycle {
    # Else one apply would replace or stop all voters at once. replace-voters brings these changes to one after the other.
    ignore_changes = [ami, instance_type, key_name, root_block_device, user_data]
  }
}

resource "aws_volume_attachment" "log" {
  for_each = var.voters

  device_name                    = "/dev/sdf"
  volume_id                      = aws_ebs_volume.log[each.key].id
  instance_id                    = aws_instance.voter[each.key].id
  stop_instance_before_detaching = true

  lifecycle {
    # After the disks were dropped from the state, an apply would otherwise stop all instances and give them empty disks.
    ignore_changes = [volume_id]

    postcondition {
      condition     = self.volume_id == aws_ebs_volume.log[each.key].id
      error_message = "${each.key} runs on ${self.volume_id}, which is missing from the state. See \"Restore disks to the state\" in docs/operate/aws.md."
    }
  }
}
