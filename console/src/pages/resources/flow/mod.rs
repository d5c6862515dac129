//! The flow editor. It edits the same document as the form and YAML tabs.

mod diagram;
mod draft;
mod inspector;
mod labels;
mod simulator;
mod versions;

use diagram::Highlights;
use draft::Draft;
use leptos::prelude::*;
use serde_json::{Value, json};
pub use versions::view as versions;

use super::kinds::ResourceKind;
use super::{Resource, WriteResult, plan};
use crate::api::operations::list_applications;
use crate::components::{
    Load, Mutation, Tone, badge, confirm, error_view, icon, load, menu, nothing,
};
use crate::forms::{self, SchemaForm};
use crate::lang::t;

/// Edits a stored flow.
pub fn view(kind: ResourceKind, resource: Load<Resource>) -> AnyView {
    forms::with_description(move |description| {
        resource.show(move |current| {
            let (mutation, pending_change) = (Mutation::new(), RwSignal::new_local(None));
            let schema_form = SchemaForm::new(
                mutation,
                description.clone(),
                current.document,
                "name steps",
                false,
            );
            let draft = Draft::new(schema_form, &format!("{} {}", current.key, current.updated_at));
            let save = move |document: Value| {
                let request = kind.item_request("PUT", &current.key, "").json(&document);
                plan::request_plan(mutation, request, current.version, None, pending_change);
            };
            let editor = editor(kind, draft, mutation, t("预览并保存", "Review and save"), save);
            view! { {editor}{plan::dialog(pending_change, resource)} }.into_any()
        })
    })
}

/// Creates a flow. It starts with the first application's media library.
pub fn new(
    kind: ResourceKind,
    on_created: impl Fn(WriteResult) + Copy + Send + Sync + 'static,
) -> AnyView {
    let applications = load(|| list_applications().param("limit", "1"));
    forms::with_description(move |description| {
        applications.show(move |list| {
            let (mutation, mut blank) = (Mutation::new(), json!({ "steps": {} }));
            if let Some(first) = list.resources.first() {
                blank["application"] = json!(first.key);
            }
            let draft = Draft::new(
                SchemaForm::new(mutation, description.clone(), blank, "steps", true),
                "",
            );
            editor(kind, draft, mutation, t("新建", "Create"), move |document| {
                mutation.run(kind.create(&document).send(), move |written| {
                    draft::store("", None);
                    on_created(written);
                });
            })
        })
    })
}

fn editor(
    kind: ResourceKind,
    draft: Draft,
    mutation: Mutation,
    label: &'static str,
    save: impl Fn(Value) + 'static,
) -> AnyView {
    let can_edit = kind.can_edit();
    let highlights = Highlights {
        selected: draft.selected,
        invalid: draft.invalid_steps(),
        path: RwSignal::default(),
    };
    let is_simulating = RwSignal::new(false);
    let edit = move |step: Option<String>| {
        draft.selected.set(step);
        is_simulating.set(false);
    };
    let simulate = move |_| {
        draft.selected.set(None);
        is_simulating.set(true);
    };
    let shows_settings =
        move || (!is_simulating.get() && draft.selected.read().is_none()).to_string();
    let scenario = RwSignal::default();
    let side_panel = move || {
        if is_simulating.get() {
            simulator::view(draft, scenario, highlights.path)
        } else {
            inspector::view(draft, can_edit)
        }
    };
    let discard_button = move || {
        draft.is_changed.get().then(|| {
            let message = t("所有未保存的更改都将丢失。", "All unsaved changes will be lost.");
            confirm(t("放弃更改", "Discard changes"), message, move |_, open| {
                open.set(false);
                draft.discard();
            })
        })
    };
    let cannot_save =
        move || mutation.is_busy() || !draft.is_changed.get() || !draft.problems.read().is_empty();
    let save = view! { <button type="button" class="main" disabled=cannot_save on:click=move |_| save(draft.form.document())>{label}</button> };
    view! {
        <div class="spaced flow-tools">
            <div class="stack">
                {can_edit.then(|| add_menu(move |kind| edit(Some(draft.add(kind)))))}
                <button type="button" aria-pressed=shows_settings on:click=move |_| edit(None)>{icon("settings")}{t("基本设置", "Settings")}</button>
                <button type="button" aria-pressed=move || is_simulating.get().to_string() on:click=simulate>{icon("try")}{t("模拟器", "Simulator")}</button>
                <span role="status">{move || status(draft)}</span>
            </div>
            <div class="stack">{discard_button}{can_edit.then_some(save)}</div>
        </div>
        {move || mutation.failure().or(draft.validation.failure()).map(|failure| error_view(&failure, None))}
        <div class="flow">
            <div>{diagram::view(draft.document.into(), highlights, Some(Callback::new(edit)))}{problems(draft, edit)}</div>
            <div class="panel side">{side_panel}</div>
        </div>
    }
    .into_any()
}

fn add_menu(add: impl Fn(&str) + Copy + 'static) -> AnyView {
    let items = forms::labels("StepDocument").map(|(kind, label)| {
        let press = move |click: web_sys::MouseEvent| {
            if let Ok(Some(menu)) = event_target::<web_sys::Element>(&click).closest("details") {
                let _ = menu.remove_attribute("open");
            }
            add(kind);
        };
        view! { <button type="button" class="ghost" on:click=press>{icon(labels::icon_name(kind))}{label}</button> }
    });
    menu("plus", t("添加步骤", "Add step"), items.collect_view().into_any())
}

fn status(draft: Draft) -> AnyView {
    match draft.problems.with(Vec::len) {
        _ if draft.is_checking() => badge(Tone::Neutral, t("校验中", "Checking")),
        0 if draft.is_valid() => badge(Tone::Good, t("校验通过", "Valid")),
        0 => nothing(),
        1 => badge(Tone::Bad, t("1 个问题", "1 problem")),
        count => badge(Tone::Bad, &format!("{count}{}", t(" 个问题", " problems"))),
    }
}

/// Each problem opens the form that has its field.
fn problems(draft: Draft, edit: impl Fn(Option<String>) + Copy + Send + Sync + 'static) -> AnyView {
    let item = move |(field, message): (String, String)| {
        let displayed_field = field.trim_start_matches("steps.").to_owned();
        view! { <li><button type="button" on:click=move |_| edit(draft.step_of(&field))>{icon("warn")}<code>{displayed_field}</code>{message}</button></li> }
    };
    let items = move || draft.problems.get().into_iter().map(item).collect_view();
    view! { <ul class="flow-problems" aria-label=t("问题", "Problems")>{items}</ul> }.into_any()
}
