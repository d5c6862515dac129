//! A campaign before its start: what it says, its list, and a look at what it would do.

use leptos::prelude::*;

use super::{SCOPE, change, list, plan, rehearsal};
use crate::api::operations::start_campaign;
use crate::api::types::{Campaign, CampaignContent};
use crate::lang::t;
use crate::part::{Load, Work, column, dialog, form, icon, section, table, toast};
use crate::sheet::content_word;
use crate::{address, session};

pub fn view(id: String, campaign: Load<Campaign>) -> AnyView {
    let has_list = Memo::new(move |_| campaign.get().is_some_and(|one| one.progress.total > 0));
    let listed = RwSignal::new(0_u32);
    let planned = id.clone();
    let plan_and_start = move || {
        listed.track();
        has_list.get().then(|| {
            let id = planned.clone();
            let start = session::may(SCOPE).then(|| start_button(id.clone(), campaign));
            view! { {section(t("2. 预检", "2. Dry run"), plan::view(id))}{start} }
        })
    };
    view! {
        {section(t("播报内容", "Message"), contents(campaign))}
        {settings(id.clone(), campaign, listed)}
        {section(t("1. 号码表", "1. Contact list"), list::view(id, campaign, listed))}
        {plan_and_start}
    }
    .into_any()
}

/// The summary, or the form in its place. Saving bumps `listed`, which repeats the dry run.
fn settings(id: String, campaign: Load<Campaign>, listed: RwSignal<u32>) -> AnyView {
    let edits = RwSignal::new(false);
    let toggle = move |_| {
        if address::may_leave() {
            edits.update(|edits| *edits = !*edits);
        }
    };
    let word =
        move || if edits.get() { t("取消编辑", "Cancel editing") } else { t("编辑", "Edit") };
    let toggle = session::may(SCOPE)
        .then(|| view! { <button type="button" on:click=toggle>{word}</button> });
    let saved = move || {
        edits.set(false);
        listed.update(|times| *times += 1);
    };
    let inside = move || match edits.get() {
        true => change::view(id.clone(), campaign, saved),
        false => change::summary(campaign, "name contents queue flow"),
    };
    view! { <section class="part"><header class="between"><h2>{t("设置", "Settings")}</h2>{toggle}</header>{inside}</section> }
        .into_any()
}

/// Starts the campaign after a confirmation that shows the size of its list.
fn start_button(id: String, campaign: Load<Campaign>) -> AnyView {
    let open = RwSignal::new(false);
    let title = t("开始呼叫", "Start campaign");
    let content = move || {
        let (work, id) = (Work::new(), id.clone());
        let total = campaign.get_untracked().map_or(0, |one| one.progress.total);
        let what = format!(
            "{}{total}",
            t("确认开始外呼？号码总数：", "Start calling? Numbers in the contact list: ")
        );
        form(work, view! { <p>{what}</p> }.into_any(), title, move |_| {
            work.run(start_campaign(&id).send(), move |now| {
                open.set(false);
                toast(t("任务已开始", "Campaign started"));
                campaign.put(now);
            });
        })
    };
    view! {
        <div class="begin"><button type="button" on:click=move |_| open.set(true)>{icon("try")}{title}</button></div>
        {dialog(open, title, content)}
    }
    .into_any()
}

/// What callees will hear, and the ways to hear it first.
fn contents(campaign: Load<Campaign>) -> AnyView {
    let said = Memo::new(move |_| campaign.get().and_then(|one| one.definition.contents));
    let queue = move || {
        let definition = campaign.get()?.definition;
        let (words, name) = match definition.flow {
            Some(flow) => (t("客户接听后进入流程 ", "Answered calls start in the flow "), flow),
            None => {
                (t("客户接听后转入队列 ", "Answered calls go to the queue "), definition.queue?)
            }
        };
        Some(view! { <p>{words}<code>{name}</code></p> })
    };
    let lines = move || {
        let columns = vec![
            column(t("类型", "Type"), "", |one: &CampaignContent| {
                content_word(&one.r#type).to_owned().into_any()
            }),
            column(t("内容", "Content"), "wide", |one| one.content.clone().into_any()),
        ];
        said.get().filter(|said| !said.is_empty()).map(|said| table(&said, &columns, None))
    };
    let has_message = said.get_untracked().is_some_and(|said| !said.is_empty());
    let rehearsal = (has_message && session::may(SCOPE)).then(|| {
        view! { <details class="more"><summary>{t("试听和测试呼叫", "Preview and test call")}</summary>{rehearsal::view(campaign)}</details> }
    });
    view! { {queue}{lines}{rehearsal} }.into_any()
}
