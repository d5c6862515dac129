//! The draft as a `yunling apply` file.

use leptos::prelude::*;
use serde_json::{Value, json};

use super::draft::{CONVERSIONS, Draft};
use crate::api::Request;
use crate::components::{Callout, Confirm, Tone, load, save_file, skeleton, textarea};
use crate::lang::t;
use crate::router;

#[component]
pub fn YamlTab(draft: Draft) -> impl IntoView {
    move || {
        draft.discarded.track();
        if let Some(text) = draft.yaml.get_untracked() {
            return view! { <YamlFile draft text/> }.into_any();
        }
        let body = json!({ "document": draft.named() });
        load(move || Request::<Value>::query(CONVERSIONS, &body)).show(move |converted| {
            let text = converted["yaml"].as_str().unwrap_or_default().to_owned();
            view! { <YamlFile draft text/> }.into_any()
        })
    }
}

#[component]
fn YamlFile(draft: Draft, text: String) -> impl IntoView {
    let field = textarea("yaml", t("文件", "File"), 18).value(&text).view(None);
    let text = StoredValue::new(text);
    let edit = move |event| {
        text.set_value(event_target_value(&event));
        draft.yaml.set(Some(text.get_value()));
    };
    let download = move |_| {
        let name = format!("{}.yaml", draft.named()["name"].as_str().unwrap_or_default());
        save_file(&name, text.read_value().as_bytes(), "application/yaml");
    };
    let error = move || {
        let message = draft.yaml_failure.get()?.message();
        Some(view! { <p class="error-panel" role="alert">{message}</p> })
    };
    view! {
        <div class="yaml">
            <div on:input=edit><fieldset class="read-only" disabled=!draft.can_edit>{field}</fieldset></div>
            {error}
            <button type="button" on:click=download>{t("下载", "Download")}</button>
        </div>
    }
}

/// Takes the place of the other editors while the typed YAML is not part of the draft, because
/// their changes would overwrite it.
#[component]
pub fn UnreadYaml(draft: Draft) -> impl IntoView {
    move || {
        let Some(failure) = draft.yaml_failure.get() else { return skeleton() };
        let message = t(
            "将恢复到 YAML 出错之前的草稿。",
            "This returns to the draft as it was before the error.",
        );
        view! {
            <Callout tone=Tone::Warn>
                <p>{t("YAML 中的修改无法读取，更正后才能在这里继续编辑。", "The YAML cannot be read. Correct it to continue here.")}</p>
                <p>{failure.message()}</p>
                <div class="stack">
                    <button type="button" on:click=|_| router::set_query(&[("tab", "yaml")])>{t("去更正", "Correct it")}</button>
                    <Confirm label=t("撤销出错的修改", "Undo the faulty edit") message on_confirm=move |_, _| draft.yaml.set(None)/>
                </div>
            </Callout>
        }
        .into_any()
    }
}
