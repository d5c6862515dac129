//! Trunks as this node sees them: health, live load and draining.

use leptos::prelude::*;

use crate::api::operations::{drain_trunk, get_trunk, list_trunks, resume_trunk};
use crate::api::types::{Trunk, TrunkList, TrunkState};
use crate::components::{
    Column, Load, Tone, badge, button, column, column_with, description_list, empty_state, link,
    listing, load, nothing, page_header, section, table,
};
use crate::lang::t;

pub fn page() -> AnyView {
    let trunks = load(list_trunks).poll(3);
    let new_link = || link("/trunk-documents/~new", "plus", t("新增线路", "New trunk"));
    let empty_view = move || {
        empty_state(
            t("还没有线路", "No trunks yet"),
            t(
                "线路用于对接运营商，至少需要一条线路才能外呼。",
                "A trunk connects to a carrier. Outbound calls need at least one.",
            ),
            new_link(),
        )
    };
    let actions = view! { {link("/routes", "flow", t("路由", "Routes"))}{new_link()} };
    view! {
        {page_header(t("线路", "Trunks"), t("运营商线路的状态和实时负载。", "Status and current load of carrier trunks."), actions.into_any())}
        {listing(trunks, |list| (list.trunks, None), move || columns(trunks), Some(|trunk: &Trunk| format!("/trunks/{}", trunk.name)), empty_view)}
    }
    .into_any()
}

fn columns(trunks: Load<TrunkList>) -> Vec<Column<Trunk>> {
    vec![
        column(t("线路", "Trunk"), "", |trunk: &Trunk| trunk.name.clone().into_any()),
        column(t("状态", "Status"), "", state),
        column(t("通话", "Calls"), "num", |trunk| {
            load_meter(trunk.load.calls, trunk.load.max_calls)
        }),
        column(t("每秒呼叫", "CPS"), "num", |trunk| {
            load_meter(trunk.load.cps, trunk.load.max_cps)
        }),
        column(t("接通率", "Answer rate"), "num", |trunk| answer_rate(trunk).into_any()),
        column(t("往返时延", "Round-trip time"), "num", |trunk| round_trip(trunk).into_any()),
        column_with("", "", move |trunk: &Trunk| drain_button(trunk, move |_| trunks.reload())),
    ]
}

fn load_meter(current: u32, limit: Option<u32>) -> AnyView {
    let Some(limit) = limit else { return current.into_any() };
    view! { <span class="progress-row"><meter min="0" max=limit high=f64::from(limit) * 0.9 optimum="0" value=current></meter>{current}" / "{limit}</span> }
        .into_any()
}

fn answer_rate(trunk: &Trunk) -> String {
    trunk.counts.asr.map_or_else(|| "—".to_owned(), |asr| format!("{:.1} %", asr * 100.0))
}

fn round_trip(trunk: &Trunk) -> String {
    let round_trip_ms = trunk.probe.as_ref().and_then(|probe| probe.round_trip_ms);
    round_trip_ms.map_or_else(|| "—".to_owned(), |ms| format!("{ms:.1} ms"))
}

fn state(trunk: &Trunk) -> AnyView {
    if trunk.draining {
        return badge(Tone::Warn, t("停止新呼叫", "Draining"));
    }
    match trunk.state {
        TrunkState::Up => badge(Tone::Good, t("正常", "Up")),
        TrunkState::Down => badge(Tone::Bad, t("中断", "Down")),
        TrunkState::Unknown => badge(Tone::Neutral, t("未知", "Unknown")),
        TrunkState::Disabled => badge(Tone::Neutral, t("停用", "Disabled")),
    }
}

/// A button that drains the trunk or resumes it.
fn drain_button(trunk: &Trunk, on_success: impl Fn(Trunk) + Copy + 'static) -> AnyView {
    let name = trunk.name.clone();
    if trunk.draining {
        return button("try", t("恢复", "Resume"), move |mutation| {
            mutation.run(resume_trunk(&name).send(), on_success);
        });
    }
    button("pause", t("停止新呼叫", "Drain"), move |mutation| {
        mutation.run(drain_trunk(&name).send(), on_success);
    })
}

pub fn detail_page(name: &str) -> AnyView {
    let name = name.to_owned();
    let trunk_load = load(move || get_trunk(&name)).poll(3);
    trunk_load.show(move |trunk| render(trunk, trunk_load))
}

fn render(trunk: Trunk, trunk_load: Load<Trunk>) -> AnyView {
    let settings_link =
        link(&format!("/trunk-documents/{}", trunk.name), "settings", t("设置", "Settings"));
    let actions =
        view! { {drain_button(&trunk, move |updated| trunk_load.set(updated))}{settings_link} };
    let reason = trunk.why.as_deref().map(|reason| match reason {
        "not_registered" => t("SIP 注册失败", "SIP registration failed"),
        "options_silent" => t("OPTIONS 探测无响应", "No response to OPTIONS"),
        "calls_refused" => t("呼叫连续被拒绝", "Calls are being rejected"),
        "calls_silent" => t("呼叫连续无响应", "No response to calls"),
        other => other,
    });
    let reason = reason.map(str::to_owned).or_else(|| trunk.detail.clone());
    let registration_view = trunk.registration.clone().map(|registration| {
        let text = registration.text.unwrap_or_default();
        let tone = match registration.state.as_str() {
            "registered" => Tone::Good,
            "pending" => Tone::Busy,
            _ => Tone::Bad,
        };
        view! { <span class="stack">{badge(tone, &registration.state)}{text}</span> }.into_any()
    });
    let entries = vec![
        (
            t("状态", "Status"),
            view! { <span class="stack">{state(&trunk)}{reason}</span> }.into_any(),
        ),
        (
            t("地址", "Address"),
            view! { <code>{trunk.address.clone()}" "{trunk.transport.clone()}</code> }.into_any(),
        ),
        (t("通话", "Calls"), load_meter(trunk.load.calls, trunk.load.max_calls)),
        (t("每秒呼叫", "CPS"), load_meter(trunk.load.cps, trunk.load.max_cps)),
        (t("接通率", "Answer rate"), answer_rate(&trunk).into_any()),
        (t("往返时延", "Round-trip time"), round_trip(&trunk).into_any()),
        (t("注册", "Registration"), registration_view.unwrap_or_else(|| "—".into_any())),
        (t("呼出", "Dialled"), trunk.counts.dialled.into_any()),
        (t("换线重拨", "Failovers"), trunk.counts.failed_over.into_any()),
        (t("跳过次数", "Skipped"), trunk.counts.skipped.into_any()),
    ];
    let failures: Vec<(String, u64)> = trunk.counts.failed_by_code.into_iter().collect();
    let columns = vec![
        column(t("SIP 状态", "SIP status"), "num", |(code, _): &(String, u64)| {
            code.clone().into_any()
        }),
        column(t("次数", "Count"), "num", |(_, count)| (*count).into_any()),
    ];
    let failures = if failures.is_empty() {
        nothing()
    } else {
        section(t("未接通原因", "Failure reasons"), table(&failures, &columns, None))
    };
    view! { {page_header(&trunk.name, "", actions.into_any())}<div class="panel">{description_list(entries)}</div>{failures} }
        .into_any()
}
