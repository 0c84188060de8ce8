variable "name" {
  description = "Parley region name, such as us-east."
  type        = string
}
