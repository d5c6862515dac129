use super::described::document;
use super::initial::{Initial, SecretField};
use super::{
    AgentDoc, ApplicationDoc, CallerIdDoc, CallerIdPoolDoc, FlowDoc, InboundNumberDoc, Positive,
    QueueDoc, ScheduleDoc, Sid, UserDoc,
};
use crate::config::yaml::{Parsed, Text, Zone};
use crate::secrets::Plain;
use std::path::PathBuf;

document! {
    /// A tenant. Only `sid` must be given; a token is minted where none is.
    pub struct AccountDoc {
        /// Its AccountSid.
        pub sid: Parsed<Sid>,
        /// Whether the account is there already and stays as it is: then only what stands below it here
        /// is applied.
        #[serde(skip_serializing)]
        pub existing: Option<bool>,
        /// Its first AccountToken; stored hashed. A later change here does nothing.
        #[serde(skip_serializing)]
        pub token: Option<SecretField>,
        /// A file that holds the token.
        #[serde(skip_serializing)]
        pub token_file: Option<PathBuf>,
        /// The environment variable that holds the token.
        #[serde(skip_serializing)]
        pub token_env: Option<String>,
        /// For people.
        pub name: Option<Parsed<Text<128>>>,
        /// The zone of its stamps; absent: the node's.
        pub zone: Option<Zone>,
        /// Whether it may do anything; absent: active.
        pub status: Option<AccountStatus>,
        /// The account of which it is a sub-account: that one's owners act in it too.
        pub parent: Option<Parsed<Sid>>,
        /// Its limits; absent: none of its own.
        pub limits: Option<Limits>,
        /// How long its call records are kept, days, and what tells of their conversations; absent: for
        /// ever. Recordings have a time of their own.
        pub cdr_keep_days: Option<Positive>,
        /// Console users.
        #[serde(default, skip_serializing)]
        pub users: Vec<UserDoc>,
        /// Its lines, in order: the first that an application may show is the default `from`.
        #[serde(default, skip_serializing)]
        pub caller_ids: Vec<CallerIdDoc>,
        /// Its applications.
        #[serde(default, skip_serializing)]
        pub applications: Vec<ApplicationDoc>,
        /// Caller IDs that are shown by one rule.
        #[serde(default, skip_serializing)]
        pub caller_id_pools: Vec<CallerIdPoolDoc>,
        /// The numbers under which it can be called.
        #[serde(default, skip_serializing)]
        pub inbound_numbers: Vec<InboundNumberDoc>,
        /// Its business hours.
        #[serde(default, skip_serializing)]
        pub schedules: Vec<ScheduleDoc>,
        /// Where its callers wait.
        #[serde(default, skip_serializing)]
        pub queues: Vec<QueueDoc>,
        /// Who talks to them.
        #[serde(default, skip_serializing)]
        pub agents: Vec<AgentDoc>,
        /// What they go through first.
        #[serde(default, skip_serializing)]
        pub flows: Vec<FlowDoc>,
    }
}

impl AccountDoc {
    pub(super) fn token(&self) -> Initial<'_> {
        Initial {
            field: "token",
            in_place: self.token.as_ref(),
            in_file: self.token_file.as_ref(),
            in_env: self.token_env.as_ref(),
        }
    }
}

document! {
    /// `status:` of an account.
    pub enum AccountStatus {
        /// May call.
        Active,
        /// Every request fails with `-1`.
        Suspended,
    }
}

document! {
    /// `limits:` of an account; what is absent is not limited by the account.
    #[derive(Default)]
    pub struct Limits {
        /// Calls at once.
        pub max_calls: Option<Positive>,
        /// New calls a second.
        pub max_cps: Option<Positive>,
        /// Calls that may wait for a line; absent: the node's `calls.queue_max_len`.
        pub queue_max_len: Option<Positive>,
        /// Calls that one callee gets at most on a day of its zone without asking for them: notices,
        /// batches and campaigns together.
        pub calls_per_callee_a_day: Option<Positive>,
        /// The same for a week, from Monday on.
        pub calls_per_callee_a_week: Option<Positive>,
    }
}

/// An account's token may be this short; ours have 32 characters.
const TOKEN_CHARS: std::ops::RangeInclusive<usize> = 16..=256;

/// What is wrong with an account token, if anything.
pub(super) fn unfit_token(token: &Plain) -> Option<String> {
    let text = token.expose();
    let fits =
        TOKEN_CHARS.contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_graphic());
    (!fits).then(|| {
        format!(
            "expected {} to {} printable ASCII characters without spaces",
            TOKEN_CHARS.start(),
            TOKEN_CHARS.end()
        )
    })
}
