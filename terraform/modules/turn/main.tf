locals {
  port     = 3478
  min_port = 61000
  max_port = 61999

  nodes = { for i in range(var.nodes) : "${var.name}-turn-${i + 1}" => i % length(var.public_subnet_ids) }
}

# A relay tells clients its address, so that must be known before it starts, and must outlast its instance.
resource "aws_eip" "node" {
  for_each = local.nodes

  domain = "vpc"
  tags   = { Name = each.key }
}

resource "aws_security_group" "this" {
  count = min(var.nodes, 1)

  name        = "parley-${var.name}-turn"
  description = "TURN relays of Parley"
  vpc_id      = var.vpc_id
}

resource "aws_vpc_security_group_ingress_rule" "this" {
  for_each = {
    for name, rule in {
      "TURN over UDP" = { protocol = "udp", from = local.port, to = local.port }
      "TURN over TCP" = { protocol = "tcp", from = local.port, to = local.port }
      "Relayed calls" = { protocol = "udp", from = local.min_port, to = local.max_port }
    } : name => rule if var.nodes > 0
  }

  security_group_id = aws_security_group.this[0].id
  description       = each.key
  cidr_ipv4         = "0.0.0.0/0"
  ip_protocol       = each.value.protocol
  from_port         = each.value.from
  to_port           = each.value.to
}

resource "aws_instance" "node" {
  for_each = local.nodes

  ami                    = var.ami
  instance_type          = var.instance_type
  subnet_id              = var.public_subnet_ids[each.value]
  vpc_security_group_ids = [var.security_group_id, aws_security_group.this[0].id]
  iam_instance_profile   = var.instance_profile
  key_name               = var.key_name
  tags                   = { Name = each.key }

  user_data_replace_on_change = true
  user_data = join("\n", [
    "#!/bin/bash",
    "node=${each.key}",
    "relay='PARLEY_TURN_LISTEN=:${local.port} PARLEY_TURN_ADDRESS=${aws_eip.node[each.key].public_ip}'",
    "relay+=' PARLEY_TURN_MIN_PORT=${local.min_port} PARLEY_TURN_MAX_PORT=${local.max_port}'",
    "# The instance reaches the internet only once it has its address.",
    "until apt-get -o APT::Update::Error-Mode=any update -q; do sleep 5; done",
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
}

resource "aws_eip_association" "node" {
  for_each = local.nodes

  allocation_id = aws_eip.node[each.key].id
  instance_id   = aws_instance.node[each.key].id
}
