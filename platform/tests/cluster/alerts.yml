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
      # Scanners, limits by design and short bursts.
      - { series: 'switch_sip_dropped_total{instance="a", why="flood"}', values: 0+100x20 }
      - { series: 'switch_sip_dropped_total{instance="a", why="inbox"}', values: 0+0x10 5+0x9 }
      - { series: 'yunling_request_log_dropped_total{instance="a", why="pace"}', values: 0+100x20 }
      - { series: 'yunling_sip_trace_dropped_total{instance="a", why="ring"}', values: 0+100x20 }
      - { series: 'yunling_inbound_refused_total{instance="a", code="404"}', values: 0+100x20 }
      - { series: 'yunling_cti_connections_refused_total{instance="a"}', values: 0+0x10 50+0x9 }
      - { series: 'yunling_forwarding_loops_total{instance="a"}', values: 2+0x20 }
      - { series: 'yunling_certificate_reloads_total{instance="a", outcome="ok"}', values: 0+0x10 1+0x9 }
      - { series: 'yunling_certificate_reloads_total{instance="a", outcome="failed"}', values: 1+0x20 }
      - { series: 'yunling_speech_requests_total{instance="a", outcome="ok"}', values: 0+100x20 }
      - { series: 'yunling_speech_requests_total{instance="a", outcome="failed"}', values: 0+1x20 }
      - { series: 'yunling_speech_requests_total{instance="a", outcome="rejected"}', values: 0+100x20 }
      - { series: 'yunling_speech_requests_total{instance="a", outcome="throttled"}', values: 0+0x10 3+0x9 }
      # Waits on different nodes do not add up.
      - { series: 'yunling_queue_longest_wait_seconds{instance="a"}', values: 200+0x20 }
      - { series: 'yunling_queue_longest_wait_seconds{instance="b"}', values: 200+0x20 }
      - { series: 'yunling_queue_waiting_callers{instance="b"}', values: 5+0x20 }
      - { series: 'yunling_queue_unstaffed_callers{instance="a"}', values: 0+0x10 1 0+0x8 }
      - { series: 'yunling_queue_visits_total{instance="a", exit="abandoned"}', values: 0+10x20 }
      - { series: 'yunling_queue_visits_total{instance="a", exit="closed"}', values: 0+100x20 }
      - { series: 'yunling_queue_visits_total{instance="b", exit="answered"}', values: 0+30x20 }
      - { series: 'yunling_queue_visits_total{instance="b", exit="call_back"}', values: 0+30x20 }
      # A contact centre moves to another node.
      - { series: 'yunling_phones_registered{instance="a", type="web"}', values: 40+0x14 0+0x5 }
      - { series: 'yunling_phones_registered{instance="b", type="web"}', values: 0+0x14 40+0x5 }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[20m])', eval_time: 20m, exp_samples: [] }
      - { expr: ALERTS, eval_time: 20m, exp_samples: [] }

  - name: the end of a shift and a few lost callers raise no alert
    interval: 1m
    input_series:
      - { series: 'yunling_phones_registered{instance="a", type="web"}', values: 40+0x14 0+0x5 }
      - { series: 'yunling_queue_waiting_callers{instance="a"}', values: 0+0x20 }
      - { series: 'yunling_queue_visits_total{instance="a", exit="abandoned"}', values: 0+0x10 3+0x9 }
      - { series: 'yunling_speech_requests_total{instance="a", outcome="ok"}', values: 0+0x20 }
      - { series: 'yunling_speech_requests_total{instance="a", outcome="failed"}', values: 0+0x20 }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 20m, exp_samples: [] }

  - name: alerts name the node or the phones that are affected
    interval: 1m
    input_series:
      - { series: 'yunling_request_log_dropped_total{instance="a", why="queue"}', values: 0+1x20 }
      - { series: 'yunling_sip_trace_dropped_total{instance="b", why="database"}', values: 0+1x20 }
      - { series: 'yunling_trace_spans_dropped_total{instance="c"}', values: 0+1x20 }
      # One node's provider is down, which the other's traffic must not hide.
      - { series: 'yunling_speech_requests_total{instance="a", outcome="ok"}', values: 0+1000x20 }
      - { series: 'yunling_speech_requests_total{instance="b", outcome="failed"}', values: 0+1x20 }
      - { series: 'yunling_queue_waiting_callers{instance="b"}', values: 1+0x20 }
      - { series: 'yunling_phones_registered{instance="a", type="web"}', values: 40+0x14 5+0x5 }
      # Too few to tell.
      - { series: 'yunling_phones_registered{instance="a", type="sip"}', values: 3+0x14 0+0x5 }
    promql_expr_test:
      - expr: count by (alertname, instance, type) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="YunlingDiagnosticsDropped", instance="a"}', value: 1 }
          - { labels: '{alertname="YunlingDiagnosticsDropped", instance="b"}', value: 1 }
          - { labels: '{alertname="YunlingDiagnosticsDropped", instance="c"}', value: 1 }
          - { labels: '{alertname="YunlingSpeechFailing", instance="b"}', value: 1 }
          - { labels: '{alertname="YunlingPhonesLost", type="web"}', value: 1 }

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
      - { series: 'switch_sip_dropped_total{instance="a", why="inbox"}', values: 0+1x20 }
      - { series: 'yunling_trace_spans_dropped_total{instance="a"}', values: 0+1x20 }
      - { series: 'yunling_inbound_refused_total{instance="a", code="486"}', values: 0+1x20 }
      - { series: 'yunling_cti_connections_refused_total{instance="a"}', values: 0+1x20 }
      - { series: 'yunling_forwarding_loops_total{instance="a"}', values: 0+0x10 1+0x9 }
      - { series: 'yunling_certificate_reloads_total{instance="a", outcome="failed"}', values: 0+0x10 1+0x9 }
      - { series: 'yunling_speech_requests_total{instance="a", outcome="ok"}', values: 0+9x20 }
      - { series: 'yunling_speech_requests_total{instance="a", outcome="failed"}', values: 0+1x20 }
      - { series: 'yunling_speech_requests_total{instance="a", outcome="throttled"}', values: 0+1x20 }
      - { series: 'yunling_queue_longest_wait_seconds{instance="a"}', values: 0+60x20 }
      - { series: 'yunling_queue_waiting_callers{instance="a"}', values: 1+0x20 }
      - { series: 'yunling_queue_unstaffed_callers{instance="a"}', values: 1+0x20 }
      - { series: 'yunling_queue_visits_total{instance="a", exit="answered"}', values: 0+6x20 }
      - { series: 'yunling_queue_visits_total{instance="a", exit="abandoned"}', values: 0+1x20 }
      - { series: 'yunling_queue_visits_total{instance="a", exit="full"}', values: 0+1x20 }
      - { series: 'yunling_phones_registered{instance="a", type="web"}', values: 40+0x14 5+0x5 }
    promql_expr_test:
      - expr: count(count by (alertname) (ALERTS{alertstate="firing"}))
        eval_time: 20m
        exp_samples: [{ labels: "{}", value: 26 }]
