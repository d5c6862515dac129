//! A flow's saved versions: preview, comparison and rollback.

use leptos::prelude::*;
use serde_json::{Value, json};

use super::diagram::{self, Marks};
use crate::api::operations::list_flow_versions;
use crate::api::types::FlowVersion;
use crate::lang::t;
use crate::page::resources::{Kind, Resource, plan};
use crate::part::{Load, Tone, badge, confirm, load, nothing, section, toast};
use crate::time;

pub fn view(kind: Kind, resource: Load<Resource>) -> AnyView {
    resource.show(move |one| {
        let versions = load(move || list_flow_versions(&one.key));
        versions.show(move |found| list(kind, resource, found.versions))
    })
}

/// `versions` starts with the current one.
fn list(kind: Kind, resource: Load<Resource>, versions: Vec<FlowVersion>) -> AnyView {
    if versions.is_empty() {
        return nothing();
    }
    let chosen = RwSignal::new(0);
    let rows = versions.iter().enumerate().map(|(index, one)| {
        let action = match index {
            0 => badge(Tone::Good, t("当前版本", "Current")),
            _ if kind.may_change() => rollback(kind, resource, one),
            _ => nothing(),
        };
        view! {
            <li>
                <button type="button" class="quiet" aria-pressed=move || (chosen.get() == index).to_string() on:click=move |_| chosen.set(index)>
                    <strong>{t("版本 ", "Version ")}{one.version}</strong>{time::when(&one.created_at)}
                </button>
                {action}
            </li>
        }
    });
    let rows = rows.collect_view();
    let current = format!("{:#}", json!(versions[0].document));
    let document = Memo::new(move |_| json!(versions[chosen.get()].document));
    let changes = move || {
        let other = format!("{:#}", document.get());
        (other != current).then(|| {
            section(t("回滚后的变化", "What a rollback changes"), plan::lines(&current, &other))
        })
    };
    view! {
        <div class="flow">
            {diagram::view(document.into(), Marks::default(), None)}
            <div class="panel side"><ol class="versions">{rows}</ol>{changes}</div>
        </div>
    }
    .into_any()
}

fn rollback(kind: Kind, resource: Load<Resource>, to: &FlowVersion) -> AnyView {
    let body = json!({ "version": to.version });
    let what = t(
        "该版本将另存为新版本，对新来电立即生效；进行中的通话不受影响。",
        "This saves a copy as the newest version. New calls use it; calls in progress are not affected.",
    );
    confirm(t("回滚", "Roll back"), what, move |work, open| {
        let Some(now) = resource.get_untracked() else { return };
        let request = kind.at::<Value>("POST", &now.key, "/rollback").json(&body);
        work.run(request.header("If-Match", &format!("\"{}\"", now.version)).send(), move |_| {
            open.set(false);
            toast(t("已回滚", "Rolled back"));
            resource.again();
        });
    })
}
