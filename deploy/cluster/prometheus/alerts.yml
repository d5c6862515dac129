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
