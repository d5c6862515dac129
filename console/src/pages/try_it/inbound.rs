//! An inbound call from the simulated carrier of `yunling dev`.

use leptos::prelude::*;
use leptos::task::spawn_local;
use serde::Deserialize;
use serde_json::{Value, json};

use super::outcome::LastCall;
use crate::api::Request;
use crate::api::operations::list_applications;
use crate::components::{ButtonLink, Form, FormValues, Mutation, text};
use crate::lang::t;
use crate::session;

pub const TAB: &str = "inbound";

/// The demo data at `/dev/crm.json`.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Demo {
    app_sid: String,
    hotline: String,
    customers: Vec<String>,
}

/// The demo, if the server has one and it belongs to this account.
pub fn demo() -> RwSignal<Option<Demo>> {
    let demo = RwSignal::new(None);
    let find = async {
        let server_demo: Demo = Request::to("GET", "/dev/crm.json").send().await.ok()?;
        let applications = list_applications().param("limit", "100").send().await.ok()?;
        applications
            .resources
            .iter()
            .any(|application| application.key == server_demo.app_sid)
            .then_some(server_demo)
    };
    if session::has_scope("calls:dial") && session::has_scope("settings:read") {
        spawn_local(async move { drop(demo.try_set(find.await)) });
    }
    demo
}

/// A link to the form, where there is a demo.
pub fn link() -> AnyView {
    let demo = demo();
    let link = |_| {
        view! { <ButtonLink to=format!("/try?call={TAB}") icon="try" label=t("模拟来电", "Simulate inbound call")/> }
    };
    (move || demo.get().map(link)).into_any()
}

#[component]
pub fn InboundForm(demo: Demo, last_call: LastCall) -> impl IntoView {
    let (mutation, application) = (Mutation::new(), demo.app_sid.clone());
    let fields = [
        text("to", t("热线号码", "Hotline")).value(&demo.hotline).required(),
        text("from", t("主叫号码", "Caller"))
            .value(demo.customers.first().map_or("", String::as_str)),
        text("keys", t("按键", "Keys")).value("2").hint(t(
            "模拟运营商拨打热线，接通后依次按下这些键。",
            "The simulated carrier calls the hotline and presses these keys.",
        )),
    ];
    let fields = fields.map(|field| field.view(Some(mutation))).collect_view().into_any();
    let on_submit = move |values: FormValues| {
        let (from, to, keys) = (values.optional("from"), values.text("to"), values.text("keys"));
        let call = json!({ "from": from, "to": to, "keys": keys });
        let request = Request::<Value>::to("POST", "/dev/call-in").json(&call);
        last_call.place(mutation, application.clone(), request, |reply| {
            Ok(reply["conversationSid"].as_str().unwrap_or_default().to_owned())
        });
    };
    view! { <Form mutation submit=t("模拟来电", "Simulate inbound call") on_submit>{fields}</Form> }
}
