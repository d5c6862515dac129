//! The chart of calls by interval.

use std::collections::BTreeMap;

use leptos::prelude::*;

use crate::components::{Bar, Slice, bar_chart, breakdown_bar};
use crate::lang::t;
use crate::{router, theme, time};

const DAY_MS: f64 = 86_400_000.0;

fn interval() -> String {
    untrack(|| router::query_param("interval"))
}

/// The local start of the interval that contains a time: `2026-11-24 14:00`, or only the date.
pub fn interval_label(ms: f64) -> String {
    let time = time::format_datetime(ms);
    let (hour, minutes) = time.split_once(':').unwrap_or_default();
    match interval().as_str() {
        "day" => time.chars().take(10).collect(),
        "half_hour" if minutes >= "30" => format!("{hour}:30"),
        _ => format!("{hour}:00"),
    }
}

#[component]
pub fn VolumeChart(
    /// The report's start and end.
    period: [String; 2],
    /// Each interval's start, calls and answered calls. The API omits empty intervals.
    counts: Vec<(String, i64, i64)>,
    /// What a whole bar counts.
    unit: &'static str,
    outcomes: Vec<Slice>,
) -> impl IntoView {
    let ([since, until], is_daily) = (period.map(|at| time::parse_ms(&at)), interval() == "day");
    // Shorter than an interval, so that a daylight-saving change skips none.
    let step = DAY_MS / if is_daily { 2.0 } else { 48.0 };
    let mut volumes = BTreeMap::new();
    for at in (0..).map(|n| since + f64::from(n) * step).take_while(|at| *at < until) {
        volumes.insert(interval_label(at), (0, 0));
    }
    for (start, calls, answered) in counts {
        let sum = volumes.entry(interval_label(time::parse_ms(&start))).or_default();
        *sum = (sum.0 + calls, sum.1 + answered);
    }
    let label_start = if !is_daily && until - since <= DAY_MS { 11 } else { 5 };
    let label_step = volumes.len().div_ceil(if theme::is_narrow() { 4 } else { 10 });
    let answered_label = t("接听", "Answered");
    let bars = volumes.iter().enumerate().map(|(index, (start, (calls, answered)))| {
        let label = start.get(label_start..).filter(|_| index % label_step == label_step / 2);
        Bar {
            label: label.unwrap_or_default().to_owned(),
            tooltip: format!("{start}  {unit} {calls} · {answered_label} {answered}"),
            total: *calls as f64,
            filled: *answered as f64,
        }
    });
    let chart = bar_chart(
        t("各时段话务量和接听量", "Calls and answered calls by interval"),
        bars.collect(),
    );
    let peak = volumes.values().map(|(calls, _)| *calls).max();
    view! {
        <div class="panel">
            <header class="chart">
                <span class="num">{t("峰值 ", "Peak ")}{peak}</span>
                <span class="key"><i></i>{unit}<i class="part"></i>{answered_label}</span>
            </header>
            {chart}{breakdown_bar(outcomes)}
        </div>
    }
}
