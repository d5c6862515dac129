//! Previews a change before it is saved.

use leptos::prelude::*;
use serde::Deserialize;
use serde_json::{Value, json};
use yunling_console_pure::fields::apply_change;
use yunling_console_pure::{DiffLineKind, diff_lines};

use super::{Resource, ResourceKind, WriteResult};
use crate::api::Request;
use crate::components::{ButtonLink, Callout, Dialog, Load, Mutation, Tone, copy, toast};
use crate::forms::{self, ChangeTable, SchemaForm, field_label};
use crate::lang::t;

/// Two distant edits of a large tariff give a diff that would freeze the page.
const MAX_DIFF_LINES: usize = 5_000;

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
#[component]
pub fn ReviewDialog(
    kind: ResourceKind,
    pending: PendingSignal,
    resource: Load<Resource>,
) -> impl IntoView {
    let open = RwSignal::new(false);
    Effect::new(move |_| open.set(pending.read().is_some()));
    Effect::new(move |_| {
        if !open.get() && pending.read_untracked().is_some() {
            pending.set(None);
        }
    });
    let content = move || {
        let PendingChange { changes, files, request } = pending.get()?;
        let (Changes { changes, problems, warnings }, stored) =
            (changes, resource.get_untracked()?);
        let (before, after) = before_and_after(&stored, changes);
        let new_title =
            if after["title"] == before["title"] { Value::Null } else { after["title"].clone() };
        let mutation = Mutation::new();
        let save = move |_| {
            let (request, key, title) = (request.clone(), stored.key.clone(), new_title.clone());
            let saving = async move {
                // Without its field, the failure shows in the dialog and not behind it.
                kind.check_title(&key, &title).await.map_err(|mut failure| {
                    failure.problem.field = None;
                    failure
                })?;
                request.send().await
            };
            mutation.run(saving, move |result| {
                toast(t("已保存", "Saved"));
                pending.set(None);
                resource.set(result.resource);
            });
        };
        let (has_problems, document) = (!problems.is_empty(), after.clone());
        let messages = forms::with_description(move |description| {
            let form = SchemaForm::read_only(description, document.clone());
            let (problems, warnings) = (problems.clone(), warnings.clone());
            let explain = move |lines: &[String]| {
                lines.iter().map(|line| form.explain(kind.schema, "", line)).collect()
            };
            (move || view! { {callouts(Tone::Bad, explain(&problems))}{callouts(Tone::Warn, explain(&warnings))} }).into_any()
        });
        Some(view! {
            {messages}
            <ChangeTable schema=kind.schema before after/>
            {files.map(|(old, new)| diff_view(&old, &new))}
            {mutation.error_view()}
            <footer>
                <button type="button" on:click=move |_| pending.set(None)>{t("返回", "Back")}</button>
                <button type="button" class="main" disabled=move || has_problems || mutation.is_busy() on:click=save>{t("保存", "Save")}</button>
            </footer>
        }.into_any())
    };
    view! { <Dialog open title=t("确认更改", "Review changes") wide=true>{content}</Dialog> }
}

/// The stored document and the planned one. Secrets are only marked as set.
fn before_and_after(stored: &Resource, changes: Vec<Change>) -> (Value, Value) {
    let mut before = stored.document.clone();
    for (name, mark) in &stored.secrets {
        before[name] = mark.clone();
    }
    // A tariff's plan names each changed rate, as if the list were a map.
    let mut rates = changes.iter().filter(|change| change.path.starts_with("rates.")).peekable();
    if rates.peek().is_some() {
        before["rates"] = json!({});
        rates.for_each(|change| apply_change(&mut before, &change.path, change.from.clone()));
    }
    let mut after = before.clone();
    for Change { path, to, secret, .. } in changes {
        let mark = secret.filter(|effect| effect != "remove").map(|_| json!({ "set": true }));
        apply_change(&mut after, &path, to.or(mark));
    }
    (before, after)
}

fn callouts(tone: Tone, lines: Vec<String>) -> AnyView {
    lines.into_iter().map(|line| view! { <Callout tone>{line}</Callout> }).collect_view().into_any()
}

/// Renders a unified diff.
pub fn diff_view(old: &str, new: &str) -> AnyView {
    let lines = diff_lines(old, new);
    if lines.len() > MAX_DIFF_LINES {
        let text = t("文件过长，不显示逐行对比。", "The file is too long to compare line by line.");
        return view! { <p class="soft">{text}</p> }.into_any();
    }
    let lines = lines.into_iter().map(|(line, text)| {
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

/// Shows newly generated secrets once, with a link to continue.
#[component]
pub fn GeneratedSecrets(
    kind: ResourceKind,
    next_url: String,
    result: WriteResult,
) -> impl IntoView {
    let secrets = result.minted.iter().map(|generated| {
        view! { <div><dt>{field_label(kind.schema, &generated.name).to_owned()}</dt><dd><code>{generated.secret.clone()}</code>{copy(&generated.secret)}</dd></div> }.into_any()
    });
    view! {
        {callouts(Tone::Warn, result.warnings)}
        <section class="panel one-time-secret" role="status">
            <p>{t("请立即复制并妥善保存以下内容，之后不再显示。", "Copy these values now. They will not be shown again.")}</p>
            <dl>{secrets.collect_view()}</dl>
            <ButtonLink to=next_url icon="right" label=t("继续", "Continue")/>
        </section>
    }
}
