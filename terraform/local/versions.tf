terraform {
  required_version = ">= 1.5.7, != 1.15.0, != 1.15.1" # these two print warnings into output -json
}
