//! The limits and defaults that apply to an account, and the source of each.

use serde_json::{Value, json};
use yunling_domain::error_code::NOT_FOUND;

use crate::auth::{Granted, ReadSettings};
use crate::config::settings::{CampaignHours, Safeguards};
use crate::{App, AppError};

/// The source of a rule.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SetBy {
    /// The account's document.
    Account,
    /// The node's settings, which apply to every account that has no value of its own.
    Node,
    /// No limit is set.
    Unset,
}

/// One rule in force.
#[derive(Debug, Clone, PartialEq)]
pub struct PolicyRule {
    /// The name, with its unit, as written in documents or settings.
    pub name: &'static str,
    /// `None` means no limit.
    pub value: Option<Value>,
    pub set_by: SetBy,
}

/// Returns the rules for the client's account.
///
/// # Errors
/// `NOT_FOUND` if the account has just been deleted.
pub fn get_policy(
    app: &App,
    principal: &Granted<ReadSettings>,
) -> Result<Vec<PolicyRule>, AppError> {
    let config = app.config();
    let account = config.account(principal.account()).ok_or_else(|| AppError::new(NOT_FOUND))?;
    let settings = app.settings();
    let calls = &settings.calls;
    let account_rule = |name, value: Option<u32>| PolicyRule {
        name,
        value: value.map(Value::from),
        set_by: if value.is_some() { SetBy::Account } else { SetBy::Unset },
    };
    let node_rule =
        |name, value: Value| PolicyRule { name, value: Some(value), set_by: SetBy::Node };
    // A node default that the account may override.
    let overridable_rule = |name, value: Value, node_default: Value| PolicyRule {
        name,
        set_by: if value == node_default { SetBy::Node } else { SetBy::Account },
        value: Some(value),
    };
    let hours = |range: &CampaignHours| json!(format!("{}-{}", range.from, range.to));
    let batch_hours = calls.batch_hours.as_ref().map(hours);
    let min_keep_days = settings.safeguards.min_keep_days;
    let mut rules = vec![
        overridable_rule("zone", json!(account.zone.name()), json!(settings.zone.0.name())),
        account_rule("max_calls", account.limits.max_calls),
        account_rule("max_cps", account.limits.max_cps),
        overridable_rule("queue_max_len", json!(account.queue_max_len), json!(calls.queue_max_len)),
        account_rule("calls_per_callee_a_day", account.callee_caps.a_day),
        account_rule("calls_per_callee_a_week", account.callee_caps.a_week),
        overridable_rule(
            "speech_chars_per_min",
            json!(account.speech_chars_per_min),
            json!(settings.speech.chars_per_min),
        ),
        match account.cdr_keep_days.zip(min_keep_days) {
            Some((days, min)) if days < min => node_rule("cdr_keep_days", json!(min)),
            _ => account_rule("cdr_keep_days", account.cdr_keep_days),
        },
        node_rule("ring_ms", json!(calls.ring_ms)),
        node_rule("max_duration_ms", json!(calls.max_duration_ms)),
        node_rule("max_plays", json!(calls.max_plays)),
        node_rule("captcha_times", json!(calls.captcha_times)),
        node_rule("queue_max_wait.notices_s", json!(calls.queue_max_wait.notices_s)),
        node_rule("queue_max_wait.captchas_s", json!(calls.queue_max_wait.captchas_s)),
        node_rule("live_share_percent", json!(calls.live_share_percent)),
        node_rule("batch_max_numbers", json!(calls.batch_max_numbers)),
        node_rule("batch_max_waiting", json!(calls.batch_max_waiting)),
        node_rule("campaign_hours", hours(&calls.campaign_hours)),
        PolicyRule {
            name: "batch_hours",
            set_by: if batch_hours.is_some() { SetBy::Node } else { SetBy::Unset },
            value: batch_hours,
        },
    ];
    rules.extend(
        safeguards_in_force(&settings.safeguards).map(|(name, value)| node_rule(name, value)),
    );
    Ok(rules)
}

fn safeguards_in_force(safeguards: &Safeguards) -> impl Iterator<Item = (&'static str, Value)> {
    let limits = safeguards.number_limits;
    let all = [
        ("number_limits.per_minute", json!(limits.per_minute)),
        ("number_limits.per_hour", json!(limits.per_hour)),
        ("number_limits.per_day", json!(limits.per_day)),
        ("number_limits.calls", json!(limits.is_on().then_some(limits.calls))),
        ("min_keep_days", json!(safeguards.min_keep_days)),
        ("speech_label", json!(safeguards.speech_label.as_ref().map(|label| label.style))),
    ];
    all.into_iter().filter(|(_, value)| !value.is_null())
}
