//! The agent list, with search, filters and bulk actions.

use leptos::prelude::*;
use yunling_console_pure::login;

use super::bulk_edit::BulkEdit;
use super::login::{Users, user_view};
use super::roster::{self, Agent, Roster, SelectAll, Selection};
use super::{AgentImport, IssuePasswords};
use crate::components::{
    ButtonLink, Column, Dialog, EmptyState, Filters, PageHeader, choice, choice_from, choice_of,
    column, column_with, cursor, icon, pager, table, text,
};
use crate::lang::t;
use crate::names::Kind;
use crate::{router, session};

const PAGE_SIZE: usize = 50;

#[component]
pub fn AgentsPage() -> impl IntoView {
    let (roster, users, selection) = (Roster::load(), Users::load(), Selection::default());
    let can_edit = session::has_scope("settings:write");
    let dialogs = [(); 4].map(|()| RwSignal::new(false));
    let [is_importing, is_editing, is_creating_logins, is_resetting] = dialogs;
    // A dialog can also be dismissed after it has changed something.
    Effect::new(move |was_open: Option<bool>| {
        let is_open = dialogs.iter().any(|open| open.get());
        if was_open == Some(true) && !is_open {
            roster.reload();
            users.reload();
        }
        is_open
    });
    let on_done = Callback::new(move |()| dialogs.iter().for_each(|open| open.set(false)));
    let found = Memo::new(move |_| apply_filters(roster.get(), users));
    // Bulk actions never reach an agent that the filters hide.
    Effect::new(move |_| {
        let found = found.read();
        selection.write().retain(|number| found.iter().any(|agent| agent.number == *number));
    });
    let actions = can_edit.then(|| view! {
        <button type="button" on:click=move |_| is_importing.set(true)>{icon("upload")}{t("导入坐席", "Import agents")}</button>
        <ButtonLink to="/agents/~new" label=t("新建坐席", "New agent") icon="plus" primary=true/>
    });
    let bulk_button = move |label: &'static str, open: RwSignal<bool>| {
        view! { <button type="button" disabled=move || selection.read().is_empty() on:click=move |_| open.set(true)>{label}</button> }
    };
    let (edit, create, reset) = (
        t("批量修改", "Edit selected"),
        t("开通登录", "Create logins"),
        t("重置密码", "Reset passwords"),
    );
    let bulk_actions = can_edit.then(|| view! {
        <div class="agent-actions" hidden=move || found.read().is_empty()>
            <SelectAll selection agents=found/>
            {bulk_button(edit, is_editing)}{bulk_button(create, is_creating_logins)}{bulk_button(reset, is_resetting)}
        </div>
    });
    let rows = move || {
        roster.placeholder().unwrap_or_else(|| match found.get() {
            agents if agents.is_empty() => no_agents(!roster.get().is_empty()),
            agents => page_of(&agents, &columns(users, can_edit.then_some(selection))),
        })
    };
    let subtitle =
        t("坐席及其队列、技能和登录账号。", "Agents and their queues, skills and logins.");
    view! {
        <PageHeader title=t("坐席", "Agents") subtitle>{actions}</PageHeader>
        <AgentFilters roster/>
        {bulk_actions}{rows}
        <Dialog open=is_importing title=t("导入坐席", "Import agents") wide=true><AgentImport on_done/></Dialog>
        <Dialog open=is_editing title=edit><BulkEdit roster numbers=selection.get_untracked() on_done/></Dialog>
        <Dialog open=is_creating_logins title=create><IssuePasswords numbers=selection.get_untracked() reset=false on_done/></Dialog>
        <Dialog open=is_resetting title=reset><IssuePasswords numbers=selection.get_untracked() reset=true on_done/></Dialog>
    }
}

#[component]
fn AgentFilters(roster: Roster) -> impl IntoView {
    let all = t("全部", "All");
    let skills = Signal::derive(move || {
        [vec![(String::new(), all.to_owned())], roster::skill_options(roster)].concat()
    });
    let logins = [
        ("", all),
        ("number", t("工号登录", "Signs in by number")),
        ("email", t("邮箱登录", "Signs in by email")),
        ("none", t("未开通", "No login")),
    ];
    let fields = vec![
        text("q", t("查找坐席", "Find agents"))
            .placeholder(t("工号、姓名或邮箱", "Number, name, email")),
        choice_of("queue", t("队列", "Queue"), Kind::Queue),
        choice_from("skill", t("技能", "Skill"), skills),
        choice("login", t("关联用户", "Linked user"), &logins),
    ];
    view! { <Filters fields/> }
}

fn apply_filters(mut agents: Vec<Agent>, users: Users) -> Vec<Agent> {
    let [search, queue, skill, wanted] = ["q", "queue", "skill", "login"].map(router::query_param);
    let login_of = |agent: &Agent| match users.state(&agent.user) {
        None => "none",
        Some(_) if login::agent_number(&agent.user).is_some() => "number",
        Some(_) => "email",
    };
    agents.retain(|agent| {
        agent.matches(&search)
            && (queue.is_empty() || agent.queues.contains_key(&queue))
            && (skill.is_empty() || agent.skills.contains_key(&skill))
            && (wanted.is_empty() || login_of(agent) == wanted)
    });
    agents
}

fn page_of(agents: &[Agent], columns: &[Column<Agent>]) -> AnyView {
    let last_page = (agents.len() - 1) / PAGE_SIZE * PAGE_SIZE;
    let start = cursor().parse().unwrap_or(0).min(last_page);
    let end = agents.len().min(start + PAGE_SIZE);
    let next = (end < agents.len()).then(|| end.to_string());
    (table(&agents[start..end], columns, None), pager(next)).into_any()
}

fn no_agents(is_filtered: bool) -> AnyView {
    let (title, advice) = if is_filtered {
        (
            t("没有符合条件的坐席", "No matching agents"),
            t("请调整筛选条件。", "Change the filters."),
        )
    } else {
        let advice = t(
            "从 Excel 导入，可以一次建好坐席、登录账号和所属队列。",
            "An import from Excel creates agents, logins and queue memberships in one step.",
        );
        (t("还没有坐席", "No agents yet"), advice)
    };
    view! { <EmptyState title advice/> }.into_any()
}

/// Only an editor has a `selection`.
fn columns(users: Users, selection: Option<Selection>) -> Vec<Column<Agent>> {
    let mut columns = vec![
        roster::number_column(),
        roster::name_column(),
        roster::queues_column(),
        roster::skills_column(),
        roster::phone_column(),
        column_with(t("关联用户", "Linked user"), "", move |agent: &Agent| {
            user_view(users, &agent.user)
        }),
    ];
    if let Some(selection) = selection {
        columns.insert(0, roster::select_column(selection));
        columns.push(column("", "agent-links", |agent| {
            let url = |path: &str| router::href(&format!("{path}{}", agent.number));
            view! {
                <a href=url("/agents/")>{t("编辑", "Edit")}</a>
                <a href=url("/agents/~new?from=")>{t("复制", "Duplicate")}</a>
            }
            .into_any()
        }));
    }
    columns
}
