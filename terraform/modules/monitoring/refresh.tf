# A node refreshes its configuration and certificate every minute. systemd logs each failure, including a timeout.
resource "aws_cloudwatch_log_metric_filter" "refresh" {
  name           = "refresh-failures"
  log_group_name = var.log_group
  pattern        = "\"parley-refresh.service: Failed with result\""

  metric_transformation {
    namespace = "Parley/${var.name}"
    name      = "RefreshFailures"
    value     = "1"
  }
}

resource "aws_cloudwatch_metric_alarm" "refresh" {
  alarm_name          = "parley-${var.name}-refresh"
  alarm_description   = "A node can't refresh its configuration or renew its certificate, which has four days left when renewal is due. The log group ${var.log_group} says why."
  namespace           = aws_cloudwatch_log_metric_filter.refresh.metric_transformation[0].namespace
  metric_name         = aws_cloudwatch_log_metric_filter.refresh.metric_transformation[0].name
  statistic           = "Sum"
  comparison_operator = "GreaterThanThreshold"
  threshold           = 0
  period              = 300
  evaluation_periods  = 2
  treat_missing_data  = "notBreaching"
  alarm_actions       = [aws_sns_topic.alarms.arn]
  ok_actions          = [aws_sns_topic.alarms.arn]
}
