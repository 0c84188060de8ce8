data "aws_partition" "current" {}

# What nodes read each minute. Operators put the secrets beside it, where neither Terraform nor its state sees them.
resource "aws_ssm_parameter" "this" {
  for_each = merge(var.files, {
    "parley.yaml" = var.configuration
    "ca.pem"      = join("\n", [for pem in concat(local.own_authorities, var.authorities) : trimspace(pem)])
  })

  name  = "/parley/${var.name}/${each.key}"
  type  = "String"
  tier  = "Intelligent-Tiering" # above 4 KB, a parameter costs
  value = each.value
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
