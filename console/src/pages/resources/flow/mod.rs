//! The flow editor: one draft as a diagram, a form and YAML.

mod diagram;
mod draft;
mod inspector;
mod labels;
mod problems;
mod simulator;
mod templates;
mod versions;
mod yaml;

pub use diagram::Diagram;
use diagram::Highlights;
use draft::Draft;
use inspector::Inspector;
use leptos::prelude::*;
use problems::ProblemList;
use serde_json::{Value, json};
use simulator::Simulator;
use templates::TemplatePicker;
pub use templates::templates;
use versions::Versions;
use yaml::{UnreadYaml, YamlTab};
use yunling_console_pure::flow;

use super::kinds::ResourceKind;
use super::{Resource, WriteResult, plan};
use crate::api::operations::list_applications;
use crate::components::{Confirm, Load, Menu, Tabs, error_view, icon, load};
use crate::lang::t;
use crate::pages::media::application;
use crate::{forms, router};

/// Edits a stored flow.
#[component]
pub(super) fn FlowEditor(kind: ResourceKind, resource: Load<Resource>) -> impl IntoView {
    forms::with_description(move |description| {
        resource.show(move |current| {
            let id = format!("{} {}", current.key, current.updated_at);
            let draft = Draft::new(kind, description.clone(), current.document, &id);
            let pending = RwSignal::new_local(None);
            let on_save = Callback::new(move |document: Value| {
                let request = kind.item_request("PUT", &current.key, "").json(&document);
                plan::request_plan(draft.mutation, request, current.version, None, pending);
            });
            view! { <EditorTabs kind draft on_save resource/><plan::ReviewDialog kind pending resource/> }.into_any()
        })
    })
}

/// Creates a flow.
#[component]
pub(super) fn NewFlow(kind: ResourceKind, on_created: Callback<WriteResult>) -> impl IntoView {
    let applications = load(|| list_applications().param("limit", "500"));
    forms::with_description(move |description| {
        applications.show(move |list| {
            let mut blank = json!({ "steps": {} });
            let ids: Vec<_> = list.resources.into_iter().map(|resource| resource.key).collect();
            if let Some(id) = untrack(|| application::preferred(&ids)) {
                blank["application"] = json!(id);
            }
            let draft = Draft::new(kind, description.clone(), blank, "");
            let on_save = Callback::new(move |document: Value| {
                let storage_key = draft.storage_key();
                draft.mutation.run(kind.save_new(document), move |written| {
                    draft::forget(&storage_key);
                    on_created.try_run(written);
                });
            });
            view! { <EditorTabs kind draft on_save/> }.into_any()
        })
    })
}

#[component]
fn EditorTabs(
    kind: ResourceKind,
    draft: Draft,
    on_save: Callback<Value>,
    #[prop(optional)] resource: Option<Load<Resource>>,
) -> impl IntoView {
    let mut tabs =
        vec![("diagram", t("导航图", "Diagram")), ("form", t("表单", "Form")), ("yaml", "YAML")];
    tabs.extend(resource.map(|_| ("versions", t("版本", "Versions"))));
    let has_unread_yaml = Memo::new(move |_| draft.yaml.read().is_some());
    let on_open = Callback::new(move |step| {
        draft.selected.set(step);
        router::set_query(&[("tab", "")]);
    });
    let show = move |tab: &str| {
        match (tab, resource) {
        ("versions", Some(resource)) => view! { <Versions kind resource draft/> }.into_any(),
        ("yaml", _) => view! { <Toolbar draft on_save/><YamlTab draft/><ProblemList draft on_open/> }.into_any(),
        _ if has_unread_yaml.get() => view! { <UnreadYaml draft/> }.into_any(),
        ("form", _) => view! {
            <Toolbar draft on_save/>
            <div class="flow flow-form">
                <fieldset class="read-only" disabled=!draft.can_edit><h2 class="sr-only">{t("表单", "Form")}</h2>{draft.form.view("FlowDocument")}</fieldset>
                <ProblemList draft on_open/>
            </div>
        }
        .into_any(),
        _ => view! { <DiagramTab draft on_save/> }.into_any(),
    }
    };
    view! { <Tabs tabs shared_draft=true show/> }
}

/// The draft's status and the buttons that save and discard it, after a tab's own tools.
#[component]
fn Toolbar(
    draft: Draft,
    on_save: Callback<Value>,
    #[prop(optional)] children: Option<Children>,
) -> impl IntoView {
    // A click right after an edit waits for that edit's validation.
    let is_requested = RwSignal::new(false);
    Effect::new(move |_| {
        if !is_requested.get() || draft.is_checking() {
            return;
        }
        is_requested.set(false);
        draft.is_strict.set(true);
        untrack(|| match draft.problems.get().first() {
            Some(problem) => draft.selected.set(problem.step.clone()),
            None if draft.yaml.read().is_some() => {}
            None => {
                draft.is_strict.set(false);
                on_save.run(draft.form.document());
            }
        });
    });
    let is_changed = Memo::new(move |_| draft.is_changed());
    let discard = move || {
        is_changed.get().then(|| {
            let message = t("所有未保存的更改都将丢失。", "All unsaved changes will be lost.");
            view! {
                <span class="soft">{t("有未保存的更改", "Unsaved changes")}</span>
                <Confirm label=t("放弃更改", "Discard changes") message on_confirm=move |_, _| draft.discard()/>
            }
        })
    };
    let cannot_save =
        move || draft.mutation.is_busy() || !is_changed.get() || draft.error_count() != 0;
    let label =
        if draft.is_new { t("新建", "Create") } else { t("预览并保存", "Review and save") };
    let save = view! { <button type="button" class="main" disabled=cannot_save on:click=move |_| is_requested.set(true)>{label}</button> };
    view! {
        <div class="spaced flow-tools">
            <div class="stack">{children.map(|tools| tools())}<span role="status">{move || problems::status(draft)}</span></div>
            <div class="stack">{discard}{draft.can_edit.then_some(save)}</div>
        </div>
        {draft.mutation.error_view()}
        {move || draft.validation_failure().map(|failure| error_view(&failure, Some(Box::new(move || draft.validate()))))}
    }
}

#[component]
fn DiagramTab(draft: Draft, on_save: Callback<Value>) -> impl IntoView {
    draft.form.reshape(flow::key_steps_by_name);
    let highlights = Highlights {
        selected: draft.selected,
        problems: draft.problems.into(),
        path: RwSignal::default(),
    };
    let (is_simulating, scenario) = (RwSignal::new(false), RwSignal::default());
    let on_select = Callback::new(move |step| {
        draft.selected.set(step);
        is_simulating.set(false);
    });
    let simulate = move |_| {
        draft.selected.set(None);
        is_simulating.set(true);
    };
    let shows_settings =
        move || (!is_simulating.get() && draft.selected.read().is_none()).to_string();
    let has_steps = Memo::new(move |_| flow::has_steps(&draft.document.read()));
    let canvas = move || match has_steps.get() {
        true => view! { <Diagram document=draft.document highlights on_select/> }.into_any(),
        false => view! { <TemplatePicker draft/> }.into_any(),
    };
    let side_panel = move || match is_simulating.get() {
        true => view! { <Simulator draft scenario path=highlights.path/> }.into_any(),
        false => view! { <Inspector draft/> }.into_any(),
    };
    view! {
        <Toolbar draft on_save>
            {draft.can_edit.then(|| view! { <AddStep draft on_select/> })}
            <button type="button" aria-pressed=shows_settings on:click=move |_| on_select.run(None)>{icon("settings")}{t("基本设置", "Settings")}</button>
            <button type="button" aria-pressed=move || is_simulating.get().to_string() on:click=simulate>{icon("try")}{t("模拟器", "Simulator")}</button>
        </Toolbar>
        <div class="flow">
            <div>{canvas}<ProblemList draft on_open=on_select/></div>
            <div class="panel side">{side_panel}</div>
        </div>
    }
}

#[component]
fn AddStep(draft: Draft, on_select: Callback<Option<String>>) -> impl IntoView {
    let item = move |(kind, label): (&'static str, &'static str)| {
        let add = move |click: web_sys::MouseEvent| {
            if let Ok(Some(menu)) = event_target::<web_sys::Element>(&click).closest("details") {
                let _ = menu.remove_attribute("open");
            }
            on_select.run(Some(draft.add(kind)));
        };
        view! { <button type="button" class="ghost" on:click=add>{icon(labels::icon_name(kind))}{label}</button> }
    };
    view! { <Menu icon="plus" title=t("添加步骤", "Add step")>{forms::labels("StepDocument").map(item).collect_view()}</Menu> }
}
