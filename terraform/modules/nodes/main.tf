data "aws_partition" "current" {}

# The authority that says who is a node. Its key never leaves AWS, and its certificates last a week.
resource "aws_acmpca_certificate_authority" "this" {
  type                            = "ROOT"
  usage_mode                      = "SHORT_LIVED_CERTIFICATE"
  permanent_deletion_time_in_days = 7

  certificate_authority_configuration {
    key_algorithm     = "EC_prime256v1"
    signing_algorithm = "SHA256WITHECDSA"

    subject {
      common_name = "Parley nodes of ${var.name}"
    }
  }
}

resource "aws_acmpca_certificate" "this" {
  certificate_authority_arn   = aws_acmpca_certificate_authority.this.arn
  certificate_signing_request = aws_acmpca_certificate_authority.this.certificate_signing_request
  signing_algorithm           = "SHA256WITHECDSA"
  template_arn                = "arn:${data.aws_partition.current.partition}:acm-pca:::template/RootCACertificate/V1"

  validity {
    type  = "YEARS"
    value = 10
  }
}

resource "aws_acmpca_certificate_authority_certificate" "this" {
  certificate_authority_arn = aws_acmpca_certificate_authority.this.arn
  certificate               = aws_acmpca_certificate.this.certificate
}

# What nodes read each minute. Operators put the secrets beside it, where neither Terraform nor its state sees them.
resource "aws_ssm_parameter" "this" {
  for_each = merge(var.files, {
    "parley.yaml" = var.configuration
    "ca.pem"      = join("\n", [for pem in concat([aws_acmpca_certificate.this.certificate], var.authorities) : trimspace(pem)])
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
