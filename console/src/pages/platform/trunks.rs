//! Trunks as this node sees them: health, live load and draining.

use leptos::prelude::*;

use crate::api::operations::{drain_trunk, get_trunk, list_trunks, resume_trunk};
use crate::api::types::{Trunk, TrunkList, TrunkState};
use crate::components::{
    ActionButton, ButtonLink, Column, EmptyState, Listing, Load, Mutation, PageHeader, Section,
    Tone, badge, column, column_with, description_list, load, nothing, table,
};
use crate::lang::t;

#[component]
pub fn TrunksPage() -> impl IntoView {
    let trunks = load(list_trunks).poll(3);
    let new_link = || {
        view! { <ButtonLink to="/trunk-documents/~new" icon="plus" label=t("新建线路", "New trunk") primary=true/> }.into_any()
    };
    let advice = t(
        "线路用于对接运营商，至少需要一条线路才能外呼。",
        "A trunk connects to a carrier. Outbound calls need at least one.",
    );
    let actions =
        view! { <ButtonLink to="/routes" icon="flow" label=t("路由", "Routes")/>{new_link()} };
    view! {
        <PageHeader title=t("线路", "Trunks") subtitle=t("运营商线路的状态和实时负载。", "Status and current load of carrier trunks.")>
            {actions}
        </PageHeader>
        <Listing
            data=trunks
            rows=|list| (list.trunks, None)
            columns=move || columns(trunks)
            open=|trunk: &Trunk| format!("/trunks/{}", trunk.name)
        >
            <EmptyState title=t("还没有线路", "No trunks yet") advice>{new_link()}</EmptyState>
        </Listing>
    }
}

pub(super) fn title(trunk: &Trunk) -> String {
    trunk.title.clone().unwrap_or_else(|| trunk.name.clone())
}

pub(super) fn columns(trunks: Load<TrunkList>) -> Vec<Column<Trunk>> {
    vec![
        column(t("线路", "Trunk"), "", |trunk: &Trunk| title(trunk).into_any()),
        column(t("地址", "Address"), "mono", |trunk| trunk.address.clone().into_any()),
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
    view! { <span class="progress-row"><meter aria-label=t("负载", "Load") min="0" max=limit high=f64::from(limit) * 0.9 optimum="0" value=current></meter>{current}" / "{limit}</span> }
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
    let (name, is_draining) = (trunk.name.clone(), trunk.draining);
    let (icon, label) = if is_draining {
        ("try", t("恢复", "Resume"))
    } else {
        ("pause", t("停止新呼叫", "Drain"))
    };
    let on_click = move |mutation: Mutation| {
        let request = if is_draining { resume_trunk(&name) } else { drain_trunk(&name) };
        mutation.run(request.send(), on_success);
    };
    view! { <ActionButton icon label on_click/> }.into_any()
}

#[component]
pub fn TrunkPage(id: String) -> impl IntoView {
    let trunk_load = load(move || get_trunk(&id)).poll(3);
    trunk_load.show(move |trunk| render(trunk, trunk_load))
}

fn render(trunk: Trunk, trunk_load: Load<Trunk>) -> AnyView {
    let heading = title(&trunk);
    let settings_link =
        view! { <ButtonLink to=format!("/trunk-documents/{}", trunk.name) icon="settings" label=t("设置", "Settings")/> }.into_any();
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
        let state = match registration.state.as_str() {
            "registered" => badge(Tone::Good, t("已注册", "Registered")),
            "pending" => badge(Tone::Busy, t("注册中", "Registering")),
            _ => badge(Tone::Bad, t("未注册", "Not registered")),
        };
        view! { <span class="stack">{state}{text}</span> }.into_any()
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
            let is_announced = code == "announcement";
            let label =
                if is_announced { crate::pages::calls::announcements::title() } else { code };
            label.to_owned().into_any()
        }),
        column(t("次数", "Count"), "num", |(_, count)| (*count).into_any()),
    ];
    let failures = if failures.is_empty() {
        nothing()
    } else {
        let rows = table(&failures, &columns, None);
        view! { <Section title=t("未接通原因", "Failure reasons")>{rows}</Section> }.into_any()
    };
    view! { <PageHeader title=heading>{actions}</PageHeader><div class="panel">{description_list(entries)}</div>{failures} }
        .into_any()
}
