//! The contact centre's rules: routing configuration, the IVR (which runs flows), the ACD (which
//! matches queued callers with agents) and agent operations. `conversation::centre` applies them to
//! a call.

pub mod acd;
pub mod caller_list;
pub mod choose;
mod config;
pub mod fail_reason;
pub mod feature_code;
mod flow;
pub mod ivr;
mod names;
pub mod operation;
pub mod presence;
mod prompts;
pub(crate) mod reply;
mod schedule;

pub use config::{
    Agent, Announcement, CallBackOffer, Destination, Name, PhoneType, Prompt, PromptTemplate,
    Queue, Routing, ServiceLevel, Skills, Strategy,
};
pub use flow::{Flow, Step};
pub use schedule::{Schedule, ScheduleState};

#[cfg(test)]
mod fuzzing;
