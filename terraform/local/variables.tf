variable "regions" {
  description = "All regions, each with a unique number. A region's nodes listen on the loopback addresses starting at 127.NUMBER.0.1."
  type        = map(number)

  validation {
    condition     = alltrue([for number in values(var.regions) : number >= 1 && number <= 254]) && length(distinct(values(var.regions))) == length(var.regions)
    error_message = "Each region must have a unique number from 1 to 254."
  }
}

variable "voters" {
  description = "Number of voters per region: 1, or 3 to 64. An existing region cannot change to or from 1."
  type        = number
  default     = 3

  validation {
    condition     = var.voters == 1 || contains(range(3, 65), var.voters)
    error_message = "The number of voters must be 1, or a whole number from 3 to 64."
  }
}

variable "edges" {
  description = "Number of non-voters in this region. They only serve clients."
  type        = number
  default     = 0
}

variable "databases" {
  description = "Whether each region keeps its history in its own PostgreSQL server, at port 15432 of its first address. Turning it on restarts the region's nodes, and it can't be turned off again."
  type        = bool
  default     = false
}

variable "standbys" {
  description = "The standby of each region that has one, such as { ap-south = \"eu-west\" }. A change restarts that region's nodes, one at a time."
  type        = map(string)
  default     = {}
}

variable "settings" {
  description = "Additional settings for all nodes, as in the configuration, such as { homes = { follow_users = true } }. Nodes restart one at a time if a reload can't apply a change."
  type        = any
  default     = {}
}

variable "zone" {
  description = "The shared name in the GeoDNS zone."
  type        = string
  default     = "chat.parley.test"
}

variable "coordinates" {
  description = "Latitude and longitude of regions for GeoDNS, such as { af-south = [-33.92, 18.42] }. The regions in README.md have defaults, and any other is at 0, 0."
  type        = map(tuple([number, number]))
  default     = {}

  validation {
    condition     = alltrue([for at in values(var.coordinates) : abs(at[0]) <= 90 && abs(at[1]) <= 180])
    error_message = "Each latitude must be from -90 to 90, and each longitude from -180 to 180."
  }
}

variable "geoip_database" {
  description = "The GeoIP database that PowerDNS reads. Applying doesn't need it."
  type        = string
  default     = "/var/lib/GeoIP/GeoLite2-City.mmdb"
}

variable "shards" {
  description = "Number of commit log shards. Must be the same in all regions, and cannot be changed."
  type        = number
  default     = 4
}

variable "dir" {
  description = "Directory for the nodes' data. Defaults to world in this module's directory."
  type        = string
  default     = null
}

variable "program" {
  description = "The parley binary: a name in PATH, or a path."
  type        = string
  default     = "parley"
}
