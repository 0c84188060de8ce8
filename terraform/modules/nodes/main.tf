data "aws_partition" "current" {}

# A parameter holds 8 KB. ca.pem has as many CAs as fit, because instances with earlier user data read nothing else. That is
# more than the region's own and the first eight others, so the remaining parameters start with the ninth. Duplicates are
# harmless, and this way the number of parameters is known before the region's own CA exists.
locals {
  other_authorities = flatten([
    for pems in var.authorities : [for pem in split("-----BEGIN", pems) : trimspace("-----BEGIN${pem}") if pem != ""]
  ])
  authorities = [for pem in concat(local.own_authorities, local.other_authorities) : trimspace(pem)]

  first_authorities = join("\n", [
    for i, pem in local.authorities : pem if length(join("\n", slice(local.authorities, 0, i + 1))) <= 8192
  ])
}

resource "aws_ssm_parameter" "authorities" {
  for_each = { for i, pems in chunklist(local.other_authorities, 8) : i => pems if i > 0 }

  name  = "/parley/${var.name}/authorities/${each.key}"
  type  = "String"
  tier  = "Intelligent-Tiering"
  value = join("\n", each.value)
}

# What nodes read each minute. Operators put the secrets beside it, where neither Terraform nor its state sees them.
resource "aws_ssm_parameter" "this" {
  for_each = merge(var.files, {
    "parley.yaml" = var.configuration
    "ca.pem"      = local.first_authorities
  })

  name  = "/parley/${var.name}/${each.key}"
  type  = "String"
  tier  = "Intelligent-Tiering" # above 4 KB, a parameter costs
  value = each.value

  lifecycle {
    precondition {
      condition     = length(each.value) <= 8192
      error_message = "${each.key} has ${length(each.value)} characters, but a parameter holds at most 8192. Shorten settings or objectives."
    }
  }
}

# Nodes don't read below their own path, so this doesn't replace their parley.yaml.
resource "aws_ssm_parameter" "relay" {
  count = var.has_relays ? 1 : 0

  name  = "/parley/${var.name}/relay/parley.yaml"
  type  = "String"
  tier  = "Intelligent-Tiering"
  value = var.relay.yaml
}

# Nodes send their logs here. They outlast the machines.
resource "aws_cloudwatch_log_group" "this" {
  name              = "/parley/${var.name}"
  retention_in_days = var.log_days
}
