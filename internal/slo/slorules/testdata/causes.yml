# The rules for ParleyKnownCause alone, with the alerts that cause it as input.
rule_files: [ rules.yml ]
evaluation_interval: 1m

tests:
  - name: a region is gone for three minutes
    interval: 1m
    input_series:
      - { series: 'ALERTS{alertname="ParleyRegionGone", alertstate="firing", severity="page", region="eu-west"}', values: '1 1 1 stale' }
      - { series: 'ALERTS{alertname="ParleyLinkDown", alertstate="firing", severity="page", region="us-east", to="eu-west"}', values: '_ 1 1 stale' }
    promql_expr_test:
      - expr: count by (cause, region, from, to) (ALERTS{symptom="ParleyLinkDown"})
        eval_time: 0m   # at once
        exp_samples: [ { labels: '{cause="ParleyRegionGone", region="eu-west", from="eu-west", to="eu-west"}', value: 1 } ]
      - expr: count(ALERTS{symptom="ParleyNodeGone"})
        eval_time: 3m   # nodes get time to start
        exp_samples: [ { labels: '{}', value: 1 } ]
      - expr: ALERTS{symptom="ParleyNodeGone"}
        eval_time: 5m   # a node that is still gone pages
      - expr: count by (symptom, cause, region, from) (ALERTS{alertname="ParleyKnownCause"})
        eval_time: 40m
        exp_samples:
          - { labels: '{symptom="ParleyBudgetBurnsFast", cause="ParleyRegionGone", region="eu-west", from="eu-west"}', value: 1 }
          - { labels: '{symptom="ParleyBudgetBurnsFast", cause="ParleyLinkDown", region="us-east", from="eu-west"}', value: 1 }
      - { expr: 'ALERTS', eval_time: 48m }

  - name: causes that never page explain nothing afterwards
    interval: 1m
    input_series:
      - { series: 'ALERTS{alertname="ParleyNoLeader", alertstate="firing", severity="page", region="us-east", shard="0"}', values: '1 stale 1 stale' }
      - { series: 'ALERTS{alertname="ParleyNodeGone", alertstate="pending", severity="page", region="us-east", node="us-east-1"}', values: '1x3' }
      - { series: 'ALERTS{alertname="ParleyDiskLow", alertstate="firing", severity="ticket", region="us-east", node="us-east-1"}', values: '1x3' }
    promql_expr_test:
      - { expr: 'ALERTS{alertname="ParleyKnownCause"}', eval_time: 3m }

  - name: a node that stays down stops explaining the budget, but a region does not
    interval: 1m
    input_series:
      - { series: 'ALERTS{alertname="ParleyNodeGone", alertstate="firing", severity="page", region="us-east", node="us-east-1"}', values: '1x50' }
      - { series: 'ALERTS{alertname="ParleyRegionGone", alertstate="firing", severity="page", region="eu-west"}', values: '1x50' }
    promql_expr_test:
      - expr: count by (cause, node) (ALERTS{symptom="ParleyBudgetBurnsFast"})
        eval_time: 40m
        exp_samples: [ { labels: '{cause="ParleyNodeGone", node="us-east-1"}', value: 1 }, { labels: '{cause="ParleyRegionGone"}', value: 1 } ]
      - expr: count by (cause) (ALERTS{symptom="ParleyBudgetBurnsFast"})
        eval_time: 46m
        exp_samples: [ { labels: '{cause="ParleyRegionGone"}', value: 1 } ]

  - name: a Prometheus without targets stops muting the others
    interval: 1m
    input_series:
      - { series: 'ALERTS{alertname="ParleyAllRegionsGone", alertstate="firing", severity="page"}', values: '1x50' }
      - { series: 'ALERTS{alertname="ParleyRegionGone", alertstate="firing", severity="page", region="eu-west"}', values: '1x50' }
    promql_expr_test:
      - expr: count by (cause) (ALERTS{alertname="ParleyKnownCause", symptom=~"ParleyRegionGone|ParleyNoLeader"})
        eval_time: 40m
        exp_samples: [ { labels: '{cause="ParleyAllRegionsGone"}', value: 1 }, { labels: '{cause="ParleyRegionGone"}', value: 1 } ]
      - { expr: 'ALERTS{alertname="ParleyKnownCause"}', eval_time: 46m }
