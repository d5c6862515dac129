//! The table of a conversation's legs: routing, timing and media quality.

use leptos::prelude::*;
use yunling_console_pure::money::{is_zero, yuan};
use yunling_console_pure::national;

use super::{localised, state};
use crate::api::types::TimelineLeg;
use crate::components::{Tone, badge, column, money, table};
use crate::lang::t;
use crate::names::{self, Kind};
use crate::{labels, time};

/// The party names, indexed by leg number.
pub fn names(legs: &[TimelineLeg]) -> Vec<&'static str> {
    legs.iter().map(name).collect()
}

/// The caller IDs presented to the parties of a click-to-call, or to an agent's customer.
pub fn caller_ids(kind: &str, legs: &[TimelineLeg]) -> Option<String> {
    let dialled_legs =
        legs.iter().filter(|leg| kind == "click" || leg.role.as_deref() == Some("customer"));
    let mut numbers: Vec<String> =
        dialled_legs.filter_map(|leg| leg.line.as_deref().map(national)).collect();
    numbers.dedup();
    (!numbers.is_empty()).then(|| numbers.join(", "))
}

fn name(leg: &TimelineLeg) -> &'static str {
    labels::party(match leg.role.as_deref() {
        Some(role @ ("customer" | "supervisor")) => role,
        _ if leg.agent_no.is_some() => "agent",
        _ => &leg.party,
    })
}

pub fn view(legs: &[TimelineLeg]) -> AnyView {
    let mut columns = vec![
        column(t("通话方", "Party"), "", |leg: &TimelineLeg| {
            (name(leg), " ", leg.agent_no.as_ref().map(|agent| names::view(Kind::Agent, agent)))
                .into_any()
        }),
        column(t("号码", "Number"), "num", |leg| {
            // An inbound caller's `number` is the one they dialled.
            let is_inbound = leg.party == "caller" && leg.role.as_deref() == Some("customer");
            if is_inbound {
                leg.line.as_deref().map(national).into_any()
            } else {
                national(&leg.number).into_any()
            }
        }),
        column(t("线路", "Trunk"), "", |leg| {
            names::view(Kind::Trunk, leg.trunk.as_deref().unwrap_or("—"))
        }),
        column(t("状态", "Status"), "", |leg| {
            if leg.party == "caller" && leg.role.as_deref() == Some("customer") {
                return badge(Tone::Neutral, t("呼入", "Called in"));
            }
            let result = leg
                .outcome
                .as_deref()
                .map(|outcome| if outcome == "completed" { "answered" } else { "failed" });
            let reason = leg.reason.as_ref().map(localised);
            view! { <span class="stack">{state(&leg.state, result)}{reason.map(|reason| view! { <span class="soft">{reason}</span> })}</span> }.into_any()
        }),
        column(t("振铃时长", "Ring time"), "num", |leg| {
            duration_between(
                leg.ring_at.as_ref(),
                leg.answered_at.as_ref().or(leg.ended_at.as_ref()),
            )
        }),
        column(t("在线时长", "Time on the line"), "num", |leg| {
            duration_between(leg.answered_at.as_ref(), leg.ended_at.as_ref())
        }),
        column(t("音质（MOS）", "Audio quality (MOS)"), "num", score),
        column(t("丢包率", "Packet loss"), "num", |leg| {
            quality(leg, |quality| format!("{} %", quality.lost_percent))
        }),
        column(t("抖动", "Jitter"), "num", |leg| {
            quality(leg, |quality| format!("{} ms", quality.jitter_ms))
        }),
    ];
    if legs.iter().any(|leg| leg.charge.is_some()) {
        columns.push(column(t("费用", "Charge"), "brief", charge));
    }
    table(legs, &columns, None)
}

/// The amount, and how it was calculated.
fn charge(leg: &TimelineLeg) -> AnyView {
    let Some(charge) = &leg.charge else { return "—".into_any() };
    let basis = (!is_zero(&charge.amount)).then(|| {
        let time = format!(
            "{}{} × {}{}",
            charge.billed_s,
            t(" 秒", " s"),
            yuan(&charge.price),
            t("/分钟", "/min")
        );
        let fee = (!is_zero(&charge.connection_fee))
            .then(|| format!(" + {}", yuan(&charge.connection_fee)));
        view! { <small class="soft num">{time}{fee}</small> }
    });
    view! { <span class="stack">{money(&charge.amount)}{basis}</span> }.into_any()
}

fn duration_between(from: Option<&String>, to: Option<&String>) -> AnyView {
    match (from, to) {
        (Some(from), Some(to)) => {
            time::format_duration((time::parse_ms(to) - time::parse_ms(from)) / 1_000.0).into_any()
        }
        _ => "—".into_any(),
    }
}

fn score(leg: &TimelineLeg) -> AnyView {
    let Some(mos) = leg.mos else { return "—".into_any() };
    let (tone, label) = match leg.is_poor_quality {
        Some(true) => (Tone::Warn, t("较差", "Poor")),
        _ => (Tone::Good, t("良好", "Good")),
    };
    badge(tone, &format!("{label} {mos:.2}"))
}

fn quality(leg: &TimelineLeg, show: fn(&crate::api::types::MediaQuality) -> String) -> AnyView {
    leg.quality.as_ref().map_or_else(|| "—".to_owned(), show).into_any()
}
