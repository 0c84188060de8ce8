output "addresses" {
  description = "The relays' public addresses."
  value       = [for address in aws_eip.node : address.public_ip]
}

output "urls" {
  description = "The relays' URLs, for turn.urls."
  value = flatten([
    for address in aws_eip.node : [
      for transport in ["udp", "tcp"] : "turn:${address.public_ip}:${local.port}?transport=${transport}"
    ]
  ])
}

output "instance_ids" {
  description = "The relays' instance IDs, by name."
  value       = { for name in keys(local.nodes) : name => aws_instance.node[name].id }
}
