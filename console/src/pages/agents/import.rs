//! Imports agents from a spreadsheet: the preview, the result and the initial passwords.

use leptos::prelude::*;

use super::login::Passwords;
use super::roster::{agent_count, levels_text};
use crate::api::operations::{download_agent_template, import_agents, preview_agent_import};
use crate::api::types::{AgentImportAction, AgentImportReport, ImportedAgent};
use crate::components::{Callout, Column, Form, Mutation, Tone, badge, checkbox, column, table};
use crate::lang::t;
use crate::names::Kind;
use crate::pages::import::{
    Import, ImportPreview, ListField, rejected_table, skipped_table, warning_list,
};

/// `on_done` runs when the user leaves the result, whose passwords are shown only once.
#[component]
pub fn AgentImport(on_done: Callback<()>) -> impl IntoView {
    let result = RwSignal::new(None::<AgentImportReport>);
    let content = move || match result.get() {
        None => view! { <ImportForm result/> }.into_any(),
        Some(report) => view! { <ImportResult report on_done/> }.into_any(),
    };
    view! { <div class="agent-panel">{content}</div> }
}

#[component]
fn ImportForm(result: RwSignal<Option<AgentImportReport>>) -> impl IntoView {
    let (import, mutation, logins) = (Import::new(), Mutation::new(), RwSignal::new(true));
    let on_submit = move |_| {
        let request = import_agents().param("logins", &logins.get_untracked().to_string());
        if let Some(request) = import.attach(request) {
            mutation.run(request.send(), move |report| result.set(Some(report)));
        }
    };
    let help = t(
        "每行一名坐席，最多 500 名，只有坐席工号必填。已有的工号按表格更新，留空的单元格不改动原设置。",
        "One agent per row, up to 500. Only the agent number is required. Existing agents are updated, and an empty cell changes nothing.",
    );
    let label = t(
        "同时开通登录（用工号登录，自动生成初始密码）",
        "Create logins (sign-in by number, with generated passwords)",
    );
    let template = Callback::new(|()| download_agent_template().param("language", t("zh", "en")));
    let request = move || preview_agent_import().param("logins", &logins.get().to_string());
    view! {
        <Form mutation submit=t("导入", "Import") on_submit>
            <p class="soft">{help}</p>
            <ListField import mutation label=t("坐席名单", "Agent list") template/>
            <div on:change=move |event| logins.set(event_target_checked(&event))>{checkbox("logins", label).value("true").view(None)}</div>
            {import.show_preview(request, preview)}
            {move || mutation.is_busy().then(|| import.progress(|| None))}
        </Form>
    }
}

fn counts(report: &AgentImportReport) -> Vec<(&'static str, u64)> {
    let count = |action: &AgentImportAction| {
        let agents = report.agents.iter().filter(|agent| agent.action == *action);
        (action_label(*action).1, agents.count() as u64)
    };
    let logins = report.agents.iter().filter(|agent| agent.has_new_login).count() as u64;
    AgentImportAction::ALL
        .iter()
        .map(count)
        .chain([(t("开通登录", "New logins"), logins)])
        .collect()
}

fn action_label(action: AgentImportAction) -> (Tone, &'static str) {
    match action {
        AgentImportAction::Create => (Tone::Good, t("新建", "New")),
        AgentImportAction::Update => (Tone::Warn, t("更新", "Updated")),
        AgentImportAction::Unchanged => (Tone::Neutral, t("不变", "Unchanged")),
    }
}

fn preview(report: AgentImportReport) -> AnyView {
    let note = |label: &'static str, names: &[String]| {
        (!names.is_empty())
            .then(|| view! { <p class="soft">{label}{names.join(t("、", ", "))}</p> })
    };
    let new_skills = note(t("将新建技能：", "New skills: "), &report.new_skills);
    let ignored = note(t("不导入的列：", "Ignored columns: "), &report.ignored_columns);
    let rows = (!report.agents.is_empty()).then(|| table(&report.agents, &columns(), None));
    let (counts, rejected) = (counts(&report), report.reasons.len() as u64);
    view! { <ImportPreview counts rejected reasons=report.reasons warnings=report.warnings skipped=report.skipped>{new_skills}{ignored}{rows}</ImportPreview> }
        .into_any()
}

fn columns() -> Vec<Column<ImportedAgent>> {
    vec![
        column(t("坐席工号", "Agent number"), "num", |agent: &ImportedAgent| {
            agent.agent_no.clone().into_any()
        }),
        column(t("姓名", "Name"), "", |agent| agent.name.clone().into_any()),
        column(t("所属队列", "Queues"), "agent-levels", |agent| {
            levels_text(Kind::Queue, &agent.queues, &str::to_owned).into_any()
        }),
        column(t("技能", "Skills"), "agent-levels", |agent| {
            levels_text(Kind::Skill, &agent.skills, &str::to_owned).into_any()
        }),
        column(t("结果", "Result"), "", |agent| {
            let (tone, label) = action_label(agent.action);
            badge(tone, label)
        }),
    ]
}

#[component]
fn ImportResult(report: AgentImportReport, on_done: Callback<()>) -> impl IntoView {
    let imported = format!("{}{}", t("已导入 ", "Imported "), agent_count(report.agents.len()));
    let counts = counts(&report).into_iter().filter(|(_, count)| *count > 0);
    let counts: String = counts.map(|(label, count)| format!(" · {label} {count}")).collect();
    let advice = t(
        "以下各行未导入。改正后可重新导入整个文件，已导入的坐席不受影响。",
        "These rows were skipped. Correct them and import the whole file again; the other agents stay as they are.",
    );
    let rejected = (!report.reasons.is_empty()).then(
        || view! { <Callout tone=Tone::Bad>{advice}</Callout>{rejected_table(&report.reasons)} },
    );
    view! {
        <p role="status"><strong>{imported}</strong><span class="soft">{counts}</span></p>
        {rejected}
        {warning_list(report.warnings)}
        {skipped_table(report.skipped)}
        <Passwords generated=report.generated on_done/>
    }
}
