//! Carriers as the node sees them: health, live load, and taking one out of use without cutting calls.

use leptos::prelude::*;

use crate::api::operations::{drain_trunk, get_trunk, list_trunks, resume_trunk};
use crate::api::types::{Trunk, TrunkList, TrunkState};
use crate::lang::t;
use crate::part::{
    Column, Load, Tone, badge, button, column, column_with, empty, facts, head, link, listing,
    load, nothing, section, table,
};

pub fn page() -> AnyView {
    let trunks = load(list_trunks).every(3);
    let make = || link("/trunk-documents/~new", "plus", t("新增线路", "New trunk"));
    let none = move || {
        empty(
            t("还没有线路", "No trunks yet"),
            t(
                "线路用于对接运营商，至少需要一条线路才能外呼。",
                "A trunk connects to a carrier. Outbound calls need at least one.",
            ),
            make(),
        )
    };
    let actions = view! { {link("/routes", "flow", t("路由", "Routes"))}{make()} };
    view! {
        {head(t("线路", "Trunks"), t("运营商线路的状态和实时负载。", "Status and current load of carrier trunks."), actions.into_any())}
        {listing(trunks, |list| (list.trunks, None), move || columns(trunks), Some(|one: &Trunk| format!("/trunks/{}", one.name)), none)}
    }
    .into_any()
}

fn columns(trunks: Load<TrunkList>) -> Vec<Column<Trunk>> {
    vec![
        column(t("线路", "Trunk"), "", |one: &Trunk| one.name.clone().into_any()),
        column(t("状态", "Status"), "", state),
        column(t("通话", "Calls"), "num", |one| of(one.load.calls, one.load.max_calls)),
        column(t("每秒呼叫", "CPS"), "num", |one| of(one.load.cps, one.load.max_cps)),
        column(t("接通率", "Answer rate"), "num", |one| rate(one).into_any()),
        column(t("往返时延", "Round-trip time"), "num", |one| round_trip(one).into_any()),
        column_with("", "", move |one: &Trunk| switch(one, move |_| trunks.again())),
    ]
}

fn of(now: u32, most: Option<u32>) -> AnyView {
    let Some(most) = most else { return now.into_any() };
    view! { <span class="far"><meter min="0" max=most high=f64::from(most) * 0.9 optimum="0" value=now></meter>{now}" / "{most}</span> }
        .into_any()
}

fn rate(one: &Trunk) -> String {
    one.counts.asr.map_or_else(|| "—".to_owned(), |asr| format!("{:.1} %", asr * 100.0))
}

fn round_trip(one: &Trunk) -> String {
    let taken = one.probe.as_ref().and_then(|probe| probe.round_trip_ms);
    taken.map_or_else(|| "—".to_owned(), |ms| format!("{ms:.1} ms"))
}

fn state(one: &Trunk) -> AnyView {
    if one.draining {
        return badge(Tone::Warn, t("停止新呼叫", "Draining"));
    }
    match one.state {
        TrunkState::Up => badge(Tone::Good, t("正常", "Up")),
        TrunkState::Down => badge(Tone::Bad, t("中断", "Down")),
        TrunkState::Unknown => badge(Tone::Plain, t("未知", "Unknown")),
        TrunkState::Disabled => badge(Tone::Plain, t("停用", "Disabled")),
    }
}

/// Takes it out of use, or back into it.
fn switch(one: &Trunk, done: impl Fn(Trunk) + Copy + 'static) -> AnyView {
    let name = one.name.clone();
    if one.draining {
        return button("try", t("恢复", "Resume"), move |work| {
            work.run(resume_trunk(&name).send(), done);
        });
    }
    button("pause", t("停止新呼叫", "Drain"), move |work| {
        work.run(drain_trunk(&name).send(), done);
    })
}

/// One trunk.
pub fn one(name: &str) -> AnyView {
    let name = name.to_owned();
    let trunk = load(move || get_trunk(&name)).every(3);
    trunk.show(move |one| draw(one, trunk))
}

fn draw(one: Trunk, trunk: Load<Trunk>) -> AnyView {
    let change = link(&format!("/trunk-documents/{}", one.name), "settings", t("设置", "Settings"));
    let actions = view! { {switch(&one, move |now| trunk.put(now))}{change} };
    let why = one.why.as_deref().map(|why| match why {
        "not_registered" => t("SIP 注册失败", "SIP registration failed"),
        "options_silent" => t("OPTIONS 探测无响应", "No response to OPTIONS"),
        "calls_refused" => t("呼叫连续被拒绝", "Calls are being rejected"),
        "calls_silent" => t("呼叫连续无响应", "No response to calls"),
        other => other,
    });
    let why = why.map(str::to_owned).or_else(|| one.detail.clone());
    let registered = one.registration.clone().map(|registration| {
        let text = registration.text.unwrap_or_default();
        let tone = match registration.state.as_str() {
            "registered" => Tone::Good,
            "pending" => Tone::Busy,
            _ => Tone::Bad,
        };
        view! { <span class="stack">{badge(tone, &registration.state)}{text}</span> }.into_any()
    });
    let known = vec![
        (t("状态", "Status"), view! { <span class="stack">{state(&one)}{why}</span> }.into_any()),
        (
            t("地址", "Address"),
            view! { <code>{one.address.clone()}" "{one.transport.clone()}</code> }.into_any(),
        ),
        (t("通话", "Calls"), of(one.load.calls, one.load.max_calls)),
        (t("每秒呼叫", "CPS"), of(one.load.cps, one.load.max_cps)),
        (t("接通率", "Answer rate"), rate(&one).into_any()),
        (t("往返时延", "Round-trip time"), round_trip(&one).into_any()),
        (t("注册", "Registration"), registered.unwrap_or_else(|| "—".into_any())),
        (t("呼出", "Dialled"), one.counts.dialled.into_any()),
        (t("换线重拨", "Failovers"), one.counts.failed_over.into_any()),
        (t("跳过次数", "Skipped"), one.counts.skipped.into_any()),
    ];
    let failed: Vec<(String, u64)> = one.counts.failed_by_code.into_iter().collect();
    let columns = vec![
        column(t("SIP 状态", "SIP status"), "num", |(code, _): &(String, u64)| {
            code.clone().into_any()
        }),
        column(t("次数", "Count"), "num", |(_, count)| (*count).into_any()),
    ];
    let failed = if failed.is_empty() {
        nothing()
    } else {
        section(t("未接通原因", "Failure reasons"), table(&failed, &columns, None))
    };
    view! { {head(&one.name, "", actions.into_any())}<div class="panel">{facts(known)}</div>{failed} }
        .into_any()
}
