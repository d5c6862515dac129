//! The form beside the diagram: the selected step, or the flow's settings.

use leptos::prelude::*;
use serde_json::json;
use yunling_console_pure::flow;

use super::draft::Draft;
use super::labels;
use crate::components::{Confirm, icon};
use crate::lang::t;

#[component]
pub fn Inspector(draft: Draft) -> impl IntoView {
    let form = move || {
        // The Form tab may have removed the selected step.
        match draft.selected.get().filter(|name| draft.form.document()["steps"][name].is_object()) {
            Some(name) => view! { <StepForm draft name/> }.into_any(),
            None => view! {
                <header><h2>{t("基本设置", "Settings")}</h2></header>
                {draft.form.view_fields("FlowDocument", "title start application name")}
                <small class="soft">{t("点击导航图中的步骤，查看它的设置。", "Select a step in the diagram to see its settings.")}</small>
            }
            .into_any(),
        }
    };
    view! { <fieldset class="read-only" disabled=!draft.can_edit>{form}</fieldset> }
}

#[component]
fn StepForm(draft: Draft, name: String) -> impl IntoView {
    let document = draft.form.document();
    let kind = flow::kind(&document["steps"][&name]).0.to_owned();
    let title = flow::step_title(&document, &name).to_owned();
    let fields = draft.form.view_property("StepDocument", &kind, format!("/steps/{name}/{kind}"));
    // Problems at these paths have no control of their own.
    let paths = ["", ".title", &format!(".{kind}")].map(|field| format!("steps.{name}{field}"));
    let problems = move || {
        let own = draft
            .problems
            .get()
            .into_iter()
            .filter(|problem| problem.is_error && paths.contains(&problem.field));
        own.map(|problem| view! { <small class="wrong">{draft.form.explain("FlowDocument", &problem.field, &problem.message)}</small> }).collect_view()
    };
    let name = StoredValue::new(name);
    let set_title = Callback::new(move |title: String| {
        let name = name.get_value();
        if title.is_empty() {
            return Some(t("请填写步骤名称", "Enter a name"));
        }
        if flow::step_titled(&draft.form.document(), &title).is_some_and(|other| other != name) {
            return Some(t("名称重复", "Duplicate name"));
        }
        draft.form.put(&format!("/steps/{name}/title"), Some(json!(title)));
        None
    });
    let rename = Callback::new(move |to: String| {
        let from = name.get_value();
        let error = identifier_error(draft, &to).filter(|_| to != from);
        if error.is_none() {
            draft.form.reshape(|document| flow::rename_step(document, &from, &to));
            draft.selected.set(Some(to));
        }
        error
    });
    let actions = draft.can_edit.then(|| {
        let message = t("将删除该步骤以及指向它的连线。", "This removes the step and the links to it.");
        let delete = move |_, _| {
            draft.selected.set(None);
            draft.form.reshape(|document| flow::delete_step(document, &name.get_value()));
        };
        let own = name.get_value();
        let is_start = move || draft.document.read()["start"] == own;
        let start = move |_| draft.form.reshape(|flow| flow["start"] = json!(name.get_value()));
        view! {
            <footer>
                <button type="button" disabled=is_start on:click=start>{t("设为第一步", "Set as first step")}</button>
                <Confirm label=t("删除步骤", "Delete step") message on_confirm=delete/>
            </footer>
        }
    });
    view! {
        <header>{icon(labels::icon_name(&kind))}<h2>{labels::kind(&kind)}</h2></header>
        {problems}
        <NameField id="step-title" label=t("步骤名称", "Step name") value=title is_live=true on_change=set_title/>
        {fields}
        <details class="more">
            <summary>{t("供开发者使用", "For developers")}</summary>
            <NameField id="step-name" label=t("步骤标识", "Step identifier") value=name.get_value() is_live=false on_change=rename/>
            <small class="soft">{t("接口和回调用它指代这一步。修改后，报表会将其视为新的步骤。", "Names this step in the API and callbacks. If it changes, reports count a new step.")}</small>
        </details>
        {actions}
    }
}

/// A text field whose `on_change` may refuse the value with a message.
#[component]
fn NameField(
    id: &'static str,
    label: &'static str,
    value: String,
    /// Whether each keystroke is a change, instead of leaving the field.
    is_live: bool,
    on_change: Callback<String, Option<&'static str>>,
) -> impl IntoView {
    let error = RwSignal::new(None);
    let change = move |event: web_sys::Event| {
        if (event.type_() == "input") == is_live
            && let Some(refusal) = on_change.try_run(event_target_value(&event).trim().to_owned())
        {
            error.set(refusal);
        }
    };
    view! {
        <div class="field">
            <label for=id>{label}</label>
            <input id=id type="text" maxlength="128" autocomplete="off" spellcheck="false" prop:value=value on:input=change on:change=change/>
            {move || error.get().map(|error| view! { <small class="wrong" role="alert">{error}</small> })}
        </div>
    }
}

fn identifier_error(draft: Draft, name: &str) -> Option<&'static str> {
    let is_allowed = |ch: char| ch.is_ascii_alphanumeric() || "._-".contains(ch);
    if !(1..=64).contains(&name.len()) || !name.chars().all(is_allowed) {
        return Some(t(
            "请使用 1 到 64 个英文字母、数字、点、下划线或连字符。",
            "Use 1 to 64 letters, digits, dots, underscores or hyphens.",
        ));
    }
    draft.form.document()["steps"].get(name).map(|_| t("标识重复", "Duplicate identifier"))
}
