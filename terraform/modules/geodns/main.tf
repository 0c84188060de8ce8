locals {
  host = "${var.name}.${var.domain}"
}

# The region by its own name: clients that were told of it come back to it there.
resource "aws_route53_record" "region" {
  zone_id = var.zone_id
  name    = local.host
  type    = "A"

  alias {
    name                   = var.balancer.name
    zone_id                = var.balancer.zone_id
    evaluate_target_health = false
  }
}

# Passes while the region's log can be written and the region isn't drained. Only the shared name depends on it.
resource "aws_route53_health_check" "ready" {
  type              = "HTTPS"
  fqdn              = local.host
  port              = 443
  resource_path     = "/readyz?dns"
  request_interval  = 10
  failure_threshold = 3
  tags              = { Name = "parley-${var.name}" }
}

# The name for everybody. Each region has a record of its own for it, and none but its own root knows that.
resource "aws_route53_record" "nearest" {
  count = var.serving ? 1 : 0

  zone_id         = var.zone_id
  name            = var.domain
  type            = "A"
  set_identifier  = var.name
  health_check_id = aws_route53_health_check.ready.id

  latency_routing_policy {
    region = var.aws_region
  }

  alias {
    name                   = var.balancer.name
    zone_id                = var.balancer.zone_id
    evaluate_target_health = true
  }
}
