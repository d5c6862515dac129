//! Bindings to PhoneKit.js, which is loaded on first use.

use js_sys::{Function, JSON, Promise, Reflect};
use leptos::prelude::*;
use serde_json::Value;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::HtmlElement;

use crate::api::Failure;

fn function(name: &str) -> Result<Function, JsValue> {
    Reflect::get(&Reflect::get(&window(), &"PhoneKit".into())?, &name.into())?.dyn_into()
}

fn to_json(value: &JsValue) -> Value {
    let text = JSON::stringify(value).ok().and_then(|text| text.as_string());
    serde_json::from_str(&text.unwrap_or_default()).unwrap_or_default()
}

/// Loads the script once, and passes its events to `handler` from then on.
pub async fn load(handler: fn(&str, Value)) -> Result<(), JsValue> {
    if function("on").is_ok() {
        return Ok(());
    }
    let script: HtmlElement = document().create_element("script")?.unchecked_into();
    script.set_attribute("src", &crate::router::href("/PhoneKit/js/PhoneKit.js"))?;
    let loaded = Promise::new(&mut |resolve, reject| {
        script.set_onload(Some(&resolve));
        script.set_onerror(Some(&reject));
    });
    document().query_selector("head")?.ok_or(JsValue::NULL)?.append_child(&script)?;
    JsFuture::from(loaded).await?;
    for name in ["call", "status", "supervise", "warning", "conn"] {
        let pass = Closure::<dyn Fn(JsValue)>::new(move |event| handler(name, to_json(&event)));
        function("on")?.call2(&JsValue::NULL, &name.into(), &pass.into_js_value())?;
    }
    Ok(())
}

/// Whether the toolbar's note editor has the keyboard focus.
pub fn is_writing_note() -> bool {
    ["activeElement", "contentDocument", "activeElement", "id"]
        .into_iter()
        .try_fold(JsValue::from(document()), |value, name| Reflect::get(&value, &name.into()))
        .is_ok_and(|id| id == "noteText")
}

/// Calls a PhoneKit function and returns the reply's `data`.
pub async fn invoke(name: &str, params: Value) -> Result<Value, Failure> {
    let call = async {
        let promise = function(name)?.call1(&JsValue::NULL, &JSON::parse(&params.to_string())?)?;
        JsFuture::from(Promise::from(promise)).await
    };
    let reply = to_json(&call.await.map_err(|_| Failure::unreachable())?);
    match reply["statusCode"].as_str().unwrap_or_default() {
        "00000" => Ok(reply["data"].clone()),
        code => {
            let message = reply["statusMsg"].as_str().unwrap_or_default();
            Err(Failure::new(&format!("{message} ({code})"), ""))
        }
    }
}
