use std::path::PathBuf;

use super::schema::document;
use super::secret_source::{SecretField, SecretSource};
use super::{
    AgentDoc, ApplicationDoc, CallerIdDoc, CallerIdPoolDoc, FlowDoc, InboundNumberDoc,
    MessageTemplateDoc, Name, PauseReasonDoc, Positive, PronunciationDoc, QueueDoc, ScheduleDoc,
    Sid, SkillDoc, UserDoc, Yuan,
};
use crate::config::yaml::{Parsed, Text, Zone};
use crate::secrets::PlainSecret;

document! {
    /// A tenant. Only `sid` is required. A token is generated if none is given.
    pub struct AccountDoc {
        /// The AccountSid.
        pub sid: Parsed<Sid>,
        /// Whether the account already exists and is left unchanged. Only the resources listed
        /// under it are applied.
        #[serde(skip_serializing)]
        pub existing: Option<bool>,
        /// The initial AccountToken, stored hashed. Later changes to this field are ignored.
        #[serde(skip_serializing)]
        pub token: Option<SecretField>,
        /// A file that holds the token.
        #[serde(skip_serializing)]
        pub token_file: Option<PathBuf>,
        /// The environment variable that holds the token.
        #[serde(skip_serializing)]
        pub token_env: Option<String>,
        /// A display name.
        pub name: Option<Parsed<Text<128>>>,
        /// The time zone of the account's timestamps. Default: the node's.
        pub zone: Option<Zone>,
        /// The account status. Default: active.
        pub status: Option<AccountStatus>,
        /// The parent account, whose owners can also act in this sub-account.
        pub parent: Option<Parsed<Sid>>,
        /// The account's limits. Default: no account-level limits.
        pub limits: Option<Limits>,
        /// Retention of call records and conversation data, in days. Default: unlimited. Recordings
        /// have their own retention period.
        pub cdr_keep_days: Option<Positive>,
        /// Turns billing on. Without it, a sub-account spends its parent's balance. Only the
        /// operator can change it.
        pub billing: Option<BillingDoc>,
        /// Whether the operator must approve content before it is played, in this account and its
        /// sub-accounts. Only the operator can change it. Default: false.
        pub content_review: Option<bool>,
        /// Console users.
        #[serde(default, skip_serializing)]
        pub users: Vec<UserDoc>,
        /// The account's caller IDs, in order. The first that an application may use is its default
        /// `from`.
        #[serde(default, skip_serializing)]
        pub caller_ids: Vec<CallerIdDoc>,
        /// Its applications.
        #[serde(default, skip_serializing)]
        pub applications: Vec<ApplicationDoc>,
        /// Groups of caller IDs, each with a selection rule.
        #[serde(default, skip_serializing)]
        pub caller_id_pools: Vec<CallerIdPoolDoc>,
        /// Its text-to-speech substitutions.
        #[serde(default, skip_serializing)]
        pub pronunciations: Vec<PronunciationDoc>,
        /// Its message templates.
        #[serde(default, skip_serializing)]
        pub message_templates: Vec<MessageTemplateDoc>,
        /// Its inbound numbers.
        #[serde(default, skip_serializing)]
        pub inbound_numbers: Vec<InboundNumberDoc>,
        /// Its business hours.
        #[serde(default, skip_serializing)]
        pub schedules: Vec<ScheduleDoc>,
        /// Its queues.
        #[serde(default, skip_serializing)]
        pub queues: Vec<QueueDoc>,
        /// Its agents.
        #[serde(default, skip_serializing)]
        pub agents: Vec<AgentDoc>,
        /// Its IVR flows.
        #[serde(default, skip_serializing)]
        pub flows: Vec<FlowDoc>,
        /// The display names of its skills.
        #[serde(default, skip_serializing)]
        pub skills: Vec<SkillDoc>,
        /// Its agents' pause reasons.
        #[serde(default, skip_serializing)]
        pub pause_reasons: Vec<PauseReasonDoc>,
    }
}

impl AccountDoc {
    pub(super) fn token(&self) -> SecretSource<'_> {
        SecretSource {
            field: "token",
            inline: self.token.as_ref(),
            in_file: self.token_file.as_ref(),
            in_env: self.token_env.as_ref(),
        }
    }
}

document! {
    /// `status:` of an account.
    pub enum AccountStatus {
        /// The account can make calls.
        Active,
        /// Every request fails with `-1`.
        Suspended,
    }
}

document! {
    /// An account's limits. An omitted field sets no account-level limit.
    #[derive(Default)]
    pub struct Limits {
        /// Maximum concurrent calls.
        pub max_calls: Option<Positive>,
        /// Maximum new calls per second.
        pub max_cps: Option<Positive>,
        /// Maximum calls waiting for a free channel. Default: the node's `calls.queue_max_len`.
        pub queue_max_len: Option<Positive>,
        /// Maximum calls to one callee per day in the callee's time zone, across notifications, batches
        /// and campaigns.
        pub calls_per_callee_a_day: Option<Positive>,
        /// The same limit per week, starting on Monday.
        pub calls_per_callee_a_week: Option<Positive>,
        /// Maximum characters synthesised per minute on each node. Default: the node's
        /// `speech.chars_per_min`.
        pub speech_chars_per_min: Option<Positive>,
    }
}

document! {
    /// How an account pays for its calls. Amounts are in yuan.
    pub struct BillingDoc {
        /// The tariff by which calls are charged.
        pub tariff: Parsed<Name>,
        /// How far the balance may fall below zero. Default: 0, which means prepaid.
        pub credit_limit: Option<Parsed<Yuan>>,
        /// The most that may be spent per day, in the account's time zone. Default: no limit.
        pub daily_limit: Option<Parsed<Yuan>>,
        /// The most that may be spent per calendar month. Default: no limit.
        pub monthly_limit: Option<Parsed<Yuan>>,
        /// The threshold of the low-balance callback and email.
        pub low_balance: Option<Parsed<Yuan>>,
    }
}

/// The allowed length of an account token. Generated tokens have 32 characters.
const TOKEN_CHARS: std::ops::RangeInclusive<usize> = 16..=256;

/// Returns the reason why an account token is invalid, if it is.
pub(super) fn token_problem(token: &PlainSecret) -> Option<String> {
    let text = token.expose();
    let is_valid =
        TOKEN_CHARS.contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_graphic());
    (!is_valid).then(|| {
        format!(
            "expected {} to {} printable ASCII characters without spaces",
            TOKEN_CHARS.start(),
            TOKEN_CHARS.end()
        )
    })
}
