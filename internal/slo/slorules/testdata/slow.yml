# promtool test rules slow.yml: what takes hours. Evaluated less often, since promtool tries every moment.
rule_files: [ rules.yml ]
evaluation_interval: 5m

tests:
  - name: one disk is slow, one hangs, one is nearly full, and one fills up
    interval: 5m
    input_series:
      - { series: 'parley_disk_write_seconds_bucket{region="us-east", node="us-east-1", le="0.1"}', values: '0+150x90' }
      - { series: 'parley_disk_write_seconds_bucket{region="us-east", node="us-east-1", le="0.5"}', values: '0+300x90' }
      - { series: 'parley_disk_write_seconds_bucket{region="us-east", node="us-east-1", le="+Inf"}', values: '0+300x90' }
      - { series: 'parley_disk_write_seconds_bucket{region="us-east", node="us-east-2", le="0.1"}', values: '0+300x90' }
      - { series: 'parley_disk_write_seconds_bucket{region="us-east", node="us-east-2", le="+Inf"}', values: '0+300x90' }
      - { series: 'parley_disk_wait_seconds{region="us-east", node="us-east-2"}', values: '0.01x90' }
      - { series: 'parley_disk_wait_seconds{region="us-east", node="us-east-4"}', values: '0+300x90' }
      - { series: 'parley_disk_free_bytes{region="us-east", node="us-east-1"}', values: '50000x90' }
      - { series: 'parley_disk_free_bytes{region="us-east", node="us-east-2"}', values: '900x90' }
      - { series: 'parley_disk_free_bytes{region="us-east", node="us-east-3"}', values: '50000-250x90' }
      - { series: 'parley_disk_reserve_bytes{region="us-east", node="us-east-1"}', values: '1000x90' }
      - { series: 'parley_disk_reserve_bytes{region="us-east", node="us-east-2"}', values: '1000x90' }
      - { series: 'parley_disk_reserve_bytes{region="us-east", node="us-east-3"}', values: '1000x90' }
    promql_expr_test:
      - expr: count by (alertname, severity, node) (ALERTS{alertstate="firing"})
        eval_time: 7h
        exp_samples:
          - { labels: '{alertname="ParleyDiskSlow", severity="ticket", node="us-east-1"}', value: 1 }
          - { labels: '{alertname="ParleyDiskSlow", severity="ticket", node="us-east-4"}', value: 1 }
          - { labels: '{alertname="ParleyDiskLow", severity="page", node="us-east-2"}', value: 1 }
          - { labels: '{alertname="ParleyDiskLow", severity="ticket", node="us-east-2"}', value: 1 }
          - { labels: '{alertname="ParleyDiskFilling", severity="ticket", node="us-east-2"}', value: 1 }
          - { labels: '{alertname="ParleyDiskFilling", severity="ticket", node="us-east-3"}', value: 1 }

  - name: clocks, certificates, versions and the database
    interval: 5m
    input_series: # time begins in 1970: 2160000 is after 25 days, 259200 after 3
      - { series: 'parley_clock_offset_seconds{region="us-east", node="us-east-1"}', values: '-0.3x310' }
      - { series: 'parley_clock_offset_seconds{region="us-east", node="us-east-2"}', values: '0.1x310' }
      - { series: 'parley_certificate_expiry_timestamp_seconds{region="us-east", node="us-east-1", certificate="peer"}', values: '2160000x310' }
      - { series: 'parley_certificate_expiry_timestamp_seconds{region="us-east", node="us-east-2", certificate="edge"}', values: '259200x310' }
      - { series: 'parley_certificate_expiry_timestamp_seconds{region="us-east", node="us-east-3", certificate="peer"}', values: '8640000x310' }
      - { series: 'parley_build_info{region="us-east", node="us-east-1", version="v1"}', values: '1x310' }
      - { series: 'parley_build_info{region="us-east", node="us-east-2", version="v2"}', values: '1x310' }
      - { series: 'parley_store_lag_bytes{region="us-east", node="us-east-1", shard="0"}', values: '80x310' }
      - { series: 'parley_store_limit_bytes{region="us-east", node="us-east-1", shard="0"}', values: '100x310' }
      - { series: 'parley_store_lag_bytes{region="us-east", node="us-east-2", shard="1"}', values: '60x310' }
      - { series: 'parley_store_limit_bytes{region="us-east", node="us-east-2", shard="1"}', values: '100x310' }
    promql_expr_test:
      - expr: count by (alertname, severity, node) (ALERTS{alertstate="firing"})
        eval_time: 25h
        exp_samples:
          - { labels: '{alertname="ParleyClockOff", severity="ticket", node="us-east-1"}', value: 1 }
          - { labels: '{alertname="ParleyCertificateEnds", severity="ticket", node="us-east-1"}', value: 1 }
          - { labels: '{alertname="ParleyCertificateEnds", severity="ticket", node="us-east-2"}', value: 1 }
          - { labels: '{alertname="ParleyCertificateEnds", severity="page", node="us-east-2"}', value: 1 }
          - { labels: '{alertname="ParleyVersionsDiffer", severity="ticket"}', value: 1 }
          - { labels: '{alertname="ParleyStoreNearLimit", severity="page"}', value: 1 }

  - name: certificates fire by their lifetime. Each node is named after the lifetime and the days left
    interval: 5m
    input_series:
      - { series: 'parley_certificate_start_timestamp_seconds{region="us-east", node="7-4", certificate="peer"}', values: '-259200x2' }
      - { series: 'parley_certificate_expiry_timestamp_seconds{region="us-east", node="7-4", certificate="peer"}', values: '345600x2' }
      - { series: 'parley_certificate_start_timestamp_seconds{region="us-east", node="7-2", certificate="peer"}', values: '-432000x2' }
      - { series: 'parley_certificate_expiry_timestamp_seconds{region="us-east", node="7-2", certificate="peer"}', values: '172800x2' }
      - { series: 'parley_certificate_start_timestamp_seconds{region="us-east", node="7-1", certificate="peer"}', values: '-518400x2' }
      - { series: 'parley_certificate_expiry_timestamp_seconds{region="us-east", node="7-1", certificate="peer"}', values: '86400x2' }
      - { series: 'parley_certificate_start_timestamp_seconds{region="us-east", node="90-28", certificate="peer"}', values: '-5356800x2' }
      - { series: 'parley_certificate_expiry_timestamp_seconds{region="us-east", node="90-28", certificate="peer"}', values: '2419200x2' }
      - { series: 'parley_certificate_start_timestamp_seconds{region="us-east", node="365-28", certificate="peer"}', values: '-29116800x2' }
      - { series: 'parley_certificate_expiry_timestamp_seconds{region="us-east", node="365-28", certificate="peer"}', values: '2419200x2' }
      - { series: 'parley_certificate_start_timestamp_seconds{region="us-east", node="365-2", certificate="peer"}', values: '-31363200x2' }
      - { series: 'parley_certificate_expiry_timestamp_seconds{region="us-east", node="365-2", certificate="peer"}', values: '172800x2' }
    promql_expr_test:
      - expr: count by (severity, node) (ALERTS{alertname="ParleyCertificateEnds", alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{severity="ticket", node="7-2"}', value: 1 }
          - { labels: '{severity="ticket", node="7-1"}', value: 1 }
          - { labels: '{severity="page", node="7-1"}', value: 1 }
          - { labels: '{severity="ticket", node="365-28"}', value: 1 }
          - { labels: '{severity="ticket", node="365-2"}', value: 1 }
          - { labels: '{severity="page", node="365-2"}', value: 1 }

  - name: backups fail in one region, and none is known in another one
    interval: 5m
    input_series:
      - { series: 'parley_backup_timestamp_seconds{region="us-east", node="us-east-1"}', values: '0x12 3600x48' }
      - { series: 'parley_backup_timestamp_seconds{region="eu-west", node="eu-west-1"}', values: '0x60' }
      - { series: 'parley_backup_timestamp_seconds{region="ap-south", node="ap-south-1"}', values: '0+300x60' }
      - { series: 'parley_backup_interval_seconds{region="us-east", node="us-east-1"}', values: '3600x60' }
      - { series: 'parley_backup_interval_seconds{region="eu-west", node="eu-west-1"}', values: '3600x60' }
      - { series: 'parley_backup_interval_seconds{region="ap-south", node="ap-south-1"}', values: '3600x60' }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 3h50m
        exp_samples: [ { labels: 'ALERTS{alertname="ParleyBackupLate", alertstate="firing", severity="ticket", region="eu-west"}', value: 1 } ]
      - expr: count(ALERTS{alertname="ParleyBackupLate", alertstate="firing"})
        eval_time: 4h30m
        exp_samples: [ { labels: '{}', value: 2 } ]

  - name: one region has unrelated backups until they are removed
    interval: 5m
    input_series:
      - { series: 'parley_backup_unrelated{region="us-east", node="us-east-1"}', values: '30x6 0x6' }
      - { series: 'parley_backup_unrelated{region="eu-west", node="eu-west-1"}', values: '0x13' }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 20m
        exp_samples: [ { labels: 'ALERTS{alertname="ParleyUnrelatedBackups", alertstate="firing", severity="ticket", region="us-east"}', value: 1 } ]
      - expr: ALERTS{alertstate="firing"}
        eval_time: 50m
        exp_samples: []

  - name: jobs are overdue, run twice a day, move to another leader, and wait for a link or the database
    interval: 5m
    input_series:
      - { series: 'parley_job_last_success_age_seconds{region="us-east", node="1", name="retention"}', values: '0+300x8' }
      - { series: 'parley_job_interval_seconds{region="us-east", node="1", name="retention"}', values: '60x8' }
      - { series: 'parley_job_last_success_age_seconds{region="us-east", node="2", name="retention"}', values: '30x8' }
      - { series: 'parley_job_interval_seconds{region="us-east", node="2", name="retention"}', values: '60x8' }
      - { series: 'parley_job_last_success_age_seconds{region="us-east", node="1", name="twice_a_day"}', values: '40000+300x8' }
      - { series: 'parley_job_interval_seconds{region="us-east", node="1", name="twice_a_day"}', values: '43200x8' }
      - { series: 'parley_job_last_success_age_seconds{region="us-east", node="1", name="moved"}', values: '0+300x4 stale' }
      - { series: 'parley_job_interval_seconds{region="us-east", node="1", name="moved"}', values: '60x4 stale' }
      - { series: 'parley_job_last_success_age_seconds{region="us-east", node="1", name="database_measurements"}', values: '0+300x8' }
      - { series: 'parley_job_interval_seconds{region="us-east", node="1", name="database_measurements"}', values: '60x8' }
      - { series: 'parley_store_lag_seconds{region="us-east", node="1", shard="0"}', values: '0+300x8' }
      - { series: 'parley_job_last_success_age_seconds{region="eu-west", node="1", name="standby"}', values: '0+300x8' }
      - { series: 'parley_job_interval_seconds{region="eu-west", node="1", name="standby"}', values: '10x8' }
      - { series: 'parley_link_up{region="eu-west", node="1", to="ap-south"}', values: '0x8' }
    promql_expr_test:
      - expr: count by (region, name) (ALERTS{alertname="ParleyJobFailing", alertstate="firing"})
        eval_time: 40m
        exp_samples: [ { labels: '{region="us-east", name="retention"}', value: 1 } ]

  - name: a job waits for a shard of another region, and has time to catch up afterward
    interval: 5m
    input_series:
      - { series: 'parley_job_last_success_age_seconds{region="us-east", node="1", name="standby"}', values: '0+300x9 5x3' }
      - { series: 'parley_job_interval_seconds{region="us-east", node="1", name="standby"}', values: '10x13' }
      - { series: 'parley_shard_leader{region="eu-west", node="1", shard="0"}', values: '0x7 1x5' }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="ParleyJobFailing", alertstate="firing"}[1h])', eval_time: 1h, exp_samples: [] }
