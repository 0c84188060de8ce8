terraform {
  required_version = ">= 1.5.7, != 1.15.0, != 1.15.1" # these two print warnings into output -json

  required_providers {
    aws = {
      source  = "hashicorp/aws"
      version = "~> 6.25"
    }
  }

  # A state of its own, kept in the region itself: no plan here touches another region, nor needs one.
  backend "s3" {
    bucket  = "example-parley-eu-west"
    key     = "region.tfstate"
    region  = "eu-west-1"
    encrypt = true

    # Made by ../../state, as the bucket is. From Terraform 1.10 on, use_lockfile = true does without the table.
    dynamodb_table = "example-parley-eu-west"
  }
}

provider "aws" {
  region = "eu-west-1"

  default_tags {
    tags = { parley = "eu-west" }
  }
}

variable "package" {
  description = "URL and SHA-256 checksum of Parley's Debian package."
  type        = object({ url = string, sha256 = string })
}

variable "ami" {
  description = "Debian 12 AMI for amd64 in eu-west-1."
  type        = string
}

variable "key_name" {
  description = "EC2 key pair for operators' SSH access."
  type        = string
}

locals {
  world = yamldecode(file("${path.module}/../world.yaml"))
}

data "aws_route53_zone" "this" {
  name = local.world.zone
}

data "aws_acm_certificate" "this" {
  domain      = "eu-west.${local.world.domain}"
  statuses    = ["ISSUED"]
  most_recent = true
}

module "region" {
  source = "../../modules/region"

  name            = "eu-west"
  world           = local.world
  zones           = { eu-west-1a = 0, eu-west-1b = 1, eu-west-1c = 2 }
  zone_id         = data.aws_route53_zone.this.zone_id
  certificate_arn = data.aws_acm_certificate.this.arn
  package         = var.package
  ami             = var.ami
  key_name        = var.key_name
}

output "url" {
  description = "The region's public URL."
  value       = module.region.url
}

output "voters" {
  description = "The voters' instances."
  value       = module.region.voters
}

output "world" {
  description = "This region's entry in ../world.yaml."
  value       = module.region.world
}
