//! Another end, other hours and rules for a campaign that is paused.

use leptos::prelude::*;

use crate::api::Request;
use crate::api::types::Campaign;
use crate::lang::t;
use crate::part::{Load, Work, form, nothing, toast};
use crate::sheet::{self, Sheet};

/// What a campaign keeps.
const KEPT: &str = "appid queue contents lang times finishkey repeatkey finishvoice userdata finishedUrl cron inheritedCdrUrl";

/// A campaign's definition for a form, in which an inherited URL is left empty.
pub fn editable(campaign: &Campaign) -> serde_json::Value {
    let mut definition = campaign.definition.clone();
    if definition.inherited_cdr_url.take().is_some() {
        definition.cdr_url = None;
    }
    serde_json::to_value(&definition).unwrap_or_default()
}

pub fn view(id: String, campaign: Load<Campaign>) -> AnyView {
    // Untracked: its counts are read again and again, and what is being written must stay.
    let Some(now) = campaign.get_untracked() else { return nothing() };
    let definition = editable(&now);
    sheet::described(move |description| {
        let (work, id) = (Work::new(), id.clone());
        let sheet = Sheet::new(work, description, definition.clone(), KEPT, false);
        form(work, sheet.view("NewCampaign"), t("保存", "Save"), move |_| {
            let address = format!("/api/v1/campaigns/{id}");
            let mut definition = sheet.document();
            // An absent `cdrUrl` would keep the old one.
            if definition["cdrUrl"].is_null() {
                definition["cdrUrl"] = "".into();
            }
            let request = Request::<Campaign>::to("PUT", &address).json(&definition);
            work.run(request.send(), move |changed| {
                toast(t(
                    "已保存，任务继续后生效",
                    "Saved. Changes apply when the campaign resumes.",
                ));
                campaign.put(changed);
            });
        })
    })
}
