# Resource documents for an example tenant with one trunk. Apply them at startup with `resources:`
# in yunling.yaml, or at any time:
#     yunling apply -f tenant.yaml --plan     # preview the changes
#     yunling apply -f tenant.yaml            # apply them
# `apply` finds a local server through --config (default: yunling.yaml). For a remote server, pass
# --server URL and set YUNLING_OPERATOR_TOKEN.
# This file is an example and is not applied by default. Replace its addresses and IDs before use.
#
# Applying an unchanged file has no effect. A field changed both here and on the server is shown as
# a conflict; --force uses the file's value. --prune deletes only the resources that were removed
# from this set, and requires `set:` below.

# The set that manages this file's resources. No other set can change or prune them. Give each
# tenant's file its own set. The default is the file's base name, with which --prune is refused,
# because two files with the same name would delete each other's resources.
set: demo

trunks:
  - name: carrier-a
    # title: 北京联通                            # the name that the console shows
    # The carrier's address, with transport udp, tcp or tls (or sips:). A host name without a port is
    # resolved by SRV record, then with the transport's default port.
    uri: "sip:198.51.100.7:5060;transport=udp"
    max_calls: 500                               # maximum concurrent calls
    max_cps: 50                                  # maximum calls per second
    number_format: national                      # national | e164 | {prefix: "…"}
    # username: "line-7"                         # for digest authentication (401, 407)
    # password: "…"                              # stored encrypted and never shown; change it in this file
    # password_file: ./trunk-password            # or password_env: NAME
    # cost_tariff: standard                      # what the carrier charges; accounts never see it
    # enabled: false                             # disables the trunk; default: true
    #
    # SIP registration. The trunk carries no calls until it is registered.
    # register: true                             # default: false
    # register_user: "01080001000"               # user part of the registered address; default: username
    # register_expires_s: 3600                   # 60 to 86400; the registrar can override it
    #
    # OPTIONS interval in seconds, at most 3600; 0 disables probing. After two consecutive unanswered
    # probes, the trunk is down until it responds again.
    # probe_s: 30
    #
    # Trusted certificates for TLS. Default: the system's. The certificate must match the uri's host.
    # tls: { ca_file: ./carrier-ca.pem }         # PEM; or ca: "…", or ca_env: NAME
    # tls: { fingerprint: "ab:cd:…" }            # or pin one certificate: SHA-256, 64 hex digits
    #
    # Carrier-specific signalling.
    # identity: p_asserted_identity              # | remote_party_id | none: the caller identity header
    # caller_format: national                    # as number_format; default: e164 if number_format is, else national
    # domain: ims.carrier.example                # IMS: host of Request-URI, To and REGISTER; never resolved
    # from_domain: sip.example.com               # host of From; default: domain, else this node's address
    # from_user: line7                           # user of From; the identity header keeps the caller ID
    # user_phone: true                           # adds ;user=phone
    # home_area: "010"                           # mobiles of other areas are dialled with a leading 0
    # codecs: [pcma, pcmu]                       # in order of preference
    # media_from: [198.51.100.0/24]              # additional addresses that may send RTP
    # relatch: true                              # follow RTP whose source changes, as behind NAT
    # hang_up_on_announcement: true              # hang up once "switched off" or the like is recognised
    # rescue_calls: false                        # end the calls of a failed node instead of sending re-INVITEs
    # srtp: required                             # off | optional | required; use it with TLS
    # reliable: supported                        # 100rel: off | supported | required
    # session_timer: off                         # default: 1800 s, and the carrier chooses the refresher
    # session_timer: { interval_s: 1800, min_s: 90, refresher: us }   # us | peer; min_s from 90

# Routes select trunks by the longest matching prefix of the called number. A route's trunks are
# tried in order, skipping those that the caller ID lacks. If none is left, the call is rejected
# (20007). A number without a route uses its caller ID's trunks. Prefixes are compared in E.164
# form: +86139, 0086139 and 139 are equivalent, as are +8610 and 010; +852 is Hong Kong.
# Toll-free and service numbers (400, 95) have no E.164 form.
# routes:
#   - { prefix: "0086139", trunks: [carrier-a] }
#   - { prefix: "+852", trunks: [carrier-b, carrier-a] }

# Tariffs price calls by the longest matching prefix, in yuan per minute (docs/reference/tariffs.md).
# tariffs:
#   - name: standard
#     rates:
#       - { prefix: "+86", price: 0.10 }
#       - { prefix: "139", price: 0.08, first_block_s: 60, increment_s: 6, effective_from: 2027-01-01 }
#       - { prefix: "*", direction: inbound, price: 0.02 }

# Platform operators. They sign in to the console, belong to no account and can switch to any.
# operators:
#   - { email: ops@example.com, password_env: YUNLING_OPERATOR_PASSWORD, name: Operations }

accounts:
  - sid: abcdefghijklmnopqrstuvwxyz012345        # 32 characters; the HTTP Basic username
    token_env: YUNLING_DEMO_TOKEN                # or `token: "…"`, or `token_file: ./token`
    name: Demo
    # parent: "…"                                # the parent's AccountSid; its owners can act in this account
    #
    # Console users. Roles are described in docs/reference/auth.md. The password is an initial value
    # only. Without one, an administrator sends the user a link to set it.
    # role: owner | admin | analyst | supervisor | agent
    # users:
    #   - { email: admin@example.com, password_env: YUNLING_DEMO_PASSWORD, role: owner, name: "…" }
    #   - { email: gone@example.com, role: agent, disabled: true }
    # Retention in days of call records, timelines and callbacks. Default: unlimited.
    # cdr_keep_days: 365
    # Charges calls to a balance (docs/reference/billing.md). Amounts are in yuan. Default: off.
    # billing: { tariff: standard, credit_limit: 0, daily_limit: 500, monthly_limit: 10000, low_balance: 100 }
    # Plays only content that the operator has approved (docs/reference/content-review.md).
    # content_review: true
    # Maximum concurrent calls, calls per second and queued calls, and the daily and weekly limits
    # per callee, in the callee's time zone. The callee limits count notifications, batches and
    # campaigns, but not verification codes or click-to-call. Default: unlimited.
    # limits: { max_calls: 100, max_cps: 20, queue_max_len: 10000, calls_per_callee_a_day: 2, calls_per_callee_a_week: 5 }
    caller_ids:
      # In order of preference: the first number is the default `from`, and a call tries the trunks
      # of its number in order.
      - { number: "01080001001", trunks: [carrier-a] }
    applications:
      - sid: "11111111111111111111111111111111"  # the `appid` of requests
        name: demo
        # Callbacks are signed with it (Standard Webhooks). Default: generated by the server.
        # webhook_secret: "whsec_…"
        notice_url: "https://crm.example.com/yunling/notice"  # notification and verification code results
        status_url: "https://crm.example.com/yunling/status"  # defaults for click-to-call
        cdr_url: "https://crm.example.com/yunling/cdr"
        # Number classes allowed for click-to-call: mobile, landline, toll_free400, toll_free800,
        # short, foreign. Default: mobile and landline.
        # destinations: [mobile, landline, toll_free400]
        # Origins allowed to dial with browser tokens (docs/reference/click-to-dial.md).
        # origins: ["https://crm.example.com"]
        # The callback URL for finished recordings (default: none), their retention and their link
        # lifetime (defaults: as in yunling.yaml).
        # recording_url: "https://crm.example.com/yunling/recording"
        # recording_keep_days: 90
        # recording_link_s: 86400
        # Audio files (WAV, MP3, AAC/M4A, Ogg Vorbis or FLAC) for voice contents and `finishvoice`.
        # They are normalised to -20 LUFS unless `normalise: false` is set. You can also upload them
        # with PUT /api/v1/applications/{appid}/media/{name}.
        # media:
        #   - { name: prompt1.wav, file: ./media/prompt1.wav }
        #   - { name: again.wav, sha256: "…" }     # an uploaded file, by its SHA-256

    # Groups of caller IDs with a selection rule. A campaign can use a pool instead of a list.
    # caller_id_pools:
    #   - name: north
    #     numbers: ["01080001001", "01080001002"]
    #     rotate: true                           # round robin; also sticky: true, local_presence: true
    #     rest: { below_percent: 10, over_calls: 50, rest_min: 120 }   # cool-down after a low answer rate

    # Text to speech. Words that the provider misreads, and saved texts for the content type
    # `template`. See docs/guides/text-to-speech.md.
    # pronunciations:
    #   - { text: 单先生, say_as: 善先生 }
    # message_templates:
    #   - { name: bill, title: 账单提醒, text: "{name}您好，您的账单为{amount}元。" }

    # The contact centre. Unknown references, unreachable steps and endless loops are rejected when
    # the file is applied. See docs/reference/inbound.md.
    #
    # Inbound numbers and their destinations: a flow, queue, agent or number.
    # inbound_numbers:
    #   - { number: "01080002000", application: "11111111111111111111111111111111", to: { flow: main } }
    #
    # Business hours. A special day without hours is a holiday; with hours, a make-up workday.
    # schedules:
    #   - name: office
    #     hours: [{ days: [mon, tue, wed, thu, fri], from: "09:00", to: "18:00" }]
    #     national_calendar: true                # also follow the operator's national calendar
    #     special_days:
    #       - { from: "2027-02-05", to: "2027-02-11", title: 春节 }
    #       - { from: "2027-02-14", title: 调休, hours: [{ from: "09:00", to: "18:00" }] }
    #
    # queues:
    #   - name: support
    #     strategy: longest_idle                 # | round_robin | fewest_calls | best_skilled | ring_all
    #     ring_s: 20                             # ring time before trying the next agent
    #     max_wait_s: 600
    #     when_late: { number: "13800100002" }   # also when_full, when_nobody, when_closed
    #     schedule: office
    #     same_agent_days: 7                     # route repeat callers to their last agent
    #     wrap_up_s: 30
    #     dispositions: [已解决, 待跟进]
    #
    # Agents sign in with their number and password; queue tiers and skill levels are 1 to 10.
    # agents:
    #   - number: "1001"
    #     name: 李雷
    #     password_env: AGENT_1001_PASSWORD
    #     phone: browser                         # | sip (needs sip_password) | pstn (needs pstn_number)
    #     srtp: optional                         # encrypts a SIP phone's audio; default: off
    #     queues: { support: 1 }                 # first tier
    #     skills: { billing: 7 }
    #
    # skills:                                    # display names; a skill works without one
    #   - { name: billing, title: 账单 }
    #
    # pause_reasons:                             # replace the phone bar's own
    #   - { name: lunch, title: 午餐, blocks_calls: true }
    #
    # flows:
    #   - name: main
    #     application: "11111111111111111111111111111111"   # provides the flow's audio files
    #     start: hours
    #     steps:
    #       hours: { hours: { schedule: office, open: menu, closed: bye } }
    #       menu:
    #         menu:
    #           say: [{ type: voice, content: prompt1.wav }]
    #           keys: { "1": support, "0": operator }
    #           otherwise: support
    #       support: { queue: { queue: support } }
    #       operator: { transfer: { to: { agent: "1001" }, otherwise: support } }
    #       bye: { hang_up: {} }
