//! How much the account has called, day by day.

use std::collections::BTreeMap;

use leptos::prelude::*;

use crate::api::operations::get_overview;
use crate::api::types::Overview;
use crate::lang::t;
use crate::part::{Bar, bars, button, column, facts, head, load, nothing, save, section, table};
use crate::time;

/// As many as the API gives.
const HOURS: &str = "744";

#[derive(Clone, Default)]
struct Day {
    day: String,
    calls: u64,
    answered: u64,
    talk_s: u64,
}

pub fn page() -> AnyView {
    let overview = load(|| get_overview().with("hours", HOURS));
    view! {
        {head(t("用量", "Usage"), t("最近 31 天的呼叫和通话时长。", "Calls and talk time in the last 31 days."), nothing())}
        {overview.show(draw)}
    }
    .into_any()
}

/// The hours by days of the account's zone, the oldest first.
fn days(overview: Overview) -> Vec<Day> {
    let mut days = BTreeMap::<String, Day>::new();
    for hour in overview.hours {
        let day = time::full(time::ms(&hour.at)).chars().take(10).collect::<String>();
        let sum = days.entry(day.clone()).or_default();
        sum.day = day;
        sum.calls += hour.calls;
        sum.answered += hour.answered;
        sum.talk_s += hour.talk_s;
    }
    days.into_values().collect()
}

/// Begun minutes of talk time on average: what carriers count.
fn minutes(seconds: u64) -> u64 {
    seconds.div_ceil(60)
}

fn draw(overview: Overview) -> AnyView {
    let days = days(overview);
    let sum = |of: fn(&Day) -> u64| days.iter().map(of).sum::<u64>();
    let (calls, answered, talk_s) =
        (sum(|day| day.calls), sum(|day| day.answered), sum(|day| day.talk_s));
    let known = vec![
        (t("呼叫", "Calls"), view! { <strong class="num">{calls}</strong> }.into_any()),
        (t("接听", "Answered"), view! { <strong class="num">{answered}</strong> }.into_any()),
        (
            t("通话分钟数", "Talk time (min)"),
            view! { <strong class="num">{minutes(talk_s)}</strong> }.into_any(),
        ),
    ];
    let about = format!("{calls}{}", t(" 通呼叫，按天统计", " calls, by day"));
    let drawn = days.iter().enumerate().map(|(at, day)| Bar {
        label: if at % 5 == 0 {
            day.day.get(5..).unwrap_or_default().to_owned()
        } else {
            String::new()
        },
        told: format!("{}  {} / {}", day.day, day.answered, day.calls),
        whole: day.calls as f64,
        part: day.answered as f64,
    });
    let drawn = drawn.collect();
    let rows: Vec<Day> = days.iter().rev().filter(|day| day.calls > 0).cloned().collect();
    let file: String = std::iter::once("day,calls,answered,talk_s\n".to_owned())
        .chain(
            days.iter()
                .map(|day| format!("{},{},{},{}\n", day.day, day.calls, day.answered, day.talk_s)),
        )
        .collect();
    let take = button("export", t("下载 CSV", "Download CSV"), move |_| {
        save("usage.csv", file.as_bytes(), "text/csv");
    });
    let columns = vec![
        column(t("日期", "Date"), "num", |day: &Day| day.day.clone().into_any()),
        column(t("呼叫", "Calls"), "num", |day| day.calls.into_any()),
        column(t("接听", "Answered"), "num", |day| day.answered.into_any()),
        column(t("通话时长", "Talk time"), "num", |day| {
            time::length(day.talk_s as f64).into_any()
        }),
    ];
    view! {
        <div class="panel summary">{facts(known)}{bars(&about, drawn)}</div>
        {section(t("每日用量", "Daily usage"), view! { {table(&rows, &columns, None)}<p class="right">{take}</p> }.into_any())}
    }
    .into_any()
}
