//! What prevents a draft from being saved, in the labels of its forms.

use leptos::prelude::*;
use serde_json::Value;
use yunling_console_pure::fields::path_parts;
use yunling_console_pure::flow;

use super::draft::Draft;
use crate::components::{Tone, badge, icon, nothing};
use crate::forms::SchemaForm;
use crate::lang::t;
use crate::names::{self, Kind};

#[derive(Clone, PartialEq)]
pub struct Problem {
    /// The API's field path.
    pub field: String,
    pub message: String,
    pub step: Option<String>,
    /// False for something that the user has yet to fill in or link.
    pub is_error: bool,
}

/// Combines the server's `response` about `document` with what only the console checks.
pub fn list(
    form: SchemaForm,
    document: &Value,
    response: &Value,
    is_new: bool,
    is_strict: bool,
) -> Vec<Problem> {
    let problem = |field: &str, message: &str, is_error: bool| Problem {
        field: field.to_owned(),
        message: flow::with_titles(document, message, &|name| {
            let flow = names::of(Kind::Flow, name);
            if flow == name { names::of(Kind::Queue, name) } else { flow }
        }),
        step: match path_parts(document, field).as_slice() {
            ["steps", step, ..] => Some((*step).to_owned()),
            _ => None,
        },
        is_error: is_error || is_strict,
    };
    if document.is_null() || (!flow::has_steps(document) && !is_strict) {
        return Vec::new();
    }
    let (mut problems, empty) = (Vec::new(), t("尚未填写", "Not filled in yet"));
    if is_new && document["title"].is_null() && document["name"].is_null() {
        problems.push(problem("title", empty, false));
    }
    if !flow::has_steps(document) {
        problems.push(problem("steps", t("请至少添加一个步骤", "Add at least one step"), true));
        return problems;
    }
    for field in form.duplicates() {
        problems.push(problem(&field, t("有重复的行", "Two rows are the same"), true));
    }
    for found in response["problems"].as_array().into_iter().flatten() {
        let [field, message] =
            ["field", "message"].map(|name| found[name].as_str().unwrap_or_default());
        let value = flow::value_at(document, field);
        let is_blank = value.is_null() || value.get("").is_some();
        let is_unfinished =
            is_blank || value.is_object() || value.as_array().is_some_and(Vec::is_empty);
        let is_error = !is_unfinished || message.contains(flow::LOOP_ARROW);
        problems.push(problem(field, if is_blank { empty } else { message }, is_error));
    }
    problems
}

pub fn status(draft: Draft) -> AnyView {
    match (draft.error_count(), draft.problems.with(Vec::len)) {
        _ if draft.is_checking() => badge(Tone::Neutral, t("校验中", "Checking")),
        (0, 0) if draft.is_valid() => badge(Tone::Good, t("校验通过", "Valid")),
        (0, 0) => nothing(),
        (0, count) => badge(Tone::Neutral, &format!("{count}{}", t(" 项待完善", " to finish"))),
        (1, _) => badge(Tone::Bad, t("1 个问题", "1 problem")),
        (count, _) => badge(Tone::Bad, &format!("{count}{}", t(" 个问题", " problems"))),
    }
}

/// Each problem opens the form that has its field.
#[component]
pub fn ProblemList(draft: Draft, on_open: Callback<Option<String>>) -> impl IntoView {
    let item = move |Problem { field, message, step, is_error }| {
        view! {
            <li>
                <button type="button" class:invalid=is_error on:click=move |_| on_open.run(step.clone())>
                    {icon(if is_error { "warn" } else { "edit" })}
                    <strong>{draft.form.path_label("FlowDocument", &field)}</strong>
                    {draft.form.explain("FlowDocument", &field, &message)}
                </button>
            </li>
        }
    };
    let items = move || {
        // The labels contain step names, which change while the problems do not.
        draft.document.track();
        draft.problems.get().into_iter().map(item).collect_view()
    };
    view! { <ul class="flow-problems" aria-label=t("待完善的内容", "Left to do")>{items}</ul> }
}
