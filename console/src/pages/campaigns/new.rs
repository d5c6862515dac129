//! Creates a campaign, blank or copied from an existing one.

use std::sync::Arc;

use leptos::prelude::*;
use serde_json::{Value, json};

use crate::api::Request;
use crate::api::operations::get_campaign;
use crate::api::types::Campaign;
use crate::components::{Mutation, form, load, nothing, page_header, unsaved};
use crate::forms::{self, ApiDescription, SchemaForm};
use crate::lang::t;
use crate::router;

pub fn page() -> AnyView {
    let from = router::query_param("from");
    let source = (!from.is_empty()).then(|| load(move || get_campaign(&from)));
    let subtitle = t(
        "保存后上传号码表，预检无误即可开始呼叫。",
        "Save the campaign, upload a contact list, review the dry run, then start it.",
    );
    view! {
        {page_header(t("新建外呼任务", "New campaign"), subtitle, nothing())}
        {forms::with_description(move |description| match source {
            None => campaign_form(description, json!({ "contents": [{}] })),
            Some(source) => source.show(move |source| {
                let mut definition = super::settings::editable(&source);
                // The original's dates do not apply to the copy.
                for instant in ["startsAt", "endsAt"] {
                    definition[instant] = Value::Null;
                }
                campaign_form(description.clone(), definition)
            }),
        })}
    }
    .into_any()
}

fn campaign_form(description: Arc<ApiDescription>, mut definition: Value) -> AnyView {
    if let Value::Object(fields) = &mut definition {
        fields.retain(|_, value| !value.is_null());
    }
    let mutation = Mutation::new();
    let schema_form = SchemaForm::new(mutation, description, definition, "inheritedCdrUrl", true);
    // A flow replaces the message, whose blank first row would block the form.
    let has_flow = Memo::new(move |_| schema_form.watch()["flow"].is_string());
    Effect::new(move |_| {
        if has_flow.get() {
            schema_form.reshape(|document| {
                if let Some(Value::Array(rows)) = document.get_mut("contents") {
                    rows.retain(|row| row["content"].is_string());
                }
            });
        }
    });
    let form = form(mutation, schema_form.view("NewCampaign"), t("保存", "Save"), move |_| {
        let request =
            Request::<Campaign>::to("POST", "/api/v1/campaigns").json(&schema_form.document());
        mutation.run(request.send(), |created| {
            crate::components::toast_warnings(&created.warnings.unwrap_or_default());
            router::navigate(&format!("/campaigns/{}", created.progress.campaign_id));
        });
    });
    unsaved(RwSignal::new(false), form)
}
