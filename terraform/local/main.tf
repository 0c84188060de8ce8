locals {
  region  = terraform.workspace
  dir     = abspath(coalesce(var.dir, "${path.module}/world"))
  program = length(regexall("/", var.program)) > 0 ? abspath(var.program) : var.program
  others  = sort([for region in keys(var.regions) : region if region != local.region])

  voters = {
    for region, number in var.regions : region => { for i in range(var.voters) : "${region}-${i + 1}" => "127.${number}.0.${i + 1}" }
  }
  nodes = merge(
    lookup(local.voters, local.region, {}),
    { for i in range(var.edges) : "${local.region}-edge-${i + 1}" => "127.${var.regions[local.region]}.1.${i + 1}" },
  )
  addresses = join(" ", [for node, address in local.nodes : "${node}=${address}"])

  # The first three voters always stay. The others come and go with var.voters.
  extra_voters = [for i in range(var.voters) : "${local.region}-${i + 1}" if i >= 3]
  first_admin  = "http://127.${lookup(var.regions, local.region, 0)}.0.1:9080"

  standby = lookup(var.standbys, local.region, null)

  database_address = "127.${lookup(var.regions, local.region, 0)}.0.1:15432"
  store_url        = var.databases ? "postgres://parley@${local.database_address}/parley?pool_max_conns=4" : null
}

module "config" {
  source = "../modules/config"

  region = local.region
  voters = lookup(local.voters, local.region, { none = "" }) # of another workspace: the check below says so
  links  = { for region in local.others : region => [for address in values(local.voters[region]) : "${address}:7946"] }
  shards = var.shards
  secure = false

  standby  = local.standby
  settings = var.settings

  store_url  = local.store_url
  store_zone = var.databases ? local.region : null
}

# Nodes that run read it again.
resource "terraform_data" "configuration" {
  triggers_replace = [module.config.yaml]

  provisioner "local-exec" {
    command = "${path.module}/nodes configure"

    environment = {
      DIR           = local.dir
      REGION        = local.region
      CONFIGURATION = module.config.yaml
    }
  }

  lifecycle {
    precondition {
      condition     = contains(keys(var.regions), local.region)
      error_message = "The workspace must be named after one of the regions. Run: terraform workspace new us-east"
    }

    precondition {
      condition     = var.edges == 0 || var.voters > 1
      error_message = "A region with additional nodes must have at least three voters, because a single voter does not discover other nodes."
    }

    precondition {
      condition     = local.standby == null ? true : contains(local.others, local.standby)
      error_message = "The standby of ${local.region} in standbys must be another one of the regions."
    }

    precondition {
      condition     = var.databases || !fileexists("${local.dir}/databases/${local.region}/data/PG_VERSION")
      error_message = "${local.region} has a database, which may have the only copy of its older messages. Set databases to true."
    }
  }
}

# Stops the database after the last node. The nodes start it.
resource "terraform_data" "database" {
  count = var.databases ? 1 : 0
  input = { script = abspath("${path.module}/database"), dir = local.dir, region = local.region }

  provisioner "local-exec" {
    when        = destroy
    command     = "${self.input.script} stop"
    environment = { DIR = self.input.dir, REGION = self.input.region }
  }
}

resource "terraform_data" "node" {
  for_each         = local.nodes
  depends_on       = [terraform_data.configuration, terraform_data.database]
  triggers_replace = local.store_url # nodes read it only when they start

  input = {
    script  = abspath("${path.module}/nodes")
    dir     = local.dir
    program = local.program
    region  = local.region
    node    = each.key
    address = each.value
  }

  provisioner "local-exec" {
    command     = var.databases ? "${path.module}/database start" : "true"
    environment = { DIR = local.dir, PARLEY = local.program, REGION = local.region, ADDRESS = local.database_address, URL = local.store_url }
  }

  provisioner "local-exec" {
    command = "${self.input.script} start"

    environment = {
      DIR              = self.input.dir
      PARLEY           = self.input.program
      REGION           = self.input.region
      NODE             = self.input.node
      ADDRESS          = self.input.address
      STARTUP_SETTINGS = local.startup_settings
    }
  }

  provisioner "local-exec" {
    when        = destroy
    command     = "${self.input.script} stop"
    environment = { DIR = self.input.dir, REGION = self.input.region, NODE = self.input.node }
  }
}

# Waits until the region serves clients, each time that nodes were started.
resource "terraform_data" "ready" {
  triggers_replace = [for node in terraform_data.node : node.id]

  provisioner "local-exec" {
    command     = "${path.module}/nodes await"
    environment = { DIR = local.dir, PARLEY = local.program, NODES = local.addresses }
  }
}

# Makes new nodes voters.
resource "terraform_data" "add_voters" {
  count            = min(1, length(local.extra_voters))
  depends_on       = [terraform_data.restart, terraform_data.remove_voter]
  triggers_replace = [local.extra_voters]

  provisioner "local-exec" {
    command = "${path.module}/nodes add_voters"

    environment = {
      DIR    = local.dir
      PARLEY = local.program
      REGION = local.region
      NODES  = local.addresses
      ADMIN  = local.first_admin
      VOTERS = join(" ", local.extra_voters)

      STARTUP_SETTINGS = local.startup_settings
    }
  }
}

# Moves a voter's shards off before its node is destroyed. If that fails, the node stays.
resource "terraform_data" "remove_voter" {
  for_each   = toset(local.extra_voters)
  depends_on = [terraform_data.node]

  input = {
    script  = abspath("${path.module}/nodes")
    dir     = local.dir
    program = local.program
    region  = local.region
    admin   = local.first_admin
  }

  provisioner "local-exec" {
    when        = destroy
    command     = "${self.input.script} remove_voter"
    environment = { DIR = self.input.dir, PARLEY = self.input.program, REGION = self.input.region, NODE = each.key, ADMIN = self.input.admin }
  }
}

# Before anything else goes, the people do.
resource "terraform_data" "people" {
  depends_on = [terraform_data.ready, terraform_data.remove_voter, terraform_data.remove_targets]

  input = {
    script  = abspath("${path.module}/nodes")
    dir     = local.dir
    program = local.program
    region  = local.region
    nodes   = local.addresses
    others  = join(" ", [for region in local.others : "${region}=127.${var.regions[region]}.0.1"])
  }

  provisioner "local-exec" {
    when        = destroy
    command     = "${self.input.script} leave"
    environment = { DIR = self.input.dir, PARLEY = self.input.program, REGION = self.input.region, NODES = self.input.nodes, OTHERS = self.input.others }
  }
}
