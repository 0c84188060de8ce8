output "buckets" {
  description = "The names of the buckets for files and backups."
  value       = { for kind, bucket in aws_s3_bucket.this : kind => bucket.bucket }
}
