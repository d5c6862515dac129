//! A new batch: one message, sent at once to a list of numbers.

use std::sync::Arc;

use leptos::prelude::*;
use serde_json::json;

use crate::api::types::Envelope;
use crate::api::{Failure, Request};
use crate::components::{Mutation, dialog, form, nothing, page_header, toast, unsaved};
use crate::forms::{self, ApiDescription, SchemaForm};
use crate::lang::t;
use crate::pages::import::Import;
use crate::{router, session};

pub fn page() -> AnyView {
    let subtitle = t(
        "向一批号码发送相同的语音通知。如需按号码变化的内容或重拨，请使用外呼任务。",
        "Send the same voice notification to many numbers. For values per number or retries, use a campaign.",
    );
    view! { {page_header(t("新建批量通知", "New batch"), subtitle, nothing())}{forms::with_description(batch_form)} }
        .into_any()
}

fn batch_form(description: Arc<ApiDescription>) -> AnyView {
    let (mutation, open, import) = (Mutation::new(), RwSignal::new(false), Import::new());
    let schema_form = SchemaForm::new(mutation, description, json!({ "contents": [{}] }), "", true);
    let preview = || Request::to("POST", "/api/v1/batch-numbers/preview");
    let fields = view! {
        {schema_form.view_fields("BatchNoticeRequest", "appid from contents variables times finishkey repeatkey finishvoice userdata")}
        {import.view(mutation, t("号码表", "Contact list"), Vec::new(), "", preview)}
    };
    let title = t("开始呼叫", "Start batch");
    let confirmation = move || {
        let list_preview = import.preview().unwrap_or_default();
        let message = t("确认立即呼叫？号码总数：", "Start calling now? Numbers in the list: ");
        let message = view! { <p>{message}{list_preview.numbers}</p> }.into_any();
        form(Mutation::new(), message, title, move |_| {
            let mut batch = schema_form.document();
            batch["to"] = list_preview.to.clone().into();
            let account = session::account().unwrap_or_default();
            let request =
                Request::<Envelope>::to("POST", &format!("/Accounts/{account}/BatchVoiceNotices"));
            // Errors appear beside their fields, behind the dialog.
            open.set(false);
            let submission =
                async move { Failure::check_envelope(request.json(&batch).send().await?) };
            mutation.run(submission, |response| {
                router::navigate(&format!("/batches/{}", response.requestid.unwrap_or_default()));
            });
        })
    };
    let review = move |_| match import.preview() {
        Some(list_preview) if list_preview.numbers > 0 => open.set(true),
        _ => toast(t("导入预览中还没有有效号码", "The preview shows no valid numbers yet")),
    };
    view! {
        {unsaved(RwSignal::new(false), form(mutation, fields.into_any(), title, review))}
        {dialog(open, title, confirmation)}
    }
    .into_any()
}
