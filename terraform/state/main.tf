# What has to be there before the first region: for each, a bucket and a lock for its state, and a certificate for its clients. All of it
# comes from one root, since the certificates share the records in DNS by which they are renewed.
terraform {
  required_version = ">= 1.5.7, != 1.15.0, != 1.15.1" # these two print warnings into output -json

  required_providers {
    aws = {
      source  = "hashicorp/aws"
      version = "~> 6.25"
    }
  }
}

# Each resource names its own AWS region. This one only verifies the credentials, so it must not be one that is lost.
provider "aws" {
  region = [for region in values(local.regions) : region.aws if try(region.stage, "") != "removed"][0]
}

variable "prefix" {
  description = "Prefix for bucket and lock names, such as example-parley. Bucket names must be globally unique."
  type        = string
}

variable "unused" {
  description = "Entries of regions/world.yaml, such as the examples, that need no bucket or certificate yet."
  type        = list(string)
  default     = []
}

locals {
  world   = yamldecode(file("${path.module}/../regions/world.yaml"))
  regions = { for region in local.world.regions : region.name => region if !contains(var.unused, region.name) }
  names   = toset(concat([local.world.domain], [for name in keys(local.regions) : "${name}.${local.world.domain}"]))

  # How to prove that the names are ours: for each name the same in all certificates that have it.
  proofs = flatten([for certificate in values(aws_acm_certificate.region) : [for proof in certificate.domain_validation_options : proof]])
}

resource "aws_s3_bucket" "state" {
  for_each = local.regions

  region = each.value.aws
  bucket = "${var.prefix}-${each.key}"
}

# A state that was lost or broken can be taken back.
resource "aws_s3_bucket_versioning" "state" {
  for_each = local.regions

  region = each.value.aws
  bucket = aws_s3_bucket.state[each.key].bucket

  versioning_configuration {
    status = "Enabled"
  }
}

resource "aws_dynamodb_table" "lock" {
  for_each = local.regions

  region       = each.value.aws
  name         = "${var.prefix}-${each.key}"
  billing_mode = "PAY_PER_REQUEST"
  hash_key     = "LockID"

  attribute {
    name = "LockID"
    type = "S"
  }
}

# Clients connect to the region by its own name, and by the one for everybody. Roots find the certificate by the first.
resource "aws_acm_certificate" "region" {
  for_each = local.regions

  region                    = each.value.aws
  domain_name               = "${each.key}.${local.world.domain}"
  subject_alternative_names = [local.world.domain]
  validation_method         = "DNS"

  lifecycle {
    create_before_destroy = true
  }
}

data "aws_route53_zone" "this" {
  name = local.world.zone
}

resource "aws_route53_record" "proof" {
  for_each = local.names

  zone_id         = data.aws_route53_zone.this.zone_id
  name            = one(distinct([for proof in local.proofs : proof.resource_record_name if proof.domain_name == each.key]))
  type            = "CNAME"
  records         = distinct([for proof in local.proofs : proof.resource_record_value if proof.domain_name == each.key])
  ttl             = 300
  allow_overwrite = true
}
