# Finds unknown keys and values of the wrong type in settings and limits, so that the plan fails instead of the nodes' next
# reload. settings.yaml has the type of each key, and is generated from Parley's own definition.
locals {
  schema = yamldecode(file("${path.module}/settings.yaml"))

  # The keys of each section, by the prefix of their paths.
  keys = { for path in keys(local.schema) : regex("^(.*\\.|)", path)[0] => regex("[^.]*$", path)... }

  # One part of a duration, in hours or a smaller unit.
  hours = "([0-9]*\\.?[0-9]+(ns|us|µs|ms|s|m|h))"

  # What the JSON of each type's values matches. Parley accepts quotes around any scalar.
  types = {
    section  = { want = "a map", pattern = "^\\{" }
    map      = { want = "a map", pattern = "^\\{" }
    list     = { want = "a list", pattern = "^\\[" }
    text     = { want = "text", pattern = "^[^\\[{]" }
    boolean  = { want = "true or false", pattern = "^\"?(?i:true|false)\"?$" }
    integer  = { want = "an integer, such as 200", pattern = "^\"?(0|-?[1-9][0-9]*)\"?$" }
    duration = { want = "a duration with a unit, such as 30s", pattern = "^\"?([-+]?(0|${local.hours}+)|[0-9]{1,4}(\\.[0-9]+)?[dw]${local.hours}*)\"?$" }
  }

  # The given values, level by level, because Terraform has no recursion. prefix and key make up the path in the schema,
  # where * stands for any item of a list or map. name has the real keys.
  level1 = flatten([
    [for key, value in var.settings : { name = key, prefix = "", key = key, value = value }],
    [{ name = "limits", prefix = "", key = "limits", value = var.limits }],
  ])
  level2 = flatten([for up in local.level1 : try([for key, value in up.value : {
    name = "${up.name}.${key}", prefix = "${up.prefix}${up.key}.", value = value
    key  = local.schema["${up.prefix}${up.key}"] == "section" ? key : "*"
  }], [])])
  level3 = flatten([for up in local.level2 : try([for key, value in up.value : {
    name = "${up.name}.${key}", prefix = "${up.prefix}${up.key}.", value = value
    key  = local.schema["${up.prefix}${up.key}"] == "section" ? key : "*"
  }], [])])
  level4 = flatten([for up in local.level3 : try([for key, value in up.value : {
    name = "${up.name}.${key}", prefix = "${up.prefix}${up.key}.", value = value
    key  = local.schema["${up.prefix}${up.key}"] == "section" ? key : "*"
  }], [])])

  given = [
    for given in flatten([local.level1, local.level2, local.level3, local.level4]) : {
      name     = given.name
      json     = jsonencode(given.value)
      is_known = contains(local.keys[given.prefix], given.key)
      siblings = local.keys[given.prefix]
      type     = try(local.types[local.schema["${given.prefix}${given.key}"]], { want = "", pattern = "" })
    } if can(local.keys[given.prefix]) # otherwise the mistake is a level up
  ]
  standby = jsonencode(try(var.settings.standby, null))

  mistakes = flatten([
    [for given in local.given : "${given.name}: unknown key: want one of ${join(", ", given.siblings)}" if !given.is_known],
    [for given in local.given : "${given.name}: want ${given.type.want}" if given.json != "null" && !can(regex(given.type.pattern, given.json))],
    contains(flatten(["null", "\"\"", try([for name in keys(local.configuration.links) : jsonencode(name)], [])]), local.standby) ? [] : [
      "standby: ${local.standby}: want another region that has been created"
    ],
  ])
}
