//! Types a text, plays it, and saves it as an audio file or a message template.

use js_sys::Uint8Array;
use leptos::prelude::*;
use serde_json::{Value, json};

use super::{destination, name_taken};
use crate::api::operations::upload_media;
use crate::api::{Failure, Request};
use crate::components::{Form, FormValues, Mutation, Speech, choice, text, textarea};
use crate::lang::t;
use crate::router::{self, encode_component};
use crate::session;

/// Calls `on_save` once an audio file is stored. A template opens its own page.
#[component]
pub fn SpeechForm(application: Signal<String>, on_save: Callback<()>) -> impl IntoView {
    let (typed_text, lang) = (RwSignal::new(String::new()), RwSignal::new("zh".to_owned()));
    let (mutation, is_template) = (Mutation::new(), RwSignal::new(false));
    let speech = Speech::new(typed_text.into(), lang.into());
    let languages = [("zh", t("中文", "Chinese")), ("en", t("英文", "English"))];
    let mut kinds = vec![("file", t("语音文件", "Audio file"))];
    if session::has_scope("settings:write") {
        kinds.push(("template", t("播报模板", "Message template")));
    }
    let text_field = textarea("text", t("文本", "Text"), 4).required().hint(t(
        "最多 500 字。用 {名称} 表示变量。",
        "Up to 500 characters. Write a variable as {name}.",
    ));
    let name = move || {
        let name = text("name", t("名称", "Name")).required();
        let name = if is_template.get() {
            name.placeholder(t("账单提醒", "Bill reminder")).hint(t(
                "模板保留变量，每次呼叫时合成。",
                "A template keeps its variables and is synthesised for each call.",
            ))
        } else {
            name.placeholder(t("欢迎语.wav", "welcome.wav")).hint(t(
                "语音文件保存试听到的内容，变量取示例值。",
                "An audio file holds what you hear now, with the sample values.",
            ))
        };
        name.view(Some(mutation))
    };
    let fields = view! {
        <div class="spoken" on:input=move |event| typed_text.set(event_target_value(&event))>{text_field.view(Some(mutation))}</div>
        {speech.view()}
        <div class="pair">
            <div on:change=move |event| lang.set(event_target_value(&event))>{choice("lang", t("语言", "Language"), &languages).view(None)}</div>
            <div on:change=move |event| is_template.set(event_target_value(&event) == "template")>{choice("kind", t("保存为", "Save as"), &kinds).view(None)}</div>
        </div>
        {name}
        {move || (!is_template.get()).then(|| destination(application))}
    };
    let save = move |values: FormValues| {
        let name = values.text("name");
        if is_template.get_untracked() {
            let key = yunling_console_pure::identifier(&name, "template", &|_| false);
            let page = format!("/message-templates/{}", encode_component(&key));
            let template = json!({ "name": key, "title": name, "text": values.text("text"), "lang": values.text("lang") });
            let request = Request::<Value>::to("PUT", &format!("/api/v1{page}"));
            let request = request.header("If-None-Match", "*").json(&template);
            return mutation.run(request.send(), move |_| router::navigate(&page));
        }
        let upload = upload_media(&application.get_untracked(), &name).header("If-None-Match", "*");
        let audio = speech.request();
        let sent = async move {
            let file = Uint8Array::from(audio.bytes().await?.as_slice());
            let sent = upload.body(&file.into(), "application/octet-stream").send().await;
            let explain_conflict = |failure: Failure| match failure.has_code("media_exists") {
                true => name_taken(t("请更换名称。", "Enter another name.")),
                false => failure,
            };
            sent.map_err(explain_conflict)
        };
        mutation.run(sent, move |_| on_save.try_run(()).unwrap_or_default());
    };
    view! { <Form mutation submit=t("保存", "Save") on_submit=save>{fields}</Form> }
}
