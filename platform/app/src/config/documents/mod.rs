//! Resource documents, such as `tenant.yaml`. One set of types parses and validates the files and
//! defines each resource's stored form: the same document without its children and secrets.

mod account;
mod application;
mod bundle;
mod caller_id;
mod caller_id_pool;
pub(crate) mod centre;
mod document;
mod inspect;
mod load;
mod message_template;
mod pronunciation;
mod resource;
mod route;
mod scalar;
pub(crate) mod schema;
mod secret_source;
mod tariff;
mod trunk;
mod user;

pub use account::{AccountDoc, AccountStatus, BillingDoc, Limits};
pub use application::{ApplicationDoc, DestinationClass, MediaDoc, MediaFile};
pub use bundle::BundleError;
pub use caller_id::{CallerIdDoc, PhoneNumber};
pub use caller_id_pool::{CallerIdPoolDoc, RestDoc};
pub use centre::agent::{AgentDoc, AgentPhone};
pub use centre::destination::DestinationDoc;
pub use centre::flow::{FlowDoc, StepDoc};
pub use centre::flow_steps::{
    AskStep, ChooseStep, CollectStep, HangUpStep, HoursStep, MenuStep, PlayStep, QueueStep,
    RateStep, TransferStep, VoicemailStep,
};
pub use centre::inbound_number::InboundNumberDoc;
pub use centre::pause_reason::PauseReasonDoc;
pub use centre::queue::{
    AnnouncementDoc, CallBackDoc, DtmfKey, QueueDoc, QueueStrategy, ServiceLevelDoc,
};
pub use centre::say::SayDoc;
pub use centre::schedule::{Hours, OpenHours, ScheduleDoc, SpecialDays, Weekday};
pub use centre::skill::SkillDoc;
pub(crate) use document::{Document, Reference};
pub(crate) use inspect::{immediate_hops, mistakes, references, to_ordered_mapping};
pub(crate) use load::fields;
pub use load::{DocumentFile, load, load_without_secrets, read, read_submitted};
pub use message_template::MessageTemplateDoc;
pub use pronunciation::PronunciationDoc;
pub use resource::{Origin, Resource, ResourceKind, SecretName};
pub use route::RouteDoc;
pub use scalar::{
    AgentNumber, CallbackUrl, Email, MediaName, Name, Positive, Sid, StreamUrl, WebOrigin, Within,
};
pub use schema::{Schemas, schemas};
pub use secret_source::SecretField;
pub(crate) use tariff::RateKey;
pub use tariff::scalar::{Price, RatePrefix, Yuan};
pub use tariff::{DirectionName, MAX_RATES, RateDoc, TariffDoc};
pub use trunk::session_timer::{RefresherName, SessionIntervals, SessionTimerDoc};
pub use trunk::tls::{CaCertificates, CertificateFingerprint, TlsDoc};
pub use trunk::uri::{FromDomain, TrunkTransport, TrunkUri};
pub use trunk::{
    AreaCode, CodecName, IdentityName, RegisterUser, ReliableName, SrtpName, TrunkDoc,
};
pub(crate) use user::password_problem;
pub use user::{Role, UserDoc};

pub type Fields = serde_json::Map<String, serde_json::Value>;
