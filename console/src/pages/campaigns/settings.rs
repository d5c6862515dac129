//! Shows a campaign's settings, and edits those of a draft or paused campaign.

use leptos::prelude::*;

use crate::api::Request;
use crate::api::types::Campaign;
use crate::components::{Load, Mutation, form, nothing, toast, unsaved};
use crate::forms::{self, SchemaForm};
use crate::lang::t;

/// The fields that cannot be edited.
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
pub fn view(
    id: String,
    campaign: Load<Campaign>,
    on_save: impl Fn() + Copy + Send + Sync + 'static,
) -> AnyView {
    // Untracked, because polling the counts must not reset the form.
    let Some(current) = campaign.get_untracked() else { return nothing() };
    let definition = editable(&current);
    let note = if current.progress.state == "draft" {
        t("已保存", "Saved")
    } else {
        t("已保存，任务继续后生效", "Saved. Changes apply when the campaign resumes.")
    };
    forms::with_description(move |description| {
        let (mutation, id) = (Mutation::new(), id.clone());
        let schema_form =
            SchemaForm::new(mutation, description, definition.clone(), FIXED_FIELDS, false);
        let is_changed = RwSignal::new(false);
        let fixed_fields_note = t(
            "应用、播报内容和按键无法修改。如需修改，请复制任务。",
            "The application, message and keys are fixed. To change them, duplicate the campaign.",
        );
        let fields =
            view! { <p class="soft">{fixed_fields_note}</p>{schema_form.view("NewCampaign")} };
        let form = form(mutation, fields.into_any(), t("保存", "Save"), move |_| {
            let address = format!("/api/v1/campaigns/{id}");
            let mut definition = schema_form.document();
            // An absent `cdrUrl` would keep the old one.
            if definition["cdrUrl"].is_null() {
                definition["cdrUrl"] = "".into();
            }
            let request = Request::<Campaign>::to("PUT", &address).json(&definition);
            mutation.run(request.send(), move |updated| {
                toast(note);
                crate::components::toast_warnings(updated.warnings.as_deref().unwrap_or_default());
                is_changed.set(false);
                campaign.set(updated);
                on_save();
            });
        });
        unsaved(is_changed, form)
    })
}

/// A read-only view of the settings. `hidden` names the fields to leave out.
pub fn summary(campaign: Load<Campaign>, hidden: &'static str) -> AnyView {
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
