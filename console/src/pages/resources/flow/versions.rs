//! A flow's saved versions: preview, comparison and rollback.

use leptos::prelude::*;
use serde_json::{Value, json};

use super::diagram::{self, Highlights};
use crate::api::operations::list_flow_versions;
use crate::api::types::FlowVersion;
use crate::components::{Load, Tone, badge, confirm, load, nothing, section, toast};
use crate::lang::t;
use crate::pages::resources::{Resource, ResourceKind, plan};
use crate::time;

pub fn view(kind: ResourceKind, resource: Load<Resource>) -> AnyView {
    resource.show(move |flow| {
        let versions = load(move || list_flow_versions(&flow.key));
        versions.show(move |history| list(kind, resource, history.versions))
    })
}

/// `versions` starts with the current one.
fn list(kind: ResourceKind, resource: Load<Resource>, versions: Vec<FlowVersion>) -> AnyView {
    if versions.is_empty() {
        return nothing();
    }
    let selected_index = RwSignal::new(0);
    let rows = versions.iter().enumerate().map(|(index, version)| {
        let action = match index {
            0 => badge(Tone::Good, t("当前版本", "Current")),
            _ if kind.can_edit() => rollback(kind, resource, version),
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
    let current_json = format!("{:#}", json!(versions[0].document));
    let document = Memo::new(move |_| json!(versions[selected_index.get()].document));
    let changes = move || {
        let selected_json = format!("{:#}", document.get());
        (selected_json != current_json).then(|| {
            section(
                t("回滚后的变化", "What a rollback changes"),
                plan::diff_view(&current_json, &selected_json),
            )
        })
    };
    view! {
        <div class="flow">
            {diagram::view(document.into(), Highlights::default(), None)}
            <div class="panel side"><ol class="versions">{rows}</ol>{changes}</div>
        </div>
    }
    .into_any()
}

fn rollback(kind: ResourceKind, resource: Load<Resource>, to: &FlowVersion) -> AnyView {
    let body = json!({ "version": to.version });
    let message = t(
        "该版本将另存为新版本，对新来电立即生效；进行中的通话不受影响。",
        "This saves a copy as the newest version. New calls use it; calls in progress are not affected.",
    );
    confirm(t("回滚", "Roll back"), message, move |mutation, open| {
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
    })
}
