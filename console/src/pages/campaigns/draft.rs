//! A draft campaign: its message, settings, contact list and dry run.

use leptos::prelude::*;

use super::contact_list::ContactList;
use super::plan::DryRun;
use super::preview::Rehearsal;
use super::settings::{SettingsForm, SettingsSummary};
use super::{CampaignId, SCOPE};
use crate::api::operations::start_campaign;
use crate::api::types::{Campaign, CampaignContent, CampaignEstimate};
use crate::components::{Dialog, Form, Load, Mutation, Section, column, icon, table, toast};
use crate::forms::content_label;
use crate::lang::t;
use crate::names::{self, Kind};
use crate::{router, session};

#[component]
pub fn Draft(id: CampaignId, campaign: Load<Campaign>) -> impl IntoView {
    let has_list =
        Memo::new(move |_| campaign.get().is_some_and(|current| current.progress.total > 0));
    let (revision, is_editing) = (RwSignal::new(0_u32), RwSignal::new(false));
    let plan_and_start = move || {
        revision.track();
        let estimate = RwSignal::new(None);
        has_list.get().then(|| {
            view! {
                <Section title=t("2. 预检", "2. Dry run")>
                    <DryRun id estimate/>
                    {session::has_scope(SCOPE).then(|| view! { <StartButton id campaign estimate/> })}
                </Section>
            }
        })
    };
    // Only the form is shown while editing, so that the campaign cannot start with unsaved changes.
    let overview = move || {
        view! {
            <div class="draft-message">
                <Message campaign/>
                <SettingsSummary campaign hidden="name contents queue flow"/>
            </div>
            <Section title=t("1. 号码表", "1. Contact list")><ContactList id campaign revision/></Section>
            {plan_and_start}
        }
    };
    let toggle = move |_| {
        if router::confirm_leave() {
            is_editing.update(|is_editing| *is_editing = !*is_editing);
        }
    };
    let label = move || {
        if is_editing.get() { t("取消编辑", "Cancel editing") } else { t("编辑", "Edit") }
    };
    let on_save = Callback::new(move |()| is_editing.set(false));
    view! {
        <section class="part">
            <header class="spaced">
                <h2>{t("播报内容和设置", "Message and settings")}</h2>
                {session::has_scope(SCOPE).then(|| view! { <button type="button" on:click=toggle>{label}</button> })}
            </header>
            <Show when=move || is_editing.get() fallback=overview><SettingsForm campaign on_save/></Show>
        </section>
    }
}

/// Starts the campaign after a confirmation that shows the size of its list and its cost.
#[component]
fn StartButton(
    id: CampaignId,
    campaign: Load<Campaign>,
    estimate: RwSignal<Option<CampaignEstimate>>,
) -> impl IntoView {
    let (open, mutation) = (RwSignal::new(false), Mutation::new());
    let start = move |_| {
        mutation.run(start_campaign(&id.get_value()).send(), move |started| {
            open.set(false);
            toast(t("任务已开始", "Campaign started"));
            campaign.set(started);
        });
    };
    let title = t("开始呼叫", "Start campaign");
    let question = t("确认开始外呼？号码总数：", "Start calling? Numbers in the contact list: ");
    view! {
        <div class="call-to-action start-campaign"><button type="button" on:click=move |_| open.set(true)>{icon("try")}{title}</button></div>
        <Dialog open title>
            <Form mutation submit=title on_submit=start>
                <p>{question}{move || campaign.get().map(|current| current.progress.total)}</p>
                {move || estimate.get().map(super::estimate::view)}
            </Form>
        </Dialog>
    }
}

/// The campaign's message, with its preview and test call.
#[component]
fn Message(campaign: Load<Campaign>) -> impl IntoView {
    let definition = campaign.get_untracked()?.definition;
    let flow = definition.flow.map(|flow| {
        (t("客户接听后进入语音导航：", "Answered calls start in the flow "), Kind::Flow, flow)
    });
    let queue = definition.queue.map(|queue| {
        (t("客户接听后转入队列：", "Answered calls go to the queue "), Kind::Queue, queue)
    });
    let destination = flow.or(queue).map(|(label, kind, key)| {
        view! { <p>{label}<strong>{names::view(kind, &key)}</strong></p> }
    });
    let columns = [
        column(t("类型", "Type"), "", |item: &CampaignContent| {
            content_label(&item.r#type).to_owned().into_any()
        }),
        column(t("内容", "Content"), "wide", |item| item.content.clone().into_any()),
    ];
    let items = definition.contents.filter(|items| !items.is_empty());
    let items = items.map(|items| table(&items, &columns, None));
    let rehearsal = (items.is_some() && session::has_scope(SCOPE)).then(|| {
        view! { <details class="more"><summary>{t("试听和测试呼叫", "Preview and test call")}</summary><Rehearsal campaign/></details> }
    });
    Some(view! { {destination}{items}{rehearsal} })
}
