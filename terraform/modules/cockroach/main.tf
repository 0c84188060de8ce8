locals {
  zone = "${var.name}.parley.internal"
  host = "db.${local.zone}"

  programs = join("\n", [
    for name in fileset("${path.module}/programs", "*") :
    "install -m 755 /dev/stdin /usr/local/sbin/${name} <<'END'\n${file("${path.module}/programs/${name}")}END"
  ])
}

resource "aws_ebs_volume" "data" {
  for_each = var.nodes

  availability_zone = each.value.zone
  type              = "gp3"
  size              = var.disk_gib
  encrypted         = true
  kms_key_id        = var.kms_key_arn
  final_snapshot    = true
  tags              = { Name = each.key }

  lifecycle {
    ignore_changes  = [kms_key_id] # another key would take another disk
    prevent_destroy = true
  }
}

resource "aws_instance" "node" {
  for_each = var.nodes

  ami                    = var.ami
  instance_type          = var.instance_type
  subnet_id              = each.value.subnet_id
  private_ip             = each.value.address
  vpc_security_group_ids = [aws_security_group.this.id]
  iam_instance_profile   = aws_iam_instance_profile.this.name
  key_name               = var.key_name
  tags                   = { Name = each.key }

  user_data = join("\n", [
    "#!/bin/bash",
    "node=${each.key}",
    var.tools,
    local.programs,
    "disk=/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_${replace(aws_ebs_volume.data[each.key].id, "-", "")}",
    "address='${each.value.address}'",
    "host='${local.host}'",
    "locality='region=${var.name},zone=${each.value.zone}'",
    "join='${join(",", var.join)}'",
    "archive='${var.archive.url}'",
    "archive_sha256='${var.archive.sha256}'",
    file("${path.module}/setup.sh"),
  ])

  metadata_options {
    http_tokens                 = "required"
    http_put_response_hop_limit = 1
  }

  root_block_device {
    volume_type = "gp3"
    encrypted   = true
  }

  depends_on = [aws_vpc_security_group_egress_rule.this] # it installs packages at once

  lifecycle {
    ignore_changes = [ami, instance_type, key_name, root_block_device, user_data] # as for voters: one at a time
  }
}

resource "aws_volume_attachment" "data" {
  for_each = var.nodes

  device_name                    = "/dev/sdf"
  volume_id                      = aws_ebs_volume.data[each.key].id
  instance_id                    = aws_instance.node[each.key].id
  stop_instance_before_detaching = true

  lifecycle {
    # After the disks were dropped from the state, an apply would otherwise stop all instances and give them empty disks.
    ignore_changes = [volume_id]

    postcondition {
      condition     = self.volume_id == aws_ebs_volume.data[each.key].id
      error_message = "${each.key} runs on ${self.volume_id}, which is missing from the state. See \"Restore disks to the state\" in docs/operate/aws.md."
    }
  }
}

# One name for all nodes of the region: Parley tries their addresses in turn.
resource "aws_route53_zone" "this" {
  name = local.zone

  vpc {
    vpc_id = var.vpc_id
  }
}

resource "aws_route53_record" "this" {
  zone_id = aws_route53_zone.this.zone_id
  name    = local.host
  type    = "A"
  ttl     = 60
  records = [for node in values(var.nodes) : node.address]
}
