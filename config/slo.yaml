# Parley's service level objectives (SLOs) for availability, latency and success rates, in OpenSLO v1 format
# (https://github.com/OpenSLO/OpenSLO).
#
# `parley slo report` reports on these objectives, and `parley slo rules` prints alerting rules for them. To customize
# them, edit a copy, validate it with `parley slo check FILE`, and pass it to both commands with --objectives FILE.
#
# Each SLO applies separately to every region, or pair of regions, with its own error budget.

apiVersion: openslo/v1
kind: DataSource
metadata:
  name: regions
spec:
  type: parley
  connectionDetails:
    # One-way network latency between regions (half the round-trip time). It is fixed here, so that a network detour
    # counts as slow. After adding a region, run `parley slo objectives --measured --update FILE`. A value applies to
    # both directions unless the reverse direction is also listed.
    one_way:
      us-east: { eu-west: 35ms, ap-south: 93ms }
      eu-west: { ap-south: 60ms }
    # The latency of all other pairs. It allows for regions on opposite sides of the world, so list nearer ones above.
    default_one_way: 200ms
    # With a price per GB (10^9 bytes) of traffic between regions, the report estimates the monthly cost. The most
    # specific price applies: that of the pair, that of the sending region, or the default.
    # price_per_gb:
    #   currency: USD
    #   default: 0.02
    #   from: { ap-south: 0.086 }
    #   pairs: { us-east: { eu-west: 0.01 } }   # from us-east to eu-west only

---
# The time from accepting a message in one region to delivering it to all online users in another region.
apiVersion: openslo/v1
kind: SLO
metadata:
  name: between-regions
  displayName: Cross-region p99 latency
spec:
  service: parley
  indicator:
    metadata: { name: between-regions }
    spec:
      ratioMetric:
        rawType: success
        raw:
          metricSource:
            metricSourceRef: regions
            # measure: delivery-between-regions, delivery-in-region, send, connect, resume or availability.
            # within: a duration such as 30ms, one_way + 35ms, or 4 * (one_way + 35ms). Omit it for a success rate.
            spec: { measure: delivery-between-regions, within: one_way + 35ms }
  timeWindow: [ { duration: 30d, isRolling: true } ]
  budgetingMethod: Occurrences
  objectives: [ { target: 0.99 } ]

---
apiVersion: openslo/v1
kind: SLO
metadata:
  name: between-regions-slowest
  displayName: Cross-region p99.9 latency
spec:
  service: parley
  indicator:
    metadata: { name: between-regions-slowest }
    spec:
      ratioMetric:
        rawType: success
        raw:
          metricSource:
            metricSourceRef: regions
            spec: { measure: delivery-between-regions, within: 4 * (one_way + 35ms) }
  timeWindow: [ { duration: 30d, isRolling: true } ]
  budgetingMethod: Occurrences
  objectives: [ { target: 0.999 } ]

---
# The time from accepting a message to delivering it to all online users in the same region.
apiVersion: openslo/v1
kind: SLO
metadata:
  name: in-region
  displayName: In-region p99 latency
spec:
  service: parley
  indicator:
    metadata: { name: in-region }
    spec:
      ratioMetric:
        rawType: success
        raw:
          metricSource:
            metricSourceRef: regions
            spec: { measure: delivery-in-region, within: 30ms }
  timeWindow: [ { duration: 30d, isRolling: true } ]
  budgetingMethod: Occurrences
  objectives: [ { target: 0.99 } ]

---
# The fraction of sent messages that are accepted.
apiVersion: openslo/v1
kind: SLO
metadata:
  name: send
  displayName: Send success rate
spec:
  service: parley
  indicator:
    metadata: { name: send }
    spec:
      ratioMetric:
        rawType: success
        raw:
          metricSource:
            metricSourceRef: regions
            spec: { measure: send }
  timeWindow: [ { duration: 30d, isRolling: true } ]
  budgetingMethod: Occurrences
  objectives: [ { target: 0.999 } ]

---
# The fraction of connecting clients that can sign in.
apiVersion: openslo/v1
kind: SLO
metadata:
  name: connect
  displayName: Connection success rate
spec:
  service: parley
  indicator:
    metadata: { name: connect }
    spec:
      ratioMetric:
        rawType: success
        raw:
          metricSource:
            metricSourceRef: regions
            spec: { measure: connect }
  timeWindow: [ { duration: 30d, isRolling: true } ]
  budgetingMethod: Occurrences
  objectives: [ { target: 0.999 } ]

---
# The fraction of reconnecting clients that receive all the events they missed.
apiVersion: openslo/v1
kind: SLO
metadata:
  name: resume
  displayName: Reconnect success rate
spec:
  service: parley
  indicator:
    metadata: { name: resume }
    spec:
      ratioMetric:
        rawType: success
        raw:
          metricSource:
            metricSourceRef: regions
            spec: { measure: resume }
  timeWindow: [ { duration: 30d, isRolling: true } ]
  budgetingMethod: Occurrences
  objectives: [ { target: 0.999 } ]

---
# The fraction of seconds in which the region can commit messages and answers probes, with or without traffic.
apiVersion: openslo/v1
kind: SLO
metadata:
  name: availability
  displayName: Availability
spec:
  service: parley
  indicator:
    metadata: { name: availability }
    spec:
      ratioMetric:
        rawType: success
        raw:
          metricSource:
            metricSourceRef: regions
            spec: { measure: availability }
  timeWindow: [ { duration: 30d, isRolling: true } ]
  budgetingMethod: Occurrences
  objectives: [ { target: 0.999 } ]
