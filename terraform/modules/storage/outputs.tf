output "buckets" {
  description = "The names of the buckets for files and backups."
  value       = { for kind, bucket in aws_s3_bucket.this : kind => bucket.bucket }
}

output "prefix" {
  description = "What the names of all regions' buckets start with."
  value       = local.prefix
}
