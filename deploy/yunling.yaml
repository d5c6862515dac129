# The configuration manual of a Yunling node. `yunling serve --config yunling.yaml` reads it.
#
# Every key is here with its default, or with an example where there is none ("required").
# Relative paths start from this file's own folder. An unknown key or an impossible value stops the
# start with the file, the line, the field and what was expected.
# A changed key takes effect at the next start. Accounts, trunks, caller IDs, applications and media
# are not here: they are resource documents (see tenant.yaml beside this file), change while calls
# run, and need no restart.

# Required. Five digits that stand in every identifier this node mints. Two running nodes must not
# share it: the second one refuses to start.
node: "10000"

# Required. Database (where it is SQLite), secret.key, locks. Back it up as a whole: without
# secret.key the sealed secrets in the database cannot be read.
data_dir: /var/lib/yunling

database:
  # Required. SQLite in a file of this machine, or postgres://USER:PASSWORD@HOST:PORT/DATABASE, which
  # several nodes may share (docs/operations/database.md).
  url: "sqlite:///var/lib/yunling/yunling.db"
  # Who brings the schema up to date: automatic (every start) or manual (`yunling migrate`; a start
  # refuses a schema that is behind).
  migrate: automatic
  # Whether a SQLite database is copied into data_dir/backups before a migration changes it; the
  # last three copies are kept.
  copy_before_migration: true

http:
  # Required. The published surface, the admin API (/api/v1), /docs, /healthz and /metrics.
  # For access from other machines, set `tls` or use a reverse proxy (see nginx.conf).
  listen: "127.0.0.1:8080"
  # Serve HTTPS and WSS on `listen`. PEM files, read at startup. Also set public_url, and set
  # metrics_listen to keep /metrics private. Default: plain HTTP.
  # tls: { certificate: ./fullchain.pem, key: ./privkey.pem }
  # How others reach this server; the base of links that go out. Default: http:// and `listen`.
  # It may end in a path, such as https://example.com/voice.
  # public_url: "https://voice.example.com"
  # A separate address for /metrics, which `listen` then does not serve. It also answers /healthz.
  # Default: none.
  # metrics_listen: "127.0.0.1:9464"
  # The reverse proxies in front. What they add to X-Forwarded-For says from where a request comes:
  # the limits on guessing passwords go by that. Each must set that header itself. Default: none.
  # trusted_proxies: ["127.0.0.1/32"]
  # How many conversations may be followed as server-sent events at once, of one account, and by how
  # many one conversation. A stream holds a connection until its conversation or its token ends; one
  # too many is refused with the code 21005.
  event_streams: { per_account: 1000, per_conversation: 20 }

# Who may say who people are, besides their passwords: providers of OpenID Connect. Register
# PUBLIC_URL/api/v1/oidc/NAME/callback there. Only users that there are, or who were invited, come in, by
# the address that the provider has verified.
# oidc:
#   - name: corp                                 # stands in paths
#     title: "Example Corp"                      # on the button; absent: the name
#     issuer: "https://login.example.com"
#     client_id: yunling
#     client_secret_env: YUNLING_OIDC_SECRET     # or client_secret, or client_secret_file
#     trust_email: false                         # true where it verifies every address but does not say so
#     domains: [example.com]                     # only these e-mail domains; absent: all
#     accounts: [ACCOUNT_SID]                    # only these accounts' users; absent: all, and operators

# The mail server that sends invitations and links to set another password, and lets people ask for one
# who forgot theirs. Plain text, in Chinese or English. Default: none; whoever makes a link hands it over.
# mail:
#   # smtps:// is TLS from the beginning (port 465); smtp:// becomes TLS before anything is told (STARTTLS,
#   # port 587), but for a server on this machine (port 25). In user and password write %40 for @, %23
#   # for # and %2F for /. It stands in place, in a file or in the environment: server, server_file or
#   # server_env.
#   server: "smtps://voice%40example.com:PASSWORD@smtp.example.com:465"
#   # From whom mail comes.
#   from: "Yunling <voice@example.com>"
#   # true: send without TLS, to an internal relay. The server must be smtp://HOST:PORT, without a login.
#   plaintext: false
#   # Certificate authorities (PEM) to trust in addition to the system's. Makes TLS mandatory.
#   ca_file: ./mail-ca.pem

sip:
  # Required. One entry per transport and address: udp:ADDRESS:PORT, tcp:… or tls:…. Trunks over
  # TLS are called without a tls: entry; it is for carriers that connect to us.
  # Replace 127.0.0.1 with an address of this machine that carriers can reach.
  listen: ["udp:127.0.0.1:5060", "tcp:127.0.0.1:5060"]
  # The address that carriers are told to answer to, where a NAT stands between. Default: `listen`.
  # public_address: "203.0.113.10"
  # Whom tls: listeners show themselves as, PEM files; read at the start. Carriers over TLS that ask
  # for a certificate of ours get it too.
  # tls: { certificate: ./sip.crt, key: ./sip.key }
  # Name servers that trunks' names are asked of. Default: those of the system, and /etc/hosts.
  # dns: ["127.0.0.1:53"]
  # What one stranger may send, an IPv4 address or an IPv6 network of 64 bits; what is more is
  # dropped unread and counted (docs/development/security.md). Trunks and the peers of calls are no
  # strangers. Messages a second over time, and at once; a new connection counts as ten.
  flood: { per_source_per_s: 50, burst: 100 }

rtp:
  # Required. The local address of media.
  # Replace 127.0.0.1 as in sip.listen.
  address: "127.0.0.1"
  # Required. A pair of ports per call, the first even. 10,000 ports serve 5,000 calls at once.
  # Open the same range in the firewall for UDP.
  ports: "20000-29999"
  # The address written into SDP, where a NAT stands between. Default: `address`.
  # public_address: "203.0.113.10"
  # A party of a click-to-call of whom no packet came for so long, though it is not on hold, is taken
  # for gone and hung up, seconds.
  silence_s: 30

# Agents' phones (docs/reference/agents.md).
phones:
  # Challenge SIP phones with SHA-256 instead of MD5. Many phones support only MD5.
  digest_sha256: false
  # The address that browsers send audio to. Default: the one written into SDP.
  # webrtc_address: "203.0.113.10"
  # STUN and TURN servers for browsers. Signed-in agents receive the credential. Default: none.
  # ice_servers:
  #   - { urls: ["turn:turn.example.com:3478"], username: agents, credential: "change-me" }

callbacks:
  # Callback addresses are checked when the connection is made; private, loopback and link-local
  # ones are refused. These ranges are allowed all the same. Default: none.
  # allow: ["10.20.0.0/16"]
  # Deliveries in flight at once: all endpoints together, and to one endpoint.
  max_in_flight: 256
  max_in_flight_per_endpoint: 8
  # How long a receiver may take to answer, milliseconds.
  timeout_ms: 15000

# Resource documents that are applied at every start, in this order, as by `yunling apply`.
# Default: none.
# resources: ["./tenant.yaml"]

calls:
  # How long a callee's phone rings, milliseconds.
  ring_ms: 60000
  # How long a trunk may show no sign of life before the next trunk is tried, milliseconds.
  no_reply_ms: 4000
  # The greatest length of a notice or captcha from its answer, milliseconds.
  max_duration_ms: 600000
  # How long keys are taken after a play has ended, milliseconds.
  key_window_ms: 5000
  # Plays of one notice in all, the replays that the listener asked for included.
  max_plays: 10
  # How often a captcha is spelled.
  captcha_times: 2
  # At a limit calls wait for a free line, at most so many seconds; waited too long is result 1,
  # reason 2.
  queue_max_wait: { notices_s: 30, captchas_s: 5 }
  # So many calls of one account may wait; beyond it a request is refused (-5, with Retry-After).
  # Captchas and notices are counted apart; numbers of batches are not counted.
  queue_max_len: 10000
  # How much of every limit of calls (max_calls and max_cps, of accounts and of trunks alike) batches
  # leave to captchas, notices and whatever else somebody waits for, percent: at least one call where
  # the limit is two or more. They start a call only while that much is free, whoever holds the rest.
  # 0: batches may take all, and a captcha waits until a call is over.
  live_share_percent: 10
  # Numbers of one batch, duplicates not counted. The body is at most 4 MiB whatever stands here.
  batch_max_numbers: 100000
  # Numbers of all unfinished batches of one account that wait for their turn; beyond it another batch
  # is refused (-5, with Retry-After).
  batch_max_waiting: 1000000
  # The widest hours that a campaign may have, in the callee's zone: what the law allows. The two keys
  # above hold for a campaign's list and for all unfinished campaigns of an account as well.
  campaign_hours: { from: "08:00", to: "21:00" }
  # The hours in which batches call, in their account's zone. Outside of them they stand still and go on
  # by themselves; captchas and single notices are sent at any hour. Left out: all day.
  # batch_hours: { from: "08:00", to: "21:00" }
  # Public holidays and make-up workdays, for all accounts. Campaigns (nationalCalendar) and schedules
  # (national_calendar) opt in. Add each year's dates on every node, and restart it.
  # national_calendar:
  #   holidays: [{ from: "2026-10-01", to: "2026-10-07" }, { from: "2027-01-01" }]
  #   workdays: ["2026-09-20", "2026-10-10"]
  # How long SIGTERM waits for running calls to end by themselves, seconds.
  drain_s: 30
  # Whether this node runs queues and agents. In a cluster, leave it on for one node only.
  contact_centre: true
  # Area codes by mobile prefix, for trunks with `home_area`. They override the built-in table.
  # mobile_areas: { "1921000": "010" }

speech:
  # A folder of studio recordings that take the place of the packs inside the program, one folder
  # per language with its manifest.json. Default: the packs inside.
  # packs: /etc/yunling/packs
  # In digit strings, 1 is read 幺 (as numbers are told on the telephone) instead of 一.
  yao_for_one: false
  # The pause between two contents of a notice, milliseconds.
  gap_ms: 150
  # The pause between two plays of a notice without keys, milliseconds.
  replay_gap_ms: 1000
  # Silence between an answer and the first prompt, and between the last prompt and our hang-up,
  # in milliseconds. Without it, carriers and handsets cut off the first and last words.
  lead_in_ms: 500
  lead_out_ms: 500
  # How much decoded media of the tenants' libraries is kept in memory, mebibytes.
  media_cache_mib: 256

media:
  # The largest audio file that is taken into a media library, mebibytes.
  max_upload_mib: 20
  # The longest recording that is taken, seconds.
  max_length_s: 600

# Recordings of click-to-call conversations: WAV, 16 bits, 8 kHz, the caller in the left channel and
# the others in the right; 1.9 MB a minute. (docs/operations/recordings.md)
recordings:
  # Where they go when they are complete: `disk` (they stay in the folder) or `s3` (they are moved to
  # an object store that speaks S3; until then they are heard from the folder).
  store: disk
  # Where they grow, a folder for each node and day below it. Default: recordings in data_dir.
  # folder: /var/lib/yunling/recordings
  # For `store: s3`. The bucket must be there. The secret stands in place, in a file or in the
  # environment: secret_key, secret_key_file or secret_key_env.
  # s3:
  #   endpoint: "https://s3.example.com"
  #   bucket: call-recordings
  #   region: us-east-1                # what requests are signed for
  #   prefix: ""                       # what names begin with, such as "yunling/"
  #   path_style: true                 # false: the bucket is in the host name (the default for OSS and COS)
  #   access_key: "…"
  #   secret_key_file: ./s3-secret
  #   # A temporary key also needs session_token or session_token_env. For a key that rotates, give
  #   # only credentials_file (docs/operations/object-store.md).
  # How long they are kept, days, where the application does not say (recording_keep_days). Then the
  # file is deleted; what is known of it stays.
  keep_days: 180
  # How long a link holds, seconds, where the application does not say (recording_link_s).
  link_s: 604800
  # Where less than so many mebibytes are free in the folder, no recording is begun; calls go on.
  min_free_mib: 1024

# Files of exported call records (docs/reference/cdrs.md). Where `recordings.store` is s3 they are moved there,
# below exports/, when they are complete; else they are had from whichever node reaches their folder.
exports:
  # Where they grow. Default: exports in data_dir. Several nodes without s3 share one folder.
  # folder: /var/lib/yunling/exports
  # How long files are kept, days.
  keep_days: 7
  # How long a link holds, seconds.
  link_s: 86400

log:
  # On standard error: `text` for people, `json` for machines.
  format: text
  # What is logged: a level, or levels by part such as "info,yunling_switch=debug".
  filter: info

# The SIP messages of calls, for people who look into why a call went as it did. They are gathered in
# memory while a call runs; at its end the rule decides whether they are stored. Credentials are
# removed before anything is kept. Read with GET /api/v1/conversations/{id}/sip.
sip_trace:
  # Memory for the messages of running calls, mebibytes; where it is full, those of the oldest calls
  # go first. 32 hold some 3,000 calls. 0: none are gathered, and trunks have no `lastMessages`.
  ring_mib: 32
  # Of which calls they are stored: `failed` (the call failed, or the platform or a trunk was at
  # fault), `all`, or `none`. A call takes some 2 KB of the database.
  keep: failed
  # Of how many others besides, in a hundred.
  sample_percent: 0
  # How long they are kept, days.
  keep_days: 14

# The requests that accounts' programs make on both interfaces, for whoever looks for a mistake in them:
# who, what, how it was answered, and the beginnings of the bodies without passwords, tokens, codes and
# files. What people do in the console is not among them. Written behind everything else: where the
# database is busy, requests go unlogged (yunling_request_log_dropped_total). Read with
# GET /api/v1/requests.
request_log:
  # How long they are kept, days. 0: none are logged.
  keep_days: 7
  # How many of one account are logged in a second; as many failures besides. Without a valid
  # credential only ten a minute.
  per_account_per_s: 20
  # How much of each body is kept, KiB. 0: nothing.
  body_kib: 4

# Traces for an OpenTelemetry collector: the request, the call, each try of it, each callback. Off
# unless `otlp` is set. A caller's `traceparent` header is continued, and callbacks carry one.
telemetry:
  # The collector's address for OTLP over HTTP (protobuf), without /v1/traces. Default: none.
  # otlp: "http://127.0.0.1:4318"
  # The name under which the collector files this node's spans.
  service_name: yunling
  # The share of requests that are traced, 0 to 1. A request whose caller does not trace it is not
  # traced here either.
  sample_ratio: 1.0
  # The environment variable with more headers for the collector, `name=value,name=value`: a place
  # for its credentials. Default: none.
  # headers_env: YUNLING_OTLP_HEADERS

# The zone of the stamps inside identifiers, and of accounts that name none (IANA name).
zone: Asia/Shanghai
