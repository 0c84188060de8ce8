output "url" {
  description = "The region's public URL."
  value       = module.geodns.url
}

output "voters" {
  description = "The voters' instances, by node name, for operators' SSH access."
  value       = module.voters.instance_ids
}

output "network" {
  description = "The region's VPC, private subnets, route tables and security groups, for adding your own database or Prometheus server."
  value = {
    vpc_id            = module.network.vpc_id
    subnet_ids        = module.network.private_subnet_ids
    route_table_ids   = module.network.route_table_ids
    security_group_id = module.network.security_group_id

    postgres_security_group_id = module.network.postgres_security_group_id
  }
}

output "world" {
  description = "This region's entry in regions/world.yaml, for the other regions."
  value = yamlencode(merge(
    {
      vpc       = module.network.vpc_id
      addresses = concat(module.network.public_addresses, module.turn.addresses)
      authority = module.nodes.authority
    },
    local.stage == null ? {} : { stage = local.stage },
  ))

  precondition {
    condition     = local.stage != "removed"
    error_message = "${var.name} is being removed, and an apply would create its parts again. Run remove-region ${var.name} to finish."
  }
}

output "buckets" {
  description = "The names of the region's buckets for files and backups, or null unless world.yaml has storage: true."
  value       = local.own_buckets
}

output "databases" {
  description = "The CockroachDB nodes' instances, by node name."
  value       = local.database_instances
}
