variable "name" {
  description = "Parley region name, such as us-east."
  type        = string
}

variable "aws_region" {
  description = "AWS region, such as us-east-1. Route 53 uses it to route clients to the nearest region."
  type        = string
}

variable "domain" {
  description = "The domain that resolves to the nearest region, such as chat.example.net. The region's own name is a subdomain."
  type        = string
}

variable "zone_id" {
  description = "Route 53 public hosted zone that contains the domain."
  type        = string
}

variable "balancer" {
  description = "DNS name and hosted zone of the region's load balancer."
  type        = object({ name = string, zone_id = string })
}

variable "serving" {
  description = "Whether the domain routes clients to this region. The region's own name always does."
  type        = bool
  default     = true
}
