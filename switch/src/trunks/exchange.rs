//! Sends one request to a trunk and awaits its final response. Drives the client transaction,
//! answers challenges and fails over to the next server.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::time::sleep_until;
use tokio_util::sync::CancellationToken;
use yunling_switch_contract::{Credentials, Peer};

use super::TrunkContext;
use super::outcome::{Outcome, TrunkResponse};
use super::requests::{Request, RequestIds};
use crate::engine::{Envelope, Inbox, Registry, TraceGuard, report_foreign_challenge};
use crate::random;
use crate::sip::authorizer::{AuthTries, Authorizer};
use crate::sip::stack::{ConnectedServer, StartLine};
use crate::sip::transaction::{ClientTransaction, TimerAction};

/// The maximum number of a trunk's servers to try for one request.
const MAX_SERVERS: usize = 3;

/// A series of requests to one trunk, with the same Call-ID and tag and an increasing CSeq (RFC
/// 3261 §10.2.4).
pub(super) struct RequestSeries {
    inbox: Inbox,
    call_id: String,
    tag: String,
    branch_prefix: String,
    /// Orders servers of equal priority. It is constant, so that a registration is refreshed at the
    /// same server.
    srv_seed: u64,
    cseq: u32,
    authorizer: Authorizer,
    /// Traces the series' messages until it is dropped.
    _trace: Option<TraceGuard>,
}

pub(super) struct ExchangeResult {
    pub outcome: Outcome,
    /// The time from the last new request to its response.
    pub round_trip: Duration,
    /// Cancelled when the request's connection is lost. `None` if it used none.
    pub lost_token: Option<CancellationToken>,
}

impl RequestSeries {
    /// Starts a series to the named trunk. `credentials` are used for challenges.
    pub(super) fn new(
        context: &TrunkContext,
        trunk: &Arc<str>,
        credentials: Option<Credentials>,
    ) -> Self {
        let call_id = hex::encode(random::bytes::<16>());
        Self {
            inbox: Registry::open_inbox(&context.registry, &call_id),
            _trace: context.tracer.follow_trunk(&call_id, trunk),
            call_id,
            tag: hex::encode(random::bytes::<8>()),
            branch_prefix: hex::encode(random::bytes::<8>()),
            srv_seed: random_u64(),
            cseq: 0,
            authorizer: Authorizer::new(
                credentials,
                Arc::default(),
                hex::encode(random::bytes::<8>()),
            ),
        }
    }

    /// Sends a request and awaits its final response, for up to `max_wait` per server. An
    /// unresponsive or unavailable server is marked as failed, and the next one is tried at once
    /// (RFC 3263 §4.3). If a server only closes the connection, as many do after a challenge, the
    /// request is retried once over a new one, with credentials.
    pub(super) async fn send(
        &mut self,
        context: &TrunkContext,
        peer: &Peer,
        request: &Request,
        max_wait: Duration,
    ) -> ExchangeResult {
        let (mut servers_tried, mut has_reconnected, mut tries) = (0, false, AuthTries::default());
        loop {
            let server = match context.stack.connect_trunk(peer, self.srv_seed).await {
                Ok(server) => server,
                Err(error) => {
                    let outcome = Outcome::Unreachable(error.to_string());
                    return ExchangeResult {
                        outcome,
                        round_trip: Duration::ZERO,
                        lost_token: None,
                    };
                }
            };
            self.authorizer.set_servers(Arc::clone(&server.servers));
            let exchange = self.send_to_server(context, &server, request, &mut tries, max_wait);
            let (outcome, round_trip) = exchange.await;
            if outcome == Outcome::ConnectionLost && !std::mem::replace(&mut has_reconnected, true)
            {
                continue;
            }
            servers_tried += 1;
            if outcome.should_fail_over() {
                context.stack.mark_failed(&server.target);
                if servers_tried < MAX_SERVERS
                    && context.stack.has_healthy_server(peer, self.srv_seed).await
                {
                    tries = AuthTries::default();
                    continue;
                }
            }
            return ExchangeResult { outcome, round_trip, lost_token: server.lost_token };
        }
    }

    /// Sends the request to one server, and retries with credentials if it is challenged.
    async fn send_to_server(
        &mut self,
        context: &TrunkContext,
        server: &ConnectedServer,
        request: &Request,
        tries: &mut AuthTries,
        max_wait: Duration,
    ) -> (Outcome, Duration) {
        let ConnectedServer { target, local_endpoint, lost_token, servers: _ } = server;
        let is_lost = || lost_token.as_ref().is_some_and(CancellationToken::is_cancelled);
        loop {
            if is_lost() {
                return (Outcome::ConnectionLost, Duration::ZERO);
            }
            self.cseq += 1;
            let branch = format!("z9hG4bK{}{}", self.branch_prefix, self.cseq);
            let ids = RequestIds {
                call_id: &self.call_id,
                tag: &self.tag,
                branch: &branch,
                cseq: self.cseq,
            };
            let authorization = self.authorizer.headers(request.method.as_str(), &request.uri);
            let bytes = request.to_bytes(local_endpoint, ids, &authorization);
            let sent_at = Instant::now();
            if let Err(error) = context.stack.send(&bytes, *target).await {
                let outcome = match is_lost() {
                    true => Outcome::ConnectionLost,
                    false => Outcome::Unreachable(error.to_string()),
                };
                return (outcome, sent_at.elapsed());
            }
            let mut transaction = ClientTransaction::non_invite(
                bytes,
                target.is_reliable(),
                &context.timers,
                sent_at,
            );
            let received = loop {
                let timeout_at = sent_at + max_wait;
                let wake_at = transaction.deadline().map_or(timeout_at, |at| at.min(timeout_at));
                tokio::select! {
                    biased;
                    Some(received) = self.inbox.recv() => {
                        match self.classify(&received, &branch) {
                            ResponseKind::Final => break received,
                            ResponseKind::Provisional => transaction.on_provisional(&context.timers),
                            ResponseKind::Ignored => {}
                        }
                    }
                    () = connection_lost(lost_token.as_ref()) => {
                        return (Outcome::ConnectionLost, sent_at.elapsed());
                    }
                    () = sleep_until(wake_at.into()) => {
                        let now = Instant::now();
                        match transaction.on_timer(&context.timers, now) {
                            TimerAction::Retransmit => {
                                // A retransmission that fails is treated as a lost one.
                                let bytes = transaction.request();
                                let _sent = context.stack.send(bytes, *target).await;
                            }
                            TimerAction::Wait if now < timeout_at => {}
                            TimerAction::Wait | TimerAction::TimedOut => {
                                return (Outcome::TimedOut, sent_at.elapsed());
                            }
                        }
                    }
                }
            };
            let round_trip = sent_at.elapsed();
            let response = TrunkResponse::parse(&received.0, &request.contact(local_endpoint));
            if !matches!(response.code, 401 | 407) || !self.authorizer.has_password() {
                return (Outcome::Responded(response), round_trip);
            }
            if let Err(error) = self.authorizer.on_challenge(tries, &received.0, response.code) {
                let text = error.to_string();
                return (Outcome::AuthFailed { sip_code: response.code, text }, round_trip);
            }
        }
    }

    /// Classifies a message for the request with this branch.
    fn classify(&self, received: &Envelope, branch: &str) -> ResponseKind {
        let (message, from) = (&received.0, &received.1);
        let StartLine::Response { status, .. } = message.start_line() else {
            return ResponseKind::Ignored;
        };
        if message.branch() != Some(branch) || message.cseq() != self.cseq {
            return ResponseKind::Ignored;
        }
        match *status {
            ..200 => ResponseKind::Provisional,
            status if self.authorizer.is_foreign_challenge(status, *from) => {
                report_foreign_challenge(from.address);
                ResponseKind::Ignored
            }
            _ => ResponseKind::Final,
        }
    }
}

enum ResponseKind {
    Ignored,
    Provisional,
    Final,
}

/// Completes when a connection is lost.
pub(super) async fn connection_lost(lost_token: Option<&CancellationToken>) {
    match lost_token {
        Some(lost_token) => lost_token.cancelled().await,
        None => std::future::pending().await,
    }
}

pub(super) fn random_u64() -> u64 {
    u64::from_ne_bytes(random::bytes())
}
