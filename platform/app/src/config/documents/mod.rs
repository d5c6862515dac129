//! Resource documents, such as `tenant.yaml`. One set of types parses and validates the files and
//! defines each resource's stored form: the same document without its children and secrets.

mod account;
mod agent;
mod application;
mod bundle;
mod caller_id;
mod caller_id_pool;
mod destination;
mod document;
mod flow;
mod flow_paths;
mod inbound_number;
mod inspect;
mod load;
mod message_template;
mod pronunciation;
mod queue;
mod resource;
mod route;
mod say;
mod scalar;
mod schedule;
pub(crate) mod schema;
mod secret_source;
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
pub use destination::DestinationDoc;
pub(crate) use document::{Document, Reference};
pub use flow::{
    AskStep, ChooseStep, CollectStep, FlowDoc, HangUpStep, HoursStep, MenuStep, PlayStep,
    QueueStep, StepDoc, TransferStep, VoicemailStep,
};
pub use inbound_number::InboundNumberDoc;
pub(crate) use inspect::{immediate_hops, references, to_ordered_mapping};
pub(crate) use load::fields;
pub use load::{DocumentFile, load, load_without_secrets, read, read_submitted};
pub use message_template::MessageTemplateDoc;
pub use pronunciation::PronunciationDoc;
pub use queue::{AnnouncementDoc, CallBackDoc, DtmfKey, QueueDoc, QueueStrategy, ServiceLevelDoc};
pub use resource::{Origin, Resource, ResourceKind, SecretName};
pub use route::RouteDoc;
pub use say::SayDoc;
pub use scalar::{
    AgentNumber, CallbackUrl, Email, MediaName, Name, Positive, Sid, StreamUrl, WebOrigin, Within,
};
pub use schedule::{Hours, OpenHours, ScheduleDoc, SpecialDays, Weekday};
pub use schema::{Schemas, schemas};
pub use secret_source::SecretField;
pub use session_timer::{RefresherName, SessionIntervals, SessionTimerDoc};
pub use trunk::{
    AreaCode, CodecName, IdentityName, RegisterUser, ReliableName, SrtpName, TrunkDoc,
};
pub use trunk_tls::{CaCertificates, CertificateFingerprint, TlsDoc};
pub use trunk_uri::{FromDomain, TrunkTransport, TrunkUri};
pub(crate) use user::password_problem;
pub use user::{Role, UserDoc};

pub type Fields = serde_json::Map<String, serde_json::Value>;
