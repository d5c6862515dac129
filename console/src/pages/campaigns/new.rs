//! Creates a campaign, blank or copied from an existing one.

use std::sync::Arc;

use leptos::prelude::*;
use serde_json::{Value, json};

use crate::api::Request;
use crate::api::operations::get_campaign;
use crate::api::types::Campaign;
use crate::components::{Form, Mutation, PageHeader, Unsaved, load};
use crate::forms::{self, ApiDescription, SchemaForm};
use crate::lang::t;
use crate::router;

#[component]
pub fn NewCampaignPage() -> impl IntoView {
    let from = router::query_param("from");
    let source = (!from.is_empty()).then(|| load(move || get_campaign(&from)));
    let subtitle = t(
        "保存后上传号码表，预检无误即可开始呼叫。",
        "Save the campaign, upload a contact list, review the dry run, then start it.",
    );
    view! {
        <PageHeader title=t("新建外呼任务", "New campaign") subtitle/>
        {forms::with_description(move |description| match source {
            None => view! { <CampaignForm description definition=json!({ "contents": [{}] })/> }.into_any(),
            Some(source) => source.show(move |source| {
                let mut definition = super::settings::editable(&source);
                // The original's dates do not apply to the copy.
                for instant in ["startsAt", "endsAt"] {
                    definition[instant] = Value::Null;
                }
                view! { <CampaignForm description=description.clone() definition/> }.into_any()
            }),
        })}
    }
}

#[component]
fn CampaignForm(description: Arc<ApiDescription>, mut definition: Value) -> impl IntoView {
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
    let save = move |_| {
        let request =
            Request::<Campaign>::to("POST", "/api/v1/campaigns").json(&schema_form.document());
        mutation.run(request.send(), |created| {
            crate::components::toast_warnings(&created.warnings.unwrap_or_default());
            router::navigate(&format!("/campaigns/{}", created.progress.campaign_id));
        });
    };
    view! {
        <Unsaved changed=RwSignal::new(false)>
            <Form mutation submit=t("保存", "Save") on_submit=save>{schema_form.view("NewCampaign")}</Form>
        </Unsaved>
    }
}
