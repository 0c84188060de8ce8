locals {
  regions  = try(var.peering.regions, {})
  accepted = { for name, id in data.aws_vpc_peering_connections.asked : name => one(id.ids) if length(id.ids) > 0 }

  connections = merge(
    { for name, connection in aws_vpc_peering_connection.this : name => connection.id },
    { for name, connection in aws_vpc_peering_connection_accepter.this : name => connection.id },
  )

  # Each table of a subnet with nodes has a route to each region.
  routes = merge([
    for name in keys(local.connections) : {
      for i in range(length(var.peering.route_table_ids)) : "${name}-${i}" => { region = name, table = i }
    }
  ]...)
}

resource "aws_vpc_peering_connection" "this" {
  for_each = { for name, region in local.regions : name => region if !region.asks }

  vpc_id      = var.peering.vpc_id
  peer_vpc_id = each.value.vpc_id
  peer_region = each.value.aws_region
  tags        = { Name = "parley-${var.name}-${each.key}" }
}

# AWS leaves out the accepter's CIDR block until a request is accepted, so requests are found by the IDs of both VPCs. Both are
# those of world.yaml, which are known before the first apply. Nobody can have asked this region before its own is there.
data "aws_vpc_peering_connections" "asked" {
  for_each = { for name, region in local.regions : name => region if region.asks && var.peering.known_as != null }

  filter {
    name   = "requester-vpc-info.vpc-id"
    values = [each.value.vpc_id]
  }

  filter {
    name   = "accepter-vpc-info.vpc-id"
    values = [var.peering.known_as]
  }

  filter {
    name   = "status-code"
    values = ["pending-acceptance", "provisioning", "active"]
  }
}

resource "aws_vpc_peering_connection_accepter" "this" {
  for_each = local.accepted

  vpc_peering_connection_id = each.value
  auto_accept               = true
  tags                      = { Name = "parley-${var.name}-${each.key}" }
}

resource "aws_route" "region" {
  for_each = local.routes

  route_table_id            = var.peering.route_table_ids[each.value.table]
  destination_cidr_block    = local.regions[each.value.region].cidr
  vpc_peering_connection_id = local.connections[each.value.region]
}

resource "aws_vpc_security_group_ingress_rule" "region" {
  for_each = local.regions

  security_group_id = var.security_group_id
  description       = "Nodes in ${each.key}"
  cidr_ipv4         = each.value.cidr
  ip_protocol       = "tcp"
  from_port         = 7946
  to_port           = 7946
}
