//! The form that places a test call.

use std::sync::Arc;

use leptos::prelude::*;
use serde_json::{Value, json};
use wasm_bindgen::JsCast as _;

use super::outcome::{LastCall, extract_conversation_id, extract_request_id};
use super::{CallKind, FormOptions};
use crate::api::Request;
use crate::api::operations::{create_conversation, create_voice_captcha};
use crate::api::types::{CaptchaRequest, Click2Call, NewConversation};
use crate::components::{Field, Form, FormValues, Mutation, choice, text};
use crate::forms::{ApiDescription, SchemaForm};
use crate::lang::t;
use crate::pages::media::application::{preferred, remember};
use crate::session;
use crate::theme::load_pref;

/// The storage key for the application last used in this account.
pub fn application_storage_key() -> String {
    format!("yunling.application {}", session::account().unwrap_or_default())
}

#[component]
pub fn CallForm(
    call_kind: CallKind,
    options: FormOptions,
    last_call: LastCall,
    description: Arc<ApiDescription>,
) -> impl IntoView {
    let mutation = Mutation::new();
    // The audio pickers list the files of the document's application.
    let appid =
        preferred(&options.applications.iter().map(|(sid, _)| sid.clone()).collect::<Vec<_>>());
    let message = json!({ "appid": appid, "contents": [{ "type": "digits", "content": "123" }] });
    let message = SchemaForm::new(mutation, description, message, "", true);
    let application = application(&options, appid.as_deref().unwrap_or_default());
    let default_option = ("", t("应用默认号码", "Application default"));
    let numbers: Vec<(&str, &str)> = std::iter::once(default_option)
        .chain(options.numbers.iter().map(|number| (number.as_str(), number.as_str())))
        .collect();
    let from = choice("from", t("显示号码", "Caller ID"), &numbers);
    let number = |name, label| text(name, label).required().placeholder("138…");
    let fields: Vec<Field> = match call_kind {
        CallKind::Notice => vec![
            number("to", t("被叫号码", "Callee")).hint(if options.is_dev {
                simulator_hint()
            } else {
                ""
            }),
            text("finishkey", t("确认键", "Confirmation key")).value("1").hint(t(
                "播到最后一项内容时按键才有效，请把按键提示放在最后。",
                "Keys count only from the last item of the message, so ask for the key there.",
            )),
            application,
            from,
        ],
        CallKind::Captcha => vec![
            number("to", t("被叫号码", "Callee")),
            text("code", t("验证码", "Code")).value("4826").required(),
            application,
            from,
        ],
        CallKind::ClickToCall => vec![
            number("caller", t("主叫号码（先呼叫）", "Caller (dialled first)")),
            number("callee", t("被叫号码", "Callee")),
            choice(
                "record",
                t("录音", "Recording"),
                &[("2", t("双声道", "Stereo")), ("0", t("不录音", "Off"))],
            ),
            application,
        ],
    };
    let send = move |values: FormValues| {
        let account = session::account().unwrap_or_default();
        let appid = values.text("appid");
        match call_kind {
            CallKind::Notice => {
                let request = Request::to("POST", &format!("/Accounts/{account}/VoiceNotices"));
                last_call.place(
                    mutation,
                    appid,
                    request.json(&notice(&values, message)),
                    extract_request_id,
                );
            }
            CallKind::Captcha => {
                last_call.place(
                    mutation,
                    appid,
                    create_voice_captcha(&account, &captcha(&values)),
                    extract_request_id,
                );
            }
            CallKind::ClickToCall => {
                let request = create_conversation(&account, &appid, &click(&values));
                last_call.place(mutation, appid, request, extract_conversation_id);
            }
        }
    };
    let mut fields: Vec<AnyView> =
        fields.into_iter().map(|field| field.view(Some(mutation))).collect();
    if call_kind == CallKind::Notice {
        fields.insert(1, message.view_fields("NoticeRequest", "contents variables"));
    }
    let on_change = move |event: web_sys::Event| {
        let select =
            event.target().and_then(|target| target.dyn_into::<web_sys::HtmlSelectElement>().ok());
        if let Some(select) = select.filter(|select| select.name() == "appid") {
            remember(&select.value());
            message.reshape(|document| document["appid"] = json!(select.value()));
        }
    };
    view! { <div on:change=on_change><Form mutation submit=t("拨打", "Call") on_submit=send>{fields}</Form></div> }
}

/// The application field. An agent cannot list applications and types the APPID, which the browser
/// remembers.
fn application(options: &FormOptions, selected: &str) -> Field {
    let label = t("应用", "Application");
    let applications: Vec<(&str, &str)> =
        options.applications.iter().map(|(sid, name)| (sid.as_str(), name.as_str())).collect();
    if !applications.is_empty() {
        return choice("appid", label, &applications).value(selected).required();
    }
    let hint = t(
        "可向管理员获取 APPID，浏览器会记住该值。",
        "Ask an admin for the APPID. This browser remembers it.",
    );
    text("appid", label)
        .value(&load_pref(&application_storage_key()).unwrap_or_default())
        .hint(hint)
        .required()
}

/// Explains how the simulated phones of `yunling dev` respond.
fn simulator_hint() -> &'static str {
    t(
        "模拟运营商按号码末两位应答：01 按 1 确认，10 占线，11 无人接听。13800140031 播放关机提示音。",
        "The simulated carrier responds by the last two digits: 01 confirms, 10 is busy, 11 does not answer. 13800140031 is announced as switched off.",
    )
}

fn notice(values: &FormValues, message: SchemaForm) -> Value {
    let mut notice = message.document();
    for field in ["appid", "to", "from", "finishkey"] {
        if let Some(text) = values.optional(field) {
            notice[field] = json!(text);
        }
    }
    notice
}

fn captcha(values: &FormValues) -> CaptchaRequest {
    CaptchaRequest {
        appid: values.text("appid"),
        from: values.optional("from"),
        to: values.text("to"),
        code: values.text("code"),
        ..CaptchaRequest::default()
    }
}

fn click(values: &FormValues) -> NewConversation {
    NewConversation::Click2call(Click2Call {
        caller: values.text("caller"),
        callee: values.text("callee"),
        record: values.optional("record"),
        ..Click2Call::default()
    })
}
