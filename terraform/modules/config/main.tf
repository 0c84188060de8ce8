locals {
  # A key that is null counts as left out. File names are relative to the configuration.
  configuration = {
    for key in distinct(concat(keys(local.all), [for key, value in local.settings : key if value != null])) :
    key => try(merge(try(local.all[key], {}), local.settings[key]), local.settings[key], local.all[key]) # a section, or a value of its own
  }

  # auth.accounts is merged a level deeper, so that a setting such as sign_up doesn't turn accounts off.
  settings = merge(var.settings, {
    for key in var.passkey_domain == null ? [] : ["auth"] : key => merge(try(merge({}, var.settings.auth), {}), {
      accounts = try(merge(local.accounts, var.settings.auth.accounts), local.accounts)
    })
  })
  accounts = { enabled = true, passkey_domain = var.passkey_domain }

  all = merge(
    local.common,
    var.objectives ? { admin = { objectives_file = "slo.yaml" } } : {},
    var.follow_users ? { homes = { follow_users = true } } : {},
    { for key in var.compression ? ["edge"] : [] : key => merge(local.common.edge, { compression = true }) },
    var.standby == null ? {} : { standby = var.standby },
    {
      for key, bucket in var.buckets == null ? {} : { files = var.buckets.files, backup = var.buckets.backups } :
      key => { to = "s3://${bucket}", endpoint = var.s3_endpoint, iam_role = true, zone = var.region } if try(var.settings[key].to, null) == null
    },
  )

  placement = contains([1, 3, 5], length(var.voters)) ? {} : { replicas = 3 }

  common = {
    region   = var.region
    data_dir = "/var/lib/parley"
    edge = {
      listen    = var.secure ? ":8443" : null
      advertise = var.url
      origins   = var.origins
      tls       = var.secure ? { cert_file = "node.pem", key_file = "node.key" } : null
    }
    peer = {
      listen = var.secure ? ":7946" : null
      tls    = var.secure ? { ca_file = "ca.pem", cert_file = "node.pem", key_file = "node.key" } : null
    }
    metrics = var.metrics_listen == null ? null : { listen = var.metrics_listen }
    # A node that is alone has nobody to find.
    gossip = length(var.voters) == 1 ? null : {
      listen   = var.secure ? ":7947" : null
      join     = [for address in values(var.voters) : "${address}:7947"]
      key_file = var.secure ? "gossip.key" : null
    }
    log    = merge({ voters = keys(var.voters), shards = var.shards }, local.placement)
    links  = var.links
    store  = merge({ url = var.store_url }, var.store_zone == null ? {} : { zone = var.store_zone })
    limits = var.limits
    turn   = length(var.turn_urls) == 0 ? null : { urls = var.turn_urls, secret_file = "turn.secret" }
    auth = {
      keys        = [{ id = "k1", alg = "HS256", secret_file = "secret" }]
      sign_in_url = var.sign_in_url
    }
  }
}
