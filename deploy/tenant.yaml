# Resource documents: an example tenant with one trunk, and what else a trunk may say. Applied at start by `resources:` in
# yunling.yaml, or at any time:
#     yunling apply -f tenant.yaml --plan     # what would change
#     yunling apply -f tenant.yaml            # change it
# `apply` finds a local server through --config (default: yunling.yaml). For a remote server, pass
# --server URL and set YUNLING_OPERATOR_TOKEN.
# This file is an example and is not applied by default. Replace its addresses and IDs before use.
#
# Applying an unchanged file does nothing. A field that was changed both here and on the server is
# a conflict and shown in the plan; --force takes the file's value. --prune removes what an earlier
# version of this same set had and this one has not; it touches nothing else. It needs `set:` below.

# What this file applies belongs to this set, and no other set changes or prunes it. Give every
# tenant's file a set of its own: without the line the set is the file's base name, and --prune is
# refused, for two files of one name in two folders would delete each other's resources.
set: demo

trunks:
  - name: carrier-a
    # The carrier's address; transport udp, tcp or tls (or sips:). A host name without a port is
    # looked up by its SRV records, then under the transport's usual port.
    uri: "sip:198.51.100.7:5060;transport=udp"
    max_calls: 500                               # calls at once on this trunk
    max_cps: 50                                  # new calls a second
    number_format: national                      # national | e164 | {prefix: "…"}
    # username: "line-7"                         # where the carrier asks for a password (401, 407)
    # password: "…"                              # sealed, never shown again; the file is where it changes
    # password_file: ./trunk-password            # or password_env: NAME
    # enabled: false                             # carries nothing; absent: true
    #
    # Registration. While the registrar has not taken us, the trunk takes no calls.
    # register: true                             # absent: false
    # register_user: "01080001000"               # the user of the address; absent: username
    # register_expires_s: 3600                   # 60 to 86400; the registrar may say otherwise
    #
    # Signs of life: OPTIONS every so many seconds, 0 for never, at most 3600. Two in a row without
    # an answer, and the trunk is down until it answers again.
    # probe_s: 30
    #
    # Over TLS: whose certificates are believed; absent: those that the system trusts. The name must
    # match the uri's host.
    # tls: { ca_file: ./carrier-ca.pem }         # PEM; or ca: "…", or ca_env: NAME
    # tls: { fingerprint: "ab:cd:…" }            # or this one certificate: SHA-256, 64 hex digits
    #
    # How the carrier wants to be spoken to.
    # identity: p_asserted_identity              # | remote_party_id | none: the caller besides From
    # caller_format: national                    # as number_format; default: e164 if that is, else national
    # domain: ims.carrier.example                # IMS: host of Request-URI, To and REGISTER; never resolved
    # from_domain: sip.example.com               # host of From; default: domain, else our own address
    # from_user: line7                           # user of From; the identity header keeps the caller ID
    # user_phone: true                           # adds ;user=phone
    # home_area: "010"                           # mobiles of other areas get a 0 in front
    # codecs: [pcma, pcmu]                       # in order of preference
    # media_from: [198.51.100.0/24]              # further addresses that may send RTP
    # relatch: true                              # follow RTP whose source changes, as behind NAT
    # srtp: required                             # off | optional | required; use it with TLS
    # reliable: supported                        # 100rel: off | supported | required
    # session_timer: off                         # absent: 1800 s, refreshed as the carrier likes
    # session_timer: { interval_s: 1800, min_s: 90, refresher: us }   # us | peer; min_s from 90

# Routes: which trunks carry calls to which numbers. The longest prefix of the number called decides,
# and its trunks are tried in its order, as far as the caller ID has them too. Where the caller ID has
# none of them the call is refused (20007); a number without a route goes over its caller ID's trunks
# in their own order. Prefixes are compared in the number's E.164 form: +86139, 0086139 and 139 are
# the same (mobiles), so are +8610 and 010 (a landline's area), +852 is Hong Kong. Toll-free and
# service numbers have no E.164 form: 400, 95.
# routes:
#   - { prefix: "0086139", trunks: [carrier-a] }
#   - { prefix: "+852", trunks: [carrier-b, carrier-a] }

# Who runs the platform. They sign in to the console as users do, belong to no account, and may act in
# every one.
# operators:
#   - { email: ops@example.com, password_env: YUNLING_OPERATOR_PASSWORD, name: Operations }

accounts:
  - sid: abcdefghijklmnopqrstuvwxyz012345        # 32 characters; the user name of HTTP Basic
    token_env: YUNLING_DEMO_TOKEN                # or `token: "…"`, or `token_file: ./token`
    name: Demo
    # parent: "…"                                # the AccountSid whose sub-account this is: its owners act here too
    #
    # Who signs in to the console. What each role may do: docs/reference/auth.md. The password is the first one
    # only; without one somebody who manages users hands out a link to set it.
    # role: owner | admin | analyst | supervisor | agent
    # users:
    #   - { email: admin@example.com, password_env: YUNLING_DEMO_PASSWORD, role: owner, name: "…" }
    #   - { email: gone@example.com, role: agent, disabled: true }
    # How long call records are kept, days, with timelines and callbacks; absent: for ever.
    # cdr_keep_days: 365
    # Calls at once, new calls a second, calls that may wait; and how many calls one callee gets at most
    # on a day and in a week of its zone without asking for them (notices, batches and campaigns
    # together; captchas and clicks are not counted). What is absent is not limited.
    # limits: { max_calls: 100, max_cps: 20, queue_max_len: 10000, calls_per_callee_a_day: 2, calls_per_callee_a_week: 5 }
    caller_ids:
      # In order of preference: the first number is the default `from`, and a call tries the trunks
      # of its number in order.
      - { number: "01080001001", trunks: [carrier-a] }
    applications:
      - sid: "11111111111111111111111111111111"  # the `appid` of requests
        name: demo
        # Callbacks are signed with it (Standard Webhooks). Minted by the server where absent.
        # webhook_secret: "whsec_…"
        notice_url: "https://crm.example.com/yunling/notice"  # results of notices and captchas
        status_url: "https://crm.example.com/yunling/status"  # defaults for click-to-call
        cdr_url: "https://crm.example.com/yunling/cdr"
        # Click-to-call. `destinations` opens classes of numbers (mobile, landline, toll_free400,
        # toll_free800, short, foreign); absent: mobiles and landlines.
        # destinations: [mobile, landline, toll_free400]
        # Web pages of these origins may dial with browser tokens (docs/reference/click-to-dial.md).
        # origins: ["https://crm.example.com"]
        # Recordings: where it is told that one can be had (absent: nowhere), how long they are kept,
        # and how long a link holds (absent: as yunling.yaml says).
        # recording_url: "https://crm.example.com/yunling/recording"
        # recording_keep_days: 90
        # recording_link_s: 86400
        # The media library: WAV, MP3, AAC (M4A), Ogg Vorbis or FLAC. `content` of a voice item and
        # `finishvoice` name these. They are brought to one loudness (-20 LUFS) but with
        # `normalise: false`. The API has them too: PUT /api/v1/applications/{appid}/media/{name}.
        # media:
        #   - { name: prompt1.wav, file: ./media/prompt1.wav }
        #   - { name: again.wav, sha256: "…" }     # a file that is there already, by its SHA-256

    # Caller IDs that are shown by one rule; campaigns name a pool in place of a list.
    # caller_id_pools:
    #   - name: north
    #     numbers: ["01080001001", "01080001002"]
    #     rotate: true                           # in turns; also sticky: true, local_presence: true
    #     rest: { below_percent: 10, over_calls: 50, rest_min: 120 }   # left alone when hardly anybody answers

    # The contact centre. All of it is checked when it is applied: names that lead nowhere, steps that
    # nobody comes to, rounds without an end. See docs/reference/inbound.md.
    #
    # Numbers under which the account is called, and where their calls go: flow, queue, agent or number.
    # inbound_numbers:
    #   - { number: "01080002000", application: "11111111111111111111111111111111", to: { flow: main } }
    #
    # Business hours. A special day without hours is a holiday; with hours it makes up for one.
    # schedules:
    #   - name: office
    #     hours: [{ days: [mon, tue, wed, thu, fri], from: "09:00", to: "18:00" }]
    #     national_calendar: true                # also follow the operator's calls.national_calendar
    #     special_days:
    #       - { from: "2027-02-05", to: "2027-02-11", title: 春节 }
    #       - { from: "2027-02-14", title: 调休, hours: [{ from: "09:00", to: "18:00" }] }
    #
    # queues:
    #   - name: support
    #     strategy: longest_idle                 # | round_robin | fewest_calls | best_skilled | ring_all
    #     ring_s: 20                             # then the next agent is asked
    #     max_wait_s: 600
    #     when_late: { number: "13800100002" }   # also when_full, when_nobody, when_closed
    #     schedule: office
    #     same_agent_days: 7                     # whoever called in the last week gets the same agent
    #     wrap_up_s: 30
    #     dispositions: [已解决, 待跟进]
    #
    # Agents sign in with their number and password; queues and skills are from 1 to 10.
    # agents:
    #   - number: "1001"
    #     name: 李雷
    #     password_env: AGENT_1001_PASSWORD
    #     phone: browser                         # | sip (needs sip_password) | pstn (needs pstn_number)
    #     queues: { support: 1 }                 # asked in the first round
    #     skills: { billing: 7 }
    #
    # flows:
    #   - name: main
    #     application: "11111111111111111111111111111111"   # whose media library has the recordings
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
