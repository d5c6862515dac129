//! Creates an account's first survey flow from the queue form.

use leptos::prelude::*;
use serde_json::{Value, json};
use yunling_console_pure::{identifier, survey};

use super::SchemaForm;
use crate::api::Request;
use crate::components::{Mutation, icon};
use crate::lang::{is_english, t};
use crate::session;

/// Adds a button to the queue's `survey` field that stores the template and selects it.
pub(super) fn with_template_button(form: SchemaForm, field: AnyView) -> AnyView {
    if !untrack(|| session::has_scope("settings:write")) {
        return field;
    }
    let (flows, mutation) = (form.reference_list("flows"), Mutation::new());
    let create = move |_| {
        let stored = flows.get_untracked().unwrap_or_default().resources;
        let name = identifier("survey", "flow", &|name| stored.iter().any(|flow| flow.key == name));
        let mut flow = survey::template(is_english());
        flow["name"] = json!(name);
        flow["title"] = json!(t("满意度评价", "Satisfaction survey"));
        let request = Request::<Value>::to("PUT", &format!("/api/v1/flows/{name}"));
        mutation.run(request.header("If-None-Match", "*").json(&flow).send(), move |_| {
            form.put("/survey", Some(json!(name)));
            flows.reload();
        });
    };
    let button = move || {
        let has_survey =
            flows.get()?.resources.iter().any(|flow| survey::has_rate_step(&flow.document));
        (!has_survey).then(|| {
            view! {
                <button type="button" disabled=move || flows.is_busy() on:click=create>
                    {icon("plus")}{t("用内置模板创建", "Create from the template")}
                </button>
            }
        })
    };
    view! { <div class="survey-field">{field}{button}{mutation.error_view()}</div> }.into_any()
}
