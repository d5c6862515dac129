//! A campaign's page: its actions, progress and results.

use leptos::prelude::*;

use super::{SCOPE, contact_list, draft, plan, report, runs, settings, slices, state};
use crate::api::operations::{cancel_campaign, get_campaign, pause_campaign, resume_campaign};
use crate::api::types::Campaign;
use crate::components::{
    Load, breakdown_bar, button, column, confirm, description_list, link, load, nothing,
    page_header, table, tabs,
};
use crate::lang::t;
use crate::{session, time};

pub fn page(id: &str) -> AnyView {
    let id = id.to_owned();
    let campaign_id = id.clone();
    let campaign = load(move || get_campaign(&campaign_id)).poll_while(2, |current| {
        current.progress.state != "draft" && current.progress.finished_at.is_none()
    });
    // The header depends only on these. Re-rendering it for every count would close an open
    // confirmation dialog.
    let name_and_state = Memo::new(move |_| {
        campaign.get().map(|current| (current.progress.name, current.progress.state))
    });
    let is_draft = Memo::new(move |_| name_and_state.get().map(|(_, state)| state == "draft"));
    let action_id = id.clone();
    let header = move || {
        name_and_state
            .get()
            .map(|(name, state)| page_header(&name, "", actions(&action_id, &state, campaign)))
    };
    let content = move || {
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
                    "settings" => settings_tab(id.clone(), campaign),
                    _ if runs::is_recurring(campaign) => runs::view(id.clone()),
                    _ => report::view(id.clone(), campaign),
                },
            ),
        }
    };
    view! { {header}{campaign.show(progress_panel)}{content} }.into_any()
}

fn progress_panel(current: Campaign) -> AnyView {
    let Campaign { progress, .. } = current;
    let entries = vec![
        (t("状态", "Status"), state(&progress)),
        (t("号码", "Numbers"), view! { <span class="num">{progress.total}</span> }.into_any()),
        (t("通话", "Calls"), view! { <span class="num">{progress.calls}</span> }.into_any()),
        (t("开始时间", "Start time"), time::timestamp_opt(progress.started_at.as_ref())),
        (t("结束时间", "End time"), time::timestamp_opt(progress.finished_at.as_ref())),
    ];
    let strip = (progress.state != "draft").then(|| breakdown_bar(slices(&progress.counts)));
    view! { <div class="panel summary">{description_list(entries)}{strip}</div> }.into_any()
}

/// The actions available in the campaign's current state.
fn actions(id: &str, state: &str, campaign: Load<Campaign>) -> AnyView {
    if !session::has_scope(SCOPE) {
        return nothing();
    }
    let controls = match state {
        "draft" => {
            let message = t(
                "放弃后任务无法再启动，也不会呼叫任何号码。此操作无法撤销。",
                "The campaign can no longer be started, and no number will be called. This cannot be undone.",
            );
            cancel_button(t("放弃草稿", "Discard draft"), message, id, campaign)
        }
        "running" | "paused" => {
            let campaign_id = id.to_owned();
            let toggle = if state == "running" {
                button("pause", t("暂停", "Pause"), move |mutation| {
                    mutation.run(pause_campaign(&campaign_id).send(), move |updated| {
                        campaign.set(updated)
                    });
                })
            } else {
                button("try", t("继续", "Resume"), move |mutation| {
                    mutation.run(resume_campaign(&campaign_id).send(), move |updated| {
                        campaign.set(updated)
                    });
                })
            };
            let message = t(
                "剩余号码将不再呼叫，进行中的通话不受影响。此操作无法撤销。",
                "The remaining numbers will not be called. Calls in progress continue. This cannot be undone.",
            );
            view! { {toggle}{cancel_button(t("取消任务", "Cancel campaign"), message, id, campaign)} }
                .into_any()
        }
        _ => nothing(),
    };
    let address = format!("/campaigns/~new?from={id}");
    view! { {controls}{link(&address, "copy", t("复制任务", "Duplicate"))} }.into_any()
}

fn cancel_button(
    text: &'static str,
    message: &'static str,
    id: &str,
    campaign: Load<Campaign>,
) -> AnyView {
    let id = id.to_owned();
    confirm(text, message, move |mutation, open| {
        mutation.run(cancel_campaign(&id).send(), move |updated| {
            open.set(false);
            campaign.set(updated);
        });
    })
}

/// The numbers with their results, and an upload form while the campaign is paused.
fn numbers(id: String, campaign: Load<Campaign>) -> AnyView {
    let accepts_upload = Memo::new(move |_| {
        let Some(Campaign { progress, .. }) = campaign.get() else { return false };
        // The form stays during an import, because it shows any failure.
        let is_open = matches!(progress.state.as_str(), "paused" | "loading");
        session::has_scope(SCOPE) && is_open && progress.run_of.is_none()
    });
    let revision = RwSignal::new(0_u32);
    let campaign_id = id.clone();
    let upload = move || {
        accepts_upload.get().then(|| {
            let form = contact_list::view(campaign_id.clone(), campaign, revision);
            view! { <details class="more"><summary>{t("号码表", "Contact list")}</summary>{form}</details> }
        })
    };
    let numbers_table = move || {
        revision.track();
        super::numbers::view(id.clone())
    };
    view! { {upload}{numbers_table} }.into_any()
}

/// The settings, editable while the campaign is paused.
fn settings_tab(id: String, campaign: Load<Campaign>) -> AnyView {
    let is_paused = Memo::new(move |_| {
        campaign.get().is_some_and(|current| current.progress.state == "paused")
    });
    (move || {
        if is_paused.get() && session::has_scope(SCOPE) {
            settings::view(id.clone(), campaign, || ())
        } else {
            settings::summary(campaign, "name")
        }
    })
    .into_any()
}

/// A table of rules with the count of numbers that each excludes.
pub(super) fn rules_table(rules: Vec<(String, u32)>) -> AnyView {
    let columns = vec![
        column(t("规则", "Rule"), "", |(rule, _): &(String, u32)| {
            crate::labels::call_rule(rule).to_owned().into_any()
        }),
        column(t("号码", "Numbers"), "num", |(_, count)| (*count).into_any()),
    ];
    table(&rules, &columns, None)
}
