output "yaml" {
  description = "Configuration shared by all nodes in the region. Per-node values (PARLEY_NODE and the addresses) come from environment variables."
  value       = yamlencode({ for key, section in local.configuration : key => section if section != null })

  precondition {
    condition     = length(local.mistakes) == 0
    error_message = "Invalid settings for ${var.region}:\n${join("\n", local.mistakes)}"
  }
}
