variable "name" {
  description = "Parley region name, such as us-east."
  type        = string
}

variable "cidr" {
  description = "The region's network, a /16 that no other region uses, such as 10.1.0.0/16."
  type        = string

  validation {
    condition     = can(cidrsubnet(var.cidr, 4, 15)) && endswith(var.cidr, "/16")
    error_message = "The CIDR block must be a /16, such as 10.1.0.0/16."
  }
}

variable "metrics_from" {
  description = "CIDR blocks of the Prometheus servers that scrape nodes on port 9081."
  type        = list(string)
  default     = []
}

variable "zones" {
  description = "Three availability zones, so that a majority of voters survives the loss of any one."
  type        = list(string)

  validation {
    condition     = length(distinct(var.zones)) == 3
    error_message = "There must be three different availability zones."
  }
}

variable "vpc" {
  description = "An existing VPC and its internet gateway. It must contain cidr, with no other subnets in that range. If null, a VPC is created."
  type        = object({ id = string, internet_gateway_id = string })
  default     = null
}

variable "peers" {
  description = "The CIDR blocks of the peered regions, by name. Their nodes may reach a PostgreSQL server in this region."
  type        = map(string)
  default     = {}
}
