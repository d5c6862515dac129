//! Shows a campaign's settings, and edits those of a draft or paused campaign.

use leptos::prelude::*;

use crate::api::Request;
use crate::api::types::Campaign;
use crate::components::{Form, Load, Mutation, Unsaved, nothing, toast};
use crate::forms::{self, SchemaForm};
use crate::lang::t;

/// The fields that cannot be edited in a draft.
const FIXED_IN_DRAFT: &str = "appid queue flow lang userdata finishedUrl cron inheritedCdrUrl";
/// The same and the message, which a started campaign keeps and a flow replaces.
const FIXED_FIELDS: &str = "appid queue flow contents lang times finishkey repeatkey finishvoice userdata finishedUrl cron inheritedCdrUrl";

/// A campaign's definition for a form, in which an inherited URL is left empty.
pub fn editable(campaign: &Campaign) -> serde_json::Value {
    let mut definition = campaign.definition.clone();
    if definition.inherited_cdr_url.take().is_some() {
        definition.cdr_url = None;
    }
    serde_json::to_value(&definition).unwrap_or_default()
}

/// The edit form. Calls `on_save` after each save.
#[component]
pub fn SettingsForm(campaign: Load<Campaign>, on_save: Callback<()>) -> impl IntoView {
    // Untracked, because polling the counts must not reset the form.
    let Some(current) = campaign.get_untracked() else { return nothing() };
    let is_draft = current.progress.state == "draft";
    let fixed =
        if is_draft && current.definition.flow.is_none() { FIXED_IN_DRAFT } else { FIXED_FIELDS };
    let (saved, fixed_note) = if is_draft {
        let note = t(
            "如需更换应用、队列、语音导航或重复周期，请复制任务。",
            "To change the application, queue, flow or recurrence, duplicate the campaign.",
        );
        (t("已保存", "Saved"), note)
    } else {
        let note = t(
            "任务开始后，播报内容和按键无法修改。如需修改，请复制任务。",
            "The message and keys are fixed once a campaign has started. To change them, duplicate it.",
        );
        (t("已保存，任务继续后生效", "Saved. Changes apply when the campaign resumes."), note)
    };
    forms::with_description(move |description| {
        let (mutation, changed) = (Mutation::new(), RwSignal::new(false));
        let schema_form = SchemaForm::new(mutation, description, editable(&current), fixed, false);
        let address = format!("/api/v1/campaigns/{}", current.progress.campaign_id);
        let save = move |_| {
            let mut definition = schema_form.document();
            // An absent `cdrUrl` would keep the old one.
            if definition["cdrUrl"].is_null() {
                definition["cdrUrl"] = "".into();
            }
            let request = Request::<Campaign>::to("PUT", &address).json(&definition);
            mutation.run(request.send(), move |updated| {
                toast(saved);
                crate::components::toast_warnings(updated.warnings.as_deref().unwrap_or_default());
                changed.set(false);
                campaign.set(updated);
                on_save.try_run(());
            });
        };
        view! {
            <Unsaved changed>
                <Form mutation submit=t("保存", "Save") on_submit=save>
                    <p class="soft">{fixed_note}</p>
                    {schema_form.view("NewCampaign")}
                </Form>
            </Unsaved>
        }
        .into_any()
    })
}

/// A read-only view of the settings. `hidden` names the fields to leave out.
#[component]
pub fn SettingsSummary(campaign: Load<Campaign>, hidden: &'static str) -> impl IntoView {
    let definition = Memo::new(move |_| campaign.get().as_ref().map(editable));
    forms::with_description(move |description| {
        (move || {
            let schema_form = SchemaForm::new(
                Mutation::new(),
                description.clone(),
                definition.get()?,
                hidden,
                false,
            );
            Some(schema_form.summary("NewCampaign"))
        })
        .into_any()
    })
}
