//! Another end, other hours and rules for a draft or a paused campaign.

use leptos::prelude::*;

use crate::api::Request;
use crate::api::types::Campaign;
use crate::lang::t;
use crate::part::{Load, Work, form, nothing, toast, unsaved};
use crate::sheet::{self, Sheet};

/// What a campaign keeps.
const KEPT: &str = "appid queue flow contents lang times finishkey repeatkey finishvoice userdata finishedUrl cron inheritedCdrUrl";

/// A campaign's definition for a form, in which an inherited URL is left empty.
pub fn editable(campaign: &Campaign) -> serde_json::Value {
    let mut definition = campaign.definition.clone();
    if definition.inherited_cdr_url.take().is_some() {
        definition.cdr_url = None;
    }
    serde_json::to_value(&definition).unwrap_or_default()
}

/// Calls `saved` after each save.
pub fn view(
    id: String,
    campaign: Load<Campaign>,
    saved: impl Fn() + Copy + Send + Sync + 'static,
) -> AnyView {
    // Untracked: its counts are read again and again, and what is being written must stay.
    let Some(now) = campaign.get_untracked() else { return nothing() };
    let definition = editable(&now);
    let note = if now.progress.state == "draft" {
        t("已保存", "Saved")
    } else {
        t("已保存，任务继续后生效", "Saved. Changes apply when the campaign resumes.")
    };
    sheet::described(move |description| {
        let (work, id) = (Work::new(), id.clone());
        let sheet = Sheet::new(work, description, definition.clone(), KEPT, false);
        let is_changed = RwSignal::new(false);
        let fixed = t(
            "应用、播报内容和按键无法修改。如需修改，请复制任务。",
            "The application, message and keys are fixed. To change them, duplicate the campaign.",
        );
        let fields = view! { <p class="soft">{fixed}</p>{sheet.view("NewCampaign")} };
        let form = form(work, fields.into_any(), t("保存", "Save"), move |_| {
            let address = format!("/api/v1/campaigns/{id}");
            let mut definition = sheet.document();
            // An absent `cdrUrl` would keep the old one.
            if definition["cdrUrl"].is_null() {
                definition["cdrUrl"] = "".into();
            }
            let request = Request::<Campaign>::to("PUT", &address).json(&definition);
            work.run(request.send(), move |changed| {
                toast(note);
                crate::part::warn_of(changed.warnings.as_deref().unwrap_or_default());
                is_changed.set(false);
                campaign.put(changed);
                saved();
            });
        });
        unsaved(is_changed, form)
    })
}

/// A campaign's settings to read. `hidden` names the fields to leave out.
pub fn summary(campaign: Load<Campaign>, hidden: &'static str) -> AnyView {
    let definition = Memo::new(move |_| campaign.get().as_ref().map(editable));
    sheet::described(move |description| {
        (move || {
            let sheet =
                Sheet::new(Work::new(), description.clone(), definition.get()?, hidden, false);
            Some(sheet.summary("NewCampaign"))
        })
        .into_any()
    })
}
