//! A flow's saved versions: preview, comparison and rollback.

use leptos::prelude::*;
use serde_json::{Value, json};

use super::diagram::Diagram;
use super::draft::Draft;
use crate::api::operations::list_flow_versions;
use crate::api::types::FlowVersion;
use crate::components::{Confirm, Load, Mutation, Section, Tone, badge, load, nothing, toast};
use crate::forms::ChangeTable;
use crate::lang::t;
use crate::pages::resources::{Resource, ResourceKind};
use crate::time;

#[component]
pub fn Versions(kind: ResourceKind, resource: Load<Resource>, draft: Draft) -> impl IntoView {
    let key = resource.get_untracked().unwrap_or_default().key;
    load(move || list_flow_versions(&key)).show(move |history| {
        view! { <History kind resource draft versions=history.versions/> }.into_any()
    })
}

/// `versions` starts with the current one.
#[component]
fn History(
    kind: ResourceKind,
    resource: Load<Resource>,
    draft: Draft,
    versions: Vec<FlowVersion>,
) -> impl IntoView {
    if versions.is_empty() {
        return nothing();
    }
    let selected_index = RwSignal::new(0);
    let rows = versions.iter().enumerate().map(|(index, version)| {
        let action = match index {
            0 => badge(Tone::Good, t("当前版本", "Current")),
            _ if kind.can_edit() => view! { <Rollback kind resource draft version=version.version/> }.into_any(),
            _ => nothing(),
        };
        view! {
            <li>
                <button type="button" class="ghost" aria-pressed=move || (selected_index.get() == index).to_string() on:click=move |_| selected_index.set(index)>
                    <strong>{t("版本 ", "Version ")}{version.version}</strong>{time::timestamp(&version.created_at)}
                </button>
                {action}
            </li>
        }
    });
    let rows = rows.collect_view();
    let current = json!(versions[0].document);
    let document = Memo::new(move |_| json!(versions[selected_index.get()].document));
    let changes = move || {
        let (before, after) = (current.clone(), document.get());
        (before != after).then(|| {
            view! { <Section title=t("回滚后的变化", "What a rollback changes")><ChangeTable schema="FlowDocument" before after/></Section> }
        })
    };
    view! {
        <div class="flow flow-history">
            <Diagram document/>
            <div class="panel side"><ol class="versions">{rows}</ol>{changes}</div>
        </div>
    }
    .into_any()
}

#[component]
fn Rollback(
    kind: ResourceKind,
    resource: Load<Resource>,
    draft: Draft,
    version: i64,
) -> impl IntoView {
    let mut message = t(
        "该版本将另存为新版本，对新来电立即生效；进行中的通话不受影响。",
        "This saves a copy as the newest version. New calls use it; calls in progress are not affected.",
    ).to_owned();
    if draft.is_changed() {
        message += t("您未保存的更改将丢失。", " Your unsaved changes will be lost.");
    }
    let on_confirm = move |mutation: Mutation, open: RwSignal<bool>| {
        let body = json!({ "version": version });
        let Some(current) = resource.get_untracked() else { return };
        let request = kind.item_request::<Value>("POST", &current.key, "/rollback").json(&body);
        mutation.run(
            request.header("If-Match", &format!("\"{}\"", current.version)).send(),
            move |_| {
                open.set(false);
                toast(t("已回滚", "Rolled back"));
                resource.reload();
            },
        );
    };
    view! { <Confirm label=t("回滚", "Roll back") message on_confirm/> }
}
