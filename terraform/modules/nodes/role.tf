# What nodes may do in AWS: read what is the region's, and have their own certificates made.
data "aws_iam_policy_document" "assume" {
  statement {
    actions = ["sts:AssumeRole"]

    principals {
      type        = "Service"
      identifiers = ["ec2.amazonaws.com"]
    }
  }
}

data "aws_iam_policy_document" "tools" {
  statement {
    actions   = ["acm-pca:GetCertificate"]
    resources = [aws_acmpca_certificate_authority.this.arn]
  }

  statement {
    actions   = ["acm-pca:IssueCertificate"]
    resources = [aws_acmpca_certificate_authority.this.arn]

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
    actions   = ["logs:CreateLogStream", "logs:PutLogEvents"]
    resources = ["${aws_cloudwatch_log_group.this.arn}:*"]
  }
}

data "aws_iam_policy_document" "nodes" {
  source_policy_documents = [data.aws_iam_policy_document.tools.json]

  statement {
    actions = ["ssm:GetParametersByPath"]
    resources = [
      dirname(aws_ssm_parameter.this["parley.yaml"].arn),
      "${dirname(aws_ssm_parameter.this["parley.yaml"].arn)}/*",
    ]
  }

  # Edge nodes say when they are ready.
  statement {
    actions   = ["autoscaling:CompleteLifecycleAction"]
    resources = ["arn:${data.aws_partition.current.partition}:autoscaling:${var.aws_region}:*:autoScalingGroup:*:autoScalingGroupName/parley-${var.name}-edge"]
  }
}

resource "aws_iam_role" "nodes" {
  name                 = "parley-${var.name}"
  assume_role_policy   = data.aws_iam_policy_document.assume.json
  permissions_boundary = var.permissions_boundary
}

resource "aws_iam_role_policy" "nodes" {
  name   = "nodes"
  role   = aws_iam_role.nodes.id
  policy = data.aws_iam_policy_document.nodes.json
}

locals {
  # By the names of their policies. No bucket has an underscore in its name.
  buckets = merge(
    { for bucket in var.buckets : bucket => bucket },
    var.own_buckets == null ? {} : { own_files = var.own_buckets.files, own_backups = var.own_buckets.backups },
  )
}

data "aws_iam_policy_document" "bucket" {
  for_each = local.buckets

  statement {
    actions   = ["s3:ListBucket", "s3:GetBucketLocation", "s3:ListBucketMultipartUploads"]
    resources = ["arn:${data.aws_partition.current.partition}:s3:::${each.value}"]
  }

  statement {
    actions   = ["s3:GetObject", "s3:PutObject", "s3:DeleteObject", "s3:AbortMultipartUpload"]
    resources = ["arn:${data.aws_partition.current.partition}:s3:::${each.value}/*"]
  }
}

resource "aws_iam_role_policy" "bucket" {
  for_each = local.buckets

  name   = each.key
  role   = aws_iam_role.nodes.id
  policy = data.aws_iam_policy_document.bucket[each.key].json
}

resource "aws_iam_instance_profile" "nodes" {
  name = aws_iam_role.nodes.name
  role = aws_iam_role.nodes.name
}
