# How clients and Prometheus find the region. Each file has one resource that writes it, and another that removes it,
# so that it doesn't vanish while it changes.
locals {
  coordinates = merge({
    us-east  = [39.04, -77.49]
    eu-west  = [53.35, -6.26]
    ap-south = [19.08, 72.88]
    sa-east  = [-23.55, -46.63]
  }, var.coordinates)

  zone_settings = yamlencode({
    zone         = var.zone
    name_servers = [{ name = "ns.${var.zone}", addresses = ["127.0.0.1"] }]
    check        = "http://${var.zone}:8080/readyz"
    database     = abspath(var.geoip_database)
    out          = "pdns.d"
  })
  zone_entry = yamlencode([{
    name        = local.region
    coordinates = try(local.coordinates[local.region], [0, 0])
    addresses   = values(local.nodes)
  }])

  # The labels are those of the nodes' own service discovery.
  targets = jsonencode([for node, address in local.nodes : {
    targets = ["${address}:9080"]
    labels  = { __meta_parley_region = local.region, __meta_parley_node = node }
  }])

  discovery = {
    script  = abspath("${path.module}/discovery")
    dir     = local.dir
    program = local.program
    region  = local.region
  }
}

resource "terraform_data" "zone" {
  depends_on       = [terraform_data.remove_from_zone]
  triggers_replace = [local.zone_settings, local.zone_entry]

  provisioner "local-exec" {
    command = "${path.module}/discovery add_to_zone"

    environment = {
      DIR      = local.dir
      PARLEY   = local.program
      REGION   = local.region
      SETTINGS = local.zone_settings
      ENTRY    = local.zone_entry
    }
  }
}

# The region leaves the zone before its users move.
resource "terraform_data" "remove_from_zone" {
  depends_on = [terraform_data.people]
  input      = local.discovery

  provisioner "local-exec" {
    when        = destroy
    command     = "${self.input.script} remove_from_zone"
    environment = { DIR = self.input.dir, PARLEY = self.input.program, REGION = self.input.region }
  }
}

resource "terraform_data" "targets" {
  depends_on       = [terraform_data.remove_targets]
  triggers_replace = [local.targets]

  provisioner "local-exec" {
    command     = "${path.module}/discovery write_targets"
    environment = { DIR = local.dir, REGION = local.region, TARGETS = local.targets }
  }
}

# The targets go after the region's users have moved, and before its nodes stop.
resource "terraform_data" "remove_targets" {
  depends_on = [terraform_data.node]
  input      = local.discovery

  provisioner "local-exec" {
    when        = destroy
    command     = "${self.input.script} remove_targets"
    environment = { DIR = self.input.dir, REGION = self.input.region }
  }
}
