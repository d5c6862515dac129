//! All agents of the account, and the cells that the tables of agents share.

use std::collections::BTreeMap;

use leptos::prelude::*;
use serde::Deserialize;

use crate::api::Failure;
use crate::components::{Column, Field, choice, column, column_with, error_view, skeleton};
use crate::lang::t;
use crate::names::{self, Kind};
use crate::router;

/// Tiers by queue, or levels by skill.
pub type Levels = BTreeMap<String, u64>;

#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
#[serde(default)]
pub struct Agent {
    pub number: String,
    pub name: String,
    pub user: String,
    pub phone: String,
    pub pstn_number: String,
    pub queues: Levels,
    pub skills: Levels,
}

impl Agent {
    pub fn matches(&self, search: &str) -> bool {
        let search = search.trim().to_lowercase();
        let user = yunling_console_pure::login::agent_number(&self.user).unwrap_or(&self.user);
        let texts = [&*self.number, &self.name, user, &self.pstn_number];
        texts.iter().any(|text| text.to_lowercase().contains(&search))
    }
}

#[derive(Clone, Copy)]
pub struct Roster(LocalResource<Result<Vec<Agent>, Failure>>);

impl Roster {
    pub fn load() -> Self {
        Self(LocalResource::new(|| async {
            let documents = names::fetch(Kind::Agent).await?;
            let agents = documents.iter().filter_map(|(_, agent)| Agent::deserialize(agent).ok());
            Ok(agents.collect())
        }))
    }

    pub fn reload(self) {
        self.0.refetch();
    }

    /// The agents, tracked. Empty until they arrive.
    pub fn get(self) -> Vec<Agent> {
        self.0.get().and_then(Result::ok).unwrap_or_default()
    }

    /// What to show while the agents load, or if they cannot be loaded. Tracked.
    pub fn placeholder(self) -> Option<AnyView> {
        match self.0.get() {
            None => Some(skeleton()),
            Some(Err(failure)) => Some(error_view(&failure, Some(Box::new(move || self.reload())))),
            Some(Ok(_)) => None,
        }
    }
}

/// The numbers of the selected agents.
pub type Selection = RwSignal<Vec<String>>;

pub fn select_column(selection: Selection) -> Column<Agent> {
    column_with(t("选择", "Select"), "agent-select", move |agent: &Agent| {
        let label = format!("{} {} {}", t("选择", "Select"), agent.number, agent.name);
        let number = StoredValue::new(agent.number.clone());
        let toggle = move |event| {
            let mut selected = selection.write();
            selected.retain(|other| *other != *number.read_value());
            selected.extend(event_target_checked(&event).then(|| number.get_value()));
        };
        let is_selected = move || selection.read().contains(&number.read_value());
        view! { <input type="checkbox" aria-label=label prop:checked=is_selected on:change=toggle/> }
            .into_any()
    })
}

/// A checkbox that selects or deselects all of `agents`, and the size of the selection.
#[component]
pub fn SelectAll(selection: Selection, agents: Memo<Vec<Agent>>) -> impl IntoView {
    let numbers = move || agents.get().into_iter().map(|agent| agent.number).collect::<Vec<_>>();
    let is_all = move || {
        let (numbers, selected) = (numbers(), selection.read());
        !numbers.is_empty() && numbers.iter().all(|number| selected.contains(number))
    };
    let toggle = move |event| {
        let (numbers, mut selected) = (numbers(), selection.write());
        selected.retain(|number| !numbers.contains(number));
        if event_target_checked(&event) {
            selected.extend(numbers);
        }
    };
    let count = move || match selection.read().len() {
        0 => format!("{}{}", t("共 ", ""), agent_count(agents.read().len())),
        selected => selected_count(selected),
    };
    view! {
        <label><input type="checkbox" prop:checked=is_all on:change=toggle/>{t("全选", "Select all")}</label>
        <span class="soft" aria-live="polite">{count}</span>
    }
}

pub fn agent_count(count: usize) -> String {
    format!("{count} {}", t("名坐席", if count == 1 { "agent" } else { "agents" }))
}

pub fn selected_count(count: usize) -> String {
    format!("{}{}{}", t("已选 ", ""), agent_count(count), t("", " selected"))
}

pub fn number_column() -> Column<Agent> {
    column(t("坐席工号", "Agent number"), "num", |agent| {
        let url = router::href(&format!("/agents/{}", agent.number));
        view! { <a href=url>{agent.number.clone()}</a> }.into_any()
    })
}

pub fn name_column() -> Column<Agent> {
    column(t("姓名", "Name"), "", |agent| agent.name.clone().into_any())
}

pub fn queues_column() -> Column<Agent> {
    column(t("所属队列", "Queues"), "agent-levels", |agent| {
        named_levels(Kind::Queue, &agent.queues)
    })
}

pub fn skills_column() -> Column<Agent> {
    column(t("技能", "Skills"), "agent-levels", |agent| named_levels(Kind::Skill, &agent.skills))
}

pub fn phone_column() -> Column<Agent> {
    column(t("接听方式", "Phone type"), "", |agent| {
        let types = phone_types();
        types.iter().find(|(phone, _)| *phone == agent.phone).unwrap_or(&types[0]).1.into_any()
    })
}

/// The default comes first.
pub fn phone_types() -> [(&'static str, &'static str); 3] {
    [
        ("browser", t("网页电话", "WebPhone")),
        ("sip", t("SIP 话机", "SIP phone")),
        ("pstn", t("普通电话", "PSTN phone")),
    ]
}

fn named_levels(kind: Kind, levels: &Levels) -> AnyView {
    let levels = levels.clone();
    (move || levels_text(kind, &levels, &|key| names::of(kind, key))).into_any()
}

/// Lists queues or skills. The usual tier, 1, is not mentioned.
pub fn levels_text(kind: Kind, levels: &Levels, name_of: &dyn Fn(&str) -> String) -> String {
    let items = levels.iter().map(|(key, level)| match (kind, level) {
        (Kind::Queue, 1) => name_of(key),
        (Kind::Queue, _) => {
            format!("{}{}{level}{}", name_of(key), t("（第 ", " (tier "), t(" 梯队）", ")"))
        }
        _ => format!("{}{}{level}{}", name_of(key), t("（", " (level "), t(" 级）", ")")),
    });
    items.collect::<Vec<_>>().join(t("、", ", "))
}

/// The field for a queue's tier or a skill's level.
pub fn level_field(kind: Kind) -> Field {
    let levels = ["1", "2", "3", "4", "5", "6", "7", "8", "9", "10"].map(|level| (level, level));
    if kind == Kind::Queue {
        choice("level", t("梯队", "Tier"), &levels).value("1").hint(t(
            "第 1 梯队无人空闲时，才分配给第 2 梯队。",
            "Tier 2 gets calls only when no tier 1 agent is available.",
        ))
    } else {
        let hint = t("10 最熟练。", "10 is the highest.");
        choice("level", t("熟练度", "Level"), &levels).value("1").hint(hint)
    }
}

/// The skills' keys and display names, including skills that have no document. Tracked.
pub fn skill_options(roster: Roster) -> Vec<(String, String)> {
    let mut options = names::options(Kind::Skill);
    for key in roster.get().into_iter().flat_map(|agent| agent.skills.into_keys()) {
        if options.iter().all(|(other, _)| *other != key) {
            options.push((key.clone(), key));
        }
    }
    options
}
