//! The form beside the diagram: the selected step, or the flow's settings.

use leptos::prelude::*;
use serde_json::json;
use yunling_console_pure::flow;

use super::draft::Draft;
use super::labels;
use crate::components::{confirm, icon};
use crate::lang::t;

pub fn view(draft: Draft, can_edit: bool) -> AnyView {
    let form = move || {
        match draft.selected.get() {
        Some(name) => step(draft, name, can_edit),
        None => view! {
            <header><h2>{t("基本设置", "Settings")}</h2></header>
            {draft.form.view("FlowDocument")}
            <small class="soft">{t("点击流程图中的步骤，查看它的设置。", "Select a step in the diagram to see its settings.")}</small>
        }
        .into_any(),
    }
    };
    view! { <fieldset class="read-only" disabled=!can_edit>{form}</fieldset> }.into_any()
}

fn step(draft: Draft, name: String, can_edit: bool) -> AnyView {
    let kind = flow::kind(&draft.form.document()["steps"][&name]).0.to_owned();
    let fields = draft.form.view_property("StepDocument", &kind, format!("/steps/{name}/{kind}"));
    // Problems at these paths have no control of their own.
    let step_paths = [format!("steps.{name}"), format!("steps.{name}.{kind}")];
    let problems = move || {
        let own = draft.problems.get().into_iter().filter(|(field, _)| step_paths.contains(field));
        own.map(|(_, message)| view! { <small class="wrong">{message}</small> }).collect_view()
    };
    let (name, error) = (StoredValue::new(name), RwSignal::new(None));
    let rename = move |event| {
        let (Some(from), to) = (name.try_get_value(), event_target_value(&event)) else { return };
        let to = to.trim();
        error.set(name_error(draft, to).filter(|_| to != from));
        if error.get_untracked().is_none() {
            draft.form.reshape(|document| flow::rename_step(document, &from, to));
            draft.selected.set(Some(to.to_owned()));
        }
    };
    let actions = can_edit.then(|| {
        let message = t("将删除该步骤以及指向它的连线。", "This removes the step and the links to it.");
        let delete = confirm(t("删除步骤", "Delete step"), message, move |_, open| {
            open.set(false);
            draft.selected.set(None);
            draft.form.reshape(|document| flow::delete_step(document, &name.get_value()));
        });
        let own = name.get_value();
        let is_start = move || draft.document.read()["start"] == own;
        let start = move |_| draft.form.reshape(|flow| flow["start"] = json!(name.get_value()));
        view! { <footer><button type="button" disabled=is_start on:click=start>{t("设为第一步", "Set as first step")}</button>{delete}</footer> }
    });
    view! {
        <header>{icon(labels::icon_name(&kind))}<h2>{labels::kind(&kind)}</h2></header>
        {problems}
        <div class="field">
            <label for="step-name">{t("步骤名称", "Step name")}</label>
            <input id="step-name" type="text" autocomplete="off" spellcheck="false" prop:value=name.get_value() on:change=rename/>
            {move || error.get().map(|error| view! { <small class="wrong" role="alert">{error}</small> })}
        </div>
        {fields}{actions}
    }
    .into_any()
}

fn name_error(draft: Draft, name: &str) -> Option<&'static str> {
    let is_allowed = |ch: char| ch.is_ascii_alphanumeric() || "._-".contains(ch);
    if !(1..=64).contains(&name.len()) || !name.chars().all(is_allowed) {
        return Some(t(
            "请使用 1 到 64 个字母、数字、点、下划线或连字符。",
            "Use 1 to 64 letters, digits, dots, underscores or hyphens.",
        ));
    }
    draft.form.document()["steps"].get(name).map(|_| t("名称重复", "Duplicate name"))
}
