//! A rig with scripted phones. Click-to-call requests are stored as the API stores them.

use std::collections::HashSet;
use std::sync::Arc;

use parking_lot::Mutex;
use serde_json::{Value, json};
use yunling_app::ports;
use yunling_app::ports::{ConversationState, Conversations};
use yunling_app::requests::click_to_call_spec::{AddCallSpec, ClickToCallSpec, PromptNames};
use yunling_app::requests::policy_check::PartySpec;
use yunling_domain::conversation::{RecordMode, Ringback};
use yunling_domain::{AccountId, ApplicationId, CallId, ConversationId, IdKind, Number, RequestId};
use yunling_store::attempts::{DialPriority, NewAttempt};
use yunling_store::cdrs::calls;
use yunling_store::cdrs::calls::{CallFilter, Cdr};
use yunling_store::conversations::conversation_ends;
use yunling_store::conversations::conversation_ends::ConversationEnd;
use yunling_store::deliveries::{self, DeliveryFilter};
use yunling_store::requests::NewRequest;
use yunling_store::{PageRequest, RequestKind, WritePriority, attempts, requests};
use yunling_switch_contract::{
    Command, EventKind, LegId, MediaStats, OrphanOutcome, Play, PlayEnd, Termination,
    TerminationKind,
};

use super::rig::{self, ACCOUNT, APPLICATION, Limits, Rig, Script};

pub(super) const CALLER: &str = "13800100001";
pub(super) const CALLEE: &str = "13800100002";
pub(super) const THIRD: &str = "13800100003";
const CALLER_ID: &str = "01080001001";
const PAGE: PageRequest = PageRequest { after: None, limit: 100 };

/// Builds one party of a click-to-call.
pub(super) fn party_spec(number: &str) -> PartySpec {
    let stored = |text: &str| Number::parse_dialable(text).expect("a number").stored();
    PartySpec {
        number: stored(number),
        number_as_entered: number.to_owned(),
        caller_id: stored(CALLER_ID),
    }
}

/// A click-to-call with default options.
pub(super) fn default_spec() -> ClickToCallSpec {
    ClickToCallSpec {
        caller: party_spec(CALLER),
        callee: party_spec(CALLEE),
        voices: PromptNames::default(),
        ringback: Ringback::PassThrough,
        record: RecordMode::Off,
        max_duration_s: None,
        last_minute_voice: None,
        masked: false,
        subject: None,
        created_by: None,
    }
}

/// An `addCall` with default options.
pub(super) fn third_party_spec() -> AddCallSpec {
    AddCallSpec {
        callee: party_spec(THIRD),
        voices: PromptNames::default(),
        ringback: Ringback::PassThrough,
        record: RecordMode::Off,
        timeout_s: 120,
    }
}

/// A node with scripted phones.
pub(super) struct Exchange {
    pub(super) rig: Rig,
    answered: Arc<Mutex<HashSet<LegId>>>,
}

/// The IDs of a click-to-call.
pub(super) struct ClickToCallIds {
    pub(super) conversation: ConversationId,
    pub(super) request: RequestId,
    pub(super) call: CallId,
}

/// The callbacks of an ended conversation.
pub(super) struct Callbacks {
    /// `number status cause` of each status callback, in the order of `seq`.
    pub(super) statuses: Vec<String>,
    pub(super) cdrs: Vec<Value>,
    /// The bodies of the status callbacks.
    pub(super) bodies: Vec<Value>,
}

impl Exchange {
    pub(super) async fn open() -> Self {
        Self::open_with(rig::temp_dir(), Limits::default(), |_| None).await
    }

    /// Opens a node whose engine consults `overrides` before its default responses.
    pub(super) async fn open_with(
        dir: Arc<tempfile::TempDir>,
        limits: Limits,
        overrides: impl Fn(&Command) -> Option<Vec<EventKind>> + Send + Sync + 'static,
    ) -> Self {
        let answered = Arc::<Mutex<HashSet<LegId>>>::default();
        let answered_legs = Arc::clone(&answered);
        let script = Script::new(move |command| {
            if let Some(events) = overrides(command) {
                return events;
            }
            match command {
                Command::HangUp { leg, .. } if answered_legs.lock().contains(leg) => {
                    vec![rig::ended(TerminationKind::LocalBye)]
                }
                Command::HangUp { .. } => vec![ended(TerminationKind::Cancelled, Some(487))],
                Command::StopRecording { recording, .. } => vec![EventKind::Recorded {
                    recording: *recording,
                    duration_ms: 3_000,
                    size_bytes: 96_044,
                    lost_ms: 0,
                    failure: None,
                }],
                Command::EndOrphan { .. } => vec![EventKind::OrphanEnded {
                    outcome: OrphanOutcome::Ended(rig::termination(TerminationKind::LocalBye)),
                }],
                Command::Resume(_) => {
                    answered_legs.lock().insert(command.leg().clone());
                    vec![rig::answered()]
                }
                Command::Dial(_)
                | Command::Abandon { .. }
                | Command::Play(_)
                | Command::StopPlay { .. }
                | Command::SetAudioSources { .. }
                | Command::Record(_)
                | Command::Acknowledge { .. }
                | Command::Accept(_)
                | Command::Ring { .. }
                | Command::Answer { .. }
                | Command::DialPhone(_)
                | Command::Reconnect { .. }
                | Command::SendDtmf { .. }
                | Command::TransferResult { .. }
                | Command::Identify { .. }
                | Command::Tap { .. }
                | Command::TapEarlyMedia { .. }
                | Command::AwaitDtmf { .. } => Vec::new(),
            }
        });
        Self { rig: Rig::open(script, dir, &limits).await, answered }
    }

    pub(super) fn account() -> AccountId {
        AccountId::new(ACCOUNT)
    }

    pub(super) fn conversations(&self) -> &dyn Conversations {
        self.rig.app.conversations().expect("the rig has the calls role")
    }

    /// Command and reply pass through JSON, as they would between nodes.
    async fn command(
        &self,
        account: &AccountId,
        id: &ConversationId,
        command: ports::Command,
    ) -> Result<ports::Reply, ports::CommandError> {
        let command = serde_json::from_value(json!(command)).expect("a command");
        let reply = self.conversations().send(account, id, command).await;
        serde_json::from_value(json!(reply)).expect("a reply")
    }

    pub(super) async fn cancel(&self, account: &AccountId, id: &ConversationId) {
        self.command(account, id, ports::Command::Cancel).await.expect("a cancel never fails");
    }

    pub(super) async fn add_party(
        &self,
        account: &AccountId,
        id: &ConversationId,
        spec: AddCallSpec,
    ) -> Result<CallId, ports::CommandError> {
        let reply = self.command(account, id, ports::Command::AddParty(Box::new(spec))).await?;
        Ok(reply.call.expect("the new leg"))
    }

    /// Reserves a channel and stores a click-to-call, as the API does.
    pub(super) async fn start_click_to_call(&self, spec: &ClickToCallSpec) -> ClickToCallIds {
        let click = self.new_ids();
        let application = ApplicationId::new(APPLICATION);
        self.conversations()
            .reserve(&Self::account(), &application, &click.conversation, &spec.caller)
            .expect("a line is free");
        self.store(&click, spec).await;
        click
    }

    pub(super) fn new_ids(&self) -> ClickToCallIds {
        let ids = self.rig.app.ids();
        ClickToCallIds {
            conversation: ConversationId::new(ids.generate(IdKind::Conversation)),
            request: RequestId::new(ids.generate(IdKind::Request)),
            call: CallId::new(ids.generate(IdKind::Call)),
        }
    }

    pub(super) async fn store(&self, click: &ClickToCallIds, spec: &ClickToCallSpec) {
        self.store_with(click, spec, false).await;
    }

    /// Stores a click-to-call. If `cancelled`, marks it in the same transaction, before it can be
    /// claimed.
    pub(super) async fn store_with(
        &self,
        click: &ClickToCallIds,
        spec: &ClickToCallSpec,
        cancelled: bool,
    ) {
        let now = self.rig.app.clock().now();
        let request = NewRequest {
            id: click.request.clone(),
            account: Self::account(),
            application: ApplicationId::new(APPLICATION),
            kind: RequestKind::ClickToCall,
            spec: serde_json::to_value(spec).expect("the value serialises to JSON"),
            to_raw: spec.callee.number_as_entered.clone(),
            userdata: Some("ud".to_owned()),
            urls: json!({}),
            from_number: None,
            api_version: "20210801".to_owned(),
            created_at: now,
        };
        let attempt = NewAttempt {
            call_id: click.call.clone(),
            conversation_id: click.conversation.clone(),
            request_id: click.request.clone(),
            account: Self::account(),
            application: ApplicationId::new(APPLICATION),
            priority: DialPriority::Interactive,
            to_number: spec.caller.number.clone(),
            to_as_entered: spec.caller.number_as_entered.clone(),
            from_number: Some(spec.caller.caller_id.clone()),
            due_at: now,
            deadline_at: now.plus_ms(30_000),
            rule: None,
            created_at: now,
            info: None,
        };
        let writer = self.rig.app.store().writer();
        let stored = writer.write(WritePriority::Live, move |tx| {
            Box::pin(async move {
                requests::insert(tx, &request).await?;
                attempts::insert(tx, std::slice::from_ref(&attempt)).await?;
                if cancelled {
                    let NewAttempt { account, request_id, conversation_id, .. } = &attempt;
                    attempts::mark_cancelled(tx, account, request_id, conversation_id, now).await?;
                }
                Ok::<_, yunling_store::StoreError>(())
            })
        });
        stored.await.expect("the click-to-call is stored");
        self.rig.app.wake().dispatcher();
    }

    /// Waits for a call to `number` and returns the latest one's leg.
    pub(super) async fn leg(&self, number: &str) -> LegId {
        let find = |commands: &[Command]| {
            commands.iter().rev().find_map(|command| match command {
                Command::Dial(dial) if dial.to == number => Some(dial.leg.clone()),
                _ => None,
            })
        };
        self.rig.script.wait_for(&format!("a call to {number}"), find).await
    }

    /// Makes the phone at `number` perform `action`, such as `rings` or `rejects 486`.
    pub(super) async fn simulate(&self, number: &str, action: &str) {
        let leg = self.leg(number).await;
        let tokens: Vec<&str> = action.split(' ').collect();
        let kind = match tokens.as_slice() {
            ["rings"] => EventKind::Ringing { code: 180, early_media: false },
            ["rings-early"] => EventKind::Ringing { code: 183, early_media: true },
            ["audio"] => EventKind::EarlyAudio,
            ["answers"] => {
                self.answered.lock().insert(leg.clone());
                rig::answered()
            }
            ["leaves"] => rig::ended(TerminationKind::RemoteBye),
            ["lost"] => EventKind::MediaLost { silent_ms: 30_000 },
            ["no_reply"] => ended(TerminationKind::NoReply, None),
            ["rejects", code] => ended(TerminationKind::Rejected, code.parse().ok()),
            ["heard"] => {
                let play = self.last_play(&leg).await;
                EventKind::PlayFinished { play: play.play, end: PlayEnd::Completed }
            }
            other => panic!("unknown: {other:?}"),
        };
        self.rig.script.emit(&leg, kind);
    }

    /// Waits for a play on `leg` and returns the latest.
    pub(super) async fn last_play(&self, leg: &LegId) -> Play {
        let find = |commands: &[Command]| {
            commands.iter().rev().find_map(|command| match command {
                Command::Play(play) if play.leg == *leg => Some((**play).clone()),
                _ => None,
            })
        };
        self.rig.script.wait_for(&format!("playback to {leg}"), find).await
    }

    /// Waits until `number` hears exactly `sources`.
    pub(super) async fn wait_for_audio_sources(&self, number: &str, sources: &[&str]) {
        let leg = self.leg(number).await;
        let mut expected = Vec::new();
        for other in sources {
            expected.push(self.leg(other).await);
        }
        let find = |commands: &[Command]| {
            let last = commands.iter().rev().find_map(|command| match command {
                Command::SetAudioSources { leg: listener, sources: others } if *listener == leg => {
                    Some(others.clone())
                }
                _ => None,
            });
            (last.unwrap_or_default() == expected).then_some(())
        };
        self.rig.script.wait_for(&format!("{number} hears {sources:?}"), find).await;
    }

    /// Waits for the conversation to end and returns its stored end.
    pub(super) async fn wait_for_end(&self, click: &ClickToCallIds) -> ConversationEnd {
        let reader = self.rig.app.store().reader();
        self.rig
            .until("a conversation's record", async || {
                conversation_ends::get(reader, &Self::account(), &click.conversation)
                    .await
                    .expect("a read")
            })
            .await
    }

    /// Waits until a live conversation's state satisfies `wanted`.
    pub(super) async fn wait_for_state(
        &self,
        click: &ClickToCallIds,
        wanted: impl Fn(&ConversationState) -> bool,
    ) -> ConversationState {
        self.rig
            .until("the live conversation's state", async || {
                self.conversations().state(&Self::account(), &click.conversation).filter(&wanted)
            })
            .await
    }

    /// Returns the conversation's CDRs in call order.
    pub(super) async fn records(&self, click: &ClickToCallIds) -> Vec<Cdr> {
        let filter =
            CallFilter { request_id: Some(click.request.clone()), ..CallFilter::default() };
        let account = Self::account();
        let page = calls::list(self.rig.app.store().reader(), &account, &filter, &PAGE);
        let mut rows = page.await.expect("a read").rows;
        rows.sort_by(|a, b| {
            (a.started_at, a.call_id.as_str()).cmp(&(b.started_at, b.call_id.as_str()))
        });
        rows
    }

    /// Returns the conversation's queued callbacks.
    pub(super) async fn callbacks(&self, click: &ClickToCallIds) -> Callbacks {
        let filter = DeliveryFilter {
            conversation_id: Some(click.conversation.clone()),
            ..DeliveryFilter::default()
        };
        let account = Self::account();
        let page = deliveries::list(self.rig.app.store().reader(), &account, &filter, &PAGE);
        let mut rows = page.await.expect("a read").rows;
        rows.sort_by_key(|row| row.event.seq);
        let body = |row: &deliveries::Delivery| -> Value {
            serde_json::from_str(&row.event.body).expect("callbacks are JSON")
        };
        let text = |value: &Value| value.as_str().unwrap_or("not a string").to_owned();
        let mut callbacks =
            Callbacks { statuses: Vec::new(), cdrs: Vec::new(), bodies: Vec::new() };
        for row in &rows {
            let body = body(row);
            match row.event.kind.as_str() {
                "click.status" => {
                    let tokens = [text(&body["to"]), text(&body["callStatus"])];
                    let cause = text(&body["callCause"]);
                    callbacks
                        .statuses
                        .push(format!("{} {cause}", tokens.join(" ")).trim().to_owned());
                    callbacks.bodies.push(body);
                }
                "click.cdr" => callbacks.cdrs.push(body),
                other => panic!("unexpected callback kind {other}"),
            }
        }
        callbacks
    }
}

/// Builds an `Ended` event.
pub(super) fn ended(kind: TerminationKind, sip_code: Option<u16>) -> EventKind {
    let termination = Termination { sip_code, ..Termination::new(kind) };
    EventKind::Ended { termination, stats: MediaStats::default() }
}

/// Asserts that there is exactly one CDR callback and returns it.
pub(super) fn single_cdr<'a>(cdrs: &'a [Value], name: &str) -> &'a Value {
    let [cdr] = cdrs else { panic!("{name}: one CDR callback, not {cdrs:?}") };
    cdr
}
