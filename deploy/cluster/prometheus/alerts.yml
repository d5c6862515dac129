groups:
  - name: yunling
    rules:
      - alert: YunlingNodeDown
        expr: up{job="yunling"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Node {{ $labels.instance }} does not respond."

      - alert: YunlingDatabaseUnavailable
        expr: sum by (instance) (increase(yunling_store_refused_transactions_total[2m])) > 0
        labels: { severity: critical }
        annotations:
          summary: "Node {{ $labels.instance }} cannot write to the database."

      - alert: YunlingDatabaseSlow
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(yunling_store_wait_duration_seconds_bucket{lane="live"}[5m]))) > 0.25
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Requests on {{ $labels.instance }} wait over 250 ms for the database."

      - alert: YunlingDatabaseOverloaded
        expr: sum by (instance) (increase(yunling_store_overloaded_total[5m])) > 0
        labels: { severity: critical }
        annotations:
          summary: "Node {{ $labels.instance }} refuses writes because its write queue is full."

      - alert: YunlingTrunkDown
        expr: max by (trunk) (yunling_trunk_up) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Trunk {{ $labels.trunk }} is down or disabled on all nodes."

      - alert: YunlingTrunkUnanswered
        expr: sum by (trunk) (increase(yunling_trunk_dialled_total[10m])) > 50 unless sum by (trunk) (increase(yunling_trunk_answered_total[10m])) > 0
        labels: { severity: critical }
        annotations:
          summary: "No call on trunk {{ $labels.trunk }} was answered in 10 minutes."

      - alert: YunlingAudioLate
        expr: sum by (instance) (rate(media_late_frames_total[5m])) / sum by (instance) (rate(media_sent_packets_total[5m])) > 0.01
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Over 1% of the audio from {{ $labels.instance }} is late. Check its CPU."

      - alert: YunlingServerErrors
        expr: sum(rate(yunling_http_request_duration_seconds_count{status=~"5.."}[5m])) / sum(rate(yunling_http_request_duration_seconds_count[5m])) > 0.05
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Over 5% of HTTP requests fail with a server error."

      - alert: YunlingCallbacksLate
        expr: max(yunling_delivery_oldest_due_seconds) > 300
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A callback has been due for over 5 minutes."

      - alert: YunlingCallbackEndpointDisabled
        expr: sum(increase(yunling_endpoints_disabled_total[15m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "A callback endpoint was disabled. Its customer gets no callbacks."

      - alert: YunlingJobsFailed
        expr: max(yunling_job_dead_letters) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Background jobs were given up. Retry or delete the dead letters."

      - alert: YunlingRecordingsFailed
        expr: sum by (instance) (increase(yunling_recordings_failed_total[15m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "Recordings failed on {{ $labels.instance }}. Check its disk."

      - alert: YunlingEventsDropped
        expr: sum by (instance) (increase(yunling_centre_changes_dropped_total[5m]) + increase(yunling_conversation_events_dropped_total[5m]) + increase(switch_commands_dropped_total[5m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.instance }} dropped events because a queue was full."

      - alert: YunlingPanic
        expr: sum by (instance) (increase(yunling_conversation_panics_total[15m]) + increase(switch_leg_panics_total[15m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "A bug ended a call on {{ $labels.instance }}. The log has the details."

      - alert: YunlingSipOverloaded
        expr: sum by (instance) (increase(switch_sip_dropped_total{why=~"connections|errands|inbox|strays"}[5m])) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.instance }} keeps dropping SIP messages because a queue is full."

      # `pace` (rate limit) and `ring` (trace buffer) are configured limits, not overload.
      - alert: YunlingDiagnosticsDropped
        expr: sum by (instance) (increase(yunling_request_log_dropped_total{why!="pace"}[5m])) > 0 or sum by (instance) (increase(yunling_sip_trace_dropped_total{why!="ring"}[5m])) > 0 or sum by (instance) (increase(yunling_trace_spans_dropped_total[5m])) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.instance }} keeps dropping request logs, SIP traces or spans."

      - alert: YunlingInboundCallsRefused
        expr: sum by (code) (increase(yunling_inbound_refused_total{code=~"486|503"}[5m])) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Inbound calls keep being refused with {{ $labels.code }}."

      - alert: YunlingCtiConnectionsRefused
        expr: sum by (instance) (increase(yunling_cti_connections_refused_total[5m])) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.instance }} keeps refusing CTI sockets because too many are unauthenticated."

      - alert: YunlingForwardingLoop
        expr: sum(increase(yunling_forwarding_loops_total[15m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "A forwarded call came back in a loop and was stopped."

      - alert: YunlingCertificateReloadFailed
        expr: sum by (instance) (increase(yunling_certificate_reloads_total{outcome="failed"}[15m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.instance }} could not load a changed certificate and kept the old one."

      - alert: YunlingSpeechFailing
        expr: sum by (instance) (rate(yunling_speech_requests_total{outcome="failed"}[10m])) / sum by (instance) (rate(yunling_speech_requests_total{outcome=~"ok|failed"}[10m])) > 0.05
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Over 5% of text-to-speech requests fail on {{ $labels.instance }}."

      - alert: YunlingSpeechThrottled
        expr: sum(increase(yunling_speech_requests_total{outcome="throttled"}[5m])) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The text-to-speech provider keeps answering 429. Check its quota."

      - alert: YunlingQueueWaitLong
        expr: max(yunling_queue_longest_wait_seconds) > 300
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "A caller has waited in a queue for over 5 minutes."

      - alert: YunlingQueueUnstaffed
        expr: sum(yunling_queue_unstaffed_callers) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "Callers wait in a queue that has no agent on duty."

      - alert: YunlingQueueCallersLost
        expr: sum(increase(yunling_queue_visits_total{exit=~"abandoned|full|late|nobody"}[15m])) > 10 and sum(rate(yunling_queue_visits_total{exit=~"abandoned|full|late|nobody"}[15m])) / sum(rate(yunling_queue_visits_total{exit!="closed"}[15m])) > 0.2
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Over 20% of callers leave open queues without an agent or a call-back."

      # Phones also leave when a shift ends, so this requires waiting callers.
      - alert: YunlingPhonesLost
        expr: sum by (type) (yunling_phones_registered) < sum by (type) (yunling_phones_registered offset 10m) / 2 and sum by (type) (yunling_phones_registered offset 10m) >= 10 and on () sum(yunling_queue_waiting_callers) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "Over half of the {{ $labels.type }} phones went offline while callers wait."
