//! The trunks as this node sees them, and draining one. For the platform's operator.

use std::collections::BTreeMap;

use poem::web::Data;
use poem_openapi::param::Path;
use poem_openapi::payload::Json;
use poem_openapi::{Enum, Object, OpenApi};
use yunling_app::App;
use yunling_app::config::directory;
use yunling_app::trunks::drain::Change;
use yunling_app::trunks::list::TrunkView;
use yunling_app::trunks::{self, Counts, Observed};
use yunling_domain::Micros;
use yunling_domain::trunk_health::{self, Registration};

use super::Problem;
use super::caller::OperatorCaller;
use super::conversations::MessageDirection;
use super::query::shown;
use crate::api::tags::Tags;

/// A failure's kinds that are shown, the most frequent ones.
const TOP_FAILURES: usize = 10;

/// How a trunk stands.
#[derive(Debug, Clone, Copy, Enum)]
#[oai(rename_all = "snake_case")]
enum TrunkState {
    /// A call or an OPTIONS was answered, or it has registered us.
    Up,
    /// It takes no calls; `why` says why. Calls go past it.
    Down,
    /// Nothing was heard of it yet. Calls go to it, but where it has to register us first.
    Unknown,
    /// It is not enabled.
    Disabled,
}

/// A carrier peer, as this node sees it.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct Trunk {
    name: String,
    /// Host and port, `host` alone where the port comes from SRV records.
    address: String,
    /// `udp`, `tcp` or `tls`.
    transport: String,
    enabled: bool,
    /// Whether it gets no new calls until it is resumed.
    draining: bool,
    #[oai(skip_serializing_if_is_none)]
    draining_since: Option<String>,
    /// Who began to drain it.
    #[oai(skip_serializing_if_is_none)]
    drained_by: Option<String>,
    state: TrunkState,
    /// Since when; absent where it is disabled.
    #[oai(skip_serializing_if_is_none)]
    since: Option<String>,
    /// `not_registered`, `options_silent`, `calls_refused` or `calls_silent`, where it is down.
    #[oai(skip_serializing_if_is_none)]
    why: Option<String>,
    /// What the trunk said, or what stood in the way.
    #[oai(skip_serializing_if_is_none)]
    detail: Option<String>,
    /// When a call is risked again at the latest, where it is down and that is known.
    #[oai(skip_serializing_if_is_none)]
    until: Option<String>,
    /// Where it registers us.
    #[oai(skip_serializing_if_is_none)]
    registration: Option<TrunkRegistration>,
    /// Where it is asked for signs of life.
    #[oai(skip_serializing_if_is_none)]
    probe: Option<TrunkProbe>,
    load: TrunkLoad,
    counts: TrunkCounts,
    /// What was last said outside of calls (REGISTER, OPTIONS), oldest first; not in lists.
    #[oai(skip_serializing_if_is_none)]
    last_messages: Option<Vec<TrunkMessage>>,
    /// The node that sees it so.
    node: String,
}

/// One SIP message that is no call's. Its credentials are removed.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct TrunkMessage {
    at: String,
    direction: MessageDirection,
    /// Our address.
    local: String,
    /// The carrier's.
    remote: String,
    /// The whole message.
    text: String,
}

impl From<trunks::TrunkMessage> for TrunkMessage {
    fn from(message: trunks::TrunkMessage) -> Self {
        Self {
            at: shown(message.at),
            direction: message.direction.into(),
            local: message.local.to_string(),
            remote: message.remote.to_string(),
            text: message.text.to_string(),
        }
    }
}

/// Our registration with a trunk.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct TrunkRegistration {
    /// `registered`, `not_registered`, or `pending` before the first answer.
    state: String,
    /// Until when it holds.
    #[oai(skip_serializing_if_is_none)]
    expires_at: Option<String>,
    /// The SIP status of the last try.
    #[oai(skip_serializing_if_is_none)]
    last_code: Option<u16>,
    /// The registrar's words at the last failure, or what stood in the way.
    #[oai(skip_serializing_if_is_none)]
    text: Option<String>,
}

/// A trunk's answers to OPTIONS.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct TrunkProbe {
    /// How often it is asked, seconds.
    every_s: u32,
    /// Of the last one, where it was answered.
    #[oai(skip_serializing_if_is_none)]
    round_trip_ms: Option<f64>,
    /// When the last one was answered or given up.
    #[oai(skip_serializing_if_is_none)]
    last_at: Option<String>,
    /// Unanswered ones in a row.
    silent_times: u32,
}

/// What a trunk carries now.
#[derive(Debug, Default, Object)]
#[oai(rename_all = "camelCase")]
struct TrunkLoad {
    calls: u32,
    #[oai(skip_serializing_if_is_none)]
    max_calls: Option<u32>,
    /// Calls sent to it within the last second.
    cps: u32,
    #[oai(skip_serializing_if_is_none)]
    max_cps: Option<u32>,
}

/// What became of a trunk's calls since this node was started.
#[derive(Debug, Default, Object)]
#[oai(rename_all = "camelCase")]
struct TrunkCounts {
    dialled: u64,
    answered: u64,
    /// Calls that ended without an answer, by SIP status or by the way in which they ended: the ten
    /// most frequent.
    failed_by_code: BTreeMap<String, u64>,
    /// Calls that were tried again over the next trunk.
    failed_over: u64,
    /// Calls that went past it while it was down or being drained.
    skipped: u64,
    /// Answer-seizure ratio: answered calls among those answered or failed, 0 to 1.
    #[oai(skip_serializing_if_is_none)]
    asr: Option<f64>,
}

/// Every trunk.
#[derive(Debug, Object)]
struct TrunkList {
    /// By name. There are as many as the operator has configured, so there are no pages.
    trunks: Vec<Trunk>,
}

impl Trunk {
    fn of(app: &App, view: TrunkView) -> Self {
        let TrunkView { trunk, draining, observed } = view;
        let standing = observed.as_ref().map(|observed| &observed.standing);
        let why = standing.and_then(|standing| standing.why.as_ref());
        let now = app.clock().now();
        Self {
            name: trunk.name.to_string(),
            address: address(&trunk),
            transport: trunk.transport.as_str().to_owned(),
            enabled: trunk.enabled,
            draining: draining.is_some(),
            draining_since: draining.as_ref().map(|draining| shown(draining.since)),
            drained_by: draining.map(|draining| draining.who),
            state: standing.map_or(TrunkState::Disabled, |standing| standing.state.into()),
            since: standing.map(|standing| shown(standing.since)),
            why: why.map(|why| why.name().to_owned()),
            detail: why.map(|why| why.detail().to_owned()).filter(|detail| !detail.is_empty()),
            until: standing.and_then(|standing| standing.until).map(shown),
            registration: observed
                .as_ref()
                .and_then(|observed| observed.registration.as_ref())
                .map(|registration| TrunkRegistration::of(registration, now)),
            probe: observed.as_ref().zip(trunk.probe_s).map(|(observed, every_s)| TrunkProbe {
                every_s,
                round_trip_ms: observed.probing.round_trip_ms.map(to_microseconds),
                last_at: observed.probing.last_at.map(shown),
                silent_times: observed.probing.silent_times,
            }),
            load: TrunkLoad {
                calls: observed.as_ref().map_or(0, |observed| observed.calls),
                max_calls: trunk.limits.max_calls,
                cps: observed.as_ref().map_or(0, |observed| observed.cps),
                max_cps: trunk.limits.max_cps,
            },
            counts: observed.map(|Observed { counts, .. }| counts.into()).unwrap_or_default(),
            last_messages: None,
            node: app.settings().node.0.to_string(),
        }
    }
}

fn address(trunk: &directory::Trunk) -> String {
    match trunk.port {
        Some(port) if trunk.host.contains(':') => format!("[{}]:{port}", trunk.host),
        Some(port) => format!("{}:{port}", trunk.host),
        None => trunk.host.clone(),
    }
}

impl TrunkRegistration {
    fn of(registration: &Registration, now: Micros) -> Self {
        Self {
            state: registration.state(now).to_owned(),
            expires_at: registration.expires_at.map(shown),
            last_code: registration.last_code,
            text: Some(registration.text.clone()).filter(|text| !text.is_empty()),
        }
    }
}

impl From<trunk_health::TrunkState> for TrunkState {
    fn from(state: trunk_health::TrunkState) -> Self {
        match state {
            trunk_health::TrunkState::Up => Self::Up,
            trunk_health::TrunkState::Down => Self::Down,
            trunk_health::TrunkState::Unknown => Self::Unknown,
        }
    }
}

impl From<Counts> for TrunkCounts {
    fn from(counts: Counts) -> Self {
        let asr = counts.answer_seizure_ratio();
        let mut failures: Vec<_> = counts.failed.into_iter().collect();
        // Stable: of two that are alike the first by name.
        failures.sort_by_key(|(_, count)| std::cmp::Reverse(*count));
        failures.truncate(TOP_FAILURES);
        Self {
            dialled: counts.dialled,
            answered: counts.answered,
            failed_by_code: failures.into_iter().collect(),
            failed_over: counts.failed_over,
            skipped: counts.skipped,
            asr,
        }
    }
}

/// The operations.
pub(super) struct TrunksApi;

#[OpenApi]
impl TrunksApi {
    /// List trunks
    ///
    /// Returns every trunk's state, load and counters, as seen by the responding node. Requires the
    /// operator token.
    #[oai(
        path = "/api/v1/trunks",
        method = "get",
        operation_id = "listTrunks",
        tag = "Tags::Trunks"
    )]
    async fn list_trunks(
        &self,
        operator: OperatorCaller,
        app: Data<&App>,
    ) -> Result<Json<TrunkList>, Problem> {
        let views = trunks::list(&app, &operator.0);
        Ok(Json(TrunkList {
            trunks: views.into_iter().map(|view| Trunk::of(&app, view)).collect(),
        }))
    }

    /// Get a trunk
    ///
    /// Returns the trunk's state, load and counters, as seen by the responding node. Requires the
    /// operator token.
    #[oai(
        path = "/api/v1/trunks/:name",
        method = "get",
        operation_id = "getTrunk",
        tag = "Tags::Trunks"
    )]
    async fn get_trunk(
        &self,
        operator: OperatorCaller,
        app: Data<&App>,
        /// The trunk's name.
        name: Path<String>,
    ) -> Result<Json<Trunk>, Problem> {
        let mut trunk = Trunk::of(&app, trunks::list::get(&app, &operator.0, &name.0)?);
        let messages = trunks::list::last_messages(&app, &operator.0, &name.0);
        trunk.last_messages = Some(messages.into_iter().map(TrunkMessage::from).collect());
        Ok(Json(trunk))
    }

    /// Drain a trunk
    ///
    /// Within a second, all nodes stop sending new calls to the trunk. Calls in progress continue.
    /// Draining persists across restarts until the trunk is resumed. Repeating the request has no
    /// effect. A call request gets `-6` if all its eligible trunks are down or draining. Requires the
    /// operator token.
    #[oai(
        path = "/api/v1/trunks/:name/drain",
        method = "post",
        operation_id = "drainTrunk",
        tag = "Tags::Trunks"
    )]
    async fn drain_trunk(
        &self,
        operator: OperatorCaller,
        app: Data<&App>,
        /// The trunk's name.
        name: Path<String>,
    ) -> Result<Json<Trunk>, Problem> {
        changed(&app, &operator, &name.0, Change::Drain).await
    }

    /// Resume a trunk
    ///
    /// Sends new calls to the trunk again. Has no effect unless the trunk is draining. Requires the
    /// operator token.
    #[oai(
        path = "/api/v1/trunks/:name/resume",
        method = "post",
        operation_id = "resumeTrunk",
        tag = "Tags::Trunks"
    )]
    async fn resume_trunk(
        &self,
        operator: OperatorCaller,
        app: Data<&App>,
        /// The trunk's name.
        name: Path<String>,
    ) -> Result<Json<Trunk>, Problem> {
        changed(&app, &operator, &name.0, Change::Resume).await
    }
}

async fn changed(
    app: &App,
    operator: &OperatorCaller,
    name: &str,
    change: Change,
) -> Result<Json<Trunk>, Problem> {
    let view = trunks::drain(app, &operator.0, name, change).await?;
    Ok(Json(Trunk::of(app, view)))
}

/// Milliseconds to three places: more is noise, and a shorter number in the answer.
fn to_microseconds(ms: f32) -> f64 {
    (f64::from(ms) * 1_000.0).round() / 1_000.0
}
