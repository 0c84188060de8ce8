# What each kind of instance may do in AWS. buckets.tf adds S3.
data "aws_iam_policy_document" "assume" {
  statement {
    actions = ["sts:AssumeRole"]

    principals {
      type        = "Service"
      identifiers = ["ec2.amazonaws.com"]
    }
  }
}

data "aws_iam_policy_document" "logs" {
  statement {
    actions   = ["logs:CreateLogStream", "logs:PutLogEvents"]
    resources = ["${aws_cloudwatch_log_group.this.arn}:*"]
  }
}

data "aws_iam_policy_document" "tools" {
  source_policy_documents = [data.aws_iam_policy_document.logs.json]

  statement {
    actions   = ["acm-pca:GetCertificate"]
    resources = values(aws_acmpca_certificate_authority.this)[*].arn
  }

  statement {
    actions   = ["acm-pca:IssueCertificate"]
    resources = values(aws_acmpca_certificate_authority.this)[*].arn

    condition {
      test     = "StringEquals"
      variable = "acm-pca:TemplateArn"
      values   = [local.template]
    }
  }

  statement {
    actions   = ["ssm:GetParameter"]
    resources = [aws_ssm_parameter.this["ca.pem"].arn]
  }

  statement {
    actions   = ["ssm:GetParametersByPath"]
    resources = ["${local.parameters_arn}/authorities", "${local.parameters_arn}/authorities/*"]
  }
}

data "aws_iam_policy_document" "voter" {
  source_policy_documents = [data.aws_iam_policy_document.tools.json]

  statement {
    actions   = ["ssm:GetParametersByPath"]
    resources = [local.parameters_arn, "${local.parameters_arn}/*"]
  }
}

data "aws_iam_policy_document" "edge" {
  source_policy_documents = [data.aws_iam_policy_document.voter.json]

  # Edge nodes say when they are ready.
  statement {
    actions   = ["autoscaling:CompleteLifecycleAction"]
    resources = ["arn:${data.aws_partition.current.partition}:autoscaling:${var.aws_region}:*:autoScalingGroup:*:autoScalingGroupName/parley-${var.name}-edge"]
  }
}

# Access to a path would include every parameter below it, so a relay reads its two by name.
data "aws_iam_policy_document" "relay" {
  source_policy_documents = [data.aws_iam_policy_document.logs.json]

  statement {
    actions   = ["ssm:GetParameters"]
    resources = [for name in local.relay_files : "${local.parameters_arn}/${name}"]
  }
}

locals {
  parameters_arn = dirname(aws_ssm_parameter.this["parley.yaml"].arn)

  roles = merge(
    { voter = "parley-${var.name}", edge = "parley-${var.name}-edge" },
    var.has_relays ? { relay = "parley-${var.name}-turn" } : {},
  )
  policies = {
    voter = data.aws_iam_policy_document.voter.json
    edge  = data.aws_iam_policy_document.edge.json
    relay = data.aws_iam_policy_document.relay.json
  }
}

resource "aws_iam_role" "this" {
  for_each = local.roles

  name                 = each.value
  assume_role_policy   = data.aws_iam_policy_document.assume.json
  permissions_boundary = var.permissions_boundary
}

resource "aws_iam_role_policy" "this" {
  for_each = local.roles

  name   = "nodes"
  role   = aws_iam_role.this[each.key].id
  policy = local.policies[each.key]
}

resource "aws_iam_instance_profile" "this" {
  for_each = local.roles

  name = each.value
  role = aws_iam_role.this[each.key].name
}

moved {
  from = aws_iam_role.nodes
  to   = aws_iam_role.this["voter"]
}

moved {
  from = aws_iam_role_policy.nodes
  to   = aws_iam_role_policy.this["voter"]
}

moved {
  from = aws_iam_instance_profile.nodes
  to   = aws_iam_instance_profile.this["voter"]
}
