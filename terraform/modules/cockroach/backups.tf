data "aws_partition" "this" {}

# For BACKUP and RESTORE with AUTH=implicit, in which the nodes of all regions take part.
data "aws_iam_policy_document" "backups" {
  count = min(length(var.backup_locations), 1)

  statement {
    actions   = ["s3:ListBucket", "s3:GetBucketLocation"]
    resources = [for location in var.backup_locations : "arn:${data.aws_partition.this.partition}:s3:::${regex("^[^/]*", location)}"]
  }

  statement {
    actions   = ["s3:GetObject", "s3:PutObject", "s3:DeleteObject", "s3:AbortMultipartUpload"]
    resources = [for location in var.backup_locations : "arn:${data.aws_partition.this.partition}:s3:::${location}/*"]
  }
}

resource "aws_iam_role_policy" "backups" {
  count = min(length(var.backup_locations), 1)

  name   = "backups"
  role   = aws_iam_role.this.id
  policy = data.aws_iam_policy_document.backups[0].json
}
