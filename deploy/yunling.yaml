# Reference configuration of a Yunling node: `yunling serve --config yunling.yaml`.
#
# Every key is listed with its default, or with an example if it has none.
# Relative paths are resolved from this file's folder. An unknown key or invalid value stops the
# server at startup, with the line, the field and the expected value.
# Changes take effect at the next start. Accounts, trunks, caller IDs, applications and audio files
# are resource documents (see tenant.yaml) and can be changed without a restart.

# Required. Five digits that appear in every ID this node generates. Each running node needs its own
# number: a second node with the same number refuses to start.
node: "10000"

# Required. Holds the SQLite database, secret.key and lock files. Back up the whole folder: the
# secrets in the database cannot be decrypted without secret.key.
data_dir: /var/lib/yunling

database:
  # Required. A local SQLite file, or postgres://USER:PASSWORD@HOST:PORT/DATABASE, which several nodes
  # can share (docs/operations/database.md).
  url: "sqlite:///var/lib/yunling/yunling.db"
  # automatic: migrate the schema at every start. manual: run `yunling migrate`; the server does not
  # start while migrations are pending.
  migrate: automatic
  # Copy a SQLite database to data_dir/backups before migrating it. The last three copies are kept.
  copy_before_migration: true

http:
  # Required. Serves the published API, the admin API (/api/v1), /docs, /healthz and /metrics.
  # For access from other machines, set `tls` or use a reverse proxy (see nginx.conf).
  listen: "127.0.0.1:8080"
  # Serve HTTPS and WSS on `listen`. PEM files, reloaded when they change. Also set public_url, and
  # set metrics_listen to keep /metrics private. Default: plain HTTP.
  # tls: { certificate: ./fullchain.pem, key: ./privkey.pem }
  # The server's public URL, used as the base of links. Default: http:// and `listen`.
  # It may end in a path, such as https://example.com/voice.
  # public_url: "https://voice.example.com"
  # How the other nodes of a cluster reach `listen`. Default: the address of `listen`, or, if that is
  # a wildcard, the address from which this machine reaches the database.
  # node_url: "http://10.0.0.11:8080"
  # A separate address for /metrics, which `listen` then does not serve. It also serves /healthz.
  # Default: none.
  # metrics_listen: "127.0.0.1:9464"
  # Reverse proxies whose X-Forwarded-For header is trusted for the client address, which sign-in
  # rate limits use. Each proxy must set the header itself. Default: none.
  # trusted_proxies: ["127.0.0.1/32"]
  # Maximum concurrent server-sent event streams per account and per conversation. A stream stays
  # open until its conversation ends or its token expires. Excess streams fail with code 21005.
  event_streams: { per_account: 1000, per_conversation: 20 }

# OpenID Connect providers for single sign-on. Register PUBLIC_URL/api/v1/oidc/NAME/callback as the
# redirect URI. Only existing or invited users can sign in, matched by verified email address.
# oidc:
#   - name: corp                                 # used in URLs
#     title: "Example Corp"                      # button label; default: name
#     issuer: "https://login.example.com"
#     client_id: yunling
#     client_secret_env: YUNLING_OIDC_SECRET     # or client_secret, or client_secret_file
#     trust_email: false                         # true if it verifies addresses but omits email_verified
#     domains: [example.com]                     # allowed email domains; default: all
#     accounts: [ACCOUNT_SID]                    # allowed accounts; default: all, and operators

# The SMTP server for invitations and password resets, which are sent as plain text in Chinese or
# English. Default: none; an administrator then passes each link to the user.
# mail:
#   # smtps:// uses implicit TLS (port 465). smtp:// uses STARTTLS (port 587), except on localhost
#   # (port 25). In the username and password, write %40 for @, %23 for # and %2F for /.
#   # To read the URL from a file or the environment, use server_file or server_env.
#   server: "smtps://voice%40example.com:PASSWORD@smtp.example.com:465"
#   # The sender address.
#   from: "Yunling <voice@example.com>"
#   # true: send without TLS, to an internal relay. The server must be smtp://HOST:PORT, without a login.
#   plaintext: false
#   # Certificate authorities (PEM) to trust in addition to the system's. Makes TLS mandatory.
#   ca_file: ./mail-ca.pem

sip:
  # Required. One entry per transport and address: udp:ADDRESS:PORT, tcp:… or tls:…. A tls: entry
  # is needed only for inbound TLS connections.
  # Replace 127.0.0.1 with an address of this machine that carriers can reach.
  listen: ["udp:127.0.0.1:5060", "tcp:127.0.0.1:5060"]
  # The address advertised to carriers, if the node is behind NAT. Default: `listen`.
  # public_address: "203.0.113.10"
  # The certificate and key (PEM) of tls: listeners, reloaded when they change. Also used as the
  # client certificate for carriers that request one.
  # tls: { certificate: ./sip.crt, key: ./sip.key }
  # DNS servers for trunk host names. Default: the system resolver and /etc/hosts.
  # dns: ["127.0.0.1:53"]
  # Rate limit per unknown source (an IPv4 address or IPv6 /64), in messages per second and burst
  # size. A new connection counts as ten messages. Excess messages are dropped and counted
  # (docs/development/security.md). Trunks and the peers of active calls are exempt.
  flood: { per_source_per_s: 50, burst: 100 }

rtp:
  # Required. The local address for RTP.
  # Replace 127.0.0.1 as in sip.listen.
  address: "127.0.0.1"
  # Required. Starts at an even port. Each call uses two: 10,000 ports allow 5,000 concurrent calls.
  # Open the same range in the firewall for UDP.
  ports: "20000-29999"
  # The address advertised in SDP, if the node is behind NAT. Default: `address`.
  # public_address: "203.0.113.10"
  # Hang up a click-to-call party that is not on hold and sends no RTP for this many seconds.
  silence_s: 30

# Agents' phones (docs/reference/agents.md).
phones:
  # Challenge SIP phones with SHA-256 instead of MD5. Many phones support only MD5.
  digest_sha256: false
  # The address that browsers send audio to. Default: the one written into SDP.
  # webrtc_address: "203.0.113.10"
  # STUN and TURN servers for browsers: stun:, stuns:, turn: or turns: URLs. A TURN entry needs
  # `secret`, or else a fixed `username` and `credential`, which every agent receives. Default: none.
  # ice_servers:
  #   - urls: ["turn:turn.example.com:3478"]
  #     secret: "change-me"                      # coturn's static-auth-secret
  #     ttl_s: 14400                             # lifetime of an agent's credential, 10 to 604800

callbacks:
  # Callbacks to private, loopback and link-local addresses are blocked when connecting, except in
  # these ranges. Default: none.
  # allow: ["10.20.0.0/16"]
  # Maximum concurrent deliveries, in total and per endpoint.
  max_in_flight: 256
  max_in_flight_per_endpoint: 8
  # Response timeout, in milliseconds.
  timeout_ms: 15000

# Resource files to apply at every start, in order, as with `yunling apply`.
# Default: none.
# resources: ["./tenant.yaml"]

calls:
  # Ring timeout, in milliseconds.
  ring_ms: 60000
  # Fail over to the next trunk if a trunk does not respond within this many milliseconds.
  no_reply_ms: 4000
  # Maximum duration of an answered notification or verification code call, in milliseconds.
  max_duration_ms: 600000
  # How long to collect keys after playback ends, in milliseconds.
  key_window_ms: 5000
  # Maximum plays of one notification, including replays that the callee requests.
  max_plays: 10
  # How many times a verification code is read out.
  captcha_times: 2
  # Maximum wait for a free line, in seconds. A call that times out ends with result 1, reason 2.
  queue_max_wait: { notices_s: 30, captchas_s: 5 }
  # Maximum queued calls per account. Further requests are rejected (-5, with Retry-After).
  # Verification codes and notifications are counted separately. Batches are not counted.
  queue_max_len: 10000
  # The percentage of each account and trunk limit (max_calls, max_cps) that batches leave free for
  # verification codes, notifications and other live calls. At least one call is reserved if the
  # limit is two or more. A batch starts a call only while that share is free.
  # 0: batches can use the whole limit, and a verification code waits for a call to end.
  live_share_percent: 10
  # Maximum distinct numbers per batch. The request body is always limited to 4 MiB.
  batch_max_numbers: 100000
  # Maximum pending numbers across an account's batches. Further batches are rejected (-5, with
  # Retry-After).
  batch_max_waiting: 1000000
  # The legal limits of campaign calling hours, in the callee's time zone. The two keys above also
  # limit a campaign's list and the pending numbers of an account's campaigns.
  campaign_hours: { from: "08:00", to: "21:00" }
  # Calling hours for batches, in the account's time zone. Batches pause outside them and resume
  # automatically. Verification codes and single notifications are not affected. Default: all day.
  # batch_hours: { from: "08:00", to: "21:00" }
  # Public holidays and make-up workdays, for all accounts. Campaigns (nationalCalendar) and schedules
  # (national_calendar) opt in. A year that is entered in the console replaces that year here.
  # national_calendar:
  #   holidays: [{ from: "2026-10-01", to: "2026-10-07" }, { from: "2027-01-01" }]
  #   workdays: ["2026-09-20", "2026-10-10"]
  # How long to wait for active calls to end after SIGTERM, in seconds.
  drain_s: 30
  # How long a new inbound caller is held while the database is unavailable, in seconds (at most 600).
  # 0 refuses the call at once.
  outage_hold_s: 60
  # Whether this node may run queues and agents. A cluster assigns each account to one such node.
  contact_centre: true
  # Area codes by mobile prefix. They override the built-in table. You can also add them in the console.
  # mobile_areas: { "1921000": "010" }

speech:
  # Prompt packs that replace the built-in ones: one subfolder per language, each with a
  # manifest.json. Default: the built-in packs.
  # packs: /etc/yunling/packs
  # Read 1 as 幺 instead of 一 in digit strings, as is usual for phone numbers.
  yao_for_one: false
  # The pause between the contents of a notification, in milliseconds.
  gap_ms: 150
  # The pause between plays of a notification that collects no keys, in milliseconds.
  replay_gap_ms: 1000
  # Silence between an answer and the first prompt, and between the last prompt and our hang-up,
  # in milliseconds. Without it, carriers and handsets cut off the first and last words.
  lead_in_ms: 500
  lead_out_ms: 500
  # Memory for caching decoded audio files, in MiB.
  media_cache_mib: 256
  # The text-to-speech provider for the content type `text` (docs/guides/text-to-speech.md).
  # Default: none, and `text` is refused. Set either an HTTP endpoint with its model:
  # url: http://127.0.0.1:8880/v1/audio/speech
  # model: kokoro
  # api_key_env: SPEECH_API_KEY                # or api_key
  # or a program that reads text on standard input and writes WAV to standard output:
  # command: [piper, -m, /opt/voices/en_US-ljspeech-medium.onnx, -f, "-"]
  # The provider's voice, and voices by language that override it.
  # voice: zf_xiaobei
  # voices: { en: af_heart }
  # Time limit for one synthesis, in seconds.
  timeout_s: 30
  # How long a caller in a flow or queue waits for a text before its fallback plays, in milliseconds.
  live_timeout_ms: 3000
  # How long an outbound call waits for a failing provider before it is given up, in seconds.
  retry_s: 300
  # Concurrent syntheses on this node. With 2 or more, batches and campaigns leave one free.
  concurrency: 2
  # Memory for caching synthesised audio, in MiB. One MiB holds about a minute.
  cache_mib: 128
  # Characters synthesised per minute for each account, unless it has limits.speech_chars_per_min.
  chars_per_min: 20000

media:
  # Maximum size of an uploaded audio file, in MiB.
  max_upload_mib: 20
  # Maximum duration of an uploaded audio file, in seconds.
  max_length_s: 600

# Call recordings: WAV, 16 bits, 8 kHz, with the caller on the left channel and the other parties
# on the right. About 1.9 MB per minute (docs/operations/recordings.md).
recordings:
  # Storage for finished recordings: `disk` (the folder below) or `s3` (an S3-compatible object
  # store; recordings are served from the folder until they are uploaded).
  store: disk
  # Where recordings are written, with a subfolder per node and day. Default: data_dir/recordings.
  # folder: /var/lib/yunling/recordings
  # For `store: s3`. The bucket must exist. Set secret_key, secret_key_file or secret_key_env.
  # s3:
  #   endpoint: "https://s3.example.com"
  #   bucket: call-recordings
  #   region: us-east-1                # used to sign requests
  #   prefix: ""                       # object key prefix, such as "yunling/"
  #   path_style: true                 # false: the bucket is in the host name (the default for OSS and COS)
  #   access_key: "…"
  #   secret_key_file: ./s3-secret
  #   # A temporary key also needs session_token or session_token_env. For a key that rotates, give
  #   # only credentials_file (docs/operations/object-store.md).
  # Retention in days, unless the application sets recording_keep_days. The file is then deleted and
  # its metadata is kept.
  keep_days: 180
  # Link lifetime in seconds, unless the application sets recording_link_s.
  link_s: 604800
  # Start no new recordings if the folder has less free space than this, in MiB. Calls continue.
  min_free_mib: 1024

# Call record exports (docs/reference/cdrs.md). If `recordings.store` is s3, finished files are
# uploaded under exports/. Otherwise any node that can read the folder serves them.
exports:
  # Where exports are written. Default: data_dir/exports. Without s3, all nodes must share it.
  # folder: /var/lib/yunling/exports
  # Retention in days.
  keep_days: 7
  # Link lifetime in seconds.
  link_s: 86400

log:
  # `text` or `json`. Logs go to standard error.
  format: text
  # A log level, or levels per module, such as "info,yunling_switch=debug".
  filter: info

# SIP traces for troubleshooting. Messages are captured in memory during a call and stored when it
# ends, according to `keep`. Credentials are removed first.
# Read them with GET /api/v1/conversations/{id}/sip.
sip_trace:
  # Capture buffer in MiB; the oldest calls are evicted first. 32 MiB holds about 3,000 calls.
  # 0 disables capture, including trunks' `lastMessages`.
  ring_mib: 32
  # Which traces to store: `failed` (failed calls, and platform or trunk faults), `all` or `none`.
  # A trace takes about 2 KB in the database.
  keep: failed
  # The percentage of other calls whose traces are also stored.
  sample_percent: 0
  # Retention in days.
  keep_days: 14

# The operator's rules for every account. Each is off unless it is set. Use the same values on every
# node. See docs/operations/safeguards.md.
# safeguards:
#   # Calls to one number from all accounts together, in rolling windows: 1 to 1000 each.
#   number_limits:
#     per_minute: 1
#     per_hour: 5
#     per_day: 20
#     # automated includes verification codes; all adds the callees of click-to-call and agents.
#     calls: automated
#   # No call record or recording is deleted before it is this old.
#   min_keep_days: 30
#   # A label before synthetic speech, and AIGC metadata in its files.
#   speech_label:
#     # Your name or code, for the metadata.
#     producer: Example Telecom
#     # spoken or rhythm.
#     style: spoken
#     # false labels only text to speech, and not digits or built-in prompts.
#     prompt_packs: true

# Clips of unrecognised early media from unanswered calls, which the operator labels in the console.
# See docs/operations/announcements.md.
announcements:
  # false stores no new clips. Labelled samples are still recognised.
  capture: true
  # An unlabelled clip is deleted this many days after it was last heard.
  keep_days: 7

# A log of requests to the published and admin APIs: the caller, the request, the response and the
# start of both bodies, without passwords, tokens, codes or files. Console activity is not logged.
# Entries are dropped if the database is busy (yunling_request_log_dropped_total).
# Read them with GET /api/v1/requests.
request_log:
  # Retention in days. 0 disables the log.
  keep_days: 7
  # Maximum entries per account per second, plus the same number of failures. Requests without a
  # valid credential are limited to ten per minute.
  per_account_per_s: 20
  # How much of each body is stored, in KiB. 0 stores none.
  body_kib: 4

# OpenTelemetry traces of requests, calls, dial attempts and callbacks. Off unless `otlp` is set.
# An incoming `traceparent` header is continued, and callbacks carry one.
telemetry:
  # The collector's address for OTLP over HTTP (protobuf), without /v1/traces. Default: none.
  # otlp: "http://127.0.0.1:4318"
  # The service name of this node's spans.
  service_name: yunling
  # The fraction of requests to trace, 0 to 1. A request whose `traceparent` is not sampled is
  # never traced.
  sample_ratio: 1.0
  # An environment variable with extra headers for the collector, such as credentials, in the form
  # `name=value,name=value`. Default: none.
  # headers_env: YUNLING_OTLP_HEADERS

# IANA time zone for the timestamps in IDs, and the default for accounts.
zone: Asia/Shanghai
