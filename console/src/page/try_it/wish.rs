//! The form of a call that is tried.

use std::sync::Arc;

use leptos::prelude::*;
use serde_json::{Value, json};
use wasm_bindgen::JsCast as _;

use crate::api::Request;
use crate::api::operations::{create_conversation, create_voice_captcha};
use crate::api::types::{CaptchaRequest, Click2Call, NewConversation};
use crate::lang::t;
use crate::look::recall;
use crate::part::{Field, Values, Work, choice, form, text};
use crate::session;
use crate::sheet::{Description, Sheet};

use super::outcome::{Made, of_click, of_voice};
use super::{Known, What};

/// Under which name the browser keeps the application that a call of this account was made for last.
pub fn application_kept_as() -> String {
    format!("yunling.application {}", session::account().unwrap_or_default())
}

pub fn view(what: What, known: &Known, made: Made, description: Arc<Description>) -> AnyView {
    let work = Work::new();
    // The audio pickers list the files of the document's application.
    let appid = known.applications.first().map(|(sid, _)| sid);
    let message = json!({ "appid": appid, "contents": [{ "type": "digits", "content": "123" }] });
    let message = Sheet::new(work, description, message, "", true);
    let application = application(known);
    let usual = ("", t("应用默认号码", "Application default"));
    let numbers: Vec<(&str, &str)> = std::iter::once(usual)
        .chain(known.numbers.iter().map(|number| (number.as_str(), number.as_str())))
        .collect();
    let from = choice("from", t("显示号码", "Caller ID"), &numbers);
    let number = |name, label| text(name, label).required().example("138…");
    let fields: Vec<Field> = match what {
        What::Notice => vec![
            number("to", t("被叫号码", "Callee")).hint(if known.is_dev { digits() } else { "" }),
            text("finishkey", t("确认键", "Confirmation key")).value("1"),
            application,
            from,
        ],
        What::Captcha => vec![
            number("to", t("被叫号码", "Callee")),
            text("code", t("验证码", "Code")).value("4826").required(),
            application,
            from,
        ],
        What::Click => vec![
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
    let send = move |values: Values| {
        let account = session::account().unwrap_or_default();
        let appid = values.text("appid");
        match what {
            What::Notice => {
                let request = Request::to("POST", &format!("/Accounts/{account}/VoiceNotices"));
                made.by(work, appid, request.json(&notice(&values, message)), of_voice);
            }
            What::Captcha => {
                made.by(work, appid, create_voice_captcha(&account, &captcha(&values)), of_voice);
            }
            What::Click => {
                let request = create_conversation(&account, &appid, &click(&values));
                made.by(work, appid, request, of_click);
            }
        }
    };
    let mut fields: Vec<AnyView> = fields.into_iter().map(|field| field.view(Some(work))).collect();
    if what == What::Notice {
        fields.insert(1, message.view_fields("NoticeRequest", "contents variables"));
    }
    let follow = move |event: web_sys::Event| {
        let select =
            event.target().and_then(|target| target.dyn_into::<web_sys::HtmlSelectElement>().ok());
        if let Some(select) = select.filter(|select| select.name() == "appid") {
            message.reshape(|document| document["appid"] = json!(select.value()));
        }
    };
    view! { <div on:change=follow>{form(work, fields.into_any(), t("拨打", "Call"), send)}</div> }
        .into_any()
}

/// For which application a call is made: chosen among those that there are. An agent sees none of them
/// and types its number, once.
fn application(known: &Known) -> Field {
    let label = t("应用", "Application");
    let applications: Vec<(&str, &str)> =
        known.applications.iter().map(|(sid, name)| (sid.as_str(), name.as_str())).collect();
    if !applications.is_empty() {
        return choice("appid", label, &applications).required();
    }
    let hint = t(
        "可向管理员获取 APPID，浏览器会记住该值。",
        "Ask an admin for the APPID. This browser remembers it.",
    );
    text("appid", label)
        .value(&recall(&application_kept_as()).unwrap_or_default())
        .hint(hint)
        .required()
}

/// How the telephones of `yunling dev` behave.
fn digits() -> &'static str {
    t(
        "模拟运营商按号码末两位应答：01 按 1 确认，10 占线，11 无人接听。",
        "The simulated carrier responds by the last two digits: 01 confirms, 10 is busy, 11 does not answer.",
    )
}

fn notice(values: &Values, message: Sheet) -> Value {
    let mut notice = message.document();
    for field in ["appid", "to", "from", "finishkey"] {
        if let Some(text) = values.some(field) {
            notice[field] = json!(text);
        }
    }
    notice
}

fn captcha(values: &Values) -> CaptchaRequest {
    CaptchaRequest {
        appid: values.text("appid"),
        from: values.some("from"),
        to: values.text("to"),
        code: values.text("code"),
        ..CaptchaRequest::default()
    }
}

fn click(values: &Values) -> NewConversation {
    NewConversation::Click2call(Click2Call {
        caller: values.text("caller"),
        callee: values.text("callee"),
        record: values.some("record"),
        ..Click2Call::default()
    })
}
