//! A node's settings, from `yunling.yaml`. External tools depend on the keys `node`, `data_dir`,
//! `database`, `http`, `sip`, `rtp`, `callbacks` and `resources`; all others have defaults.
//! `deploy/yunling.yaml` documents every key.

mod address;
mod announcements;
mod calls;
mod exports;
mod load;
mod mail;
mod media;
mod oidc;
mod phones;
mod recordings;
mod request_log;
mod safeguards;
mod sip_trace;
mod speech;
mod telemetry;

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::path::PathBuf;

pub use address::{Cidr, PortRange, SipListen, SipTransport};
pub use announcements::AnnouncementCapture;
pub use calls::{Calls, CampaignHours, QueueMaxWait};
pub use exports::Exports;
pub use mail::{Mail, Sender};
pub use media::Media;
pub use oidc::OidcProvider;
pub use phones::{IceServer, Phones};
pub use recordings::{ObjectStore, Recordings, StoreKind};
pub use request_log::RequestLogRule;
pub use safeguards::{LabelStyle, LimitedCalls, NumberLimits, Safeguards, SpeechLabel};
use serde::Deserialize;
pub use sip_trace::{KeepPolicy, SipTraceRule};
pub use speech::Speech;
pub use telemetry::Telemetry;
use yunling_domain::{Micros, NodeNumber};
use yunling_store::{Migrate, MigrationBackups, OpenOptions};

use super::yaml::{Parsed, Zone};

/// The subdirectory of `data_dir` for database backups taken before migrations.
pub const BACKUPS_DIR: &str = "backups";
/// The subdirectory of `data_dir` that spools the dialogs of answered calls that are not yet in the
/// database, so that a restarted node can end those calls.
pub const DIALOG_SPOOL_DIR: &str = "unstored-answers";

/// The contents of `yunling.yaml`.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Settings {
    /// Five digits, included in every ID that this node generates.
    pub node: Parsed<NodeNumber>,
    /// The directory for the node's database, secret key and recordings.
    pub data_dir: PathBuf,
    pub database: Database,
    /// The HTTP server for the public API, admin API and console.
    pub http: Http,
    pub sip: Sip,
    pub rtp: Rtp,
    /// Agents' phones.
    #[serde(default)]
    pub phones: Phones,
    #[serde(default)]
    pub callbacks: Callbacks,
    /// Resource documents that are applied at start, in order.
    #[serde(default)]
    pub resources: Vec<PathBuf>,
    /// Timers and limits of calls.
    #[serde(default)]
    pub calls: Calls,
    /// The operator's rules for every account.
    #[serde(default)]
    pub safeguards: Safeguards,
    /// Text to speech.
    #[serde(default)]
    pub speech: Speech,
    /// Limits on tenants' media libraries.
    #[serde(default)]
    pub media: Media,
    /// Storage and retention of call recordings.
    #[serde(default)]
    pub recordings: Recordings,
    /// Storage and retention of CDR exports.
    #[serde(default)]
    pub exports: Exports,
    /// OpenID Connect providers, as an alternative to password sign-in.
    #[serde(default)]
    pub oidc: Vec<OidcProvider>,
    /// Outgoing email. If `None`, no email is sent and links are shared manually.
    pub mail: Option<Mail>,
    /// The log on standard error.
    #[serde(default)]
    pub log: Log,
    /// Selects the conversations whose SIP messages are stored.
    #[serde(default)]
    pub sip_trace: SipTraceRule,
    /// Clips of unrecognised early media.
    #[serde(default)]
    pub announcements: AnnouncementCapture,
    /// Selects the API requests that are logged.
    #[serde(default)]
    pub request_log: RequestLogRule,
    /// Traces for an OpenTelemetry collector.
    #[serde(default)]
    pub telemetry: Telemetry,
    /// The time zone of the timestamps in IDs, and the default for accounts.
    #[serde(default = "default_zone")]
    pub zone: Zone,
}

fn default_zone() -> Zone {
    Zone(chrono_tz::Asia::Shanghai)
}

/// `database:`
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Database {
    /// `sqlite://./data/yunling.db`, or `postgres://user@host/db`.
    pub url: String,
    /// Whether the schema is migrated at every start, or by the operator with `yunling migrate`.
    #[serde(default)]
    pub migrate: Migration,
    /// Whether a SQLite database is copied into `data_dir/backups` before a migration changes it.
    #[serde(default = "default_true")]
    pub copy_before_migration: bool,
}

/// `database.migrate`
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Migration {
    /// Migrate at start-up.
    #[default]
    Automatic,
    /// Migrate only on command. The node refuses to start with an outdated schema.
    Manual,
}

fn default_true() -> bool {
    true
}

/// `http:`
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Http {
    #[serde(deserialize_with = "address::socket_address")]
    pub listen: SocketAddr,
    /// The server's external URL, used as the base of outgoing links. Default: derived from
    /// `listen`.
    pub public_url: Option<Parsed<url::Url>>,
    /// How the other nodes of a cluster reach `listen`. Default: derived from `listen`.
    pub node_url: Option<Parsed<url::Url>>,
    /// A separate address for `/metrics`, which `listen` then does not serve.
    pub metrics_listen: Option<Parsed<SocketAddr>>,
    /// The reverse proxies whose `X-Forwarded-For` is trusted for the client's address.
    #[serde(default)]
    pub trusted_proxies: Vec<Parsed<Cidr>>,
    #[serde(default)]
    pub event_streams: EventStreamLimits,
    /// If set, `listen` serves HTTPS and WSS instead of HTTP.
    pub tls: Option<HttpTls>,
}

impl Http {
    /// The URL scheme of `listen`.
    pub fn scheme(&self) -> &'static str {
        if self.tls.is_some() { "https" } else { "http" }
    }

    /// The address at which this machine reaches `listen`: a wildcard becomes loopback.
    pub fn local_address(&self) -> SocketAddr {
        let ip: IpAddr = match self.listen.ip() {
            ip if !ip.is_unspecified() => ip,
            IpAddr::V4(_) => Ipv4Addr::LOCALHOST.into(),
            IpAddr::V6(_) => Ipv6Addr::LOCALHOST.into(),
        };
        SocketAddr::new(ip, self.listen.port())
    }
}

/// `http.tls:` — PEM files, read again when they change.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct HttpTls {
    /// The server certificate, followed by any intermediate certificates.
    pub certificate: PathBuf,
    /// Its unencrypted private key.
    pub key: PathBuf,
}

/// `http.event_streams:` — limits on concurrent event streams. Each holds a connection for the
/// length of its conversation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct EventStreamLimits {
    pub per_account: u32,
    pub per_conversation: u32,
}

impl Default for EventStreamLimits {
    fn default() -> Self {
        Self { per_account: 1_000, per_conversation: 20 }
    }
}

/// `sip:`
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Sip {
    /// `udp:127.0.0.1:5060`, `tcp:…`, `tls:…`; not empty.
    pub listen: Vec<Parsed<SipListen>>,
    /// The address advertised to peers, if it differs from the listening address.
    #[serde(default, deserialize_with = "address::optional_ip_address")]
    pub public_address: Option<IpAddr>,
    /// The name servers that resolve trunk hosts, such as `127.0.0.1:53`. `None` uses the system's.
    #[serde(default, deserialize_with = "address::optional_socket_addresses")]
    pub dns: Option<Vec<SocketAddr>>,
    /// The certificate for TLS listeners, also presented to carriers that request a client
    /// certificate.
    pub tls: Option<SipTls>,
    /// The rate limit for each unknown peer.
    #[serde(default)]
    pub flood: Flood,
}

/// `sip.tls:` — PEM files.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SipTls {
    /// The node's certificate, followed by any intermediate certificates.
    pub certificate: PathBuf,
    /// Its private key.
    pub key: PathBuf,
}

/// `sip.flood:` — the rate limit for each unknown IPv4 address or IPv6 /64.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Flood {
    /// The sustained message rate. A new connection counts as ten messages.
    pub per_source_per_s: u32,
    /// The burst size, in messages.
    pub burst: u32,
}

impl Default for Flood {
    fn default() -> Self {
        Self { per_source_per_s: 50, burst: 100 }
    }
}

/// `rtp:`
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Rtp {
    /// The local address of media.
    #[serde(deserialize_with = "address::ip_address")]
    pub address: IpAddr,
    /// `20000-29999`: even ports carry RTP, the odd one after each carries RTCP.
    pub ports: Parsed<PortRange>,
    /// The address written into SDP, if it differs from the local one.
    #[serde(default, deserialize_with = "address::optional_ip_address")]
    pub public_address: Option<IpAddr>,
    /// A party is considered gone after sending no media for this long.
    #[serde(default = "Rtp::default_silence_s")]
    pub silence_s: u32,
}

impl Rtp {
    /// Long enough for a network to recover, but shorter than people will wait in silence.
    const fn default_silence_s() -> u32 {
        30
    }
}

/// `callbacks:`
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Callbacks {
    /// Private, loopback and link-local ranges that callbacks are allowed to reach.
    pub allow: Vec<Parsed<Cidr>>,
    /// The limit on concurrent deliveries across all endpoints.
    pub max_in_flight: u32,
    /// The limit on concurrent deliveries to one endpoint.
    pub max_in_flight_per_endpoint: u32,
    /// The timeout for a receiver's response.
    pub timeout_ms: u32,
}

impl Default for Callbacks {
    fn default() -> Self {
        Self {
            allow: Vec::new(),
            max_in_flight: 256,
            max_in_flight_per_endpoint: 8,
            timeout_ms: 15_000,
        }
    }
}

/// `log:`
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Log {
    /// One text line or one JSON object per record.
    pub format: LogFormat,
    /// A level such as `info`, or a filter such as `info,yunling_switch=debug`.
    pub filter: String,
}

impl Default for Log {
    fn default() -> Self {
        Self { format: LogFormat::Text, filter: "info".to_owned() }
    }
}

/// `log.format`
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum LogFormat {
    Text,
    Json,
}

impl Settings {
    /// Returns the database options for a node that starts at `now`.
    pub fn open_options(&self, now: Micros) -> OpenOptions {
        let migrate = match self.database.migrate {
            Migration::Automatic => Migrate::Automatic,
            Migration::Manual => Migrate::Manual,
        };
        OpenOptions { migrate, backups: self.migration_backups(now), ..OpenOptions::default() }
    }

    /// Returns where to back up the database before a migration, or `None` if backups are disabled.
    pub fn migration_backups(&self, now: Micros) -> Option<MigrationBackups> {
        let dir = self.data_dir.join(BACKUPS_DIR);
        self.database.copy_before_migration.then_some(MigrationBackups { dir, now })
    }

    /// The path of `http.public_url` without a trailing slash: `/voice`, or empty.
    pub fn path_prefix(&self) -> &str {
        self.http.public_url.as_ref().map_or("", |url| url.path().trim_end_matches('/'))
    }

    /// Returns the base of outgoing links, without a trailing slash.
    pub fn public_url(&self) -> String {
        match &self.http.public_url {
            Some(url) => url.as_str().trim_end_matches('/').to_owned(),
            None => format!("{}://{}", self.http.scheme(), self.http.listen),
        }
    }
}
