variable "name" {
  description = "Parley region name, such as us-east."
  type        = string
}

variable "vpc_id" {
  description = "The region's network."
  type        = string
}

variable "public_subnet_ids" {
  description = "Subnets of the load balancer."
  type        = list(string)
}

variable "private_subnet_ids" {
  description = "Subnets of the nodes."
  type        = list(string)
}

variable "security_group_id" {
  description = "The nodes' security group."
  type        = string
}

variable "instance_profile" {
  description = "Name of the nodes' instance profile."
  type        = string
}

variable "setup" {
  description = "Commands that install a node. An output of the nodes module."
  type        = string
}

variable "certificate_arn" {
  description = "ACM certificate for the hostnames that clients connect to."
  type        = string
}

variable "ami" {
  description = "AMI of Debian 12 or later."
  type        = string
}

variable "instance_type" {
  description = "Instance type of an edge node, with at least 1 GiB. See docs/reference/measurements.md for the memory and CPU that connections need."
  type        = string
  default     = "c7i.large"
}

variable "key_name" {
  description = "EC2 key pair for operators' SSH access. If null, SSH access is disabled."
  type        = string
  default     = null
}

variable "nodes" {
  description = "Minimum and maximum number of nodes."
  type        = object({ min = number, max = number })
  default     = { min = 3, max = 12 }

  validation {
    condition     = var.nodes.min >= 2 && var.nodes.max > var.nodes.min
    error_message = "The minimum must be at least 2, so that a node can be replaced, and the maximum must be higher."
  }
}

variable "http2" {
  description = "Whether the load balancer offers HTTP/2 to clients. Every edge node must support it."
  type        = bool
  default     = false
}
