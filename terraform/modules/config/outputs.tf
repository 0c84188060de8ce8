output "yaml" {
  description = "Configuration shared by all nodes in the region. Per-node values (PARLEY_NODE and the addresses) come from environment variables."
  value       = yamlencode({ for key, section in local.configuration : key => section if section != null })

  precondition {
    condition     = length(local.mistakes) == 0
    error_message = "Invalid settings for ${var.region}:\n${join("\n", local.mistakes)}"
  }
}

output "relay" {
  description = "The configuration of an instance that only relays calls, and the one file that it names."
  value       = { yaml = yamlencode(local.relay), secret_file = try(var.settings.turn.secret_file, "turn.secret") }
}
