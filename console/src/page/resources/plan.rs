//! What a change would do, shown before it is made.

use leptos::prelude::*;
use serde::Deserialize;
use serde_json::Value;
use yunling_console_pure::{Line, difference};

use super::{Resource, Written};
use crate::api::Request;
use crate::lang::t;
use crate::part::{
    Load, Tone, Work, badge, column, copy, dialog as dialog_of, icon, link, nothing, table, toast,
};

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
pub struct Planned {
    changes: Changes,
    /// The file as it was and as it is sent, where one was written.
    files: Option<(String, String)>,
    request: Request<Written>,
}

/// The change that is being looked at.
pub type Plan = RwSignal<Option<Planned>, LocalStorage>;

/// Asks what a PUT would do. `version` is the one that was read: another one's is refused.
/// `files` are the file before and after, where the change was made in one.
pub fn ask(
    work: Work,
    request: Request<Written>,
    version: i64,
    files: Option<(String, String)>,
    planned: Plan,
) {
    let request = request.header("If-Match", &format!("\"{version}\""));
    let asked = request.clone().answered_with::<Changes>().with("plan", "true");
    work.run(asked.send(), move |changes| {
        if changes.changes.is_empty() && changes.problems.is_empty() {
            toast(t("没有更改", "No changes"));
        } else {
            planned.set(Some(Planned { changes, files, request }));
        }
    });
}

/// Shows the changes and makes them.
pub fn dialog(planned: Plan, resource: Load<Resource>) -> AnyView {
    let open = RwSignal::new(false);
    Effect::new(move |_| open.set(planned.read().is_some()));
    Effect::new(move |_| {
        if !open.get() && planned.read_untracked().is_some() {
            planned.set(None);
        }
    });
    let content = move || {
        let Some(Planned { changes, files, request }) = planned.get() else { return nothing() };
        let work = Work::new();
        let save = move |_| {
            work.run(request.clone().send(), move |done| {
                toast(t("已保存", "Saved"));
                planned.set(None);
                resource.put(done.resource);
            });
        };
        let stuck = !changes.problems.is_empty();
        let problems = changes
            .problems
            .iter()
            .map(|problem| view! { <li class="trouble">{problem.clone()}</li> }.into_any());
        let columns = vec![
            column(t("字段", "Field"), "", |change: &Change| {
                view! { <code>{change.path.clone()}</code> }.into_any()
            }),
            column(t("原值", "Old value"), "wide", |change| side(change, change.from.as_ref())),
            column(t("新值", "New value"), "wide", |change| side(change, change.to.as_ref())),
        ];
        view! {
            <ul class="problems">{problems.collect_view()}</ul>
            {warnings(&changes.warnings)}
            {table(&changes.changes, &columns, None)}
            {files.map(|(old, new)| lines(&old, &new))}
            {work.trouble()}
            <footer>
                <button type="button" on:click=move |_| planned.set(None)>{t("返回", "Back")}</button>
                <button type="button" class="main" disabled=move || stuck || work.is_busy() on:click=save>{t("保存", "Save")}</button>
            </footer>
        }
        .into_any()
    };
    dialog_of(open, t("确认更改", "Review changes"), content)
}

fn warnings(warnings: &[String]) -> AnyView {
    let items = warnings.iter().map(|text| {
        view! { <li class="trouble warning">{icon("warn")}{text.clone()}</li> }.into_any()
    });
    view! { <ul class="problems">{items.collect_view()}</ul> }.into_any()
}

/// What differs in the file, as tools for versions show it.
pub fn lines(old: &str, new: &str) -> AnyView {
    let lines = difference(old, new).into_iter().map(|(line, text)| {
        let text = text.to_owned();
        match line {
            Line::Kept => view! { <span>"  "{text}"\n"</span> }.into_any(),
            Line::Gone => view! { <del>"- "{text}"\n"</del> }.into_any(),
            Line::New => view! { <ins>"+ "{text}"\n"</ins> }.into_any(),
            Line::Rest => view! { <span class="faint">"…\n"</span> }.into_any(),
        }
    });
    view! { <div class="code lines-of"><pre tabindex="0">{lines.collect_view()}</pre></div> }
        .into_any()
}

fn side(change: &Change, value: Option<&Value>) -> AnyView {
    match (&change.secret, value) {
        (Some(_), _) => badge(Tone::Plain, t("密钥", "secret")),
        (None, None) => view! { <span class="faint">"—"</span> }.into_any(),
        (None, Some(Value::String(text))) => view! { <code>{text.clone()}</code> }.into_any(),
        (None, Some(value)) => view! { <code>{value.to_string()}</code> }.into_any(),
    }
}

/// Secrets that were minted, shown this once, and the way on.
pub fn told(written: &Written, on: &str) -> AnyView {
    let secrets = written.minted.iter().map(|one| {
        view! { <div><dt>{one.name.clone()}</dt><dd><code>{one.secret.clone()}</code>{copy(&one.secret)}</dd></div> }.into_any()
    });
    view! {
        {warnings(&written.warnings)}
        <section class="panel once" role="status">
            <p>{t("请立即复制并妥善保存以下内容，之后不再显示。", "Copy these values now. They will not be shown again.")}</p>
            <dl>{secrets.collect_view()}</dl>
            {link(on, "right", t("继续", "Continue"))}
        </section>
    }
    .into_any()
}
