output "url" {
  description = "URL for store.url. Nodes authenticate as the user parley with their own certificates."
  value       = "postgres://parley@${local.host}:26257/parley?sslmode=verify-full&sslrootcert=/etc/parley/ca.pem&sslcert=/etc/parley/node.pem&sslkey=/etc/parley/node.key"
}

output "instance_ids" {
  description = "The instances, by node name."
  value       = { for name, instance in aws_instance.node : name => instance.id }
}
