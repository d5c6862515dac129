//! The outbound policy: decides whether a call is allowed, and chooses its caller ID and trunks.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use strum::{EnumString, IntoStaticStr, VariantArray};

use crate::billing::{Direction, Tariff};
use crate::error_code::{
    ALL_TRUNKS_DOWN, CALLEE_AT_LIMIT, CALLER_ID_NOT_FOR_APPLICATION, CALLER_ID_NOT_OWNED,
    DESTINATION_NOT_ALLOWED, DO_NOT_CALL, EMERGENCY_NUMBER, ErrorCode, NO_CALLER_ID, NO_RATE,
    NO_TRUNK, ROUTE_WITHOUT_TRUNK,
};
use crate::numbers::Prefix;
use crate::{Micros, Number, NumberClass};

mod routes;

pub use routes::RouteTable;

/// The policy's inputs for one call, borrowed from the configuration snapshot.
#[derive(Debug, Clone, Copy)]
pub struct PolicyInput<'a> {
    pub to: &'a Number,
    /// The requested caller ID.
    pub from: Option<&'a Number>,
    /// The account's caller IDs, in order.
    pub caller_ids: &'a [CallerIdDetails],
    /// The allowed destination classes. Defaults to [`voice_destinations`].
    pub allowed_classes: &'a BTreeSet<NumberClass>,
    pub routes: &'a RouteTable,
    /// The names of trunks that are down or draining.
    pub trunks_down: &'a BTreeSet<String>,
    pub callee: CalleeDetails,
    /// The selling tariff, if the account is billed.
    pub tariff: Option<&'a Tariff>,
}

/// A callee's do-not-call and frequency cap status. Both are false for calls that the callee
/// requested (captchas and click-to-call).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct CalleeDetails {
    /// The number is on the account's do-not-call list.
    pub is_do_not_call: bool,
    /// The number has reached the account's daily or weekly call cap.
    pub is_capped: bool,
}

/// One of the account's caller IDs, as seen by an application.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CallerIdDetails {
    pub number: Number,
    pub allowed_for_application: bool,
    /// The trunks that carry this caller ID, in order.
    pub trunks: Vec<String>,
}

/// The policy's decision; its rule is stored with the call.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Decision {
    Allow {
        /// The trunks to try, in order; not empty.
        trunks: Vec<String>,
        /// Eligible trunks that were skipped because they are down or draining.
        skipped_trunks: Vec<String>,
        /// The caller ID.
        from: Number,
        /// The route that chose the trunks. `None` if the caller ID's own order applies.
        route: Option<Prefix>,
        rule: Rule,
    },
    /// The call is refused and will not be retried.
    Refuse { code: ErrorCode, rule: Rule },
    /// The call may be allowed later.
    Defer {
        rule: Rule,
        /// When to check again.
        until: Micros,
    },
}

/// The policy's rules, in evaluation order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[derive(EnumString, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Rule {
    /// Emergency numbers are never called.
    Emergency,
    /// The requested caller ID belongs to the account.
    CallerIdOwned,
    /// The application may use the requested caller ID.
    CallerIdForApplication,
    /// A default caller ID is available.
    CallerIdDefault,
    /// The destination's class is allowed.
    DestinationClass,
    /// A billed account's tariff has a rate for the destination.
    Rated,
    /// The number is not on the account's do-not-call list.
    DoNotCall,
    /// The number is below its daily and weekly call caps.
    CalleeCap,
    /// The caller ID has a trunk.
    TrunkConfigured,
    /// The called number's route has a trunk that carries the caller ID.
    RouteTrunks,
    /// At least one eligible trunk is neither known to be down nor draining.
    TrunksDown,
    /// The operator has approved the message, if the account needs review.
    ContentApproved,
    /// The number is not on the platform's do-not-call list.
    PlatformDoNotCall,
    /// The number is below the platform's limits per minute, hour and day.
    NumberLimit,
    /// The balance and credit limit cover the leg's first minute.
    Funds,
    /// The monthly spending limit covers it.
    MonthlySpend,
    /// The daily spending limit covers it.
    DailySpend,
    /// All rules passed.
    Passed,
}

impl Rule {
    /// Every rule, in order.
    pub const ALL: &[Self] = Self::VARIANTS;

    /// Returns the stable name, as stored.
    pub const fn name(self) -> &'static str {
        self.into_str()
    }

    pub fn by_name(name: &str) -> Option<Self> {
        name.parse().ok()
    }

    /// Describes the rule's decision in Chinese.
    pub const fn zh(self) -> &'static str {
        match self {
            Self::Emergency => "紧急号码一律不呼叫",
            Self::CallerIdOwned => "指定的显示号码不属于该账号",
            Self::CallerIdForApplication => "指定的显示号码未对该应用开放",
            Self::CallerIdDefault => "该应用没有可用的显示号码",
            Self::DestinationClass => "此类目的号码未开通",
            Self::Rated => "资费中没有该被叫号码的费率",
            Self::DoNotCall => "号码在该账号的免打扰名单中",
            Self::CalleeCap => "该号码当日或本周的呼叫次数已达账号上限",
            Self::TrunkConfigured => "显示号码没有配置线路",
            Self::RouteTrunks => "被叫号码的路由中没有该显示号码可用的线路",
            Self::TrunksDown => "所有可用线路均已中断或停止新呼叫",
            Self::ContentApproved => "播报内容未通过审核",
            Self::PlatformDoNotCall => "号码在平台禁呼名单中",
            Self::NumberLimit => "该号码的呼叫频次已达平台上限",
            Self::Funds => "账号可用余额不足",
            Self::MonthlySpend => "账号已达当月消费限额",
            Self::DailySpend => "账号已达当日消费限额",
            Self::Passed => "规则校验通过",
        }
    }

    /// Describes the rule's decision in English.
    pub const fn en(self) -> &'static str {
        match self {
            Self::Emergency => "Emergency numbers cannot be called",
            Self::CallerIdOwned => "The caller ID does not belong to the account",
            Self::CallerIdForApplication => "The application is not allowed to use the caller ID",
            Self::CallerIdDefault => "The application has no available caller ID",
            Self::DestinationClass => "Calls to this destination class are not allowed",
            Self::Rated => "The account's tariff has no rate for this number",
            Self::DoNotCall => "The number is on the account's do-not-call list",
            Self::CalleeCap => "The number's daily or weekly call limit has been reached",
            Self::TrunkConfigured => "The caller ID has no trunk",
            Self::RouteTrunks => "No trunk on the destination's route supports the caller ID",
            Self::TrunksDown => "All eligible trunks are down or draining",
            Self::ContentApproved => "The message has not been approved",
            Self::PlatformDoNotCall => "The number is on the platform's do-not-call list",
            Self::NumberLimit => "The platform's call limit for this number has been reached",
            Self::Funds => "The account's available balance is too low",
            Self::MonthlySpend => "The account's monthly spending limit has been reached",
            Self::DailySpend => "The account's daily spending limit has been reached",
            Self::Passed => "Policy check passed",
        }
    }
}

/// Returns the default destination classes for notices and captchas. International and premium
/// numbers are excluded.
pub fn voice_destinations() -> BTreeSet<NumberClass> {
    BTreeSet::from([NumberClass::Mobile, NumberClass::Landline])
}

/// Evaluates the rules in order; the first failure decides. The rules after `TrunksDown` need
/// the message or a lock, so they are checked just before the INVITE.
pub fn decide(input: &PolicyInput<'_>, now: Micros) -> Decision {
    match check_rules(input, now) {
        Ok(routing) => Decision::Allow {
            trunks: routing.trunks,
            skipped_trunks: routing.skipped_trunks,
            from: routing.from,
            route: routing.route,
            rule: Rule::Passed,
        },
        Err((code, rule)) => Decision::Refuse { code, rule },
    }
}

/// The caller ID and trunks chosen for a call.
struct Routing {
    trunks: Vec<String>,
    skipped_trunks: Vec<String>,
    from: Number,
    route: Option<Prefix>,
}

fn check_rules(input: &PolicyInput<'_>, now: Micros) -> Result<Routing, (ErrorCode, Rule)> {
    if input.to.class() == NumberClass::Emergency {
        return Err((EMERGENCY_NUMBER, Rule::Emergency));
    }
    let caller_id = choose_caller_id(input)?;
    if !input.allowed_classes.contains(&input.to.class()) {
        return Err((DESTINATION_NOT_ALLOWED, Rule::DestinationClass));
    }
    if input.tariff.is_some_and(|tariff| tariff.find(Direction::Outbound, input.to, now).is_none())
    {
        return Err((NO_RATE, Rule::Rated));
    }
    check_callee(input.callee)?;
    if caller_id.trunks.is_empty() {
        return Err((NO_TRUNK, Rule::TrunkConfigured));
    }
    let (route, eligible) = eligible_trunks(input, caller_id)?;
    let (skipped_trunks, trunks): (Vec<String>, Vec<String>) =
        eligible.into_iter().partition(|name| input.trunks_down.contains(name));
    if trunks.is_empty() {
        return Err((ALL_TRUNKS_DOWN, Rule::TrunksDown));
    }
    Ok(Routing { trunks, skipped_trunks, from: caller_id.number.clone(), route })
}

/// Checks the do-not-call list and call caps. Public so that the check can be repeated just before
/// dialling: the list may grow while a call waits for a channel.
///
/// # Errors
/// The code and rule of the first failed check.
pub fn check_callee(callee: CalleeDetails) -> Result<(), (ErrorCode, Rule)> {
    match callee {
        CalleeDetails { is_do_not_call: true, .. } => Err((DO_NOT_CALL, Rule::DoNotCall)),
        CalleeDetails { is_capped: true, .. } => Err((CALLEE_AT_LIMIT, Rule::CalleeCap)),
        CalleeDetails { is_do_not_call: false, is_capped: false } => Ok(()),
    }
}

/// Returns the eligible trunks, whether up or down: the route's trunks that carry the caller ID, in
/// route order, or the caller ID's own if no route matches.
fn eligible_trunks(
    input: &PolicyInput<'_>,
    caller_id: &CallerIdDetails,
) -> Result<(Option<Prefix>, Vec<String>), (ErrorCode, Rule)> {
    let Some((prefix, trunks)) = input.routes.find(input.to) else {
        return Ok((None, caller_id.trunks.clone()));
    };
    let eligible = trunks.iter().filter(|name| caller_id.trunks.contains(name));
    let eligible: Vec<String> = eligible.cloned().collect();
    if eligible.is_empty() {
        return Err((ROUTE_WITHOUT_TRUNK, Rule::RouteTrunks));
    }
    Ok((Some(prefix.clone()), eligible))
}

/// Returns the requested caller ID, or else the first one that the application may use
/// (docs/spec/RESOLUTIONS.md, `from` absent).
fn choose_caller_id<'a>(input: &PolicyInput<'a>) -> Result<&'a CallerIdDetails, (ErrorCode, Rule)> {
    let Some(from) = input.from else {
        let first = input.caller_ids.iter().find(|id| id.allowed_for_application);
        return first.ok_or((NO_CALLER_ID, Rule::CallerIdDefault));
    };
    match input.caller_ids.iter().find(|id| id.number == *from) {
        None => Err((CALLER_ID_NOT_OWNED, Rule::CallerIdOwned)),
        Some(id) if !id.allowed_for_application => {
            Err((CALLER_ID_NOT_FOR_APPLICATION, Rule::CallerIdForApplication))
        }
        Some(id) => Ok(id),
    }
}

#[cfg(test)]
mod tests;
