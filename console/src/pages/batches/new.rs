//! A new batch: one message, sent at once to a list of numbers.

use std::sync::Arc;

use leptos::prelude::*;
use serde_json::json;

use crate::api::types::Envelope;
use crate::api::{Failure, Request};
use crate::components::{Dialog, Form, Mutation, PageHeader, Unsaved, toast_warnings};
use crate::forms::{self, ApiDescription, SchemaForm};
use crate::lang::t;
use crate::pages::import::{Import, NumbersField};
use crate::{router, session};

#[component]
pub fn NewBatchPage() -> impl IntoView {
    let subtitle = t(
        "向一批号码发送相同的语音通知。如需按号码变化的内容或重拨，请使用外呼任务。",
        "Send the same voice notification to many numbers. For values per number or retries, use a campaign.",
    );
    view! {
        <PageHeader title=t("新建批量通知", "New batch") subtitle/>
        {forms::with_description(|description| view! { <BatchForm description/> }.into_any())}
    }
}

#[component]
fn BatchForm(description: Arc<ApiDescription>) -> impl IntoView {
    let (mutation, open, import) = (Mutation::new(), RwSignal::new(false), Import::for_numbers());
    let schema_form = SchemaForm::new(mutation, description, json!({ "contents": [{}] }), "", true);
    let preview = Callback::new(|()| Request::to("POST", "/api/v1/batch-numbers/preview"));
    let review = move |_| match import.preview() {
        Some(list_preview) if list_preview.numbers > 0 => open.set(true),
        _ => toast_warnings(&[t(
            "导入预览中还没有有效号码",
            "The preview shows no valid numbers yet",
        )
        .to_owned()]),
    };
    let start = move |_| {
        let mut batch = schema_form.document();
        batch["to"] = import.preview().and_then(|list| list.to).into();
        let account = session::account().unwrap_or_default();
        let request =
            Request::<Envelope>::to("POST", &format!("/Accounts/{account}/BatchVoiceNotices"));
        // Errors appear beside their fields, behind the dialog.
        open.set(false);
        let submission = async move { Failure::check_envelope(request.json(&batch).send().await?) };
        mutation.run(submission, |response| {
            router::navigate(&format!("/batches/{}", response.requestid.unwrap_or_default()));
        });
    };
    let title = t("开始呼叫", "Start batch");
    let question = t("确认立即呼叫？号码总数：", "Start calling now? Numbers in the list: ");
    view! {
        <Unsaved changed=RwSignal::new(false)>
            <Form mutation submit=title on_submit=review>
                {schema_form.view_fields("BatchNoticeRequest", "appid from contents variables times finishkey repeatkey finishvoice userdata")}
                <NumbersField import mutation label=t("号码表", "Contact list") preview/>
            </Form>
        </Unsaved>
        <Dialog open title>
            <Form mutation=Mutation::new() submit=title on_submit=start>
                <p>{question}{import.preview().map(|list| list.numbers)}</p>
            </Form>
        </Dialog>
    }
}
