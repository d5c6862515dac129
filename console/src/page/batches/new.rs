//! A new batch: one message, sent at once to a list of numbers.

use std::sync::Arc;

use leptos::prelude::*;
use serde_json::json;

use crate::api::types::Envelope;
use crate::api::{Failure, Request};
use crate::lang::t;
use crate::page::import::Import;
use crate::part::{Work, dialog, form, head, nothing, toast, unsaved};
use crate::sheet::{self, Description, Sheet};
use crate::{address, session};

pub fn page() -> AnyView {
    let about = t(
        "向一批号码发送相同的语音通知。如需按号码变化的内容或重拨，请使用外呼任务。",
        "Send the same voice notification to many numbers. For values per number or retries, use a campaign.",
    );
    view! { {head(t("新建批量通知", "New batch"), about, nothing())}{sheet::described(fill)} }
        .into_any()
}

fn fill(description: Arc<Description>) -> AnyView {
    let (work, open, import) = (Work::new(), RwSignal::new(false), Import::new());
    let sheet = Sheet::new(work, description, json!({ "contents": [{}] }), "", true);
    let preview = || Request::to("POST", "/api/v1/batch-numbers/preview");
    let fields = view! {
        {sheet.view_fields("BatchNoticeRequest", "appid from contents variables times finishkey repeatkey finishvoice userdata")}
        {import.view(work, t("号码表", "Contact list"), Vec::new(), "", preview)}
    };
    let title = t("开始呼叫", "Start batch");
    let confirmation = move || {
        let found = import.found().unwrap_or_default();
        let what = t("确认立即呼叫？号码总数：", "Start calling now? Numbers in the list: ");
        let what = view! { <p>{what}{found.numbers}</p> }.into_any();
        form(Work::new(), what, title, move |_| {
            let mut batch = sheet.document();
            batch["to"] = found.to.clone().into();
            let account = session::account().unwrap_or_default();
            let request =
                Request::<Envelope>::to("POST", &format!("/Accounts/{account}/BatchVoiceNotices"));
            // Errors appear beside their fields, behind the dialog.
            open.set(false);
            let sent = async move { Failure::of_envelope(request.json(&batch).send().await?) };
            work.run(sent, |answer| {
                address::go(&format!("/batches/{}", answer.requestid.unwrap_or_default()));
            });
        })
    };
    let review = move |_| match import.found() {
        Some(found) if found.numbers > 0 => open.set(true),
        _ => toast(t("导入预览中还没有有效号码", "The preview shows no valid numbers yet")),
    };
    view! {
        {unsaved(RwSignal::new(false), form(work, fields.into_any(), title, review))}
        {dialog(open, title, confirmation)}
    }
    .into_any()
}
