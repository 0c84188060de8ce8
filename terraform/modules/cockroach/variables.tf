variable "name" {
  description = "Parley region name, such as us-east. Also used as the CockroachDB region name."
  type        = string
}

variable "vpc_id" {
  description = "The region's network."
  type        = string
}

variable "nodes" {
  description = "Subnet and static IP address of each database node in this region, by name."
  type        = map(object({ subnet_id = string, zone = string, address = string }))
}

variable "join" {
  description = "Addresses of database nodes to join, from several regions."
  type        = list(string)
}

variable "networks" {
  description = "CIDR blocks that may connect to the database. Include every region's."
  type        = map(string)
}

variable "tools" {
  description = "Commands that let an instance request certificates and send logs. An output of the nodes module."
  type        = string
}

variable "tools_policy" {
  description = "IAM policy that those commands need. An output of the nodes module."
  type        = string
}

variable "backup_locations" {
  description = "Where nodes may write and read backups: bucket names, each with an optional /prefix."
  type        = list(string)
  default     = []
}

variable "metrics_from" {
  description = "CIDR blocks of the Prometheus servers that scrape nodes on port 8080."
  type        = list(string)
  default     = []
}

variable "operators_security_group_id" {
  description = "Security group from which operators connect over SSH."
  type        = string
}

variable "permissions_boundary" {
  description = "Optional ARN of an IAM policy to use as the role's permissions boundary."
  type        = string
  default     = null
}

variable "archive" {
  description = "URL and SHA-256 checksum of the CockroachDB archive (.tgz for linux-amd64)."
  type        = object({ url = string, sha256 = string })

  validation {
    condition     = startswith(var.archive.url, "https://") && can(regex("^[0-9a-f]{64}$", var.archive.sha256))
    error_message = "The URL must use https, and the checksum must be 64 hexadecimal digits."
  }
}

variable "ami" {
  description = "AMI of Debian 12 or later."
  type        = string
}

variable "instance_type" {
  description = "Instance type of a node."
  type        = string
  default     = "m7i.xlarge"
}

variable "key_name" {
  description = "EC2 key pair for operators' SSH access. If null, SSH access is disabled."
  type        = string
  default     = null
}

variable "disk_gib" {
  description = "Size of each node's disk, in GiB."
  type        = number
  default     = 500
}

variable "kms_key_arn" {
  description = "KMS key for new volumes. Defaults to the AWS managed key for EBS."
  type        = string
  default     = null
}
