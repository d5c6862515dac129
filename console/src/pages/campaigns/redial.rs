//! Calls the numbers that were not reached again, in a new draft.

use leptos::prelude::*;
use serde_json::json;

use super::numbers::status;
use crate::api::Request;
use crate::api::types::Campaign;
use crate::components::{Dialog, Form, FormValues, Load, Mutation, icon, text, toast_warnings};
use crate::lang::t;
use crate::router;

/// The server's limit for a name, less the suffix.
const MAX_NAME_CHARS: usize = 119;

/// The results that are worth another call: each with its count, and whether it is preselected.
fn candidates(campaign: &Campaign) -> Vec<(&'static str, u32, bool)> {
    let counts = &campaign.progress.counts;
    let unconfirmed = if campaign.definition.finishkey.is_some() { counts.answered } else { 0 };
    let mut results = vec![
        ("no_answer", counts.no_answer, true),
        ("busy", counts.busy, true),
        ("failed", counts.failed, true),
        ("declined", counts.declined, false),
        ("answered", unconfirmed, false),
        ("refused", counts.refused, false),
        ("cancelled", counts.cancelled, false),
    ];
    // A recurring campaign's results are those of its runs.
    let has_called = campaign.progress.started_at.is_some() && campaign.definition.cron.is_none();
    results.retain(|(_, count, _)| has_called && *count > 0);
    results
}

#[component]
pub fn RedialButton(campaign: Load<Campaign>) -> impl IntoView {
    let (open, title) = (RwSignal::new(false), t("重呼未接通", "Call unanswered again"));
    let is_offered = move || {
        let ended = campaign.get().filter(|current| current.progress.finished_at.is_some());
        ended.is_some_and(|current| !candidates(&current).is_empty())
    };
    view! {
        <Show when=is_offered>
            <button type="button" class="main" on:click=move |_| open.set(true)>{icon("again")}{title}</button>
        </Show>
        <Dialog open title>{campaign.get_untracked().map(|campaign| view! { <RedialForm campaign/> })}</Dialog>
    }
}

#[component]
fn RedialForm(campaign: Campaign) -> impl IntoView {
    let (mutation, results) = (Mutation::new(), candidates(&campaign));
    let choices = results.clone().into_iter().map(|(result, count, is_preselected)| {
        let label = match result {
            "answered" => t("接听但未确认", "Answered but not confirmed"),
            _ => status(result).1,
        };
        let label = format!("{label}{}{count}{}", t("（", " ("), t(" 个）", ")"));
        view! { <label class="field check"><input type="checkbox" name=result checked=is_preselected/><span>{label}</span></label> }
    });
    let name: String = campaign.progress.name.chars().take(MAX_NAME_CHARS).collect();
    let name = name + t("（重呼）", " (redial)");
    let address = format!("/api/v1/campaigns/{}/redial", campaign.progress.campaign_id);
    let create = move |values: FormValues| {
        let chosen = results.iter().map(|(result, ..)| *result);
        let chosen: Vec<&str> = chosen.filter(|result| values.is_checked(result)).collect();
        if chosen.is_empty() {
            return toast_warnings(&[
                t("请至少选择一种结果", "Select at least one result").to_owned()
            ]);
        }
        let body = json!({ "name": values.text("name"), "results": chosen });
        mutation.run(Request::<Campaign>::to("POST", &address).json(&body).send(), |draft| {
            router::navigate(&format!("/campaigns/{}", draft.progress.campaign_id));
        });
    };
    let explanation = t(
        "用所选号码新建草稿，沿用本任务的播报内容和规则（起止时间除外）。按运营商提示设为不再呼叫的号码会被排除。确认开始后才会呼叫。",
        "Creates a draft with these numbers and this campaign's message and rules, without its start and end times. Numbers that an announcement rule never retries are left out. No call is made until you start it.",
    );
    view! {
        <Form mutation submit=t("创建重呼任务", "Create draft") on_submit=create>
            <p class="soft">{explanation}</p>
            <fieldset class="redial"><legend>{t("重呼哪些号码", "Numbers to call again")}</legend>{choices.collect_view()}</fieldset>
            {text("name", t("任务名称", "Campaign name")).value(&name).required().view(Some(mutation))}
        </Form>
    }
}
