//! Trunk state as seen by this node, and draining, for the platform operator.

use std::collections::BTreeMap;

use poem::web::Data;
use poem_openapi::param::Path;
use poem_openapi::payload::Json;
use poem_openapi::{Enum, Object, OpenApi};
use yunling_app::App;
use yunling_app::config::snapshot;
use yunling_app::trunks::TrunkView;
use yunling_app::trunks::drain::DrainAction;
use yunling_app::trunks::{self, TrunkSnapshot, TrunkTotals};
use yunling_domain::Micros;
use yunling_domain::trunk_health::{self, Registration};

use super::Problem;
use super::conventions::principal::OperatorPrincipal;
use super::conventions::query::format_time;
use super::conversations::MessageDirection;
use crate::api::language::localized;
use crate::api::tags::Tags;

/// How many of the most frequent failure kinds are reported.
const TOP_FAILURES: usize = 10;

/// A trunk's state.
#[derive(Debug, Clone, Copy, Enum)]
#[oai(rename_all = "snake_case")]
enum TrunkState {
    /// The trunk responded to a call or an OPTIONS, or accepted our registration.
    Up,
    /// Calls skip the trunk. `why` gives the reason.
    Down,
    /// No response from the trunk yet. It gets calls unless it requires registration first.
    Unknown,
    /// The trunk is not enabled.
    Disabled,
}

/// A trunk, as seen by this node.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct Trunk {
    name: String,
    /// A display name.
    title: Option<String>,
    /// The host and port, or only the host if the port comes from SRV records.
    address: String,
    /// `udp`, `tcp` or `tls`.
    transport: String,
    enabled: bool,
    /// Whether the trunk is draining. It gets no new calls until resumed.
    draining: bool,
    draining_since: Option<String>,
    /// Who started the drain.
    drained_by: Option<String>,
    state: TrunkState,
    /// When the trunk entered this state. Absent if it is disabled.
    since: Option<String>,
    /// Why the trunk is down: `not_registered`, `options_silent`, `calls_refused` or `calls_silent`.
    why: Option<String>,
    /// The carrier's response or the local error.
    detail: Option<String>,
    /// If the trunk is down, the latest time at which a call is tried again, if known.
    until: Option<String>,
    /// The registration status, if the trunk uses registration.
    registration: Option<TrunkRegistration>,
    /// The OPTIONS status, if probing is enabled.
    probe: Option<TrunkProbe>,
    load: TrunkLoad,
    counts: TrunkCounts,
    /// Recent REGISTER and OPTIONS messages, oldest first. Omitted in lists.
    last_messages: Option<Vec<TrunkMessage>>,
    /// The node that reports this state.
    node: String,
}

/// A SIP message outside a call, with credentials removed.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct TrunkMessage {
    at: String,
    direction: MessageDirection,
    /// The platform's address.
    local: String,
    /// The carrier's address.
    remote: String,
    /// The full message.
    text: String,
}

impl From<trunks::TrunkMessage> for TrunkMessage {
    fn from(message: trunks::TrunkMessage) -> Self {
        Self {
            at: format_time(message.at),
            direction: message.direction.into(),
            local: message.local.to_string(),
            remote: message.remote.to_string(),
            text: message.text.to_string(),
        }
    }
}

/// A trunk's SIP registration.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct TrunkRegistration {
    /// `registered`, `not_registered`, or `pending` before the first response.
    state: String,
    /// The expiry time.
    expires_at: Option<String>,
    /// The SIP status of the last attempt.
    last_code: Option<u16>,
    /// The registrar's response or the local error at the last failure.
    text: Option<String>,
}

/// A trunk's OPTIONS probe status.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct TrunkProbe {
    /// The OPTIONS interval, in seconds.
    every_s: u32,
    /// The round-trip time of the last probe, if it was answered.
    round_trip_ms: Option<f64>,
    /// When the last probe was answered or timed out.
    last_at: Option<String>,
    /// Consecutive unanswered probes.
    silent_times: u32,
}

/// A trunk's current load.
#[derive(Debug, Default, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct TrunkLoad {
    calls: u32,
    max_calls: Option<u32>,
    /// Calls sent in the last second.
    cps: u32,
    max_cps: Option<u32>,
}

/// A trunk's call counters since this node started.
#[derive(Debug, Default, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct TrunkCounts {
    dialled: u64,
    answered: u64,
    /// Unanswered calls by SIP status or end reason, for the ten most frequent.
    failed_by_code: BTreeMap<String, u64>,
    /// Calls that failed over to the next trunk.
    failed_over: u64,
    /// Calls that skipped the trunk while it was down or draining.
    skipped: u64,
    /// The answer-seizure ratio: answered calls divided by answered and failed calls, 0 to 1.
    asr: Option<f64>,
}

/// All trunks.
#[derive(Debug, Object)]
struct TrunkList {
    /// Sorted by name. The list is not paginated.
    trunks: Vec<Trunk>,
}

impl Trunk {
    fn new(app: &App, view: TrunkView) -> Self {
        let TrunkView { trunk, draining, snapshot } = view;
        let health = snapshot.as_ref().map(|snapshot| &snapshot.status);
        let reason = health.and_then(|health| health.reason.as_ref());
        let now = app.clock().now();
        Self {
            name: trunk.name.to_string(),
            title: trunk.title.clone(),
            address: address(&trunk),
            transport: trunk.transport.as_str().to_owned(),
            enabled: trunk.enabled,
            draining: draining.is_some(),
            draining_since: draining.as_ref().map(|draining| format_time(draining.since)),
            drained_by: draining.map(|draining| draining.actor),
            state: health.map_or(TrunkState::Disabled, |health| health.state.into()),
            since: health.map(|health| format_time(health.since)),
            why: reason.map(|reason| reason.name().to_owned()),
            detail: reason
                .map(|reason| localized(reason.detail()))
                .filter(|detail| !detail.is_empty()),
            until: health.and_then(|health| health.until).map(format_time),
            registration: snapshot
                .as_ref()
                .and_then(|snapshot| snapshot.registration.as_ref())
                .map(|registration| TrunkRegistration::new(registration, now)),
            probe: snapshot.as_ref().zip(trunk.probe_s).map(|(snapshot, every_s)| TrunkProbe {
                every_s,
                round_trip_ms: snapshot.probing.round_trip_ms.map(round_to_microseconds),
                last_at: snapshot.probing.last_at.map(format_time),
                silent_times: snapshot.probing.no_response_count,
            }),
            load: TrunkLoad {
                calls: snapshot.as_ref().map_or(0, |snapshot| snapshot.calls),
                max_calls: trunk.limits.max_calls,
                cps: snapshot.as_ref().map_or(0, |snapshot| snapshot.cps),
                max_cps: trunk.limits.max_cps,
            },
            counts: snapshot.map(|TrunkSnapshot { counts, .. }| counts.into()).unwrap_or_default(),
            last_messages: None,
            node: app.settings().node.0.to_string(),
        }
    }
}

fn address(trunk: &snapshot::Trunk) -> String {
    match trunk.port {
        Some(port) if trunk.host.contains(':') => format!("[{}]:{port}", trunk.host),
        Some(port) => format!("{}:{port}", trunk.host),
        None => trunk.host.clone(),
    }
}

impl TrunkRegistration {
    fn new(registration: &Registration, now: Micros) -> Self {
        Self {
            state: registration.state(now).to_owned(),
            expires_at: registration.expires_at.map(format_time),
            last_code: registration.last_code,
            text: Some(localized(&registration.text)).filter(|text| !text.is_empty()),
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

impl From<TrunkTotals> for TrunkCounts {
    fn from(counts: TrunkTotals) -> Self {
        let asr = counts.answer_seizure_ratio();
        let mut failures: Vec<_> = counts.failed.into_iter().collect();
        // The sort is stable, so equal counts stay in name order.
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
        operator: OperatorPrincipal,
        app: Data<&App>,
    ) -> Result<Json<TrunkList>, Problem> {
        let views = trunks::list(&app, &operator.0);
        Ok(Json(TrunkList {
            trunks: views.into_iter().map(|view| Trunk::new(&app, view)).collect(),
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
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// The trunk's name.
        name: Path<String>,
    ) -> Result<Json<Trunk>, Problem> {
        let mut trunk = Trunk::new(&app, trunks::get(&app, &operator.0, &name.0)?);
        let messages = trunks::list_messages(&app, &operator.0, &name.0);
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
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// The trunk's name.
        name: Path<String>,
    ) -> Result<Json<Trunk>, Problem> {
        change_trunk(&app, &operator, &name.0, DrainAction::Drain).await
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
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// The trunk's name.
        name: Path<String>,
    ) -> Result<Json<Trunk>, Problem> {
        change_trunk(&app, &operator, &name.0, DrainAction::Resume).await
    }
}

async fn change_trunk(
    app: &App,
    operator: &OperatorPrincipal,
    name: &str,
    action: DrainAction,
) -> Result<Json<Trunk>, Problem> {
    let view = trunks::drain(app, &operator.0, name, action).await?;
    Ok(Json(Trunk::new(app, view)))
}

/// Rounds milliseconds to three decimals. More digits are noise and lengthen the response.
fn round_to_microseconds(ms: f32) -> f64 {
    (f64::from(ms) * 1_000.0).round() / 1_000.0
}
