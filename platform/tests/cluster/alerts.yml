# `promtool test rules` for deploy/cluster/prometheus/alerts.yml.
rule_files: [../../../deploy/cluster/prometheus/alerts.yml]

tests:
  - name: a healthy cluster raises no alert, even if one node cannot reach a trunk
    interval: 1m
    input_series:
      - { series: 'up{job="yunling", instance="a"}', values: 1+0x20 }
      - { series: 'yunling_trunk_up{instance="a", trunk="t"}', values: 1+0x20 }
      - { series: 'yunling_trunk_up{instance="b", trunk="t"}', values: 0+0x20 }
      - { series: 'yunling_trunk_dialled_total{instance="a", trunk="t"}', values: 0+100x20 }
      - { series: 'yunling_trunk_answered_total{instance="a", trunk="t"}', values: 0+50x20 }
      - { series: 'media_sent_packets_total{instance="a"}', values: 0+1000x20 }
      - { series: 'media_late_frames_total{instance="a"}', values: 0+1x20 }
      - { series: 'yunling_store_refused_transactions_total{instance="a"}', values: 3+0x20 }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 20m, exp_samples: [] }

  - name: every alert fires
    interval: 1m
    input_series:
      - { series: 'up{job="yunling", instance="a"}', values: 0+0x20 }
      - { series: 'yunling_store_refused_transactions_total{instance="a"}', values: 0+1x20 }
      - { series: 'yunling_store_wait_duration_seconds_bucket{instance="a", lane="live", le="0.25"}', values: 0+1x20 }
      - { series: 'yunling_store_wait_duration_seconds_bucket{instance="a", lane="live", le="1"}', values: 0+9x20 }
      - { series: 'yunling_store_wait_duration_seconds_bucket{instance="a", lane="live", le="+Inf"}', values: 0+9x20 }
      - { series: 'yunling_store_overloaded_total{instance="a", lane="live"}', values: 0+1x20 }
      - { series: 'yunling_trunk_up{instance="a", trunk="t"}', values: 0+0x20 }
      # A trunk that has never been answered has no series of answered calls.
      - { series: 'yunling_trunk_dialled_total{instance="a", trunk="t"}', values: 0+100x20 }
      - { series: 'media_sent_packets_total{instance="a"}', values: 0+1000x20 }
      - { series: 'media_late_frames_total{instance="a"}', values: 0+20x20 }
      - { series: 'yunling_http_request_duration_seconds_count{instance="a", status="200"}', values: 0+9x20 }
      - { series: 'yunling_http_request_duration_seconds_count{instance="a", status="503"}', values: 0+1x20 }
      - { series: 'yunling_delivery_oldest_due_seconds{instance="a"}', values: 400+0x20 }
      - { series: 'yunling_endpoints_disabled_total{instance="a", why="gone"}', values: 0+1x20 }
      - { series: 'yunling_job_dead_letters{instance="a"}', values: 1+0x20 }
      - { series: 'yunling_recordings_failed_total{instance="a"}', values: 0+1x20 }
      - { series: 'yunling_centre_changes_dropped_total{instance="a"}', values: 0+0x20 }
      - { series: 'yunling_conversation_events_dropped_total{instance="a"}', values: 0+1x20 }
      - { series: 'switch_commands_dropped_total{instance="a"}', values: 0+0x20 }
      - { series: 'yunling_conversation_panics_total{instance="a"}', values: 0+0x20 }
      - { series: 'switch_leg_panics_total{instance="a"}', values: 0+1x20 }
    promql_expr_test:
      - expr: count(count by (alertname) (ALERTS{alertstate="firing"}))
        eval_time: 20m
        exp_samples: [{ labels: "{}", value: 14 }]
