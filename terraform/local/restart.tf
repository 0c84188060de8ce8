locals {
  # The settings and sections that a reload applies: see docs/reference/configuration.md.
  reloadable = [
    "admin.credentials_file", "admin.hosts", "admin.read_credentials_file", "auth", "backup.zone", "detours",
    "drop_replicas_after", "edge.origins", "encryption", "export", "files.zone", "gossip.join", "homes.closed_regions",
    "homes.follow_users", "limits", "links", "log.level", "probes", "send_hook", "store.zone",
    "turn.allocations_per_user", "turn.allow", "turn.always", "turn.bytes_per_second", "turn.secret_file", "turn.urls",
    "zones",
  ]

  # The given settings, with those of a section one by one.
  given = flatten([
    for key, value in merge({ standby = local.standby }, var.settings) : try(
      [for name in keys(value) : { key = "${key}.${name}", json = jsonencode(value[name]) }],
      [{ key = key, json = jsonencode(value) }],
    ) if !contains(local.reloadable, key)
  ])

  # Those that nodes read only when they start.
  startup_settings = join("\n", [
    for s in local.given : "${s.key}: ${s.json}" if s.json != "null" && !contains(local.reloadable, s.key)
  ])
}

# Restarts the nodes that started with other settings, one at a time.
resource "terraform_data" "restart" {
  depends_on       = [terraform_data.ready]
  triggers_replace = [local.startup_settings]

  provisioner "local-exec" {
    command = "${path.module}/nodes apply_settings"

    environment = {
      DIR              = local.dir
      PARLEY           = local.program
      REGION           = local.region
      NODES            = local.addresses
      STARTUP_SETTINGS = local.startup_settings
    }
  }
}
