locals {
  # A relay takes only these settings from the region's configuration, so it needs none of the region's other files.
  relay_keys = {
    turn    = ["secret_file", "allow", "allocations_per_user", "bytes_per_second"]
    log     = ["format", "level"]
    metrics = ["listen"]
  }

  relay = merge({ region = var.region, data_dir = local.common.data_dir }, {
    for section, names in local.relay_keys :
    section => { for name in names : name => local.configuration[section][name] if can(local.configuration[section][name]) }
    if try(local.configuration[section], null) != null
  })
}
