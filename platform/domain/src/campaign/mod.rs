//! Campaign logic. [`decide`] determines whether a number may be called now and with which caller
//! ID, or else when and why not. Time, zone and call history are arguments.
//!
//! A campaign's [`Rules`] hold the tenant's settings: the [`Schedule`], the [`RetryRule`]s, the
//! [`Caps`] and the [`CallerIdRules`].

mod caller_ids;
mod caps;
mod contents;
mod decide;
mod finished;
#[cfg(test)]
mod month_simulation;
mod notation;
mod number_list;
mod result;
mod retry;
mod rules;
mod schedule;
mod split_amount;
mod time_of_day;
mod workdays;
mod zones;

pub use caller_ids::{CallerIdCall, CallerIdChoice, CallerIdRules, CooldownRule, PoolCallerId};
pub use caps::{Caps, PastCall};
pub use contents::{CampaignContents, ContentTemplate, FillError, Variables};
pub use decide::{Decision, DecisionInput, Rule, decide};
pub use finished::{FinishedCallback, FinishedCallbackInput};
pub use notation::ForeignPlaceholder;
pub use number_list::{
    Cells, Entry, NumberList, NumberListError, REJECTED_HEADERS, REJECTED_LABELS, RejectedRow,
    RowRules, check_row, read as read_number_list,
};
pub use result::{CallDetails, CallResult, NumberResult};
pub use retry::{Retry, RetryCounts, RetryOn, RetryRule};
pub use rules::{RuleProblem, Rules};
pub(crate) use schedule::midnight;
pub use schedule::{Schedule, ScheduleState, Window};
pub use time_of_day::{BadTimeOfDay, TimeOfDay};
pub use workdays::Workdays;
pub use zones::Zones;

/// The rule stored with attempts that were not dialled because their campaign was paused.
pub const PAUSED_RULE: &str = "campaign_paused";
/// The rule stored with attempts that were not dialled because their campaign was cancelled.
pub const CANCELLED_RULE: &str = "campaign_cancelled";
/// The rule stored with an attempt that [`decide`] allowed.
pub const ALLOWED_RULE: &str = "campaign";
