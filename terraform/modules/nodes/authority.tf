# The authority that says who is a node. Its key never leaves AWS, and its certificates last a week. There are two only
# during a rotation.
resource "aws_acmpca_certificate_authority" "this" {
  for_each = toset(var.ca.trusted)

  type                            = "ROOT"
  usage_mode                      = "SHORT_LIVED_CERTIFICATE"
  permanent_deletion_time_in_days = 7

  certificate_authority_configuration {
    key_algorithm     = "EC_prime256v1"
    signing_algorithm = "SHA256WITHECDSA"

    subject {
      common_name = "Parley nodes of ${var.name}" # Parley accepts only this region's nodes from a CA with exactly this name
    }
  }
}

resource "aws_acmpca_certificate" "this" {
  for_each = toset(var.ca.trusted)

  certificate_authority_arn   = aws_acmpca_certificate_authority.this[each.key].arn
  certificate_signing_request = aws_acmpca_certificate_authority.this[each.key].certificate_signing_request
  signing_algorithm           = "SHA256WITHECDSA"
  template_arn                = "arn:${data.aws_partition.current.partition}:acm-pca:::template/RootCACertificate/V1"

  validity {
    type  = "YEARS"
    value = 10
  }
}

resource "aws_acmpca_certificate_authority_certificate" "this" {
  for_each = toset(var.ca.trusted)

  certificate_authority_arn = aws_acmpca_certificate_authority.this[each.key].arn
  certificate               = aws_acmpca_certificate.this[each.key].certificate
}

locals {
  own_authorities = values(aws_acmpca_certificate.this)[*].certificate
}

moved {
  from = aws_acmpca_certificate_authority.this
  to   = aws_acmpca_certificate_authority.this["1"]
}

moved {
  from = aws_acmpca_certificate.this
  to   = aws_acmpca_certificate.this["1"]
}

moved {
  from = aws_acmpca_certificate_authority_certificate.this
  to   = aws_acmpca_certificate_authority_certificate.this["1"]
}
