//! A new campaign, from nothing or from an earlier one.

use std::sync::Arc;

use leptos::prelude::*;
use serde_json::{Value, json};

use crate::address;
use crate::api::Request;
use crate::api::operations::get_campaign;
use crate::api::types::Campaign;
use crate::lang::t;
use crate::part::{Work, form, head, load, nothing, unsaved};
use crate::sheet::{self, Description, Sheet};

pub fn page() -> AnyView {
    let from = address::asked("from");
    let earlier = (!from.is_empty()).then(|| load(move || get_campaign(&from)));
    let about = t(
        "保存后上传号码表，预检无误即可开始呼叫。",
        "Save the campaign, upload a contact list, review the dry run, then start it.",
    );
    view! {
        {head(t("新建外呼任务", "New campaign"), about, nothing())}
        {sheet::described(move |description| match earlier {
            None => fill(description, json!({ "contents": [{}] })),
            Some(earlier) => earlier.show(move |earlier| {
                let mut definition = super::change::editable(&earlier);
                // Its time is over.
                for instant in ["startsAt", "endsAt"] {
                    definition[instant] = Value::Null;
                }
                fill(description.clone(), definition)
            }),
        })}
    }
    .into_any()
}

fn fill(description: Arc<Description>, mut definition: Value) -> AnyView {
    if let Value::Object(fields) = &mut definition {
        fields.retain(|_, value| !value.is_null());
    }
    let work = Work::new();
    let sheet = Sheet::new(work, description, definition, "inheritedCdrUrl", true);
    // A flow replaces the message, whose blank first row would block the form.
    let has_flow = Memo::new(move |_| sheet.watch()["flow"].is_string());
    Effect::new(move |_| {
        if has_flow.get() {
            sheet.reshape(|document| {
                if let Some(Value::Array(rows)) = document.get_mut("contents") {
                    rows.retain(|row| row["content"].is_string());
                }
            });
        }
    });
    let form = form(work, sheet.view("NewCampaign"), t("保存", "Save"), move |_| {
        let request = Request::<Campaign>::to("POST", "/api/v1/campaigns").json(&sheet.document());
        work.run(request.send(), |made| {
            crate::part::warn_of(&made.warnings.unwrap_or_default());
            address::go(&format!("/campaigns/{}", made.progress.campaign_id));
        });
    });
    unsaved(RwSignal::new(false), form)
}
