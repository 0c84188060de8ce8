# A region's stage in world.yaml says how far it has been added or removed. Only a region without one is in GeoDNS.
#
#   peered   The other regions connect their networks to it and trust its CA, but Parley doesn't link to it yet. Their
#            sign-ups would wait for a region whose database isn't set up.
#   joining  It exists, but the other regions may not be linked to it yet.
#   leaving  Its users are moving to another region.
#   emptied  Its users have moved. Parley drops its links, but the network stays for its database nodes.
#   removed  The other regions disconnect from it, and it can only be destroyed.
locals {
  # The others can't have linked to a region whose VPC they don't know.
  stage   = local.self.stage == null && local.self.vpc == null && length(keys(local.others)) > 0 ? "joining" : local.self.stage
  serving = local.stage == null
}

check "serving" {
  assert {
    condition     = local.stage != "peered" && local.stage != "joining"
    error_message = "${var.name} stays out of GeoDNS until the other regions are linked to it. add-region sees to that. Otherwise, follow \"Add a region by hand\" in docs/operate/aws.md."
  }
}
