data "aws_default_tags" "this" {}

locals {
  # The provider does not add its default tags to machines and disks that an auto-scaling group creates.
  tags = merge(data.aws_default_tags.this.tags, { Name = "parley-${var.name}-edge", parley = var.name })
}

resource "aws_launch_template" "edge" {
  name                   = "parley-${var.name}-edge"
  image_id               = var.ami
  instance_type          = var.instance_type
  key_name               = var.key_name
  vpc_security_group_ids = [var.security_group_id]
  user_data              = base64encode("#!/bin/bash\n${var.setup}\n${file("${path.module}/launched.sh")}")

  iam_instance_profile {
    name = var.instance_profile
  }

  metadata_options {
    http_endpoint               = "enabled"
    http_tokens                 = "required"
    http_put_response_hop_limit = 1
  }

  block_device_mappings {
    device_name = "/dev/xvda"

    ebs {
      volume_type = "gp3"
      encrypted   = "true"
    }
  }

  tag_specifications {
    resource_type = "instance"
    tags          = local.tags
  }

  tag_specifications {
    resource_type = "volume"
    tags          = local.tags
  }

  tag_specifications {
    resource_type = "network-interface"
    tags          = local.tags
  }
}

# A node that goes is first taken out of the load balancer, whose clients stay for deregistration_delay. Then its machine shuts
# down, and Parley sends them to the others.
#
# The health of machines counts, not that of the load balancer's targets: no node is ready while the region's log has no
# majority, and new machines would not be either.
resource "aws_autoscaling_group" "edge" {
  name                    = "parley-${var.name}-edge"
  min_size                = var.nodes.min
  max_size                = var.nodes.max
  vpc_zone_identifier     = var.private_subnet_ids
  target_group_arns       = [aws_lb_target_group.clients.arn]
  health_check_type       = "EC2"
  default_instance_warmup = 60 # for the load balancer to find a node that is ready

  launch_template {
    id      = aws_launch_template.edge.id
    version = aws_launch_template.edge.latest_version
  }

  # Another version comes to a few nodes at a time, each replaced once a new one is ready. There is no automatic rollback: the
  # provider changes the group before it starts the refresh, so AWS would go back to the version that has just failed.
  instance_refresh {
    strategy = "Rolling"

    preferences {
      min_healthy_percentage = 100
      max_healthy_percentage = 134
    }
  }

  tag {
    key                 = "Name"
    value               = "parley-${var.name}-edge"
    propagate_at_launch = true
  }

  # Leftovers are listed by this tag, and the provider adds no default tags to a group.
  tag {
    key                 = "parley"
    value               = var.name
    propagate_at_launch = false
  }

  lifecycle {
    ignore_changes = [target_group_arns] # a link over the internet attaches one more
  }
}

# A new machine is in service once launched.sh says that its node is ready. One that does not say so in time is removed, so a
# version that does not start replaces no node.
resource "aws_autoscaling_lifecycle_hook" "ready" {
  name                   = "ready"
  autoscaling_group_name = aws_autoscaling_group.edge.name
  lifecycle_transition   = "autoscaling:EC2_INSTANCE_LAUNCHING"
  heartbeat_timeout      = 1800
  default_result         = "ABANDON"
}

resource "aws_autoscaling_policy" "busy" {
  name                   = "busy"
  autoscaling_group_name = aws_autoscaling_group.edge.name
  policy_type            = "TargetTrackingScaling"

  target_tracking_configuration {
    target_value = 50

    predefined_metric_specification {
      predefined_metric_type = "ASGAverageCPUUtilization"
    }
  }
}
