variable "name" {
  description = "Parley region name, such as us-east."
  type        = string
}

variable "aws_region" {
  description = "The AWS region, such as us-east-1."
  type        = string
}

variable "configuration" {
  description = "Configuration shared by all nodes in the region. An output of the config module."
  type        = string
}

variable "authorities" {
  description = "CA certificates (PEM) of the other regions, whose nodes this region accepts."
  type        = list(string)
  default     = []

  validation {
    condition     = alltrue([for pem in var.authorities : startswith(pem, "-----BEGIN CERTIFICATE-----")])
    error_message = "The certificates must be PEM-encoded."
  }
}

variable "package" {
  description = "URL and SHA-256 checksum of Parley's Debian package."
  type        = object({ url = string, sha256 = string })

  validation {
    condition     = startswith(var.package.url, "https://") && can(regex("^[0-9a-f]{64}$", var.package.sha256))
    error_message = "The URL must use https, and the checksum must be 64 hexadecimal digits."
  }
}

variable "files" {
  description = "Additional files for the configuration directory, by name. They must not contain secrets."
  type        = map(string)
  default     = {}
}

variable "log_days" {
  description = "Retention of the nodes' logs in CloudWatch, in days."
  type        = number
  default     = 30
}

variable "buckets" {
  description = "S3 buckets that nodes may use, for backups and files."
  type        = list(string)
  default     = []
}

variable "permissions_boundary" {
  description = "Optional ARN of an IAM policy to use as the roles' permissions boundary."
  type        = string
  default     = null
}

variable "own_buckets" {
  description = "The region's own buckets, if any. An output of the storage module."
  type        = object({ files = string, backups = string })
  default     = null
}

variable "backup_buckets" {
  description = "Those of buckets that hold only backups. Edge nodes get no access to them."
  type        = list(string)
  default     = []
}

variable "has_relays" {
  description = "Whether the region has TURN relays."
  type        = bool
  default     = false
}

variable "relay" {
  description = "The relays' configuration, and the name of the parameter with their secret. An output of the config module."
  type        = object({ yaml = string, secret_file = string })
}

variable "ca" {
  description = "The numbers of the region's CAs, and the one that signs for new instances."
  type        = object({ trusted = list(string), signing = string })
}
