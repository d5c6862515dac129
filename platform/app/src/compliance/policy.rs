//! Which limits and usual values hold for an account, and who set them.

use crate::auth::{Granted, ReadSettings};
use crate::config::settings::CampaignHours;
use crate::{App, AppError};
use serde_json::{Value, json};
use yunling_domain::error_code::NOT_FOUND;

/// Who set a rule.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SetBy {
    /// The account's document.
    Account,
    /// The node's settings, which hold for every account that has no value of its own.
    Node,
    /// Nobody: there is no such limit.
    Nobody,
}

/// One rule in force.
#[derive(Debug, Clone, PartialEq)]
pub struct PolicyRule {
    /// Its name, with the unit, as documents or settings write it.
    pub name: &'static str,
    /// What holds; absent: no limit.
    pub value: Option<Value>,
    /// Who set it.
    pub set_by: SetBy,
}

/// The rules for the caller's account.
///
/// # Errors
/// `NOT_FOUND`: the account was deleted just now.
pub fn get_policy(app: &App, caller: &Granted<ReadSettings>) -> Result<Vec<PolicyRule>, AppError> {
    let directory = app.directory();
    let account = directory.account(caller.account()).ok_or_else(|| AppError::new(NOT_FOUND))?;
    let settings = app.settings();
    let calls = &settings.calls;
    let own = |name, value: Option<u32>| PolicyRule {
        name,
        value: value.map(Value::from),
        set_by: if value.is_some() { SetBy::Account } else { SetBy::Nobody },
    };
    let node = |name, value: Value| PolicyRule { name, value: Some(value), set_by: SetBy::Node };
    // What an account may set and else has from the node.
    let either = |name, value: Value, usual: Value| PolicyRule {
        name,
        set_by: if value == usual { SetBy::Node } else { SetBy::Account },
        value: Some(value),
    };
    let hours = |set: &CampaignHours| json!(format!("{}-{}", set.from, set.to));
    let batch_hours = calls.batch_hours.as_ref().map(hours);
    Ok(vec![
        either("zone", json!(account.zone.name()), json!(settings.zone.0.name())),
        own("max_calls", account.limits.max_calls),
        own("max_cps", account.limits.max_cps),
        either("queue_max_len", json!(account.queue_max_len), json!(calls.queue_max_len)),
        own("calls_per_callee_a_day", account.callee_caps.a_day),
        own("calls_per_callee_a_week", account.callee_caps.a_week),
        either(
            "speech_chars_per_min",
            json!(account.speech_chars_per_min),
            json!(settings.speech.chars_per_min),
        ),
        own("cdr_keep_days", account.cdr_keep_days),
        node("ring_ms", json!(calls.ring_ms)),
        node("max_duration_ms", json!(calls.max_duration_ms)),
        node("max_plays", json!(calls.max_plays)),
        node("captcha_times", json!(calls.captcha_times)),
        node("queue_max_wait.notices_s", json!(calls.queue_max_wait.notices_s)),
        node("queue_max_wait.captchas_s", json!(calls.queue_max_wait.captchas_s)),
        node("live_share_percent", json!(calls.live_share_percent)),
        node("batch_max_numbers", json!(calls.batch_max_numbers)),
        node("batch_max_waiting", json!(calls.batch_max_waiting)),
        node("campaign_hours", hours(&calls.campaign_hours)),
        PolicyRule {
            name: "batch_hours",
            set_by: if batch_hours.is_some() { SetBy::Node } else { SetBy::Nobody },
            value: batch_hours,
        },
    ])
}
