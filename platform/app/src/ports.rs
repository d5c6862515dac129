//! What the use cases need of the outside world, as traits: the time, fresh identifiers, random
//! bytes, and somebody to wake. Production hands in the real ones, tests hand in fakes; nothing
//! else in this crate reaches for a clock or a random number.

use crate::AppError;
use crate::requests::click_spec::{AdditionSpec, Side};
use crate::secrets::Plain;
use serde::{Deserialize, Serialize};
use std::collections::HashMap;
use std::path::Path;
use std::pin::Pin;
use tokio::io::AsyncRead;
use tokio::sync::broadcast::Receiver;
use yunling_domain::centre::acd::{AgentView, QueueView};
use yunling_domain::centre::operation::Action;
use yunling_domain::centre::{Destination, Name, ivr};
pub use yunling_domain::conversation::ConversationPhase;
use yunling_domain::conversation::{AddRefusal, CallStatus, LegOutcome, Party};
use yunling_domain::event::ConversationEvent;
use yunling_domain::stream::StreamSpec;
use yunling_domain::{
    AccountId, ApplicationId, CallId, ConversationId, ErrorCode, IdKind, Micros, RequestId,
};
use yunling_store::StoreError;
use yunling_store::centre::queue_calls::QueueCall;

/// The one source of time.
pub trait Clock: Send + Sync + 'static {
    /// The instant now, UTC.
    fn now(&self) -> Micros;
}

/// Mints identifiers in the published form (RESOLUTIONS.md, "identifiers"), behind a stored
/// high-water mark, so that none is ever given out twice.
pub trait Ids: Send + Sync + 'static {
    /// A fresh identifier of this kind.
    fn mint(&self, kind: IdKind) -> String;
}

/// Random bytes fit for keys.
pub trait Random: Send + Sync + 'static {
    /// Fills the whole slice.
    fn fill(&self, bytes: &mut [u8]);
}

/// Knows how many calls each trunk carries: whoever counts them to keep a trunk's limits.
pub trait TrunkLoads: Send + Sync + 'static {
    /// Calls on this trunk now.
    fn calls(&self, trunk: &str) -> u32;
}

/// Wakes whoever acts on rows, in this process or in another one. A poke carries nothing and may be lost or
/// doubled: the rows are the truth, and both sleepers look at them from time to time anyway.
pub trait Poke: Send + Sync + 'static {
    /// Attempts may have become due.
    fn dispatcher(&self);
    /// Deliveries may have become due.
    fn deliveries(&self);
}

/// Takes the events of live conversations to whoever watches (the terminal's story, server-sent
/// events). Never blocks; a slow watcher loses events, the stored story does not.
pub trait Events: Send + Sync + 'static {
    /// Tells one event of one conversation.
    fn publish(&self, conversation: &ConversationId, event: &ConversationEvent);

    /// Hears what is told from now on; none where nobody can.
    fn watch(&self) -> Option<Receiver<(ConversationId, ConversationEvent)>> {
        None
    }
}

/// What comes of an object store, in time.
pub type Coming<'a, T> = Pin<Box<dyn Future<Output = Result<T, ObjectError>> + Send + 'a>>;
/// Bytes that come as they are read.
pub type Bytes = Pin<Box<dyn AsyncRead + Send>>;

/// A store of files by name, such as one that speaks S3.
pub trait Objects: Send + Sync + 'static {
    /// Puts a file there under a name, in place of what was there.
    fn put<'a>(&'a self, key: &'a str, file: &'a Path, octets: u64) -> Coming<'a, ()>;

    /// Gives a file, or the part from one byte to another, both included.
    fn get<'a>(&'a self, key: &'a str, part: Option<(u64, u64)>) -> Coming<'a, Bytes>;

    /// Deletes a file.
    fn delete<'a>(&'a self, key: &'a str) -> Coming<'a, ()>;
}

/// Why an object store did not do what it was asked.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ObjectError {
    /// The bucket exists and has no such file, or the local file to upload is missing.
    #[error("file not found")]
    NotFound,
    /// It cannot be reached, refuses the request, or has no such bucket.
    #[error("{0}")]
    Unavailable(String),
}

/// What comes of sending a letter, in time.
pub type Sending<'a> = Pin<Box<dyn Future<Output = Result<(), MailError>> + Send + 'a>>;

/// Hands letters to a mail server.
pub trait Mailer: Send + Sync + 'static {
    /// Tries once. How long that may take, and whether it is tried again, is the caller's matter.
    fn send<'a>(&'a self, letter: &'a Letter) -> Sending<'a>;
}

/// A letter in plain text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Letter {
    /// By which a mailbox knows a second copy: letters, digits, underscores.
    pub id: String,
    /// For whom it is.
    pub to: String,
    /// Its first line in every list.
    pub subject: String,
    /// What it says; secret, for it holds a link.
    pub text: Plain,
}

/// Why a mail server did not take a letter.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum MailError {
    /// It will not take it later either.
    #[error("{0}")]
    Refused(String),
    /// It cannot be reached, or not now.
    #[error("{0}")]
    Unavailable(String),
}

/// The pending audio file of a text.
pub type Synthesising<'a> =
    Pin<Box<dyn Future<Output = Result<Vec<u8>, SynthesisError>> + Send + 'a>>;

/// A text-to-speech provider.
pub trait Synthesiser: Send + Sync + 'static {
    /// Tries once, within `speech.timeout_s`.
    fn synthesise<'a>(&'a self, text: &'a str, lang: yunling_domain::Lang) -> Synthesising<'a>;
}

/// Why a provider gave no audio. The details are for the operator.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SynthesisError {
    /// It will not speak this text later either.
    #[error("{0}")]
    Rejected(String),
    /// It failed or timed out.
    #[error("{0}")]
    Unavailable(String),
    /// It wants fewer requests, and may say how many milliseconds to wait.
    #[error("{0}")]
    Throttled(String, Option<i64>),
}

/// The conversations that run on this node. Absent in a process without the `calls` role.
pub trait Conversations: Send + Sync + 'static {
    /// Takes a line for the caller of a click that is about to be stored. The conversation takes it
    /// over when it starts; where it does not start within some seconds, the line is given back.
    ///
    /// # Errors
    /// [`Busy`]: nothing was taken.
    fn reserve(
        &self,
        account: &AccountId,
        application: &ApplicationId,
        conversation: &ConversationId,
        caller: &Side,
    ) -> Result<(), Busy>;

    /// Gives back what was taken for a click that was not stored after all.
    fn release(&self, conversation: &ConversationId);

    /// Sends a command to a conversation of the account.
    fn send<'a>(
        &'a self,
        account: &'a AccountId,
        conversation: &'a ConversationId,
        command: Command,
    ) -> Replying<'a>;

    /// How a conversation of the account stands, while it runs here.
    fn state(
        &self,
        account: &AccountId,
        conversation: &ConversationId,
    ) -> Option<ConversationState>;

    /// How far it is: [`Self::state`] without its story.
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
    /// End it in any state, even before it starts. Idempotent, and never fails.
    Cancel,
    /// Call a third party.
    AddParty(Box<AdditionSpec>),
    /// Connect a media stream. The reply waits for the connection.
    StartStream(Box<StreamRequest>),
    /// End a media stream, and route the caller of a two-way stream.
    StopStream(String, Box<ivr::Reply>),
}

/// A media stream that the API asks for.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamRequest {
    /// The stream's ID.
    pub id: String,
    /// What to connect to.
    pub spec: StreamSpec,
    /// The limit on a two-way stream.
    pub max_s: u32,
    /// Where the caller goes if a two-way stream fails.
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
    /// The conversation has its limit of streams.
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
pub type Replying<'a> = Pin<Box<dyn Future<Output = Result<Reply, CommandError>> + Send + 'a>>;

/// Why a leg cannot be dialled now.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Busy {
    /// At its limit: `account`, or the trunk of this name.
    Limit(String),
    /// Calls come faster than the account or the trunk takes them: ask again at this instant. A
    /// matter of milliseconds, which is no limit of calls.
    Paced(Micros),
    /// Every trunk that may be used is down.
    TrunksDown,
    /// The gate refuses it.
    Refused {
        /// What to answer.
        code: ErrorCode,
    },
}

/// Why a command was refused.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CommandError {
    /// The account has no such conversation here.
    Unknown,
    /// The conversation cannot take one in now.
    Refused(AddRefusal),
    /// It could be taken in, but it cannot be called now.
    Busy(Busy),
    /// A stream command was refused.
    Stream(StreamRefusal),
}

/// How a live conversation stands.
#[derive(Debug, Clone, PartialEq)]
pub struct ConversationState {
    /// Its identifier.
    pub conversation: ConversationId,
    /// The request that asked for it.
    pub request: RequestId,
    /// The application it is made for.
    pub application: ApplicationId,
    /// When it began.
    pub started_at: Micros,
    /// How far it is.
    pub phase: ConversationPhase,
    /// Whether numbers of those who are called are shown masked.
    pub masked: bool,
    /// Who takes part or took part, by `callSeq`.
    pub legs: Vec<LiveLeg>,
    /// What has happened so far.
    pub events: Vec<ConversationEvent>,
}

/// One party of a live conversation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LiveLeg {
    /// Who.
    pub party: Party,
    /// Its call.
    pub call: CallId,
    /// The number called, as it is stored.
    pub number: String,
    /// The line number shown to it, as it is stored.
    pub line: String,
    /// What was told of it last.
    pub status: CallStatus,
    /// When it was dialled first.
    pub started_at: Micros,
    /// The first 18x.
    pub ring_at: Option<Micros>,
    /// The answer.
    pub answered_at: Option<Micros>,
    /// The end.
    pub ended_at: Option<Micros>,
    /// What it came to, once it has ended.
    pub outcome: Option<LegOutcome>,
}

/// The result of an agent's operation: the new conversation, for `callOut`.
pub type Operating<'a> =
    Pin<Box<dyn Future<Output = Result<Option<ConversationId>, AppError>> + Send + 'a>>;

/// An agent who acts for an application.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AgentRef {
    /// The agent's account.
    pub account: AccountId,
    /// The application.
    pub application: ApplicationId,
    /// The agent's number.
    pub number: Name,
}

/// A pending result that depends on the database or another node.
pub type Pending<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;

/// The other nodes of a cluster. Absent on SQLite.
pub trait Nodes: Send + Sync + 'static {
    /// Whether any other node is running.
    fn has_peers(&self) -> bool;
    /// Has the current HTTP request answered by a node. Returns false if that is not possible.
    fn forward(&self, node: &str) -> bool;
    /// Another node that takes new calls.
    fn dialler(&self) -> Option<String>;
    /// Whether another node's operator token has this SHA-256.
    fn knows_operator_token(&self, digest: &[u8]) -> bool;
    /// The node that runs an account's contact centre, or holds one of its agents.
    fn centre_node<'a>(
        &'a self,
        account: &'a AccountId,
        agent: Option<&'a str>,
    ) -> Pending<'a, Result<Option<String>, StoreError>>;
    /// The events so far of a conversation that runs on a node.
    fn story<'a>(
        &'a self,
        node: &'a str,
        account: &'a AccountId,
        conversation: &'a ConversationId,
    ) -> Pending<'a, Option<Vec<ConversationEvent>>>;
    /// The phases of conversations, given by node. Those of an unreachable node are left out.
    fn phases<'a>(
        &'a self,
        account: &'a AccountId,
        by_node: HashMap<&'a str, Vec<&'a ConversationId>>,
    ) -> Pending<'a, Vec<(ConversationId, ConversationPhase)>>;
}

/// The live agents and queues of this node.
pub trait Centre: Send + Sync + 'static {
    /// Loads an account's state, if the cluster has just assigned the account to this node.
    fn adopt<'a>(&'a self, account: &'a AccountId) -> Pending<'a, Result<(), StoreError>>;
    /// Performs an authorised operation. `page` is the browser page that asks.
    fn operate<'a>(
        &'a self,
        agent: &'a AgentRef,
        page: Option<&'a str>,
        action: Action,
    ) -> Operating<'a>;
    /// Whether this node takes an account's new queue calls.
    fn runs(&self, account: &AccountId) -> bool;
    /// One agent's state.
    fn agent(&self, account: &AccountId, number: &str) -> Option<AgentView>;
    /// Every agent's state.
    fn agents(&self, account: &AccountId) -> Vec<AgentView>;
    /// Every queue's state.
    fn queues(&self, account: &AccountId) -> Vec<QueueView>;
    /// Queues a stored call.
    fn add_queue_call(&self, account: &AccountId, call: QueueCall);
    /// Withdraws a call. Returns false if it is unknown or being dialled.
    fn cancel_queue_call(&self, account: &AccountId, id: &ConversationId) -> bool;
}
