//! `/internal/`: serves requests from other nodes. Other clients get 404.

use std::sync::Arc;

use poem::endpoint::BoxEndpoint;
use poem::http::StatusCode;
use poem::web::{Data, Json};
use poem::{
    Body, Endpoint as _, EndpointExt as _, IntoResponse as _, Request, Response, Route, handler,
    post,
};
use serde::de::DeserializeOwned;
use yunling_app::App;
use yunling_domain::ConversationId;
use yunling_domain::event::ConversationEvent;

use crate::calls::ContactCentres;
use crate::cluster::internal::{EventLogRequest, Phases, PhasesRequest};
use crate::cluster::{Cluster, probe};
use crate::http::Forwarded;

/// The largest datagram, in base64.
const MAX_BODY_BYTES: usize = 96 * 1024;
/// A report lists a node's busy agents and waiting callers.
const MAX_PROBE_BYTES: usize = 8 * 1024 * 1024;

pub(super) fn mount(routes: Route, centres: Option<&Arc<ContactCentres>>) -> Route {
    let Some(centres) = centres else { return routes };
    routes
        .at("/internal/story", post(event_log))
        .at("/internal/phases", post(phases))
        .at("/internal/sip", post(sip).data(Arc::clone(centres)))
}

/// Gives requests access to the cluster. Answers probes itself, because the middleware may wait for
/// the database.
pub(super) fn with_cluster(
    endpoint: BoxEndpoint<'static, Response>,
    app: App,
    cluster: Arc<Cluster>,
) -> BoxEndpoint<'static, Response> {
    let endpoint = endpoint.data(Arc::clone(&cluster)).around(move |inner, request| {
        let is_probe =
            request.uri().path() == probe::PATH && Forwarded::verify(&app, &request).is_some();
        let probed = is_probe.then(|| Arc::clone(&cluster));
        async move {
            let Some(cluster) = probed else { return inner.call(request).await };
            let body = request.into_body().into_bytes_limit(MAX_PROBE_BYTES).await?;
            Ok(Json(cluster.answer_probe(parse(&body)?)).into_response())
        }
    });
    endpoint.boxed()
}

async fn read<T: DeserializeOwned>(request: &Request, body: Body) -> Result<T, StatusCode> {
    request.data::<Forwarded>().ok_or(StatusCode::NOT_FOUND)?;
    let bytes = body.into_bytes_limit(MAX_BODY_BYTES).await.or(Err(StatusCode::BAD_REQUEST))?;
    parse(&bytes)
}

fn parse<T: DeserializeOwned>(body: &[u8]) -> Result<T, StatusCode> {
    serde_json::from_slice(body).or(Err(StatusCode::BAD_REQUEST))
}

#[handler]
async fn event_log(
    request: &Request,
    body: Body,
    app: Data<&App>,
) -> poem::Result<Json<Option<Vec<ConversationEvent>>>> {
    let (account, conversation): EventLogRequest = read(request, body).await?;
    Ok(Json(app.live_event_logs().events(&account, &conversation)))
}

#[handler]
async fn phases(request: &Request, body: Body, app: Data<&App>) -> poem::Result<Json<Phases>> {
    let (account, conversations): PhasesRequest = read(request, body).await?;
    let phase = |id: ConversationId| {
        let phase = app.conversations()?.phase(&account, &id)?;
        Some((id, phase))
    };
    Ok(Json(conversations.into_iter().filter_map(phase).collect()))
}

#[handler]
async fn sip(
    request: &Request,
    body: Body,
    centres: Data<&Arc<ContactCentres>>,
) -> poem::Result<StatusCode> {
    centres.receive_forwarded(read(request, body).await?).await;
    Ok(StatusCode::NO_CONTENT)
}

#[cfg(test)]
mod tests {
    use base64::Engine as _;
    use base64::engine::general_purpose::STANDARD;
    use serde::Serialize;
    use serde_json::json;
    use yunling_fuzz::{Limits, Target};

    use super::*;
    use crate::cluster::internal::Datagram;

    /// Returns whether the body parses. If so, asserts that it survives a round trip.
    fn round_trips<T: DeserializeOwned + Serialize>(body: &[u8]) -> bool {
        let write = |value: &T| serde_json::to_vec(value).expect("a request serialises to JSON");
        let Ok(written) = parse::<T>(body).map(|value| write(&value)) else { return false };
        assert_eq!(parse::<T>(&written).map(|value| write(&value)), Ok(written));
        true
    }

    #[test]
    fn any_body_is_parsed_or_refused() {
        let datagram = json!({
            "account": "AC1", "agent": "1001", "call_id": "a@b", "is_initial": true,
            "source": "192.0.2.1:5060", "base64": STANDARD.encode("INVITE sip:1@a SIP/2.0\r\n\r\n"),
        });
        let centres = json!({ "AC1": { "retained": ["1001"] } });
        let report = json!({ "process": "1:2", "at": 3, "renewing": ["4"], "centres": centres });
        let seeds = [datagram, json!(["AC1", "CV1"]), json!(["AC1", ["CV1", "CV2"]]), report];
        let seeds = seeds.map(|seed| seed.to_string().into_bytes());
        assert!(round_trips::<Datagram>(&seeds[0]) && round_trips::<probe::Report>(&seeds[3]));
        assert!(
            round_trips::<EventLogRequest>(&seeds[1]) && round_trips::<PhasesRequest>(&seeds[2])
        );
        let target = Target {
            name: "internal_bodies",
            cargo_args: "test -p yunling --bins server::internal",
            seeds: seeds.to_vec(),
            dictionary: &["null", "[[", "\"\",", "==", "[::1]:0", ":65536", "\\ud800"],
            max_len: MAX_BODY_BYTES,
            limits: Limits { cpu_ms: 500, fixed_bytes: 1 << 20, bytes_per_byte: 128 },
        };
        target.run(|body| {
            let is_empty = parse::<Datagram>(body).map(|datagram| datagram.bytes().is_empty());
            let kinds = [
                round_trips::<Datagram>,
                round_trips::<EventLogRequest>,
                round_trips::<PhasesRequest>,
                round_trips::<probe::Report>,
            ];
            (is_empty.ok(), kinds.map(|check| check(body)))
        });
    }
}
