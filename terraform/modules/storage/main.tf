data "aws_caller_identity" "this" {}

locals {
  # Bucket names are global. These can be derived without the state, which may be lost with the region.
  prefix = "parley-${data.aws_caller_identity.this.account_id}"
  kinds  = toset(["files", "backups"])
}

resource "aws_s3_bucket" "this" {
  for_each = local.kinds

  bucket = "${local.prefix}-${var.name}-${each.key}"

  lifecycle {
    prevent_destroy = true # remove-region releases the whole module from the state instead
  }
}

resource "aws_s3_bucket_public_access_block" "this" {
  for_each = local.kinds

  bucket                  = aws_s3_bucket.this[each.key].id
  block_public_acls       = true
  block_public_policy     = true
  ignore_public_acls      = true
  restrict_public_buckets = true
}

resource "aws_s3_bucket_server_side_encryption_configuration" "this" {
  for_each = local.kinds

  bucket = aws_s3_bucket.this[each.key].id

  rule {
    apply_server_side_encryption_by_default {
      sse_algorithm = "AES256"
    }
  }
}

data "aws_iam_policy_document" "tls" {
  for_each = local.kinds

  statement {
    effect    = "Deny"
    actions   = ["s3:*"]
    resources = [aws_s3_bucket.this[each.key].arn, "${aws_s3_bucket.this[each.key].arn}/*"]

    principals {
      type        = "*"
      identifiers = ["*"]
    }

    condition {
      test     = "Bool"
      variable = "aws:SecureTransport"
      values   = ["false"]
    }
  }
}

resource "aws_s3_bucket_policy" "tls" {
  for_each = local.kinds

  bucket = aws_s3_bucket_public_access_block.this[each.key].bucket # S3 rejects concurrent changes of the two
  policy = data.aws_iam_policy_document.tls[each.key].json
}

# Voters delete expired backups, so a stolen voter could delete them all. No role may delete a version.
resource "aws_s3_bucket_versioning" "backups" {
  bucket = aws_s3_bucket.this["backups"].id

  versioning_configuration {
    status = "Enabled"
  }
}

resource "aws_s3_bucket_lifecycle_configuration" "this" {
  for_each = local.kinds

  bucket = aws_s3_bucket.this[each.key].id

  rule {
    id     = "leftovers"
    status = "Enabled"

    filter {}

    abort_incomplete_multipart_upload {
      days_after_initiation = 1
    }

    noncurrent_version_expiration {
      noncurrent_days = 7
    }

    expiration {
      expired_object_delete_marker = true
    }
  }

  # CockroachDB never deletes a backup, and erased messages must not stay there. Only add-region's schedules write here.
  rule {
    id     = "database-backups"
    status = each.key == "backups" ? "Enabled" : "Disabled"

    filter {
      prefix = "cockroach/daily/"
    }

    expiration {
      days = 30
    }
  }

  depends_on = [aws_s3_bucket_versioning.backups]
}
