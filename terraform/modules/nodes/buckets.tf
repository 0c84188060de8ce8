locals {
  # By the names of their policies. No bucket has an underscore in its name.
  buckets = merge(
    { for bucket in var.buckets : bucket => bucket },
    var.own_buckets == null ? {} : { own_files = var.own_buckets.files, own_backups = var.own_buckets.backups },
  )
  edge_buckets = { for key, bucket in local.buckets : key => bucket if !contains(concat(["own_backups"], var.backup_buckets), key) }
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
  role   = aws_iam_role.this["voter"].id
  policy = data.aws_iam_policy_document.bucket[each.key].json
}

data "aws_iam_policy_document" "edge_bucket" {
  for_each = local.edge_buckets

  source_policy_documents = [data.aws_iam_policy_document.bucket[each.key].json]

  # A bucket may hold both files and scheduled backups, which have names such as us-east-20260302T091407Z.
  statement {
    effect    = "Deny"
    actions   = ["s3:*"]
    resources = ["arn:${data.aws_partition.current.partition}:s3:::${each.value}/*-????????T??????Z/*"]
  }
}

resource "aws_iam_role_policy" "edge_bucket" {
  for_each = local.edge_buckets

  name   = each.key
  role   = aws_iam_role.this["edge"].id
  policy = data.aws_iam_policy_document.edge_bucket[each.key].json
}
