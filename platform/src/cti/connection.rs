//! One CTI connection: authentication, then requests, events and heartbeats.

use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures_util::StreamExt;
use poem::http::StatusCode;
use poem::web::Data;
use poem::web::websocket::{Message, WebSocket, WebSocketStream};
use poem::{IntoResponse, Request, Response, handler};
use serde_json::{Map, Value, json};
use tokio::task::JoinSet;
use yunling_app::AppError;
use yunling_app::accounts::sign_in::ClientInfo;
use yunling_app::centre::agents;
use yunling_app::centre::agents::history::VisibleNumbers;
use yunling_app::centre::agents::session;
use yunling_app::centre::agents::session::AgentSession;
use yunling_app::ports::AgentRef;
use yunling_app::requests::json_body;
use yunling_domain::centre::acd::{Activity, AgentView};
use yunling_domain::centre::operation::{Action, Params};
use yunling_domain::records::note::mask_numbers;
use yunling_domain::{Lang, error_code};

use super::reads::{self, Reader};
use super::{Endpoint, Handshake, Server, send, socket_config};
use crate::calls::ContactCentres;
use crate::calls::centre::stream::{Subscription, flag};
use crate::cluster::Cluster;
use crate::cluster::forward::Outgoing;
use crate::cluster::relay::Relay;
use crate::http::Slot;

const AUTH_TIMEOUT: Duration = Duration::from_secs(10);
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(5);
const REVOCATION_CHECK_TIMEOUT: Duration = Duration::from_secs(1);
const IDLE_TIMEOUT: Duration = Duration::from_secs(18);
const MAX_REQUEST_BYTES: usize = 8 * 1024;
const MAX_REQUESTS_PER_S: u32 = 20;
const MAX_PENDING_READS: usize = 8;
const MAX_ID_BYTES: usize = 64;

#[handler]
pub(super) fn open(
    socket: WebSocket,
    request: &Request,
    endpoint: Data<&Endpoint>,
) -> poem::Result<Response> {
    endpoint.check_available()?;
    let (endpoint, handshake) = (endpoint.clone(), Handshake::from_request(&endpoint.app, request));
    let outgoing = Outgoing::from_request(request);
    let address = outgoing.from.client.unwrap_or(Ipv4Addr::UNSPECIFIED.into());
    let slot = endpoint.unauthenticated.try_acquire(address).ok_or_else(|| {
        metrics::counter!("yunling_cti_connections_refused_total").increment(1);
        poem::Error::from_response(StatusCode::TOO_MANY_REQUESTS.into())
    })?;
    let upgraded = socket.config(socket_config()).on_upgrade(async move |mut socket| {
        match Box::pin(authenticate(&mut socket, endpoint, handshake, outgoing, slot)).await {
            Some(Opened::Local(mut connection)) => connection.run(&mut socket).await,
            Some(Opened::Remote(cluster, relay)) => {
                Box::pin(relay.run(&cluster, &mut socket)).await
            }
            None => None,
        };
        send(&mut socket, Message::close()).await
    });
    Ok(upgraded.into_response())
}

enum Opened {
    Local(Box<Connection>),
    Remote(Arc<Cluster>, Box<Relay>),
}

/// A request's `id`, and its operation and parameters if it is well-formed.
type ParsedRequest = (Value, Result<(String, Map<String, Value>), AppError>);

async fn receive(socket: &mut WebSocketStream) -> Option<ParsedRequest> {
    loop {
        match socket.next().await?.ok()? {
            Message::Text(text) => return Some(parse(text.as_bytes())),
            Message::Binary(bytes) => return Some(parse(&bytes)),
            Message::Close(_) => return None,
            Message::Ping(_) | Message::Pong(_) => {}
        }
    }
}

fn parse(bytes: &[u8]) -> ParsedRequest {
    if bytes.len() > MAX_REQUEST_BYTES {
        return (
            Value::Null,
            Err(AppError::new(error_code::BODY_TOO_LARGE)
                .with_detail(format!("expected at most {MAX_REQUEST_BYTES} bytes"))),
        );
    }
    let mut fields: Map<String, Value> = match json_body::parse(bytes) {
        Ok(fields) => fields,
        Err(refusal) => {
            let detail = format!("expected a JSON object: {:.200}", refusal.detail);
            return (
                Value::Null,
                Err(AppError::new(error_code::MALFORMED_JSON).with_detail(detail)),
            );
        }
    };
    let bad = |field, problem| Err(AppError::field(error_code::BAD_PARAMETER, field, problem));
    let Some(id) = fields.remove("id").filter(Value::is_number) else {
        return (Value::Null, bad("id", "expected a number"));
    };
    let request = match (fields.remove("op"), fields.remove("params").unwrap_or_default()) {
        (Some(Value::String(op)), Value::Object(params)) => Ok((op, params)),
        (Some(Value::String(op)), Value::Null) => Ok((op, Map::new())),
        (Some(Value::String(_)), _) => bad("params", "expected an object"),
        _ => bad("op", "expected the name of an operation"),
    };
    (id, request)
}

fn check_rate(requests_this_second: u32) -> Result<(), AppError> {
    if requests_this_second > MAX_REQUESTS_PER_S {
        return Err(AppError::field(
            error_code::OVERLOADED,
            "op",
            format!("expected at most {MAX_REQUESTS_PER_S} requests a second"),
        ));
    }
    Ok(())
}

fn reply(id: &Value, result: Result<Value, AppError>, lang: Lang) -> Message {
    let (code, message, data) = match result {
        Ok(data) => ("00000".to_owned(), "success".to_owned(), data),
        Err(error) => {
            let summary = match (error.code == error_code::SIGN_IN_REFUSED, lang) {
                (true, Lang::Zh) => "应用、坐席号或密码错误",
                (true, Lang::En) => "Wrong application, agent number or password",
                (false, Lang::Zh) => error.code.zh,
                (false, Lang::En) => error.code.en,
            };
            let detail = yunling_domain::i18n::translate(&error.detail, lang);
            let message = error
                .field
                .as_ref()
                .map_or(summary.to_owned(), |field| format!("{summary} ({field}: {detail})"));
            let mut data = json!({ "errorDetail": error.detail });
            if let Some(cause) = error.cause {
                data["errorCause"] = json!(cause);
            }
            (error.code.number.to_string(), message, data)
        }
    };
    Message::Text(json!({ "type": "reply", "id": id, "statusCode": code, "statusMsg": message, "data": data }).to_string())
}

async fn authenticate(
    socket: &mut WebSocketStream,
    endpoint: Endpoint,
    handshake: Handshake,
    outgoing: Outgoing,
    slot: Slot,
) -> Option<Opened> {
    let address = outgoing.from.client.map(|address| address.to_string()).unwrap_or_default();
    let client = ClientInfo { address, user_agent: String::new() };
    let (id, request) = tokio::time::timeout(AUTH_TIMEOUT, receive(socket)).await.ok()??;
    // From here on, the sign-in rate limits apply.
    drop(slot);
    let lang = request
        .as_ref()
        .ok()
        .and_then(|(_, params)| params.get("lang")?.as_str()?.parse().ok())
        .unwrap_or_default();
    let opened = match request {
        Ok((op, params)) if op == "auth" => {
            let text = |field| Params(&params).text(field, MAX_ID_BYTES).ok().flatten();
            let [application, agent] =
                ["appSid", "agentNo"].map(|name| text(name).unwrap_or_default());
            match endpoint.locate_server(application.trim(), agent.trim(), outgoing).await {
                Ok(Server::Local(centres)) => {
                    Connection::open(centres, Params(&params), &handshake, &client, lang).await
                }
                Ok(Server::Remote(cluster, mut relay)) => {
                    let auth = json!({ "id": id, "op": op, "params": params });
                    relay.send(Message::Text(auth.to_string())).await?;
                    return Some(Opened::Remote(cluster, relay));
                }
                Err(error) if error.code == error_code::SIGN_IN_REFUSED => Err(error),
                // Without a reply, the page reconnects.
                Err(_) => return None,
            }
        }
        Ok(_) => Err(AppError::field(error_code::UNAUTHORIZED, "op", "expected auth first")),
        Err(error) => Err(error),
    };
    let (connection, result) = match opened {
        Ok((connection, data)) => (Some(Opened::Local(Box::new(connection))), Ok(data)),
        Err(error) => (None, Err(error)),
    };
    send(socket, reply(&id, result, lang)).await.and(connection)
}

struct Connection {
    centres: Arc<ContactCentres>,
    session: AgentSession,
    subscription: Subscription,
    page: String,
    tokenises_numbers: bool,
    lang: Lang,
}

impl Drop for Connection {
    fn drop(&mut self) {
        self.centres.disconnect(&self.session.agent, self.subscription.id);
    }
}

impl Connection {
    async fn open(
        centres: Arc<ContactCentres>,
        params: Params<'_>,
        handshake: &Handshake,
        client: &ClientInfo,
        lang: Lang,
    ) -> Result<(Self, Value), AppError> {
        centres.ready().await?;
        let (page, tokenises_numbers) =
            (params.required("page", MAX_ID_BYTES)?, params.flag("encryptNumber")?);
        if page.len() < 8
            || !page.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"_-".contains(&byte))
        {
            return Err(AppError::field(
                error_code::BAD_PARAMETER,
                "page",
                "expected 8 to 64 letters, digits, underscores or hyphens",
            ));
        }
        let resume = params
            .text("stream", MAX_ID_BYTES)?
            .zip(params.text("after", MAX_ID_BYTES)?.and_then(|after| after.parse().ok()));
        handshake.check_origin(
            &centres.app,
            params.text("appSid", MAX_ID_BYTES)?.unwrap_or_default().trim(),
        )?;
        let is_watched = |session: &AgentSession| centres.watches_session(session);
        let session = session::authenticate(&centres.app, params, client, is_watched).await?;
        let records = params.flag("records")?.then(|| VisibleNumbers::for_page(tokenises_numbers));
        let (subscription, view) = centres.connect(&session.agent, &page, resume)?;
        centres.with_agent_stream(&session.agent, |stream| {
            stream.set_records(subscription.id, records)
        });
        let connection = Self { centres, session, subscription, page, tokenises_numbers, lang };
        let data = connection.auth_reply_data(&view, &handshake.base_url);
        Ok((connection, data))
    }

    fn auth_reply_data(&self, view: &AgentView, base_url: &str) -> Value {
        let (app, agent @ AgentRef { account, application, number }) =
            (&self.centres.app, &self.session.agent);
        let (snapshot, now) = (&self.subscription.snapshot, app.clock().now());
        // Wrap-up continues while a direct call rings.
        let wrap_up_until = snapshot
            .wrap_up_until
            .filter(|_| matches!(view.activity, Activity::WrapUp | Activity::Ringing));
        let is_wrapping_up = view.activity == Activity::WrapUp || wrap_up_until.is_some();
        let status_ms = now.ms_since(snapshot.status_since.unwrap_or(view.since));
        let (work_status, pause_cause) =
            match view.sign_in.as_ref().map(|sign_in| sign_in.pause.as_deref()) {
                None => ("0", ""),
                Some(_) if is_wrapping_up => ("2", "wrapup"),
                Some(Some(cause)) => ("2", cause),
                Some(None) => ("1", ""),
            };
        let mut data = self.with_credentials(json!({
            "phoneType": view.sign_in.as_ref().map_or(view.agent.phone, |sign_in| sign_in.phone).code(),
            "workStatus": work_status,
            "pauseCause": pause_cause,
            "statusSeconds": (status_ms.max(0) / 1_000).to_string(),
            "agentName": view.agent.name.as_deref().unwrap_or_default(),
            "pstnNumber": view.agent.pstn_number.as_ref().map_or("", |number| number.national()),
            "sipNumber": format!("{number}.{account}"),
            "wsAddr": format!("{base_url}/sip/{application}/{number}/{}", self.page),
            "isSupervisor": flag(agents::is_supervisor(app, agent)),
            "stream": self.subscription.stream,
            "seq": self.subscription.seq.to_string(),
            "isReplayed": flag(self.subscription.is_replayed),
        }));
        if let Some(account) = app.config().account(account) {
            let queues =
                account.routing.queues.values().map(|queue| ("queue", &queue.name, &queue.title));
            let flows =
                account.routing.flows.values().map(|flow| ("flow", &flow.name, &flow.title));
            let destinations = queues.chain(flows).map(|(kind, name, title)| {
                json!({ "kind": kind, "name": name, "title": title.as_deref().unwrap_or(name) })
            });
            data["destinations"] = json!(destinations.collect::<Value>().to_string());
            let reasons = account.routing.offered_pause_reasons().into_iter();
            let reasons =
                reasons.map(|reason| json!({ "name": reason.name, "title": reason.title }));
            data["pauseReasons"] = json!(reasons.collect::<Value>().to_string());
        }
        if let Some(until) = wrap_up_until {
            let left_ms = until.ms_since(now).max(0).unsigned_abs();
            data["wrapUpSeconds"] = json!(left_ms.div_ceil(1_000).to_string());
            data["extendableSeconds"] = json!(view.wrap_up_extendable_s.to_string());
        }
        if let Some(event) = &snapshot.last_call {
            data["lastCall"] = json!(event.data(self.tokenises_numbers).to_string());
        }
        if let Some(note) = &snapshot.last_note {
            data["lastNote"] =
                json!(if self.tokenises_numbers { mask_numbers(note) } else { note.clone() });
        }
        if let Some(disposition) = &snapshot.last_disposition {
            data["lastDisposition"] = json!(disposition);
        }
        data
    }

    fn with_credentials(&self, mut data: Value) -> Value {
        let (app, agent) = (&self.centres.app, &self.session.agent);
        data["sipPwd"] = json!(self.centres.issue_sip_pwd(&self.session));
        data["iceServers"] = json!(agents::ice_servers(app, agent));
        data["resumeToken"] = json!(self.session.token(app));
        data
    }

    /// Serves the connection. Events wait while an operation runs, so that its reply is sent first.
    async fn run(&mut self, socket: &mut WebSocketStream) -> Option<()> {
        let mut heartbeat = tokio::time::interval_at(
            tokio::time::Instant::now() + HEARTBEAT_INTERVAL,
            HEARTBEAT_INTERVAL,
        );
        let (mut last_received_at, mut window_start, mut requests) =
            (Instant::now(), Instant::now(), 0);
        let mut pending_reads = JoinSet::new();
        loop {
            let message = tokio::select! {
                biased;
                event = self.subscription.events.recv() => {
                    let event = event?;
                    let (seq, name, data) = (event.seq, event.name, event.data(self.tokenises_numbers));
                    let frame = json!({ "type": "event", "seq": seq, "name": name, "data": data });
                    Message::Text(frame.to_string())
                }
                _ = heartbeat.tick() => Box::pin(self.heartbeat()).await?,
                Some(reply) = pending_reads.join_next() => reply.ok()?,
                received = receive(socket) => {
                    let (id, request) = received?;
                    last_received_at = Instant::now();
                    if window_start.elapsed().as_secs() > 0 {
                        (window_start, requests) = (last_received_at, 0);
                    }
                    requests += 1;
                    if Box::pin(self.is_revoked()).await {
                        return None;
                    }
                    let result = match check_rate(requests).and(request) {
                        Ok((op, params)) if !reads::NAMES.contains(&op.as_str()) => {
                            Box::pin(self.perform(&op, params)).await
                        }
                        Ok((op, params)) if pending_reads.len() < MAX_PENDING_READS => {
                            pending_reads.spawn(self.read(id, op, params));
                            continue;
                        }
                        Ok(_) => Err(AppError::new(error_code::OVERLOADED)),
                        Err(error) => Err(error),
                    };
                    reply(&id, result, self.lang)
                }
                () = tokio::time::sleep_until((last_received_at + IDLE_TIMEOUT).into()) => return None,
            };
            send(socket, message).await?;
        }
    }

    /// Returns `None` once the agent's credential is revoked.
    async fn heartbeat(&self) -> Option<Message> {
        let app = &self.centres.app;
        self.centres
            .with_agent_stream(&self.session.agent, |stream| stream.trim(app.clock().now()));
        (!self.is_revoked().await).then(|| Message::text(r#"{"type":"ping"}"#))
    }

    /// Treats a timeout as not revoked, so that an agent can control a call while the database
    /// hangs.
    async fn is_revoked(&self) -> bool {
        let checking = self.session.is_revoked(&self.centres.app);
        tokio::time::timeout(REVOCATION_CHECK_TIMEOUT, checking).await.unwrap_or(false)
    }

    fn read(
        &self,
        id: Value,
        op: String,
        params: Map<String, Value>,
    ) -> impl Future<Output = Message> + use<> {
        let reader = Reader {
            centres: Arc::clone(&self.centres),
            agent: self.session.agent.clone(),
            tokenises_numbers: self.tokenises_numbers,
        };
        let lang = self.lang;
        async move { reply(&id, Box::pin(reader.read(&op, Params(&params))).await, lang) }
    }

    async fn perform(&self, op: &str, params: Map<String, Value>) -> Result<Value, AppError> {
        let agent = &self.session.agent;
        match op {
            "ping" => Ok(self.with_credentials(json!({}))),
            "attach" => {
                let flag = |name| Params(&params).flag(name);
                self.centres.attach(agent, &self.page, flag("hasAudio")?, flag("isHidden")?);
                Ok(json!({}))
            }
            "microphone" => {
                let params = Params(&params);
                if params.text("isAvailable", 8)?.is_none() {
                    let problem = "expected 0 or 1";
                    return Err(AppError::field(error_code::BAD_PARAMETER, "isAvailable", problem));
                }
                self.centres.set_microphone(agent, &self.page, params.flag("isAvailable")?);
                Ok(json!({}))
            }
            _ => {
                let (action, actor) =
                    (Action::parse(op, Params(&params))?, format!("agent {}", agent.number));
                let conversation = agents::perform_operation(
                    &self.centres.app,
                    agent,
                    &actor,
                    Some(&self.page),
                    action,
                )
                .await?;
                Ok(conversation.map_or(json!({}), |id| json!({ "conversationSid": id })))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use yunling_fuzz::{Limits, Target};

    use super::*;

    #[test]
    fn any_frame_is_parsed_or_refused() {
        let target = Target {
            name: "cti_frames",
            cargo_args: "test -p yunling --bins cti",
            seeds: vec![br#"{"id":1,"op":"login","params":{"phoneType":3}}"#.to_vec()],
            dictionary: &["null", "[[", "{}", "1e400", "\\ud800"],
            max_len: 2 * MAX_REQUEST_BYTES,
            limits: Limits { cpu_ms: 500, fixed_bytes: 1 << 20, bytes_per_byte: 512 },
        };
        target.run(|input| {
            let (id, request) = parse(input);
            assert!(id.is_number() || (id.is_null() && request.is_err()));
            request.map(|(_, params)| params.len()).map_err(|error| error.code.number)
        });
    }
}
