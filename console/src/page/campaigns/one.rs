//! One campaign: what can be done with it, how far it is, what it came to.

use leptos::prelude::*;

use super::{SCOPE, change, draft, list, plan, report, runs, slices, state};
use crate::api::operations::{cancel_campaign, get_campaign, pause_campaign, resume_campaign};
use crate::api::types::Campaign;
use crate::lang::t;
use crate::part::{
    Load, button, column, confirm, facts, head, link, load, nothing, split, table, tabs,
};
use crate::{session, time};

pub fn page(id: &str) -> AnyView {
    let id = id.to_owned();
    let wanted = id.clone();
    let campaign = load(move || get_campaign(&wanted))
        .every_while(2, |one| one.progress.state != "draft" && one.progress.finished_at.is_none());
    // The head is drawn by these alone: were it drawn with every count, a question that it asks would
    // close by itself.
    let stands =
        Memo::new(move |_| campaign.get().map(|one| (one.progress.name, one.progress.state)));
    let is_draft = Memo::new(move |_| stands.get().map(|(_, state)| state == "draft"));
    let steered = id.clone();
    let top = move || {
        stands.get().map(|(name, state)| head(&name, "", actions(&steered, &state, campaign)))
    };
    let inside = move || {
        let id = id.clone();
        match is_draft.get() {
            None => nothing(),
            Some(true) => draft::view(id, campaign),
            Some(false) => tabs(
                vec![
                    ("report", t("结果", "Result")),
                    ("numbers", t("号码", "Numbers")),
                    ("plan", t("预检", "Dry run")),
                    ("settings", t("设置", "Settings")),
                ],
                move |tab| match tab {
                    "numbers" => numbers(id.clone(), campaign),
                    "plan" => plan::view(id.clone()),
                    "settings" => rules_now(id.clone(), campaign),
                    _ if runs::are_of(campaign) => runs::view(id.clone()),
                    _ => report::view(id.clone(), campaign),
                },
            ),
        }
    };
    view! { {top}{campaign.show(above)}{inside} }.into_any()
}

/// How far it is.
fn above(one: Campaign) -> AnyView {
    let Campaign { progress, .. } = one;
    let known = vec![
        (t("状态", "Status"), state(&progress)),
        (t("号码", "Numbers"), view! { <span class="num">{progress.total}</span> }.into_any()),
        (t("通话", "Calls"), view! { <span class="num">{progress.calls}</span> }.into_any()),
        (t("开始时间", "Start time"), time::when_some(progress.started_at.as_ref())),
        (t("结束时间", "End time"), time::when_some(progress.finished_at.as_ref())),
    ];
    let strip = (progress.state != "draft").then(|| split(slices(&progress.counts)));
    view! { <div class="panel summary">{facts(known)}{strip}</div> }.into_any()
}

/// What can be done with it as it stands.
fn actions(id: &str, state: &str, campaign: Load<Campaign>) -> AnyView {
    if !session::may(SCOPE) {
        return nothing();
    }
    let steer = match state {
        "draft" => {
            let what = t(
                "放弃后任务无法再启动，也不会呼叫任何号码。此操作无法撤销。",
                "The campaign can no longer be started, and no number will be called. This cannot be undone.",
            );
            cancel(t("放弃草稿", "Discard draft"), what, id, campaign)
        }
        "running" | "paused" => {
            let wanted = id.to_owned();
            let other = if state == "running" {
                button("pause", t("暂停", "Pause"), move |work| {
                    work.run(pause_campaign(&wanted).send(), move |now| campaign.put(now));
                })
            } else {
                button("try", t("继续", "Resume"), move |work| {
                    work.run(resume_campaign(&wanted).send(), move |now| campaign.put(now));
                })
            };
            let what = t(
                "剩余号码将不再呼叫，进行中的通话不受影响。此操作无法撤销。",
                "The remaining numbers will not be called. Calls in progress continue. This cannot be undone.",
            );
            view! { {other}{cancel(t("取消任务", "Cancel campaign"), what, id, campaign)} }
                .into_any()
        }
        _ => nothing(),
    };
    let address = format!("/campaigns/~new?from={id}");
    view! { {steer}{link(&address, "copy", t("复制任务", "Duplicate"))} }.into_any()
}

fn cancel(text: &'static str, what: &'static str, id: &str, campaign: Load<Campaign>) -> AnyView {
    let id = id.to_owned();
    confirm(text, what, move |work, open| {
        work.run(cancel_campaign(&id).send(), move |now| {
            open.set(false);
            campaign.put(now);
        });
    })
}

/// Every number with what became of it, and a form for more while it is paused.
fn numbers(id: String, campaign: Load<Campaign>) -> AnyView {
    let takes_more = Memo::new(move |_| {
        let Some(Campaign { progress, .. }) = campaign.get() else { return false };
        // Also while it takes one in: a failure is told here.
        let is_open = matches!(progress.state.as_str(), "paused" | "loading");
        session::may(SCOPE) && is_open && progress.run_of.is_none()
    });
    let listed = RwSignal::new(0_u32);
    let wanted = id.clone();
    let more = move || {
        takes_more.get().then(|| {
            let form = list::view(wanted.clone(), campaign, listed);
            view! { <details class="more"><summary>{t("号码表", "Contact list")}</summary>{form}</details> }
        })
    };
    let all = move || {
        listed.track();
        super::numbers::view(id.clone())
    };
    view! { {more}{all} }.into_any()
}

/// What it goes by: a form while it is paused.
fn rules_now(id: String, campaign: Load<Campaign>) -> AnyView {
    let is_paused =
        Memo::new(move |_| campaign.get().is_some_and(|one| one.progress.state == "paused"));
    (move || {
        if is_paused.get() && session::may(SCOPE) {
            change::view(id.clone(), campaign, || ())
        } else {
            change::summary(campaign, "name")
        }
    })
    .into_any()
}

/// Rules with how many numbers they hold back.
pub(super) fn rules(rules: Vec<(String, u32)>) -> AnyView {
    let columns = vec![
        column(t("规则", "Rule"), "", |(rule, _): &(String, u32)| {
            crate::words::call_rule(rule).to_owned().into_any()
        }),
        column(t("号码", "Numbers"), "num", |(_, count)| (*count).into_any()),
    ];
    table(&rules, &columns, None)
}
