//! The ports through which use cases reach the outside world: time, IDs, randomness, wake-ups and
//! more. Tests supply fakes. Nothing else in this crate reads a clock or generates random numbers.

use std::collections::HashMap;
use std::path::Path;
use std::pin::Pin;

use serde::{Deserialize, Serialize};
use tokio::io::AsyncRead;
use tokio::sync::broadcast::Receiver;
use yunling_domain::centre::acd::{AgentView, QueueView};
use yunling_domain::centre::operation::{Action, Refused};
use yunling_domain::centre::{Destination, Name, ivr};
pub use yunling_domain::conversation::ConversationPhase;
use yunling_domain::conversation::{AddRefusal, CallStatus, LegOutcome, Party};
use yunling_domain::event::ConversationEvent;
use yunling_domain::stream::StreamSpec;
use yunling_domain::{
    AccountId, ApplicationId, CallId, ConversationId, ErrorCode, IdKind, Micros, RequestId,
};
use yunling_store::StoreError;
use yunling_store::accounts::audit::AuditEntry;
use yunling_store::centre::queue_calls::QueueCall;

use crate::AppError;
use crate::requests::click_to_call_spec::AddCallSpec;
use crate::requests::policy_check::PartySpec;
use crate::secrets::PlainSecret;

/// The only source of time.
pub trait Clock: Send + Sync + 'static {
    /// Returns the current UTC time.
    fn now(&self) -> Micros;
}

/// Generates IDs in the public API's format (docs/spec/RESOLUTIONS.md, "identifiers"). A stored
/// high-water mark prevents reuse.
pub trait Ids: Send + Sync + 'static {
    /// Generates a new ID of this kind.
    fn generate(&self, kind: IdKind) -> String;
}

/// A source of random bytes suitable for keys.
pub trait Random: Send + Sync + 'static {
    /// Fills the whole slice.
    fn fill(&self, bytes: &mut [u8]);
}

/// Reports each trunk's call count. Implemented by the component that enforces trunk limits.
pub trait TrunkLoads: Send + Sync + 'static {
    /// Returns the number of active calls on the trunk.
    fn calls(&self, trunk: &str) -> u32;
}

/// Wakes the tasks that act on rows, in this process or another. A wake-up carries no data and may
/// be lost or duplicated: the rows are authoritative, and both tasks also poll them.
pub trait Wake: Send + Sync + 'static {
    /// Signals that attempts may be due.
    fn dispatcher(&self);
    /// Signals that deliveries may be due.
    fn deliveries(&self);
}

/// Publishes the events of live conversations to subscribers (the terminal, server-sent events).
/// Never blocks: a slow subscriber loses events, but the stored event log does not.
pub trait Events: Send + Sync + 'static {
    fn publish(&self, conversation: &ConversationId, event: &ConversationEvent);

    /// Subscribes to future events. Returns `None` if subscribing is not supported.
    fn subscribe(&self) -> Option<Receiver<(ConversationId, ConversationEvent)>> {
        None
    }
}

/// The pending result of an object store operation.
pub type ObjectFuture<'a, T> = Pin<Box<dyn Future<Output = Result<T, ObjectError>> + Send + 'a>>;
pub type ByteStream = Pin<Box<dyn AsyncRead + Send>>;

/// A store of named files, such as an S3-compatible service.
pub trait ObjectStorage: Send + Sync + 'static {
    /// Uploads a file of `size` bytes, replacing any object with that key.
    fn put<'a>(&'a self, key: &'a str, file: &'a Path, size: u64) -> ObjectFuture<'a, ()>;

    /// Downloads an object, or an inclusive byte range of it.
    fn get<'a>(&'a self, key: &'a str, range: Option<(u64, u64)>) -> ObjectFuture<'a, ByteStream>;

    fn delete<'a>(&'a self, key: &'a str) -> ObjectFuture<'a, ()>;
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ObjectError {
    /// The bucket exists and has no such file, or the local file to upload is missing.
    #[error("file not found")]
    NotFound,
    /// The store is unreachable, rejects the request, or has no such bucket.
    #[error("{0}")]
    Unavailable(String),
}

/// The pending result of sending an email.
pub type SendMailFuture<'a> = Pin<Box<dyn Future<Output = Result<(), MailError>> + Send + 'a>>;

/// Submits emails to a mail server.
pub trait Mailer: Send + Sync + 'static {
    /// Tries once. The caller handles timeouts and retries.
    fn send<'a>(&'a self, email: &'a OutgoingEmail) -> SendMailFuture<'a>;
}

/// A plain-text email.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OutgoingEmail {
    /// Lets a mailbox detect duplicates. Only letters, digits and underscores.
    pub id: String,
    pub to: String,
    pub subject: String,
    /// The body. It is secret because it contains a link.
    pub text: PlainSecret,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum MailError {
    /// A permanent rejection.
    #[error("{0}")]
    Refused(String),
    /// The server is unreachable or temporarily unavailable.
    #[error("{0}")]
    Unavailable(String),
}

/// The pending audio file for a text.
pub type SynthesisFuture<'a> =
    Pin<Box<dyn Future<Output = Result<Vec<u8>, SynthesisError>> + Send + 'a>>;

/// A text-to-speech provider.
pub trait Synthesiser: Send + Sync + 'static {
    /// Tries once, within `speech.timeout_s`.
    fn synthesise<'a>(&'a self, text: &'a str, lang: yunling_domain::Lang) -> SynthesisFuture<'a>;
}

/// A provider's failure to synthesise. The details are for the operator.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SynthesisError {
    /// The provider permanently rejects this text.
    #[error("{0}")]
    Rejected(String),
    /// The request failed or timed out.
    #[error("{0}")]
    Unavailable(String),
    /// The provider is rate limiting, and may give a wait in milliseconds.
    #[error("{0}")]
    Throttled(String, Option<i64>),
}

/// The conversations that run on this node. Absent in a process without the `calls` role.
pub trait Conversations: Send + Sync + 'static {
    /// Reserves a channel for the caller of a click-to-call that is about to be stored. The
    /// conversation takes it over when it starts. If it does not start within a few seconds, the
    /// channel is released.
    ///
    /// # Errors
    /// [`Busy`]: nothing was reserved.
    fn reserve(
        &self,
        account: &AccountId,
        application: &ApplicationId,
        conversation: &ConversationId,
        caller: &PartySpec,
    ) -> Result<(), Busy>;

    /// Releases the reservation of a click-to-call that was not stored.
    fn release(&self, conversation: &ConversationId);

    /// Sends a command to a conversation of the account.
    fn send<'a>(
        &'a self,
        account: &'a AccountId,
        conversation: &'a ConversationId,
        command: Command,
    ) -> ReplyFuture<'a>;

    /// Returns the state of an account's conversation, if it is running on this node.
    fn state(
        &self,
        account: &AccountId,
        conversation: &ConversationId,
    ) -> Option<ConversationState>;

    /// Returns only the phase: [`Self::state`] without the event log.
    fn phase(
        &self,
        account: &AccountId,
        conversation: &ConversationId,
    ) -> Option<ConversationPhase>;
}

/// A command to a conversation. Commands and replies are serialisable, so that a node can forward them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Command {
    /// End the conversation in any state, even before it starts. Idempotent, and never fails.
    Cancel,
    /// Call a third party.
    AddParty(Box<AddCallSpec>),
    /// Connect a media stream. The reply waits for the connection.
    StartStream(Box<StreamRequest>),
    /// End a media stream, and route the caller of a two-way stream.
    StopStream(String, Box<ivr::Reply>),
}

/// An API request to start a media stream.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamRequest {
    pub id: String,
    /// The endpoint to connect to.
    pub spec: StreamSpec,
    /// The duration limit of a two-way stream.
    pub max_s: u32,
    /// The caller's destination if a two-way stream fails.
    pub otherwise: Option<Destination>,
}

/// Why a stream command was refused.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum StreamRefusal {
    /// The call is not answered, or is ending.
    NotAnswered,
    /// A two-way stream needs a contact-centre call.
    NotTwoWay,
    /// The conversation has reached its stream limit.
    TooMany,
    /// The conversation has no such stream.
    Unknown,
    /// The connection failed, for this reason.
    Failed(String),
}

/// The reply to a command that was accepted.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Reply {
    /// The leg that the command added, if any.
    pub call: Option<CallId>,
}

/// The pending reply to a command.
pub type ReplyFuture<'a> = Pin<Box<dyn Future<Output = Result<Reply, CommandError>> + Send + 'a>>;

/// Why a leg cannot be dialled now.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Busy {
    /// A limit is reached: `account`, or the trunk with this name.
    Limit(String),
    /// The account's or trunk's call rate is exceeded: retry at this time, which is milliseconds
    /// away. This is not a limit on concurrent calls.
    Paced(Micros),
    /// Every eligible trunk is down.
    TrunksDown,
    /// The outbound policy rejects the call.
    Refused { code: ErrorCode },
}

/// Why a command was refused.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CommandError {
    /// The account has no such conversation on this node.
    Unknown,
    /// The conversation cannot add a party now.
    Refused(AddRefusal),
    /// The party could be added, but cannot be dialled now.
    Busy(Busy),
    /// A stream command was refused.
    Stream(StreamRefusal),
}

/// A snapshot of a live conversation.
#[derive(Debug, Clone, PartialEq)]
pub struct ConversationState {
    pub conversation: ConversationId,
    /// The request that created the conversation.
    pub request: RequestId,
    pub application: ApplicationId,
    pub started_at: Micros,
    pub phase: ConversationPhase,
    /// Whether the called parties' numbers are masked.
    pub masked: bool,
    /// Current and past parties, ordered by `callSeq`.
    pub legs: Vec<LiveLeg>,
    /// The events so far.
    pub events: Vec<ConversationEvent>,
}

/// One party of a live conversation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LiveLeg {
    pub party: Party,
    pub call: CallId,
    /// The called number, in stored form.
    pub number: String,
    /// The caller ID presented to the party, in stored form.
    pub caller_id: String,
    /// The last reported status.
    pub status: CallStatus,
    /// When the leg was first dialled.
    pub started_at: Micros,
    /// When the first 18x arrived.
    pub ring_at: Option<Micros>,
    pub answered_at: Option<Micros>,
    pub ended_at: Option<Micros>,
    /// Set once the leg has ended.
    pub outcome: Option<LegOutcome>,
}

/// The result of an agent's operation: the new conversation, for `callOut`.
pub type OperationFuture<'a> =
    Pin<Box<dyn Future<Output = Result<Option<ConversationId>, AppError>> + Send + 'a>>;

/// The other party of an agent's call.
#[derive(Debug, Clone)]
pub struct CallCustomer {
    pub conversation: ConversationId,
    /// A phone number, or what was dialled in an internal call. Empty if withheld.
    pub number: String,
    pub is_masked: bool,
}

/// An agent who acts for an application.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AgentRef {
    pub account: AccountId,
    pub application: ApplicationId,
    /// The agent's number.
    pub number: Name,
}

/// A pending result that depends on the database or another node.
pub type PortFuture<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;

/// The other nodes of a cluster. Absent on SQLite.
pub trait Nodes: Send + Sync + 'static {
    /// Whether any other node is running.
    fn has_other_nodes(&self) -> bool;
    /// Forwards the current HTTP request to a node. Returns false if that is not possible.
    fn forward(&self, node: &str) -> bool;
    /// Returns another node that takes new calls.
    fn available_call_node(&self) -> Option<String>;
    /// Whether another node's operator token has this SHA-256.
    fn accepts_operator_token(&self, digest: &[u8]) -> bool;
    /// Returns the node that runs an account's contact centre, or holds one of its agents.
    fn centre_node<'a>(
        &'a self,
        account: &'a AccountId,
        agent: Option<&'a str>,
    ) -> PortFuture<'a, Result<Option<String>, StoreError>>;
    /// Fetches the events so far of a conversation that runs on `node`.
    fn event_log<'a>(
        &'a self,
        node: &'a str,
        account: &'a AccountId,
        conversation: &'a ConversationId,
    ) -> PortFuture<'a, Option<Vec<ConversationEvent>>>;
    /// Fetches the phases of conversations, grouped by node. Omits those of unreachable nodes.
    fn phases<'a>(
        &'a self,
        account: &'a AccountId,
        by_node: HashMap<&'a str, Vec<&'a ConversationId>>,
    ) -> PortFuture<'a, Vec<(ConversationId, ConversationPhase)>>;
}

/// The live agents and queues of this node.
pub trait Centre: Send + Sync + 'static {
    /// Loads an account's state, if the cluster has just assigned the account to this node.
    fn take_acd_ownership<'a>(
        &'a self,
        account: &'a AccountId,
    ) -> PortFuture<'a, Result<(), StoreError>>;
    /// Performs an authorised operation. `page` is the requesting browser page.
    fn operate<'a>(
        &'a self,
        agent: &'a AgentRef,
        page: Option<&'a str>,
        action: Action,
    ) -> OperationFuture<'a>;
    /// Stores an audit entry. During a database outage, it returns first and stores it later.
    fn audit(&self, entry: AuditEntry) -> PortFuture<'_, ()>;
    /// Whether this node takes an account's new queue calls.
    fn accepts_calls(&self, account: &AccountId) -> bool;
    /// One agent's state.
    fn agent(&self, account: &AccountId, number: &str) -> Option<AgentView>;
    /// The customer of an agent's latest call, which must be `id` if that is given.
    fn customer(
        &self,
        agent: &AgentRef,
        id: Option<&ConversationId>,
    ) -> Result<CallCustomer, Refused>;

    /// Returns the customer of any recent call; by default, of the latest that did not only ring.
    fn recent_customer(
        &self,
        agent: &AgentRef,
        id: Option<&ConversationId>,
    ) -> Result<CallCustomer, Refused>;
    /// Every agent's state.
    fn agents(&self, account: &AccountId) -> Vec<AgentView>;
    /// Every queue's state.
    fn queues(&self, account: &AccountId) -> Vec<QueueView>;
    /// Queues a stored call.
    fn add_queue_call(&self, account: &AccountId, call: QueueCall);
    /// Withdraws a call. Returns false if it is unknown or being dialled.
    fn cancel_queue_call(&self, account: &AccountId, id: &ConversationId) -> bool;
}
