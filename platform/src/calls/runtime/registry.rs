//! The API's access to this node's conversations: the running ones, and the reservations and
//! cancellations of those that have not started.

use std::collections::HashMap;
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use tokio::sync::{mpsc, oneshot};
use tokio_util::sync::CancellationToken;
use yunling_app::ports::{
    AgentRef, Busy, Command, CommandError, ConversationPhase, ConversationState, Conversations,
    Reply, ReplyFuture,
};
use yunling_app::requests::click_to_call_spec::AddCallSpec;
use yunling_app::requests::policy_check::PartySpec;
use yunling_domain::announcement::AnnouncementClass;
use yunling_domain::centre::operation::Refused;
use yunling_domain::conversation::centre::Message;
use yunling_domain::conversation::{AddRefusal, Party};
use yunling_domain::records::note::{CallNotes, NoteEdit};
use yunling_domain::{AccountId, ApplicationId, CallId, ConversationId};
use yunling_store::attempts::{DialPriority, NewAttempt};

use super::event_log::EventLog;
use super::streams::StreamMessage;
use crate::calls::dispatch::admission::{Blocked, Permit, WaitsFor};
use crate::calls::dispatch::call_admission::{
    AdmissionResult, CallAdmission, DialGrant, DialRequest,
};

/// How long a channel stays reserved. Even a busy database claims the row sooner.
const RESERVATION_TTL: Duration = Duration::from_secs(10);
/// How long a cancellation is remembered. It exceeds the time that a click-to-call row may wait.
const CANCEL_TTL: Duration = Duration::from_secs(120);
/// Beyond this many, the oldest remembered cancellation is dropped.
const MAX_CANCELS: usize = 4_096;
/// Commands queued per conversation. More are refused.
const MAX_COMMANDS: usize = 8;
/// Queue slots reserved for the ACD and the customer's back end, whose messages must not be lost.
const RESERVED_SLOTS: usize = 56;

pub(crate) struct ConversationRegistry {
    call_admission: CallAdmission,
    /// One lock for both maps, so that a cancellation cannot fall between them.
    entries: Mutex<Entries>,
}

#[derive(Default)]
struct Entries {
    live: HashMap<ConversationId, Arc<LiveConversation>>,
    pending: HashMap<ConversationId, Pending>,
}

/// A conversation that has not started.
struct Pending {
    account: AccountId,
    since: Instant,
    permit: Option<Permit>,
    is_cancelled: bool,
}

/// A running conversation, as seen from outside its task.
pub(super) struct LiveConversation {
    account: AccountId,
    commands: mpsc::Sender<Box<TaskMessage>>,
    /// Not queued with the other commands, so that it always gets through.
    pub(super) cancel: CancellationToken,
    /// Cancelled once its status callbacks are stored.
    pub(super) statuses_written: OnceLock<CancellationToken>,
    /// The conversation's state, without its events, which are in `log`.
    pub(super) view: Mutex<ConversationState>,
    pub(super) log: EventLog,
    /// Whether the ACD must be notified when the conversation ends.
    pub(super) uses_acd: std::sync::atomic::AtomicBool,
    /// For the CDR callback, which must not depend on the journal having stored them.
    pub(super) notes: Mutex<CallNotes>,
}

/// A third party that has passed the outbound policy and the limits.
pub(super) struct AddParty {
    pub(super) spec: AddCallSpec,
    pub(super) grant: Box<DialGrant>,
    pub(super) reply: oneshot::Sender<Result<CallId, AddRefusal>>,
}

/// The resources handed to a conversation's task when it starts.
pub(crate) struct Registration {
    pub(super) live: Arc<LiveConversation>,
    pub(super) commands: mpsc::Receiver<Box<TaskMessage>>,
    /// The channel that was reserved for its first leg.
    pub(crate) permit: Option<Permit>,
}

/// A message to a conversation's task.
pub(super) enum TaskMessage {
    AddParty(Box<AddParty>),
    Stream(StreamMessage),
    /// A ringing leg's announcement is certain.
    Announcement(Party, AnnouncementClass),
    Centre(Message, Option<Box<super::Invite>>, Option<oneshot::Sender<Result<(), Refused>>>),
}

impl LiveConversation {
    fn try_command(&self, task_message: TaskMessage) -> bool {
        self.commands.capacity() > RESERVED_SLOTS
            && self.commands.try_send(Box::new(task_message)).is_ok()
    }

    /// Waits for queue space, because a stream's end must not be lost.
    pub(super) async fn send_stream_message(&self, task_message: StreamMessage) {
        let _ = self.commands.send(Box::new(TaskMessage::Stream(task_message))).await;
    }

    pub(super) fn report_announcement(&self, party: Party, class: AnnouncementClass) {
        // If the queue is full, the leg rings on and gets its class when it ends.
        self.try_command(TaskMessage::Announcement(party, class));
    }

    pub(super) fn notify(&self, message: Message) {
        // A conversation that has ended releases its agents anyway.
        let _ = self.commands.try_send(Box::new(TaskMessage::Centre(message, None, None)));
    }
}

impl ConversationRegistry {
    pub(crate) fn new(call_admission: CallAdmission) -> Self {
        Self { call_admission, entries: Mutex::default() }
    }

    /// Registers a row's conversation as running.
    pub(crate) fn register(&self, row: &NewAttempt, log: &EventLog) -> Registration {
        let (sender, commands) = mpsc::channel(MAX_COMMANDS + RESERVED_SLOTS);
        let live = Arc::new(LiveConversation {
            account: row.account.clone(),
            commands: sender,
            cancel: CancellationToken::new(),
            statuses_written: OnceLock::new(),
            view: Mutex::new(ConversationState {
                conversation: row.conversation_id.clone(),
                request: row.request_id.clone(),
                application: row.application.clone(),
                started_at: row.created_at,
                phase: ConversationPhase::Caller,
                masked: false,
                legs: Vec::new(),
                events: Vec::new(),
            }),
            log: log.clone(),
            uses_acd: row.info.is_some().into(),
            notes: Mutex::default(),
        });
        let mut entries = self.entries.lock();
        entries.live.insert(row.conversation_id.clone(), Arc::clone(&live));
        let pending = entries
            .pending
            .remove(&row.conversation_id)
            .filter(|entry| entry.account == row.account);
        if pending.as_ref().is_some_and(|pending| pending.is_cancelled) {
            live.cancel.cancel();
        }
        Registration { live, commands, permit: pending.and_then(|pending| pending.permit) }
    }

    /// Removes a finished task, unless its row was requeued and has started again.
    pub(super) fn unregister(&self, id: &ConversationId, ended: &Arc<LiveConversation>) {
        let live = &mut self.entries.lock().live;
        if live.get(id).is_some_and(|live| Arc::ptr_eq(live, ended)) {
            live.remove(id);
        }
    }

    /// Removes a conversation that will never start.
    pub(super) fn forget(&self, id: &ConversationId) {
        self.entries.lock().live.remove(id);
        self.release(id);
    }

    /// Removes a conversation whose row is requeued, but remembers a cancellation.
    pub(super) fn unregister_for_requeue(&self, id: &ConversationId, live: &LiveConversation) {
        let mut entries = self.entries.lock();
        entries.live.remove(id);
        if live.cancel.is_cancelled() {
            entries.cancel(&live.account, id);
        }
    }

    /// Drops the expired reservations and cancellations of conversations that never started.
    pub(crate) fn expire(&self) {
        // Dropped outside the lock: a permit wakes the dispatcher.
        let mut released = Vec::new();
        self.entries.lock().pending.retain(|_, pending| {
            let age = pending.since.elapsed();
            released.extend(pending.permit.take_if(|_| age >= RESERVATION_TTL));
            pending.permit.is_some() || (pending.is_cancelled && age < CANCEL_TTL)
        });
    }

    /// Undoes a registration whose row must wait a little longer.
    pub(crate) fn postpone(&self, id: &ConversationId, registration: &Registration) {
        self.unregister_for_requeue(id, &registration.live);
    }

    /// Counts an account's contact-centre calls that have not been bridged yet.
    pub(crate) fn unbridged_count(&self, account: &AccountId) -> usize {
        let is_unbridged = |live: &&Arc<LiveConversation>| {
            live.account == *account
                && live.uses_acd.load(std::sync::atomic::Ordering::Relaxed)
                && matches!(
                    live.view.lock().phase,
                    ConversationPhase::Caller | ConversationPhase::Callee
                )
        };
        self.entries.lock().live.values().filter(is_unbridged).count()
    }

    pub(crate) fn is_any_live(&self) -> bool {
        !self.entries.lock().live.is_empty()
    }

    fn get_live(&self, account: &AccountId, id: &ConversationId) -> Option<Arc<LiveConversation>> {
        self.entries.lock().live.get(id).filter(|live| live.account == *account).cloned()
    }

    async fn add_party(
        &self,
        live: &LiveConversation,
        spec: AddCallSpec,
    ) -> Result<CallId, CommandError> {
        let (application, phase) = {
            let view = live.view.lock();
            (view.application.clone(), view.phase)
        };
        // The state machine decides. Checking here too keeps a refusal from taking a channel.
        if let Some(refusal) = add_party_refusal(phase) {
            return Err(CommandError::Refused(refusal));
        }
        let grant =
            self.admit(&live.account, &application, &spec.callee).map_err(CommandError::Busy)?;
        let (reply, replied) = oneshot::channel();
        let sent =
            live.try_command(TaskMessage::AddParty(Box::new(AddParty { spec, grant, reply })));
        if !sent && !live.commands.is_closed() {
            return Err(CommandError::Refused(AddRefusal::AlreadyThree));
        }
        replied.await.unwrap_or(Err(AddRefusal::Ended)).map_err(CommandError::Refused)
    }

    async fn stream_command(
        &self,
        account: &AccountId,
        id: &ConversationId,
        task_message: impl FnOnce(super::streams::ReplySender) -> StreamMessage,
    ) -> Result<Reply, CommandError> {
        let (reply, replied) = oneshot::channel();
        self.get_live(account, id)
            .ok_or(CommandError::Unknown)?
            .try_command(TaskMessage::Stream(task_message(reply)));
        let result = replied.await.map_err(|_| CommandError::Unknown)?;
        result.map(|()| Reply::default()).map_err(CommandError::Stream)
    }

    fn admit(
        &self,
        account: &AccountId,
        application: &ApplicationId,
        party: &PartySpec,
    ) -> Result<Box<DialGrant>, Busy> {
        let config = self.call_admission.app.config();
        let request = DialRequest {
            account,
            application,
            priority: DialPriority::Interactive,
            to: &party.number,
            from: Some(&party.caller_id),
            reserved_permit: None,
        };
        match self.call_admission.admit(&config, request, self.call_admission.app.clock().now()) {
            AdmissionResult::Pass(grant) => Ok(grant),
            AdmissionResult::Wait(blocked) => Err(to_busy(blocked)),
            AdmissionResult::Refuse { code, .. } => Err(Busy::Refused { code }),
            AdmissionResult::Defer { rule, .. } => Err(Busy::Limit(rule.name().to_owned())),
        }
    }

    pub(crate) fn notify(&self, account: &AccountId, id: &ConversationId, message: Message) {
        if let Some(live) = self.get_live(account, id) {
            live.notify(message);
        }
    }

    /// Adds an agent's edit to the CDR callback, if the conversation is still running.
    pub(crate) fn edit_note(&self, agent: &AgentRef, id: &ConversationId, edit: &NoteEdit) {
        if let Some(live) = self.get_live(&agent.account, id) {
            live.notes.lock().entry(agent.number.to_string()).or_default().apply(edit);
        }
    }

    /// Sends an agent's command and waits for the result.
    pub(crate) async fn send_agent_command(
        &self,
        account: &AccountId,
        id: &ConversationId,
        message: Message,
        invite: Option<Box<super::Invite>>,
    ) -> Result<(), Refused> {
        let (reply, replied) = oneshot::channel();
        self.get_live(account, id).ok_or(Refused::NoCall)?.try_command(TaskMessage::Centre(
            message,
            invite,
            Some(reply),
        ));
        replied.await.unwrap_or(Err(Refused::CallState))
    }
}

/// Converts a blocked result to the API's error. A person who is on the phone does not wait at a
/// limit (docs/spec/RESOLUTIONS.md, at its limit).
fn to_busy(blocked: Blocked) -> Busy {
    match (blocked.waits_for, blocked.until) {
        (WaitsFor::Channel(_), Some(at)) => Busy::Paced(at),
        (WaitsFor::Channel(limit), None) => Busy::Limit(limit),
        (WaitsFor::Trunks, _) => Busy::TrunksDown,
    }
}

impl Entries {
    fn cancel(&mut self, account: &AccountId, id: &ConversationId) {
        if let Some(live) = self.live.get(id) {
            if live.account == *account {
                live.cancel.cancel();
            }
            return;
        }
        let cancels = self.pending.iter().filter(|(_, pending)| pending.is_cancelled);
        if cancels.clone().count() >= MAX_CANCELS
            && let Some(oldest) =
                cancels.min_by_key(|(_, entry)| entry.since).map(|(id, _)| id.clone())
        {
            self.pending.remove(&oldest);
        }
        let pending = self.pending.entry(id.clone()).or_insert_with(|| Pending::new(account, None));
        pending.is_cancelled |= pending.account == *account;
    }
}

impl Pending {
    fn new(account: &AccountId, permit: Option<Permit>) -> Self {
        Self { account: account.clone(), since: Instant::now(), permit, is_cancelled: false }
    }
}

impl Conversations for ConversationRegistry {
    fn reserve(
        &self,
        account: &AccountId,
        application: &ApplicationId,
        id: &ConversationId,
        caller: &PartySpec,
    ) -> Result<(), Busy> {
        self.expire();
        let permit = self.admit(account, application, caller)?.permit;
        self.entries.lock().pending.insert(id.clone(), Pending::new(account, Some(permit)));
        Ok(())
    }

    fn release(&self, id: &ConversationId) {
        let _dropped_outside_the_lock = self.entries.lock().pending.remove(id);
    }

    fn send<'a>(
        &'a self,
        account: &'a AccountId,
        id: &'a ConversationId,
        command: Command,
    ) -> ReplyFuture<'a> {
        Box::pin(async move {
            match command {
                Command::Cancel => {
                    self.entries.lock().cancel(account, id);
                    Ok(Reply::default())
                }
                Command::StartStream(request) => {
                    self.stream_command(account, id, |reply| StreamMessage::Start(request, reply))
                        .await
                }
                Command::StopStream(stream, handover) => {
                    let task_message = |reply| StreamMessage::Stop(stream, handover, reply);
                    self.stream_command(account, id, task_message).await
                }
                Command::AddParty(spec) => {
                    let live = self.get_live(account, id).ok_or(CommandError::Unknown)?;
                    Ok(Reply { call: Some(self.add_party(&live, *spec).await?) })
                }
            }
        })
    }

    fn state(
        &self,
        account: &AccountId,
        conversation: &ConversationId,
    ) -> Option<ConversationState> {
        let live = self.get_live(account, conversation)?;
        let state = live.view.lock().clone();
        Some(ConversationState { events: live.log.events(), ..state })
    }

    fn phase(
        &self,
        account: &AccountId,
        conversation: &ConversationId,
    ) -> Option<ConversationPhase> {
        self.get_live(account, conversation).map(|live| live.view.lock().phase)
    }
}

/// Returns the reason why no party can be added in this phase, if any.
fn add_party_refusal(phase: ConversationPhase) -> Option<AddRefusal> {
    match phase {
        ConversationPhase::Caller | ConversationPhase::Callee => Some(AddRefusal::NotBridged),
        ConversationPhase::Adding => Some(AddRefusal::AlreadyThree),
        ConversationPhase::Ending => Some(AddRefusal::Ended),
        ConversationPhase::Connected => None,
    }
}
