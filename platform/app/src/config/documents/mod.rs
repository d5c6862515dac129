//! Resource documents: what `tenant.yaml` and its like say. One set of types reads the files,
//! checks them, and gives the form in which each resource is stored: the same document without its
//! children and without its secrets.

mod account;
mod agent;
mod application;
mod bundle;
mod caller_id;
mod caller_id_pool;
pub(crate) mod described;
mod destination;
mod document;
mod flow;
mod flow_paths;
mod inbound_number;
mod initial;
mod load;
mod message_template;
mod order;
mod pronunciation;
mod queue;
mod resource;
mod route;
mod say;
mod scalar;
mod schedule;
mod session_timer;
mod trunk;
mod trunk_tls;
mod trunk_uri;
mod user;

pub use account::{AccountDoc, AccountStatus, Limits};
pub use agent::{AgentDoc, AgentPhone};
pub use application::{ApplicationDoc, DestinationClass, MediaDoc, MediaFile};
pub use bundle::BundleError;
pub use caller_id::{CallerIdDoc, LineNumber};
pub use caller_id_pool::{CallerIdPoolDoc, RestDoc};
pub use described::{Schemas, schemas};
pub use destination::DestinationDoc;
pub(crate) use document::{Document, Reference};
pub use flow::{
    AskStep, ChooseStep, CollectStep, FlowDoc, HangUpStep, HoursStep, MenuStep, PlayStep,
    QueueStep, StepDoc, TransferStep, VoicemailStep,
};
pub use inbound_number::InboundNumberDoc;
pub use initial::SecretField;
pub(crate) use load::fields;
pub use load::{DocumentFile, load, load_without_secrets, read, read_sent};
pub use message_template::MessageTemplateDoc;
pub(crate) use order::{immediate_hops, in_order, references};
pub use pronunciation::PronunciationDoc;
pub use queue::{
    AnnouncementDoc, CallBackDoc, PressedKey, QueueDoc, QueueStrategy, ServiceLevelDoc,
};
pub use resource::{Origin, Resource, ResourceKind, SecretName};
pub use route::RouteDoc;
pub use say::SayDoc;
pub use scalar::{
    AgentNumber, CallbackUrl, Email, MediaName, Name, Positive, Sid, StreamUrl, WebOrigin, Within,
};
pub use schedule::{Hours, OpenHours, ScheduleDoc, SpecialDays, Weekday};
pub use session_timer::{RefresherName, SessionIntervals, SessionTimerDoc};
pub use trunk::{
    AreaCode, CodecName, IdentityName, RegisterUser, ReliableName, SrtpName, TrunkDoc,
};
pub use trunk_tls::{Authorities, CertificateFingerprint, TlsDoc};
pub use trunk_uri::{FromDomain, TrunkTransport, TrunkUri};
pub(crate) use user::unfit_password;
pub use user::{Role, UserDoc};

/// A document's fields.
pub type Fields = serde_json::Map<String, serde_json::Value>;
