//! A campaign's page: its actions, progress and results.

use leptos::prelude::*;

use super::contact_list::ContactList;
use super::draft::Draft;
use super::numbers::Numbers;
use super::plan::DryRun;
use super::redial::RedialButton;
use super::report::Report;
use super::runs::{Runs, is_recurring};
use super::settings::{SettingsForm, SettingsSummary};
use super::{CampaignId, SCOPE, resumes_by_itself, slices, state};
use crate::api::operations::{cancel_campaign, get_campaign, pause_campaign, resume_campaign};
use crate::api::types::Campaign;
use crate::components::{
    ActionButton, ButtonLink, Confirm, Load, Mutation, PageHeader, Tabs, breakdown_bar, column,
    description_list, load, table,
};
use crate::lang::t;
use crate::{session, time};

#[component]
pub fn CampaignPage(id: String) -> impl IntoView {
    let id = StoredValue::new(id);
    let campaign = load(move || get_campaign(&id.get_value())).poll_while(2, |current| {
        current.progress.state != "draft" && current.progress.finished_at.is_none()
    });
    let name = Memo::new(move |_| campaign.get().map(|current| current.progress.name));
    let is_draft =
        Memo::new(move |_| campaign.get().map(|current| current.progress.state == "draft"));
    let header = move || {
        let title = name.get()?;
        let actions = session::has_scope(SCOPE).then(|| view! { <Actions id campaign/> });
        Some(view! { <PageHeader title>{actions}</PageHeader> })
    };
    let show = move |tab: &str| match tab {
        "numbers" => view! { <NumbersTab id campaign/> }.into_any(),
        "plan" => view! { <DryRun id/> }.into_any(),
        "settings" => view! { <SettingsTab campaign/> }.into_any(),
        _ if is_recurring(campaign) => view! { <Runs id/> }.into_any(),
        _ => view! { <Report id campaign/> }.into_any(),
    };
    let content = move || {
        if is_draft.get()? {
            return Some(view! { <Draft id campaign/> }.into_any());
        }
        let tabs = vec![
            ("report", t("结果", "Result")),
            ("numbers", t("号码", "Numbers")),
            ("plan", t("预检", "Dry run")),
            ("settings", t("设置", "Settings")),
        ];
        Some(view! { <Tabs tabs show/> }.into_any())
    };
    view! { {header}{campaign.show(progress_panel)}{content} }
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
#[component]
fn Actions(id: CampaignId, campaign: Load<Campaign>) -> impl IntoView {
    // Re-rendering for every count would close an open confirmation dialog.
    let state = Memo::new(move |_| campaign.get().map(|current| current.progress.state));
    let will_resume = Memo::new(move |_| {
        campaign
            .get()
            .is_some_and(|current| resumes_by_itself(current.progress.pause_reason.as_deref()))
    });
    let keep_paused = move || {
        let on_click = move |mutation: Mutation| {
            mutation
                .run(pause_campaign(&id.get_value()).send(), move |updated| campaign.set(updated));
        };
        will_resume.get().then(
            || view! { <ActionButton icon="pause" label=t("保持暂停", "Keep paused") on_click/> },
        )
    };
    let toggle = move || {
        let (icon, label, request) = match state.get()?.as_str() {
            "running" => ("pause", t("暂停", "Pause"), pause_campaign(&id.get_value())),
            "paused" => ("try", t("继续", "Resume"), resume_campaign(&id.get_value())),
            _ => return None,
        };
        let on_click = move |mutation: Mutation| {
            mutation.run(request.clone().send(), move |updated| campaign.set(updated))
        };
        Some(view! { <ActionButton icon label on_click/> })
    };
    let on_confirm = move |mutation: Mutation, open: RwSignal<bool>| {
        mutation.run(cancel_campaign(&id.get_value()).send(), move |updated| {
            open.set(false);
            campaign.set(updated);
        });
    };
    let cancel = move || {
        let (label, message) = match state.get()?.as_str() {
            "draft" => (
                t("放弃草稿", "Discard draft"),
                t(
                    "放弃后任务无法再启动，也不会呼叫任何号码。此操作无法撤销。",
                    "The campaign can no longer be started, and no number will be called. This cannot be undone.",
                ),
            ),
            "running" | "paused" => (
                t("取消任务", "Cancel campaign"),
                t(
                    "剩余号码将不再呼叫，进行中的通话不受影响。此操作无法撤销。",
                    "The remaining numbers will not be called. Calls in progress continue. This cannot be undone.",
                ),
            ),
            _ => return None,
        };
        Some(view! { <Confirm label message on_confirm/> })
    };
    view! {
        {toggle}
        {keep_paused}
        {cancel}
        <ButtonLink to=format!("/campaigns/~new?from={}", id.get_value()) icon="copy" label=t("复制任务", "Duplicate")/>
        <RedialButton campaign/>
    }
}

/// The numbers with their results, and an upload form while the campaign is paused.
#[component]
fn NumbersTab(id: CampaignId, campaign: Load<Campaign>) -> impl IntoView {
    let accepts_upload = move || {
        let Some(Campaign { progress, .. }) = campaign.get() else { return false };
        // The form stays during an import, because it shows any failure.
        let is_open = matches!(progress.state.as_str(), "paused" | "loading");
        session::has_scope(SCOPE) && is_open && progress.run_of.is_none()
    };
    let revision = RwSignal::new(0_u32);
    let numbers = move || {
        revision.track();
        view! { <Numbers id/> }
    };
    view! {
        <Show when=accepts_upload>
            <details class="more"><summary>{t("号码表", "Contact list")}</summary><ContactList id campaign revision/></details>
        </Show>
        {numbers}
    }
}

/// The settings, editable while the campaign is paused.
#[component]
fn SettingsTab(campaign: Load<Campaign>) -> impl IntoView {
    let is_editable = move || {
        session::has_scope(SCOPE)
            && campaign.get().is_some_and(|current| current.progress.state == "paused")
    };
    view! {
        <Show when=is_editable fallback=move || view! { <SettingsSummary campaign hidden="name"/> }>
            <SettingsForm campaign on_save=Callback::new(|()| ())/>
        </Show>
    }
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
