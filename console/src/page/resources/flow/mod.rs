//! The flow editor. It edits the same document as the form and YAML tabs.

mod diagram;
mod draft;
mod inspector;
mod simulator;
mod versions;
mod words;

use leptos::prelude::*;
use serde_json::{Value, json};

use super::kinds::Kind;
use super::{Resource, Written, plan};
use crate::api::operations::list_applications;
use crate::lang::t;
use crate::part::{Load, Tone, Work, badge, confirm, icon, load, menu, nothing, trouble};
use crate::sheet::{self, Sheet};
use diagram::Marks;
use draft::Draft;

pub use versions::view as versions;

/// Edits a stored flow.
pub fn view(kind: Kind, resource: Load<Resource>) -> AnyView {
    sheet::described(move |description| {
        resource.show(move |one| {
            let (work, planned) = (Work::new(), RwSignal::new_local(None));
            let sheet = Sheet::new(work, description.clone(), one.document, "name steps", false);
            let draft = Draft::new(sheet, &format!("{} {}", one.key, one.updated_at));
            let save = move |document: Value| {
                let request = kind.at("PUT", &one.key, "").json(&document);
                plan::ask(work, request, one.version, None, planned);
            };
            let editor = editor(kind, draft, work, t("预览并保存", "Review and save"), save);
            view! { {editor}{plan::dialog(planned, resource)} }.into_any()
        })
    })
}

/// Creates a flow. It starts with the first application's media library.
pub fn new(kind: Kind, done: impl Fn(Written) + Copy + Send + Sync + 'static) -> AnyView {
    let applications = load(|| list_applications().with("limit", "1"));
    sheet::described(move |description| {
        applications.show(move |found| {
            let (work, mut blank) = (Work::new(), json!({ "steps": {} }));
            if let Some(first) = found.resources.first() {
                blank["application"] = json!(first.key);
            }
            let draft = Draft::new(Sheet::new(work, description.clone(), blank, "steps", true), "");
            editor(kind, draft, work, t("新建", "Create"), move |document| {
                work.run(kind.create(&document).send(), move |written| {
                    draft::store("", None);
                    done(written);
                });
            })
        })
    })
}

fn editor(
    kind: Kind,
    draft: Draft,
    work: Work,
    label: &'static str,
    save: impl Fn(Value) + 'static,
) -> AnyView {
    let may = kind.may_change();
    let marks = Marks {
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
    let side = move || {
        if is_simulating.get() {
            simulator::view(draft, scenario, marks.path)
        } else {
            inspector::view(draft, may)
        }
    };
    let unsaved = move || {
        draft.is_changed.get().then(|| {
            let what = t("所有未保存的更改都将丢失。", "All unsaved changes will be lost.");
            confirm(t("放弃更改", "Discard changes"), what, move |_, open| {
                open.set(false);
                draft.discard();
            })
        })
    };
    let cannot_save =
        move || work.is_busy() || !draft.is_changed.get() || !draft.problems.read().is_empty();
    let save = view! { <button type="button" class="main" disabled=cannot_save on:click=move |_| save(draft.sheet.document())>{label}</button> };
    view! {
        <div class="between flow-tools">
            <div class="stack">
                {may.then(|| add_menu(move |kind| edit(Some(draft.add(kind)))))}
                <button type="button" aria-pressed=shows_settings on:click=move |_| edit(None)>{icon("settings")}{t("基本设置", "Settings")}</button>
                <button type="button" aria-pressed=move || is_simulating.get().to_string() on:click=simulate>{icon("try")}{t("模拟器", "Simulator")}</button>
                <span role="status">{move || status(draft)}</span>
            </div>
            <div class="stack">{unsaved}{may.then_some(save)}</div>
        </div>
        {move || work.failure().or(draft.validation.failure()).map(|failure| trouble(&failure, None))}
        <div class="flow">
            <div>{diagram::view(draft.document.into(), marks, Some(Callback::new(edit)))}{problems(draft, edit)}</div>
            <div class="panel side">{side}</div>
        </div>
    }
    .into_any()
}

fn add_menu(add: impl Fn(&str) + Copy + 'static) -> AnyView {
    let items = sheet::labels("StepDocument").map(|(kind, label)| {
        let press = move |click: web_sys::MouseEvent| {
            if let Ok(Some(menu)) = event_target::<web_sys::Element>(&click).closest("details") {
                let _ = menu.remove_attribute("open");
            }
            add(kind);
        };
        view! { <button type="button" class="quiet" on:click=press>{icon(words::sign(kind))}{label}</button> }
    });
    menu("plus", t("添加步骤", "Add step"), items.collect_view().into_any())
}

fn status(draft: Draft) -> AnyView {
    match draft.problems.with(Vec::len) {
        _ if draft.is_checking() => badge(Tone::Plain, t("校验中", "Checking")),
        0 if draft.is_valid() => badge(Tone::Good, t("校验通过", "Valid")),
        0 => nothing(),
        1 => badge(Tone::Bad, t("1 个问题", "1 problem")),
        count => badge(Tone::Bad, &format!("{count}{}", t(" 个问题", " problems"))),
    }
}

/// Each problem opens the form that has its field.
fn problems(draft: Draft, edit: impl Fn(Option<String>) + Copy + Send + Sync + 'static) -> AnyView {
    let item = move |(field, message): (String, String)| {
        let shown = field.trim_start_matches("steps.").to_owned();
        view! { <li><button type="button" on:click=move |_| edit(draft.step_of(&field))>{icon("warn")}<code>{shown}</code>{message}</button></li> }
    };
    let items = move || draft.problems.get().into_iter().map(item).collect_view();
    view! { <ul class="flow-problems" aria-label=t("问题", "Problems")>{items}</ul> }.into_any()
}
