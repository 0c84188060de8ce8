locals {
  # Alarms for lines that instances log in this many consecutive periods of five minutes.
  logged = {
    for name, alarm in {
      # A node refreshes its configuration and certificate every minute. systemd logs each failure, including a timeout.
      refresh = {
        metric      = "RefreshFailures"
        pattern     = "\"parley-refresh.service: Failed with result\""
        periods     = 2
        description = "A node can't refresh its configuration or renew its certificate, which has four days left when renewal is due."
      }
      setup = {
        metric      = "SetupFailures"
        pattern     = "\"parley-setup: failed\""
        periods     = 1
        description = "A new instance failed to set itself up, and has to be replaced once the cause is fixed."
      }
      database = {
        metric      = "DatabaseFailures"
        pattern     = "?\"cockroach-refresh.service: Failed with result\" ?\"cockroach-check: \""
        periods     = 2
        description = "A database node isn't ready, is running out of disk space, or can't renew its certificates, or the database's backups fail."
      }
    } : name => alarm if name != "database" || length(var.databases) > 0
  }
}

resource "aws_cloudwatch_log_metric_filter" "logged" {
  for_each = local.logged

  name           = "${each.key}-failures"
  log_group_name = var.log_group
  pattern        = each.value.pattern

  metric_transformation {
    namespace = "Parley/${var.name}"
    name      = each.value.metric
    value     = "1"
  }
}

resource "aws_cloudwatch_metric_alarm" "logged" {
  for_each = local.logged

  alarm_name          = "parley-${var.name}-${each.key}"
  alarm_description   = "${each.value.description} The log group ${var.log_group} says why."
  namespace           = aws_cloudwatch_log_metric_filter.logged[each.key].metric_transformation[0].namespace
  metric_name         = each.value.metric
  statistic           = "Sum"
  comparison_operator = "GreaterThanThreshold"
  threshold           = 0
  period              = 300
  evaluation_periods  = each.value.periods
  treat_missing_data  = "notBreaching"
  alarm_actions       = [aws_sns_topic.alarms.arn]
  ok_actions          = [aws_sns_topic.alarms.arn]
}

moved {
  from = aws_cloudwatch_log_metric_filter.refresh
  to   = aws_cloudwatch_log_metric_filter.logged["refresh"]
}

moved {
  from = aws_cloudwatch_metric_alarm.refresh
  to   = aws_cloudwatch_metric_alarm.logged["refresh"]
}
