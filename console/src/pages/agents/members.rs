//! A queue's members. Membership is stored with each agent.

use leptos::prelude::*;
use serde_json::Value;

use super::roster::{self, Agent, Roster, SelectAll, Selection, agent_count, level_field};
use crate::api::Request;
use crate::api::operations::change_agents;
use crate::api::types::{AgentChange, ChangedAgents};
use crate::components::{
    ActionButton, ButtonLink, Column, Dialog, EmptyState, Form, FormValues, Mutation, Tone, badge,
    column_with, icon, table, text, toast, toast_warnings,
};
use crate::lang::t;
use crate::names::{self, Kind};
use crate::session;

#[component]
pub fn QueueMembers(queue: String) -> impl IntoView {
    let (roster, queue, open) = (Roster::load(), StoredValue::new(queue), RwSignal::new(false));
    let can_edit = session::has_scope("settings:write");
    let members = Memo::new(move |_| {
        let (agents, queue) = (roster.get(), queue.get_value());
        agents.into_iter().filter(|agent| agent.queues.contains_key(&queue)).collect::<Vec<_>>()
    });
    let rows = move || {
        roster.placeholder().unwrap_or_else(|| {
            if members.read().is_empty() {
                let advice = t("添加坐席后，来电才有人接听。", "Add agents to answer its calls.");
                return view! { <EmptyState title=t("此队列还没有成员", "This queue has no members") advice/> }.into_any();
            }
            table(&members.get(), &columns(roster, queue, can_edit), None)
        })
    };
    let add = t("添加成员", "Add members");
    view! {
        <div class="agent-actions">
            <span class="soft">{move || format!("{}{}", t("共 ", ""), agent_count(members.read().len()))}</span>
            {can_edit.then(|| view! {
                <ButtonLink to=format!("/agents?queue={}", queue.get_value()) label=t("调整梯队和技能", "Edit tiers and skills")/>
                <button type="button" class="main" on:click=move |_| open.set(true)>{icon("plus")}{add}</button>
            })}
        </div>
        {rows}
        <Dialog open title=add wide=true><AddMembers roster queue open/></Dialog>
    }
}

/// Tier 0 leaves the queue.
fn set_tier(agent_nos: Vec<String>, queue: String, tier: u32) -> Request<ChangedAgents> {
    let queues = Some([(queue, tier)].into());
    change_agents(&AgentChange { agent_nos, queues, ..AgentChange::default() })
}

fn columns(roster: Roster, queue: StoredValue<String>, can_edit: bool) -> Vec<Column<Agent>> {
    let queues = names::documents(Kind::Queue);
    let document = queues.iter().find(|(key, _)| *key == *queue.read_value());
    let required = document.map_or(Value::Null, |(_, document)| document["skills"].clone());
    let mut columns = vec![
        roster::number_column(),
        column_with(t("姓名", "Name"), "", move |agent: &Agent| {
            let mut required = required.as_object().into_iter().flatten();
            let lacks_skill =
                required.any(|(skill, level)| agent.skills.get(skill).copied() < level.as_u64());
            let warning = lacks_skill
                .then(|| badge(Tone::Warn, t("未达到技能要求", "Lacks a required skill")));
            (agent.name.clone(), " ", warning).into_any()
        }),
        column_with(t("梯队", "Tier"), "num", move |agent: &Agent| {
            agent.queues.get(&queue.get_value()).map(u64::to_string).into_any()
        }),
        roster::skills_column(),
        roster::phone_column(),
    ];
    if can_edit {
        columns.push(column_with("", "", move |agent: &Agent| {
            let number = agent.number.clone();
            let on_click = move |mutation: Mutation| {
                let message = format!("{}{number}", t("已移出坐席 ", "Removed agent "));
                mutation.run(set_tier(vec![number.clone()], queue.get_value(), 0).send(), move |_| {
                    toast(&message);
                    roster.reload();
                });
            };
            // The second click of a double click would land on the next member.
            let ignore_repeat = |click: web_sys::MouseEvent| {
                if click.detail() > 1 {
                    click.stop_propagation();
                }
            };
            view! { <span on:click:capture=ignore_repeat><ActionButton label=t("移出", "Remove") on_click/></span> }.into_any()
        }));
    }
    columns
}

#[component]
fn AddMembers(roster: Roster, queue: StoredValue<String>, open: RwSignal<bool>) -> impl IntoView {
    let (mutation, selection) = (Mutation::new(), Selection::default());
    let search = RwSignal::new(String::new());
    let agents = Memo::new(move |_| {
        let (mut agents, queue, search) = (roster.get(), queue.get_value(), search.get());
        agents.retain(|agent| !agent.queues.contains_key(&queue) && agent.matches(&search));
        agents
    });
    let rows = move || {
        if agents.read().is_empty() {
            return view! { <p class="soft">{t("没有可添加的坐席。", "No agents to add.")}</p> }
                .into_any();
        }
        let columns = [
            roster::select_column(selection),
            roster::number_column(),
            roster::name_column(),
            roster::queues_column(),
            roster::skills_column(),
        ];
        table(&agents.get(), &columns, None)
    };
    let on_submit = move |values: FormValues| {
        let (numbers, tier) = (selection.get_untracked(), values.number("level").unwrap_or(1));
        if numbers.is_empty() {
            return toast_warnings(&[t("请先勾选坐席", "Select the agents to add").to_owned()]);
        }
        mutation.run(set_tier(numbers, queue.get_value(), tier).send(), move |result| {
            open.set(false);
            toast(&format!("{}{}", t("已添加 ", "Added "), agent_count(result.changed as usize)));
            roster.reload();
        });
    };
    let search_field =
        text("q", t("查找坐席", "Find agents")).placeholder(t("工号或姓名", "Number or name"));
    view! {
        <div class="agent-panel">
            <div on:input=move |event| search.set(event_target_value(&event))>{search_field.view(None)}</div>
            <div class="agent-actions"><SelectAll selection agents/></div>
            {rows}
            <Form mutation submit=t("添加", "Add") on_submit>{level_field(Kind::Queue).view(None)}</Form>
        </div>
    }
}
