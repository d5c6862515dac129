//! Queue and agent reports.

mod agents;
mod queues;

use leptos::prelude::*;

use crate::api::{Raw, Request};
use crate::components::{
    Field, datetime, download, empty_state, filters, nothing, page_header, tabs,
};
use crate::lang::t;
use crate::{router, time};

const DAY_MS: f64 = 86_400_000.0;

pub fn page() -> AnyView {
    let presets =
        [(1, t("今天", "Today")), (7, t("近 7 天", "7 days")), (30, t("近 30 天", "30 days"))].map(
            |(days, label)| {
                view! { <button type="button" on:click=move |_| show_days(days)>{label}</button> }
            },
        );
    let subtitle = t(
        "队列服务水平和坐席工作量，默认统计今天。",
        "Queue service levels and agent activity. The default period is today.",
    );
    let views = vec![("queues", t("队列", "Queues")), ("agents", t("坐席", "Agents"))];
    view! {
        {page_header(t("报表", "Reports"), subtitle, presets.into_any())}
        {tabs(views, |tab| if tab == "agents" { agents::view() } else { queues::view() })}
    }
    .into_any()
}

fn show_days(days: u8) {
    let first = time::format_datetime(time::now() - f64::from(days - 1) * DAY_MS);
    let since = format!("{}T00:00", first.get(..10).unwrap_or_default());
    router::set_query(&[
        ("since", &since),
        ("until", ""),
        ("interval", if days > 1 { "day" } else { "" }),
    ]);
}

fn in_period<T>(request: Request<T>) -> Request<T> {
    request.router_time_params(&["since", "until"])
}

/// The period, further filters and the CSV button.
fn toolbar(extra_fields: Vec<Field>, file: &str, csv: fn() -> Request<Raw>) -> AnyView {
    let mut fields =
        vec![datetime("since", t("开始时间", "From")), datetime("until", t("结束时间", "To"))];
    fields.extend(extra_fields);
    view! { <div class="spaced report-tools">{filters(fields)}{download(file, t("下载 CSV", "Download CSV"), "text/csv", csv)}</div> }.into_any()
}

fn no_data() -> AnyView {
    empty_state(
        t("该时段没有数据", "No data for this period"),
        t("请选择其他时段。", "Choose another period."),
        nothing(),
    )
}

/// Formats a ratio from 0 to 1 as a percentage.
pub fn percent(ratio: Option<f64>) -> String {
    ratio.map_or_else(|| "—".to_owned(), |ratio| format!("{:.1} %", ratio * 100.0))
}

pub fn duration(ms: impl Into<Option<i64>>) -> String {
    ms.into().map_or_else(|| "—".to_owned(), |ms| time::format_duration(ms as f64 / 1_000.0))
}
