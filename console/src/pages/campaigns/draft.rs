//! A draft campaign: its message, settings, contact list and dry run.

use leptos::prelude::*;

use super::{SCOPE, contact_list, plan, preview, settings};
use crate::api::operations::start_campaign;
use crate::api::types::{Campaign, CampaignContent};
use crate::components::{Load, Mutation, column, dialog, form, icon, section, table, toast};
use crate::forms::content_label;
use crate::lang::t;
use crate::{router, session};

pub fn view(id: String, campaign: Load<Campaign>) -> AnyView {
    let has_list =
        Memo::new(move |_| campaign.get().is_some_and(|current| current.progress.total > 0));
    let revision = RwSignal::new(0_u32);
    let plan_id = id.clone();
    let plan_and_start = move || {
        revision.track();
        has_list.get().then(|| {
            let id = plan_id.clone();
            let start = session::has_scope(SCOPE).then(|| start_button(id.clone(), campaign));
            view! { {section(t("2. 预检", "2. Dry run"), plan::view(id))}{start} }
        })
    };
    view! {
        {section(t("播报内容", "Message"), contents(campaign))}
        {settings(id.clone(), campaign, revision)}
        {section(t("1. 号码表", "1. Contact list"), contact_list::view(id, campaign, revision))}
        {plan_and_start}
    }
    .into_any()
}

/// The settings summary or its edit form. Saving increments `revision`, which repeats the dry run.
fn settings(id: String, campaign: Load<Campaign>, revision: RwSignal<u32>) -> AnyView {
    let is_editing = RwSignal::new(false);
    let toggle = move |_| {
        if router::confirm_leave() {
            is_editing.update(|is_editing| *is_editing = !*is_editing);
        }
    };
    let label = move || {
        if is_editing.get() { t("取消编辑", "Cancel editing") } else { t("编辑", "Edit") }
    };
    let toggle = session::has_scope(SCOPE)
        .then(|| view! { <button type="button" on:click=toggle>{label}</button> });
    let on_save = move || {
        is_editing.set(false);
        revision.update(|count| *count += 1);
    };
    let content = move || match is_editing.get() {
        true => settings::view(id.clone(), campaign, on_save),
        false => settings::summary(campaign, "name contents queue flow"),
    };
    view! { <section class="part"><header class="spaced"><h2>{t("设置", "Settings")}</h2>{toggle}</header>{content}</section> }
        .into_any()
}

/// Starts the campaign after a confirmation that shows the size of its list.
fn start_button(id: String, campaign: Load<Campaign>) -> AnyView {
    let open = RwSignal::new(false);
    let title = t("开始呼叫", "Start campaign");
    let content = move || {
        let (mutation, id) = (Mutation::new(), id.clone());
        let total = campaign.get_untracked().map_or(0, |current| current.progress.total);
        let message = format!(
            "{}{total}",
            t("确认开始外呼？号码总数：", "Start calling? Numbers in the contact list: ")
        );
        form(mutation, view! { <p>{message}</p> }.into_any(), title, move |_| {
            mutation.run(start_campaign(&id).send(), move |started| {
                open.set(false);
                toast(t("任务已开始", "Campaign started"));
                campaign.set(started);
            });
        })
    };
    view! {
        <div class="call-to-action"><button type="button" on:click=move |_| open.set(true)>{icon("try")}{title}</button></div>
        {dialog(open, title, content)}
    }
    .into_any()
}

/// The campaign's message, with its preview and test call.
fn contents(campaign: Load<Campaign>) -> AnyView {
    let items = Memo::new(move |_| campaign.get().and_then(|current| current.definition.contents));
    let destination = move || {
        let definition = campaign.get()?.definition;
        let (label, name) = match definition.flow {
            Some(flow) => (t("客户接听后进入流程 ", "Answered calls start in the flow "), flow),
            None => {
                (t("客户接听后转入队列 ", "Answered calls go to the queue "), definition.queue?)
            }
        };
        Some(view! { <p>{label}<code>{name}</code></p> })
    };
    let lines = move || {
        let columns = vec![
            column(t("类型", "Type"), "", |current: &CampaignContent| {
                content_label(&current.r#type).to_owned().into_any()
            }),
            column(t("内容", "Content"), "wide", |current| current.content.clone().into_any()),
        ];
        items.get().filter(|items| !items.is_empty()).map(|items| table(&items, &columns, None))
    };
    let has_message = items.get_untracked().is_some_and(|items| !items.is_empty());
    let preview = (has_message && session::has_scope(SCOPE)).then(|| {
        view! { <details class="more"><summary>{t("试听和测试呼叫", "Preview and test call")}</summary>{preview::view(campaign)}</details> }
    });
    view! { {destination}{lines}{preview} }.into_any()
}
