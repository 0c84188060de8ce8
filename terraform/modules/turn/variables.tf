variable "name" {
  description = "Parley region name, such as us-east."
  type        = string
}

variable "nodes" {
  description = "Number of relays. With 0, nothing is created."
  type        = number
}

variable "vpc_id" {
  description = "ID of the VPC."
  type        = string
}

variable "public_subnet_ids" {
  description = "Public subnets, over which the relays are spread."
  type        = list(string)
}

variable "security_group_id" {
  description = "The nodes' security group."
  type        = string
}

variable "instance_profile" {
  description = "Name of the relays' instance profile."
  type        = string
}

variable "setup" {
  description = "Commands that install a node. An output of the nodes module."
  type        = string
}

variable "ami" {
  description = "AMI of Debian 12 or later."
  type        = string
}

variable "instance_type" {
  description = "Instance type of a relay."
  type        = string
}

variable "key_name" {
  description = "EC2 key pair for operators' SSH access. If null, SSH access is disabled."
  type        = string
  default     = null
}
