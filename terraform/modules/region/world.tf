locals {
  at   = index(var.world.regions[*].name, var.name)
  self = var.world.regions[local.at]

  # By their numbers.
  numbers = { for key, value in var.zones : (can(tonumber(key)) ? value : key) => tonumber(can(tonumber(key)) ? key : value) }
  zones   = [for n in range(3) : one([for zone, number in local.numbers : zone if number == n])]

  # A region is linked once it is there: people who are new have to wait while one that is linked does not answer.
  others = {
    for region in var.world.regions : region.name => region
    if region.name != var.name && region.vpc != null && region.stage != "removed"
  }

  # Where voters are follows from the network of their region: spread over its zones, from the tenth address on. Those of the
  # database begin at the hundredth.
  voters = {
    for region in var.world.regions : region.name => {
      for i in range(region.voters) : "${region.name}-${i + 1}" => { number = i + 1, zone = i % 3, address = cidrhost(cidrsubnet(region.cidr, 4, i % 3), 10 + i) }
    }
  }
  databases = {
    for region in var.world.regions : region.name => {
      for i in range(3) : "${region.name}-db-${i + 1}" => { zone = i, address = cidrhost(cidrsubnet(region.cidr, 4, i), 100) }
    }
  }

  # parley.yaml has to fit in a parameter. Any of a region's voters accepts a link, and the first three span its zones.
  addresses_per_link = max(3, floor(120 / max(1, length(keys(local.others)))))

  links = {
    for name, region in local.others : name => var.world.link == "internet" ? ["${name}.${var.world.domain}:7946"] : [
      for voter in values(local.voters[name]) : "${voter.address}:7946" if voter.number <= local.addresses_per_link
    ] if region.stage != "peered" && region.stage != "emptied"
  }

  # Parley accepts only a linked region as a standby, and refuses to remove one. So a standby that doesn't exist yet, or is
  # being removed, is left out.
  standby = one([for name, region in local.others : name if name == local.self.standby && (region.stage == null || region.stage == "joining")])
}
