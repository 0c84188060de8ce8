# promtool test rules tests.yml
rule_files: [ rules.yml ]
evaluation_interval: 30s

tests:
  - name: a third of what goes from us-east to eu-west is late from the second hour on, for an hour
    interval: 1m
    input_series:
      - { series: 'parley_ready{region="us-east", node="us-east-1"}', values: '1x160' }
      - { series: 'parley_ready{region="eu-west", node="eu-west-1"}', values: '1x160' }
      - { series: 'parley_event_seconds_count{from="us-east", region="eu-west", node="eu-west-1"}', values: '0+60x160' }
      - { series: 'parley_event_seconds_bucket{from="us-east", region="eu-west", node="eu-west-1", le="0.07"}', values: '0+60x60 3640+40x59 6060+60x40' }
      - { series: 'parley_event_seconds_bucket{from="us-east", region="eu-west", node="eu-west-1", le="0.28"}', values: '0+60x160' }
      # What does not travel has its own limit, and is none of the other objective's.
      - { series: 'parley_event_seconds_count{from="us-east", region="us-east", node="us-east-1"}', values: '0+60x160' }
      - { series: 'parley_event_seconds_bucket{from="us-east", region="us-east", node="us-east-1", le="0.03"}', values: '0+60x160' }
    promql_expr_test:
      - expr: parley:slo_events:rate5m{slo="between-regions"}
        eval_time: 30m
        exp_samples: [ { labels: 'parley:slo_events:rate5m{slo="between-regions", from="us-east", region="eu-west"}', value: 1 } ]
      - expr: parley:slo_burn:5m{slo="in-region"}
        eval_time: 30m
        exp_samples: [ { labels: 'parley:slo_burn:5m{slo="in-region", from="us-east", region="us-east"}', value: 0 } ]
      - expr: round(parley:slo_burn:5m{slo="between-regions"}, 0.1)
        eval_time: 100m
        exp_samples: [ { labels: '{slo="between-regions", from="us-east", region="eu-west"}', value: 33.3 } ]
      - expr: ALERTS{severity="page"}
        eval_time: 75m    # too little of the budget is gone yet
      - expr: ALERTS{severity="page"}
        eval_time: 100m
        exp_samples: [ { labels: 'ALERTS{alertname="ParleyBudgetBurnsFast", alertstate="firing", severity="page", slo="between-regions", from="us-east", region="eu-west"}', value: 1 } ]
      - expr: ALERTS{severity="page"}
        eval_time: 160m   # over since half an hour
      - expr: round(parley:slo_budget_left{slo="between-regions"}, 0.1)
        eval_time: 160m   # an hour with a third late is 12.5 % of all that, and 1 % was allowed
        exp_samples: [ { labels: '{slo="between-regions", from="us-east", region="eu-west"}', value: -11.7 } ]

  - name: one message in ten minutes, and all are late. That wakes nobody at once
    interval: 1m
    input_series:
      - { series: 'parley_event_seconds_count{from="us-east", region="eu-west", node="eu-west-1"}', values: '0x10 1x10 2x10 3x10 4x10 5x10 6x10 7x10 8x10 9x10' }
      - { series: 'parley_event_seconds_bucket{from="us-east", region="eu-west", node="eu-west-1", le="0.07"}', values: '0x100' }
      - { series: 'parley_event_seconds_bucket{from="us-east", region="eu-west", node="eu-west-1", le="0.28"}', values: '0x100' }
    promql_expr_test:
      - { expr: 'ALERTS{severity="page"}', eval_time: 35m }

  - name: clients are refused
    interval: 1m
    input_series:
      - { series: 'parley_request_seconds_count{what="connect", region="us-east", node="us-east-1"}', values: '0+50x200' }
      - { series: 'parley_request_failures_total{what="connect", region="us-east", node="us-east-1"}', values: '0+10x200' }
    alert_rule_test:
      - alertname: ParleyBudgetBurnsFast
        eval_time: 90m
        exp_alerts:
          - exp_labels: { severity: page, slo: connect, region: us-east }
            exp_annotations:
              summary: "connect in us-east: the error budget is burning at 166.7× the sustainable rate"
              description: At this rate, it will be exhausted within hours or a few days. Run parley slo report to see the slowest step and the worst minutes.
              runbook_url: https://github.com/parley-chat/parley/blob/main/docs/alerts.md#parleybudgetburnsfast

  - name: what nodes say of themselves
    interval: 30s
    input_series:
      - { series: 'parley_ready{region="us-east", node="us-east-1"}', values: '1 0x20' }
      - { series: 'parley_shard_leader{region="us-east", node="us-east-1", shard="0"}', values: '1 0x20' }
      - { series: 'parley_shard_leader{region="us-east", node="us-east-2", shard="0"}', values: '0 0x20' }
      - { series: 'parley_link_up{region="us-east", node="us-east-1", to="eu-west"}', values: '0x20' }
      - { series: 'parley_link_up{region="us-east", node="us-east-2", to="eu-west"}', values: '1x20' }   # one is enough
      - { series: 'parley_feed_silent_seconds{region="us-east", node="us-east-2", shard="0"}', values: '0+30x20' }   # as long as nobody leads
      - { series: 'parley_shard_leader{region="us-east", node="us-east-1", shard="1"}', values: '1x20' }
      - { series: 'parley_feed_silent_seconds{region="us-east", node="us-east-2", shard="1"}', values: '0+30x20' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: [ { labels: '{alertname="ParleyFeedSilent"}', value: 1 }, { labels: '{alertname="ParleyNodeNotReady"}', value: 1 }, { labels: '{alertname="ParleyNoLeader"}', value: 1 }, { labels: '{alertname="ParleyBudgetBurnsFast"}', value: 1 }, { labels: '{alertname="ParleyBudgetBurnsSlowly"}', value: 1 } ]

  - name: in a placed region, shard 0 loses a replica for a while, and shard 2 loses all
    interval: 1m
    input_series:
      - { series: 'parley_placement_replicas{region="us-east", node="us-east-1"}', values: '3x20' }
      - { series: 'parley_shard_replicas{region="us-east", node="us-east-1", shard="0"}', values: '3 2x14 3x4' }
      - { series: 'parley_shard_replicas{region="us-east", node="us-east-1", shard="1"}', values: '3x20' }
      - { series: 'parley_shard_replicas{region="us-east", node="us-east-2", shard="1"}', values: '1x20' }   # cut off
      - { series: 'parley_shard_replicas{region="us-east", node="us-east-1", shard="2"}', values: '_x15 0x5' }
      # Every voter of this region has every shard.
      - { series: 'parley_placement_replicas{region="eu-west", node="eu-west-1"}', values: '0x20' }
      - { series: 'parley_shard_replicas{region="eu-west", node="eu-west-1", shard="0"}', values: '1x20' }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 8m }   # longer than a restart
      - expr: count by (alertname, shard) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples: [ { labels: '{alertname="ParleyNoLeader", shard="2"}', value: 1 } ]
    alert_rule_test:
      - alertname: ParleyShardUnderReplicated
        eval_time: 13m
        exp_alerts:
          - exp_labels: { severity: ticket, region: us-east, shard: "0" }
            exp_annotations:
              summary: "Shard 0 in us-east is under-replicated: 2 replicas are up"
              description: It has fewer than log.replicas, so it tolerates fewer failures. Run parley status to see why.
              runbook_url: https://github.com/parley-chat/parley/blob/main/docs/alerts.md#parleyshardunderreplicated

  - name: us-east has only edge nodes left. The voters of eu-west work, but are not scraped
    interval: 30s
    input_series:
      - { series: 'parley_feed_silent_seconds{region="us-east", node="us-east-9", shard="0"}', values: '0+30x4' }
      - { series: 'parley_feed_silent_seconds{region="eu-west", node="eu-west-9", shard="0"}', values: '1x4' }
    promql_expr_test:
      - expr: count by (alertname, region) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: [ { labels: '{alertname="ParleyNoLeader", region="us-east"}', value: 1 } ]

  - name: a node is gone, and another one hangs
    interval: 30s
    input_series:
      - { series: 'up{job="chat", instance="a"}', values: '1x40' }
      - { series: 'up{job="chat", instance="b"}', values: '1x9 0x30' }
      - { series: 'up{job="chat", instance="edge"}', values: '1x9 0x30' }
      - { series: 'up{job="other", instance="b"}', values: '0x40' }
      - { series: 'up{job="chat", instance="relay"}', values: '1x9 0x30' }
      - { series: 'parley_build_info{job="chat", instance="relay", region="us-east", node="us-east-turn-1", version="1"}', values: '1x9 stale' }
      - { series: 'parley_ready{job="chat", instance="a", region="us-east", node="us-east-1"}', values: '1x40' }
      - { series: 'parley_ready{job="chat", instance="b", region="us-east", node="us-east-2"}', values: '1x9 stale' }
      - { series: 'parley_ready{job="chat", instance="edge", region="us-east", node="us-east-9"}', values: '1x9 stale' }
      - { series: 'parley_voter_up{job="chat", instance="a", region="us-east", node="us-east-1", voter="us-east-2"}', values: '1x9 0x30' }
      - { series: 'parley_voter_up{job="chat", instance="a", region="us-east", node="us-east-1", voter="us-east-3"}', values: '0x40' } # is not scraped
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertname="ParleyNodeGone", alertstate="firing", severity="page", region="us-east", node="us-east-2"}', value: 1 }
          - { labels: 'ALERTS{alertname="ParleyNodeGone", alertstate="firing", severity="page", region="us-east", node="us-east-3"}', value: 1 }
          - { labels: 'ALERTS{alertname="ParleyNodeGone", alertstate="firing", severity="page", region="us-east", node="us-east-9"}', value: 1 }
          - { labels: 'ALERTS{alertname="ParleyNodeGone", alertstate="firing", severity="page", region="us-east", node="us-east-turn-1"}', value: 1 }

  - name: a region is gone. One whose links are cut is not
    interval: 30s
    input_series:
      - { series: 'parley_ready{region="us-east", node="us-east-1"}', values: '1x20' }
      - { series: 'parley_ready{region="ap-south", node="ap-south-1"}', values: '1x20' }
      - { series: 'parley_link_up{region="us-east", node="us-east-1", to="eu-west"}', values: '0x20' }
      - { series: 'parley_link_up{region="us-east", node="us-east-1", to="ap-south"}', values: '0x20' }
      - { series: 'parley_link_up{region="ap-south", node="ap-south-1", to="eu-west"}', values: '0x20' }
    promql_expr_test:
      - expr: ALERTS{alertname="ParleyRegionGone", alertstate="firing"}
        eval_time: 5m
        exp_samples: [ { labels: 'ALERTS{alertname="ParleyRegionGone", alertstate="firing", severity="page", region="eu-west"}', value: 1 } ]

  - name: a drained region stops while its standby serves its users
    interval: 30s
    input_series:
      - { series: 'parley_ready{region="us-east", node="us-east-1"}', values: '1x40' }
      - { series: 'up{job="chat", instance="a"}', values: '1x4 0x35' }
      - { series: 'parley_ready{job="chat", instance="a", region="ap-south", node="ap-south-1"}', values: '1x4 stale' }
      - { series: 'parley_link_up{region="us-east", node="us-east-1", to="ap-south"}', values: '1x4 0x35' }
      - { series: 'parley_region_drained{region="us-east", node="us-east-1", name="ap-south"}', values: '0 1x39' }
      - { series: 'parley_standby_serving{region="us-east", node="us-east-1", name="ap-south"}', values: '0x2 1x37' }
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname!="ParleyRegionDrained"}[20m])
        eval_time: 20m
        exp_samples: []

  - name: a drained region stops without a standby
    interval: 30s
    input_series:
      - { series: 'parley_ready{region="us-east", node="us-east-1"}', values: '1x40' }
      - { series: 'parley_ready{region="ap-south", node="ap-south-1"}', values: '1x4 stale' }
      - { series: 'parley_link_up{region="us-east", node="us-east-1", to="ap-south"}', values: '1x4 0x35' }
      - { series: 'parley_region_drained{region="us-east", node="us-east-1", name="ap-south"}', values: '1x40' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity="page"})
        eval_time: 10m
        exp_samples: [ { labels: '{alertname="ParleyBudgetBurnsFast"}', value: 1 } ]

  - name: a region that has missed the end of its drain mutes nothing
    interval: 30s
    input_series:
      - { series: 'parley_ready{region="us-east", node="us-east-1"}', values: '1x20' }
      - { series: 'parley_ready{region="ap-south", node="ap-south-1"}', values: '0x20' }
      - { series: 'parley_region_drained{region="us-east", node="us-east-1", name="ap-south"}', values: '0x20' }
      - { series: 'parley_region_drained{region="ap-south", node="ap-south-1", name="ap-south"}', values: '1x20' }
    promql_expr_test:
      - expr: count by (region) (ALERTS{alertname="ParleyNodeNotReady", alertstate="firing"})
        eval_time: 5m
        exp_samples: [ { labels: '{region="ap-south"}', value: 1 } ]

  - name: the only region vanishes from the targets
    interval: 30s
    input_series:
      - { series: 'parley_ready{region="us-east", node="us-east-1"}', values: '1x4 stale' }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertname="ParleyRegionGone", alertstate="firing", severity="page", region="us-east"}', value: 1 }
          - { labels: 'ALERTS{alertname="ParleyBudgetBurnsFast", alertstate="firing", severity="page", slo="availability", region="us-east"}', value: 1 }
          - { labels: 'ALERTS{alertname="ParleyBudgetBurnsSlowly", alertstate="firing", severity="ticket", slo="availability", region="us-east"}', value: 1 }

  - name: two regions vanish from the targets
    interval: 30s
    input_series:
      - { series: 'parley_ready{region="us-east", node="us-east-1"}', values: '1 stale' }
      - { series: 'parley_ready{region="eu-west", node="eu-west-1"}', values: '1 stale' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname=~".*Gone", alertstate="firing"})
        eval_time: 1m
        exp_samples: [ { labels: '{alertname="ParleyAllRegionsGone"}', value: 1 }, { labels: '{alertname="ParleyRegionGone"}', value: 2 } ]

  - name: a region is removed from the links and the targets
    interval: 30s
    input_series:
      - { series: 'parley_ready{region="us-east", node="us-east-1"}', values: '1x20' }
      - { series: 'parley_ready{region="sa-east", node="sa-east-1"}', values: '1x4 stale' }
      - { series: 'parley_link_up{region="us-east", node="us-east-1", to="sa-east"}', values: '1x4 0 stale' }
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[10m])
        eval_time: 10m
        exp_samples: []

  - name: the sign-in service does not answer one region, and one node of another
    interval: 1m
    input_series:
      - { series: 'parley_sign_in_service_up{region="us-east", node="us-east-1"}', values: '1x5 0x30' }
      - { series: 'parley_sign_in_service_up{region="us-east", node="us-east-2"}', values: '1x5 0x30' }
      - { series: 'parley_sign_in_service_up{region="eu-west", node="eu-west-1"}', values: '1x5 0x30' }
      - { series: 'parley_sign_in_service_up{region="eu-west", node="eu-west-2"}', values: '1x35' }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 20m
        exp_samples: [ { labels: 'ALERTS{alertname="ParleySignInDown", alertstate="firing", severity="page", region="us-east"}', value: 1 } ]

  - name: the send hook fails for half of one region's messages, and rarely in another
    interval: 1m
    input_series:
      - { series: 'parley_send_hook_requests_total{region="us-east", result="accepted"}', values: '0+50x30' }
      - { series: 'parley_send_hook_requests_total{region="us-east", result="failed"}', values: '0+50x30' }
      - { series: 'parley_send_hook_requests_total{region="eu-west", result="accepted"}', values: '0+99x30' }
      - { series: 'parley_send_hook_requests_total{region="eu-west", result="failed"}', values: '0+1x30' }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 20m
        exp_samples: [ { labels: 'ALERTS{alertname="ParleySendHookFailing", alertstate="firing", severity="ticket", region="us-east"}', value: 1 } ]

  - name: one node has the wrong database, and another one only until it has taken it over
    interval: 1m
    input_series:
      - { series: 'parley_store_mismatch{region="us-east", node="us-east-1", found="no history", wanted="commit log us-east.1"}', values: '1x10' }
      - { series: 'parley_store_mismatch{region="eu-west", node="eu-west-1", found="commit log eu-west.1", wanted="commit log eu-west.2"}', values: '_x4 1 stale' }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 6m
        exp_samples: [ { labels: 'ALERTS{alertname="ParleyWrongDatabase", alertstate="firing", severity="ticket", region="us-east", node="us-east-1", found="no history", wanted="commit log us-east.1"}', value: 1 } ]

  - name: one node cannot store files, and another one only briefly
    interval: 1m
    input_series:
      - { series: 'parley_files_store_writable{region="us-east", node="us-east-1"}', values: '1x10 0x20' }
      - { series: 'parley_files_store_writable{region="us-east", node="us-east-2"}', values: '1x17 0x3 1x10' }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 20m
        exp_samples: [ { labels: 'ALERTS{alertname="ParleyCannotStoreFiles", alertstate="firing", severity="ticket", region="us-east", node="us-east-1"}', value: 1 } ]

  - name: one node purges in time, and another one does not
    interval: 1m
    input_series:
      - { series: 'parley_purge_pending_seconds{region="us-east", node="us-east-1"}', values: '0+60x30 0+60x40' }
      - { series: 'parley_purge_pending_seconds{region="us-east", node="us-east-2"}', values: '0+60x70' }
      - { series: 'parley_purge_within_seconds{region="us-east", node="us-east-1"}', values: '3600x70' }
      - { series: 'parley_purge_within_seconds{region="us-east", node="us-east-2"}', values: '3600x70' }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 68m
        exp_samples: [ { labels: 'ALERTS{alertname="ParleyPurgeOverdue", alertstate="firing", severity="ticket", region="us-east", node="us-east-2"}', value: 1 } ]

  - name: one node lacks the primary key, and another one reads damaged data
    interval: 1m
    input_series:
      - { series: 'parley_encryption_key_info{region="us-east", node="us-east-1", key="3fa85f64"}', values: '0x10' }
      - { series: 'parley_encryption_key_info{region="us-east", node="us-east-2", key="3fa85f64"}', values: '1x10' }
      - { series: 'parley_decryption_failures_total{region="us-east", node="us-east-2", reason="corrupt"}', values: '3x10' }
      - { series: 'parley_decryption_failures_total{region="us-east", node="us-east-3", reason="corrupt"}', values: '0 1x9' }
    promql_expr_test:
      - expr: count by (node) (ALERTS{alertname="ParleyCannotDecrypt", alertstate="firing"})
        eval_time: 9m
        exp_samples: [ { labels: '{node="us-east-1"}', value: 1 }, { labels: '{node="us-east-3"}', value: 1 } ]

  - name: a voter has stopped applying entries
    interval: 30s
    input_series:
      - { series: 'parley_shard_applied_index{region="us-east", node="us-east-1", shard="0"}', values: '100+10x40' }
      - { series: 'parley_shard_applied_index{region="us-east", node="us-east-2", shard="0"}', values: '95+10x40' }
      - { series: 'parley_shard_applied_index{region="us-east", node="us-east-3", shard="0"}', values: '100+10x10 200x30' }
      - { series: 'parley_shard_votes{region="us-east", node="us-east-1", shard="0"}', values: '1x40' }
      - { series: 'parley_shard_votes{region="us-east", node="us-east-2", shard="0"}', values: '1x40' }
      - { series: 'parley_shard_votes{region="us-east", node="us-east-3", shard="0"}', values: '1x40' }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 15m
        exp_samples: [ { labels: 'ALERTS{alertname="ParleyVoterBehind", alertstate="firing", severity="ticket", region="us-east", node="us-east-3", shard="0"}', value: 1 } ]

  - name: no alert while nodes are restarted one after the other, and a voter is added that takes half an hour to copy the log
    interval: 30s
    input_series:
      - { series: 'up{job="parley", instance="a"}', values: '1x10 0 0 1x150' }
      - { series: 'up{job="parley", instance="b"}', values: '1x20 0 0 1x150' }
      - { series: 'parley_ready{job="parley", instance="a", region="us-east", node="us-east-1"}', values: '1x10 stale _ 1x150' }
      - { series: 'parley_ready{job="parley", instance="b", region="us-east", node="us-east-2"}', values: '1x20 stale _ 1x150' }
      - { series: 'parley_voter_up{job="parley", instance="a", region="us-east", node="us-east-1", voter="us-east-2"}', values: '1x10 stale _ 1x7 0 0 1x150' }
      - { series: 'parley_voter_up{job="parley", instance="b", region="us-east", node="us-east-2", voter="us-east-1"}', values: '1x10 0 0 1x7 stale _ 1x150' }
      - { series: 'parley_shard_leader{region="us-east", node="us-east-1", shard="0"}', values: '1x10 stale _ 0x150' }
      - { series: 'parley_shard_leader{region="us-east", node="us-east-2", shard="0"}', values: '0x10 1x150' }
      - { series: 'parley_shard_applied_index{region="us-east", node="us-east-1", shard="0"}', values: '1000+10x10 stale _ 1120+10x150' }
      - { series: 'parley_shard_applied_index{region="us-east", node="us-east-2", shard="0"}', values: '1000+10x160' }
      - { series: 'parley_shard_applied_index{region="us-east", node="us-east-4", shard="0"}', values: '_x20 0x59 1800+10x80' }
      - { series: 'parley_shard_votes{region="us-east", node="us-east-1", shard="0"}', values: '1x160' }
      - { series: 'parley_shard_votes{region="us-east", node="us-east-2", shard="0"}', values: '1x160' }
      - { series: 'parley_shard_votes{region="us-east", node="us-east-4", shard="0"}', values: '_x20 0x59 1x80' }
      - { series: 'parley_disk_free_bytes{region="us-east", node="us-east-4"}', values: '_x20 50000-500x60 20000x80' }
      - { series: 'parley_disk_reserve_bytes{region="us-east", node="us-east-4"}', values: '_x20 1000x140' }
    promql_expr_test:
      - { expr: 'max_over_time(ALERTS{alertstate="firing"}[80m])', eval_time: 80m }

  - name: alerts about backlogs outlast a change of the leader
    interval: 30s
    input_series:
      - { series: 'parley_store_lag_seconds{region="us-east", node="us-east-1", shard="0"}', values: '900x20 stale' }
      - { series: 'parley_store_lag_seconds{region="us-east", node="us-east-2", shard="0"}', values: '_x23 900x10' }
      - { series: 'parley_store_missing_events{region="us-east", node="us-east-1", shard="0"}', values: '5x20 stale' }
      - { series: 'parley_store_missing_events{region="us-east", node="us-east-2", shard="0"}', values: '_x23 5x10' }
      - { series: 'parley_store_lag_bytes{region="us-east", node="us-east-1", shard="0"}', values: '80x20 stale' }
      - { series: 'parley_store_lag_bytes{region="us-east", node="us-east-2", shard="0"}', values: '_x23 80x10' }
      - { series: 'parley_store_limit_bytes{region="us-east", node="us-east-1", shard="0"}', values: '100x20 stale' }
      - { series: 'parley_store_limit_bytes{region="us-east", node="us-east-2", shard="0"}', values: '_x23 100x10' }
      - { series: 'parley_export_lag_seconds{region="us-east", node="us-east-1", shard="0", target="audit"}', values: '900x20 stale' }
      - { series: 'parley_export_lag_seconds{region="us-east", node="us-east-2", shard="0", target="audit"}', values: '_x23 900x10' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - { labels: '{alertname="ParleyStoreBehind"}', value: 1 }
          - { labels: '{alertname="ParleyStoreNearLimit"}', value: 1 }
          - { labels: '{alertname="ParleyContentMissing"}', value: 1 }
          - { labels: '{alertname="ParleyExportBehind"}', value: 1 }

  - name: a region is gone for ten minutes, and another one is linked but has never started
    interval: 1m
    input_series:
      - { series: 'parley_ready{region="us-east", node="us-east-1"}', values: '1x100' }
      - { series: 'parley_ready{region="eu-west", node="eu-west-1"}', values: '1x59 stale _x9 1x30' }
      - { series: 'parley_link_up{region="us-east", node="us-east-1", to="eu-west"}', values: '1x59 0x9 1x30' }
      - { series: 'parley_link_up{region="us-east", node="us-east-1", to="ap-south"}', values: '0x100' }
    promql_expr_test:
      - expr: ALERTS{alertname="ParleyBudgetBurnsFast"}
        eval_time: 65m
        exp_samples: [ { labels: 'ALERTS{alertname="ParleyBudgetBurnsFast", alertstate="firing", severity="page", slo="availability", region="eu-west"}', value: 1 } ]
      - expr: round(parley:slo_budget_left{slo="availability"}, 10)
        eval_time: 100m   # down for a tenth of the time, and a thousandth was allowed
        exp_samples:
          - { labels: '{slo="availability", region="eu-west"}', value: -100 }
          - { labels: '{slo="availability", region="us-east"}', value: 0 }

  - name: the client URL of eu-west is dead, one path to us-east is broken, and ap-south was down
    interval: 1m
    input_series:
      - { series: 'parley_ready{region="eu-west", node="eu-west-1"}', values: '1x20' }
      - { series: 'parley_ready{region="us-east", node="us-east-1"}', values: '1x20' }
      - { series: 'parley_ready{region="ap-south", node="ap-south-1"}', values: '1x4 0x9 1x5' }
      - { series: 'parley_probes_total{region="us-east", to="eu-west", result="ok"}', values: '0+6x5 30x14' }
      - { series: 'parley_probes_total{region="us-east", to="eu-west", result="failed"}', values: '0x5 6+6x14' }
      - { series: 'parley_probes_total{region="eu-west", to="us-east", result="ok"}', values: '0+6x20' }
      - { series: 'parley_probes_total{region="eu-west", to="us-east", result="failed"}', values: '0x20' }
      - { series: 'parley_probes_total{region="ap-south", to="us-east", result="failed"}', values: '0+6x20' }
      - { series: 'parley_probes_total{region="us-east", to="ap-south", result="ok"}', values: '0+6x5 30x9 36+6x4' }
      - { series: 'parley_probes_total{region="us-east", to="ap-south", result="failed"}', values: '0x5 6+6x9 60x4' }
    promql_expr_test:
      - expr: count by (region) (count_over_time(ALERTS{alertname="ParleyProbesFailing", alertstate="firing"}[20m]))
        eval_time: 20m
        exp_samples: [ { labels: '{region="eu-west"}', value: 1 } ]
      - expr: parley:slo_bad:rate5m{slo="availability"} + 0
        eval_time: 14m
        exp_samples:
          - { labels: '{slo="availability", region="eu-west"}', value: 1 }
          - { labels: '{slo="availability", region="us-east"}', value: 0 }
          - { labels: '{slo="availability", region="ap-south"}', value: 1 }

  - name: two regions are partitioned, and neither is blamed for the failed probes
    interval: 1m
    input_series:
      - { series: 'parley_ready{region="eu-west", node="eu-west-1"}', values: '1x10' }
      - { series: 'parley_link_up{region="us-east", node="us-east-1", to="eu-west"}', values: '0x10' }
      - { series: 'parley_probes_total{region="us-east", to="eu-west", result="failed"}', values: '0+6x10' }
    promql_expr_test:
      - { expr: 'parley:probes_failed:ratio5m', eval_time: 10m, exp_samples: [] }

  - name: a commit log that was rolled back pages at once, for its whole region, until it is recovered
    interval: 1m
    input_series:
      - { series: 'parley_shard_rolled_back{region="us-east", node="us-east-1", shard="0"}', values: '0x1 1x3 0x2' }
      - { series: 'parley_shard_rolled_back{region="us-east", node="us-east-2", shard="1"}', values: '0x1 1x3 0x2' }
      - { series: 'parley_shard_rolled_back{region="us-east", node="us-east-2", shard="2"}', values: '0x8' }
      - { series: 'parley_shard_rolled_back{region="eu-west", node="eu-west-1", shard="0"}', values: '0x8' }
    promql_expr_test:
      - { expr: 'ALERTS{alertname="ParleyLogRolledBack"}', eval_time: 1m, exp_samples: [] }
      - expr: ALERTS{alertname="ParleyLogRolledBack"}
        eval_time: 2m
        exp_samples:
          - labels: 'ALERTS{alertname="ParleyLogRolledBack", alertstate="firing", severity="page", region="us-east"}'
            value: 1
      - { expr: 'ALERTS{alertname="ParleyLogRolledBack"}', eval_time: 7m, exp_samples: [] }

  - name: a damaged commit log pages at once, and a damaged file opens a ticket
    interval: 1m
    input_series:
      - { series: 'parley_files_damaged_reads_total{region="us-east", node="us-east-1"}', values: '3x5' }
      - { series: 'parley_files_damaged_reads_total{region="eu-west", node="eu-west-1"}', values: '0x1 1x3' }
      - { series: 'parley_disk_damaged{region="us-east", node="us-east-1"}', values: '0x1 1x3' }
      - { series: 'parley_disk_damaged{region="eu-west", node="eu-west-1"}', values: '0x5' }
    promql_expr_test:
      - expr: count by (severity, region) (ALERTS{alertname="ParleyFileDamaged", alertstate="firing"})
        eval_time: 2m
        exp_samples: [ { labels: '{severity="ticket", region="eu-west"}', value: 1 } ]
      - expr: count by (severity, node) (ALERTS{alertname="ParleyDiskDamaged", alertstate="firing"})
        eval_time: 2m
        exp_samples: [ { labels: '{severity="page", node="us-east-1"}', value: 1 } ]

  - name: lasting memory pressure and repeated crashes open tickets
    interval: 1m
    input_series:
      - { series: 'parley_memory_limit_bytes{region="us-east", node="us-east-1"}', values: '100x9' }
      - { series: 'parley_memory_live_bytes{region="us-east", node="us-east-1"}', values: '85x9' }
      - { series: 'parley_memory_limit_bytes{region="us-east", node="us-east-2"}', values: '100x9' }
      - { series: 'parley_memory_live_bytes{region="us-east", node="us-east-2"}', values: '50x5 95x3' }
      - { series: 'parley_crashes_total{region="us-east", node="us-east-1"}', values: '7 8 9x7' }
      - { series: 'parley_crashes_total{region="us-east", node="us-east-2"}', values: '0 1 stale 3 stale' }
      - { series: 'parley_crashes_total{region="us-east", node="us-east-3"}', values: '7 7 0x7' } # a new disk
    promql_expr_test:
      - expr: count by (alertname, node) (ALERTS{alertname=~"ParleyMemoryLow|ParleyNodeRestarting", alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="ParleyMemoryLow", node="us-east-1"}', value: 1 }
          - { labels: '{alertname="ParleyNodeRestarting", node="us-east-2"}', value: 1 }

  - name: a condition without an alert of its own opens a ticket
    interval: 1m
    input_series:
      - { series: 'parley_conditions{region="us-east", node="us-east-1", kind="restart"}', values: '1x40' }
      - { series: 'parley_conditions{region="us-east", node="us-east-2", kind="restart"}', values: '1x40' }
      - { series: 'parley_conditions{region="us-east", node="us-east-1", kind="upgrade"}', values: '1x40' }
      - { series: 'parley_conditions{region="us-east", node="us-east-1", kind="gossip"}', values: '1x20 stale' }
    promql_expr_test:
      - expr: count by (kind) (ALERTS{alertname="ParleyNeedsAttention", alertstate="firing"})
        eval_time: 35m
        exp_samples: [ { labels: '{kind="restart"}', value: 1 } ]

  - name: two commit logs page until one is emptied
    interval: 1m
    input_series:
      - { series: 'parley_other_commit_log{region="us-east", node="us-east-1", other="us-east-4"}', values: '1x5 stale' }
    promql_expr_test:
      - expr: count by (node, other) (ALERTS{alertname="ParleyTwoCommitLogs", alertstate="firing"})
        eval_time: 3m
        exp_samples: [ { labels: '{node="us-east-1", other="us-east-4"}', value: 1 } ]
      - { expr: 'ALERTS{alertname="ParleyTwoCommitLogs"}', eval_time: 7m, exp_samples: [] }

  - name: a pair that the objectives don't list has the default latency
    interval: 1m
    input_series:
      - { series: 'parley_event_seconds_count{from="sa-east", region="ap-east", node="ap-east-1"}', values: '0+60x20' }
      - { series: 'parley_event_seconds_bucket{from="sa-east", region="ap-east", node="ap-east-1", le="0.235"}', values: '0+30x20' }
      # A node of an earlier release lacks the bucket, which doesn't make its messages late.
      - { series: 'parley_event_seconds_count{from="sa-east", region="ap-east", node="ap-east-2"}', values: '0+60x20' }
    promql_expr_test:
      - expr: parley:slo_bad:rate5m{slo="between-regions"}
        eval_time: 15m
        exp_samples: [ { labels: 'parley:slo_bad:rate5m{slo="between-regions", from="sa-east", region="ap-east"}', value: 0.5 } ]
      - expr: count(ALERTS{alertname="ParleyBudgetBurnsFast", from="sa-east", region="ap-east"})
        eval_time: 15m
        exp_samples: [ { labels: '{}', value: 1 } ]
