variable "name" {
  description = "Parley region name, one of world.regions. Cannot be changed."
  type        = string

  validation {
    condition     = can(regex("^[a-z][a-z0-9-]{0,18}$", var.name))
    error_message = "The name must be a lowercase letter followed by up to 18 lowercase letters, digits or hyphens, because AWS limits the length of load balancer names."
  }
}

variable "world" {
  description = "The regions and their common settings, as in regions/world.yaml."
  type = object({
    domain = string # leads everybody to the region next to them
    shards = number # of each region's log; for good
    link   = string # how regions reach each other: peering or internet

    follow_users = optional(bool, false) # homes.follow_users of all regions
    compression  = optional(bool, false) # edge.compression of all regions
    http2        = optional(bool, false) # load balancers offer HTTP/2
    storage      = optional(bool, false) # each region has buckets for its files and scheduled backups
    accounts     = optional(bool, false) # built-in accounts

    database_backups = optional(list(string)) # the regions or S3 addresses to which add-region schedules CockroachDB's backups

    regions = list(object({ # in the order in which they came
      name      = string
      aws       = string              # such as us-east-1
      cidr      = string              # a /16
      voters    = optional(number, 3) # 3 to 64
      standby   = optional(string)    # the region that serves this one's users during an outage
      vpc       = optional(string)    # this and the next two as its outputs say, once it is there
      addresses = optional(list(string), [])
      authority = optional(string)
      stage     = optional(string) # only while the region is being added or removed: see stage.tf
    }))
  })

  validation {
    condition     = contains(["peering", "internet"], var.world.link)
    error_message = "The link must be peering or internet."
  }

  validation {
    condition     = length(distinct(var.world.regions[*].name)) == length(var.world.regions) && length(distinct(var.world.regions[*].cidr)) == length(var.world.regions)
    error_message = "Each region must have a unique name and cidr."
  }

  validation {
    condition     = alltrue([for region in var.world.regions : contains(range(3, 65), region.voters)])
    error_message = "A region's voters must be a whole number from 3 to 64."
  }

  validation {
    condition     = alltrue([for region in var.world.regions : (region.vpc == null) == (region.authority == null)])
    error_message = "A region must set both vpc and authority, or neither."
  }

  validation {
    condition     = alltrue([for region in var.world.regions : contains(["peered", "joining", "leaving", "emptied", "removed"], region.stage) if region.stage != null])
    error_message = "A region's stage must be peered, joining, leaving, emptied or removed. A region in service has none."
  }

  validation {
    condition     = alltrue([for region in var.world.regions : region.standby != region.name && contains(var.world.regions[*].name, region.standby) if region.standby != null])
    error_message = "A region's standby must be the name of another region in world.yaml."
  }
}

variable "zones" {
  description = "Three availability zones with their numbers, such as { us-east-1a = 0, us-east-1b = 1, us-east-1c = 2 }. A zone's number cannot be changed, because subnets, voters and their volumes depend on it. In a list, the index is the number."
  type        = any

  validation {
    condition     = length([for zone in var.zones : zone]) == 3 && alltrue([for n in ["0", "1", "2"] : contains([for key, value in var.zones : can(tonumber(key)) ? tostring(key) : tostring(value)], n)])
    error_message = "There must be three availability zones, numbered 0, 1 and 2."
  }
}

variable "zone_id" {
  description = "Route 53 public hosted zone that contains world.domain."
  type        = string
}

variable "certificate_arn" {
  description = "ACM certificate in this AWS region that covers the domain and REGION.domain."
  type        = string
}

variable "package" {
  description = "URL and SHA-256 checksum of Parley's Debian package."
  type        = object({ url = string, sha256 = string })
}

variable "ami" {
  description = "AMI of Debian 12 or later, for amd64."
  type        = string

  validation {
    condition     = startswith(var.ami, "ami-")
    error_message = "The value must be an AMI ID, such as ami-0123456789abcdef0."
  }
}

variable "key_name" {
  description = "EC2 key pair for operators' SSH access. If null, SSH access is disabled."
  type        = string
  default     = null
}

variable "voter" {
  description = "Each voter's instance type and volume: size in GiB, IOPS, and throughput in MiB/s."
  type        = object({ instance_type = string, disk_gib = number, disk_iops = optional(number, 3000), disk_throughput = optional(number, 125) })
  default     = { instance_type = "m7i.large", disk_gib = 100 }
}

variable "edge" {
  description = "Instance type of edge nodes, and their minimum and maximum number."
  type        = object({ instance_type = string, min = number, max = number })
  default     = { instance_type = "c7i.large", min = 3, max = 12 }
}

variable "turn" {
  description = "Number and instance type of the nodes that relay calls. They need the parameter turn.secret."
  type        = object({ nodes = number, instance_type = optional(string, "c7i.large") })
  default     = { nodes = 0 }

  validation {
    condition     = contains([0, 1, 2, 3], var.turn.nodes)
    error_message = "The number of TURN nodes must be between 0 and 3. Clients allocate a port on each one."
  }
}

variable "metrics_from" {
  description = "CIDR blocks of the Prometheus servers that scrape nodes, such as 10.9.0.0/16. If empty, metrics are only available locally on each node."
  type        = list(string)
  default     = []
}

variable "cockroach" {
  description = "Archive, instance type and volume of the CockroachDB nodes in this region. If null, none are created."
  type = object({
    archive       = object({ url = string, sha256 = string })
    instance_type = string
    disk_gib      = number

    backup_buckets = optional(list(string), []) # your own S3 buckets for BACKUP; the same in all regions
  })
  default = null
}

variable "rds" {
  description = "A PostgreSQL database on RDS for this region alone, such as { engine_version = 17 }. Run add-region after you set it: see modules/rds/README.md. If null, none is created."
  type = object({
    engine_version = number
    instance_class = optional(string, "db.m7g.large")
    disk_gib       = optional(number, 100)
    max_disk_gib   = optional(number, 2000) # RDS grows the storage up to this size

    backup_region      = optional(string) # another AWS region that gets a copy of the backups
    backup_kms_key_arn = optional(string) # a key in that region
  })
  default = null

  validation {
    condition     = var.rds == null ? true : contains(range(15, 100), var.rds.engine_version)
    error_message = "The engine_version must be a major version of PostgreSQL from 15 on, such as 17."
  }

  validation {
    condition     = var.rds == null ? true : startswith(var.rds.instance_class, "db.")
    error_message = "The instance_class must be one of RDS, such as db.m7g.large."
  }

  validation {
    condition     = var.rds == null ? true : var.rds.disk_gib >= 20 && 10 * var.rds.max_disk_gib >= 11 * var.rds.disk_gib && var.rds.max_disk_gib <= 65536
    error_message = "The disk_gib must be at least 20. The max_disk_gib, 2000 by default, must be at least 10% more, and at most 65536."
  }

  validation {
    condition     = try(var.rds.backup_region, null) == null || can(regex("^[a-z]+(-[a-z]+)+-[0-9]+$", var.rds.backup_region))
    error_message = "The backup_region must be an AWS region, such as eu-central-1."
  }
}

variable "store_url" {
  description = "URL of an existing history database to use instead of rds or cockroach. Omit the password: ?passfile=/etc/parley/pgpass reads it from the pgpass parameter. If null, the commit log stores all history."
  type        = string
  default     = null
}

variable "sign_in_url" {
  description = "Optional URL of the page where users sign in and get a token."
  type        = string
  default     = null
}

variable "vpc" {
  description = "An existing VPC and its internet gateway. It must contain the region's cidr, with no other subnets in that range. If null, a VPC is created."
  type        = object({ id = string, internet_gateway_id = string })
  default     = null
}

variable "limits" {
  description = "Client limits, as in the limits section of the configuration."
  type        = map(number)
  default     = {}
}

variable "objectives" {
  description = "Custom service level objectives: an edited copy of config/slo.yaml, such as file(\"slo.yaml\"). Defaults to the built-in objectives."
  type        = string
  default     = null
}

variable "kms_key_arn" {
  description = "KMS key for new voter and database volumes, and a new RDS instance. Defaults to the AWS managed keys."
  type        = string
  default     = null
}

variable "log_days" {
  description = "Retention of the nodes' logs in CloudWatch, in days: one of the values that CloudWatch allows."
  type        = number
  default     = 30
}

variable "alarm_emails" {
  description = "Email addresses that receive alarms. Each recipient must confirm the subscription once."
  type        = list(string)
  default     = []
}

variable "settings" {
  description = "Additional node settings, as in the configuration, such as { standby = \"eu-west\", backup = { to = \"s3://example-backups\", iam_role = true } }. They override the other variables."
  type        = any
  default     = {}
}

variable "buckets" {
  description = "S3 buckets that nodes may use with iam_role in settings, for backups and files. Only the voters' role reaches the backups."
  type        = list(string)
  default     = []
}

variable "permissions_boundary" {
  description = "Optional ARN of an IAM policy to use as the permissions boundary of all roles."
  type        = string
  default     = null
}

variable "ca" {
  description = "The numbers of the region's CAs, and the one that signs for new instances. Change it only to rotate the CA, as modules/nodes/README.md describes."
  type        = object({ trusted = list(number), signing = number })
  default     = { trusted = [1], signing = 1 }

  validation {
    condition     = contains(var.ca.trusted, var.ca.signing) && length(var.ca.trusted) <= 2
    error_message = "The trusted list must have one or two numbers, including the signing one, such as { trusted = [1, 2], signing = 1 }."
  }
}
