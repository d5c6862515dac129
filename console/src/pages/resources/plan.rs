//! Previews a change before it is saved.

use leptos::prelude::*;
use serde::Deserialize;
use serde_json::Value;
use yunling_console_pure::{DiffLineKind, diff_lines};

use super::{Resource, WriteResult};
use crate::api::Request;
use crate::components::{
    Load, Mutation, Tone, badge, column, copy, dialog as modal_dialog, icon, link, nothing, table,
    toast,
};
use crate::lang::t;

#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
#[serde(default)]
pub struct Changes {
    changes: Vec<Change>,
    problems: Vec<String>,
    warnings: Vec<String>,
}

#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
#[serde(default)]
struct Change {
    path: String,
    from: Option<Value>,
    to: Option<Value>,
    secret: Option<String>,
}

/// A change with the request that makes it.
#[derive(Clone)]
pub struct PendingChange {
    changes: Changes,
    /// The YAML before and after, if the change was made in the YAML editor.
    files: Option<(String, String)>,
    request: Request<WriteResult>,
}

/// The change under review.
pub type PendingSignal = RwSignal<Option<PendingChange>, LocalStorage>;

/// Requests a dry run of a PUT, which is rejected if the resource is no longer at `version`.
/// `files` holds the YAML before and after, if the change was made in the YAML editor.
pub fn request_plan(
    mutation: Mutation,
    request: Request<WriteResult>,
    version: i64,
    files: Option<(String, String)>,
    pending_change: PendingSignal,
) {
    let request = request.header("If-Match", &format!("\"{version}\""));
    let plan_request = request.clone().with_response_type::<Changes>().param("plan", "true");
    mutation.run(plan_request.send(), move |changes| {
        if changes.changes.is_empty() && changes.problems.is_empty() {
            toast(t("没有更改", "No changes"));
        } else {
            pending_change.set(Some(PendingChange { changes, files, request }));
        }
    });
}

/// The dialog that shows the changes and saves them.
pub fn dialog(pending_change: PendingSignal, resource: Load<Resource>) -> AnyView {
    let open = RwSignal::new(false);
    Effect::new(move |_| open.set(pending_change.read().is_some()));
    Effect::new(move |_| {
        if !open.get() && pending_change.read_untracked().is_some() {
            pending_change.set(None);
        }
    });
    let content = move || {
        let Some(PendingChange { changes, files, request }) = pending_change.get() else {
            return nothing();
        };
        let mutation = Mutation::new();
        let save = move |_| {
            mutation.run(request.clone().send(), move |result| {
                toast(t("已保存", "Saved"));
                pending_change.set(None);
                resource.set(result.resource);
            });
        };
        let has_problems = !changes.problems.is_empty();
        let problems = changes
            .problems
            .iter()
            .map(|problem| view! { <li class="error-panel">{problem.clone()}</li> }.into_any());
        let columns = vec![
            column(t("字段", "Field"), "", |change: &Change| {
                view! { <code>{change.path.clone()}</code> }.into_any()
            }),
            column(t("原值", "Old value"), "wide", |change| {
                value_cell(change, change.from.as_ref())
            }),
            column(t("新值", "New value"), "wide", |change| {
                value_cell(change, change.to.as_ref())
            }),
        ];
        view! {
            <ul class="problems">{problems.collect_view()}</ul>
            {warnings(&changes.warnings)}
            {table(&changes.changes, &columns, None)}
            {files.map(|(old, new)| diff_view(&old, &new))}
            {mutation.error_view()}
            <footer>
                <button type="button" on:click=move |_| pending_change.set(None)>{t("返回", "Back")}</button>
                <button type="button" class="main" disabled=move || has_problems || mutation.is_busy() on:click=save>{t("保存", "Save")}</button>
            </footer>
        }
        .into_any()
    };
    modal_dialog(open, t("确认更改", "Review changes"), content)
}

fn warnings(warnings: &[String]) -> AnyView {
    let items = warnings.iter().map(|text| {
        view! { <li class="error-panel warning">{icon("warn")}{text.clone()}</li> }.into_any()
    });
    view! { <ul class="problems">{items.collect_view()}</ul> }.into_any()
}

/// Renders a unified diff.
pub fn diff_view(old: &str, new: &str) -> AnyView {
    let lines = diff_lines(old, new).into_iter().map(|(line, text)| {
        let text = text.to_owned();
        match line {
            DiffLineKind::Unchanged => view! { <span>"  "{text}"\n"</span> }.into_any(),
            DiffLineKind::Removed => view! { <del>"- "{text}"\n"</del> }.into_any(),
            DiffLineKind::Added => view! { <ins>"+ "{text}"\n"</ins> }.into_any(),
            DiffLineKind::Elided => view! { <span class="faint">"…\n"</span> }.into_any(),
        }
    });
    view! { <div class="code code-lines"><pre tabindex="0">{lines.collect_view()}</pre></div> }
        .into_any()
}

fn value_cell(change: &Change, value: Option<&Value>) -> AnyView {
    match (&change.secret, value) {
        (Some(_), _) => badge(Tone::Neutral, t("密钥", "secret")),
        (None, None) => view! { <span class="faint">"—"</span> }.into_any(),
        (None, Some(Value::String(text))) => view! { <code>{text.clone()}</code> }.into_any(),
        (None, Some(value)) => view! { <code>{value.to_string()}</code> }.into_any(),
    }
}

/// Shows newly generated secrets once, with a link to continue.
pub fn generated_secrets(result: &WriteResult, next_url: &str) -> AnyView {
    let secrets = result.minted.iter().map(|generated| {
        view! { <div><dt>{generated.name.clone()}</dt><dd><code>{generated.secret.clone()}</code>{copy(&generated.secret)}</dd></div> }.into_any()
    });
    view! {
        {warnings(&result.warnings)}
        <section class="panel one-time-secret" role="status">
            <p>{t("请立即复制并妥善保存以下内容，之后不再显示。", "Copy these values now. They will not be shown again.")}</p>
            <dl>{secrets.collect_view()}</dl>
            {link(next_url, "right", t("继续", "Continue"))}
        </section>
    }
    .into_any()
}
