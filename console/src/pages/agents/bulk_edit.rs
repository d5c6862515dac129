//! Makes one change to the selected agents.

use leptos::prelude::*;

use super::roster::{Roster, agent_count, level_field, phone_types, selected_count, skill_options};
use crate::api::operations::change_agents;
use crate::api::types::AgentChange;
use crate::components::{
    Field, Form, FormValues, Mutation, choice, choice_from, toast, toast_warnings,
};
use crate::lang::t;
use crate::names::{self, Kind};

#[component]
pub fn BulkEdit(roster: Roster, numbers: Vec<String>, on_done: Callback<()>) -> impl IntoView {
    let (mutation, action) = (Mutation::new(), RwSignal::new("join".to_owned()));
    let actions = [
        ("join", t("加入队列或调整梯队", "Add to a queue, or change the tier")),
        ("leave", t("移出队列", "Remove from a queue")),
        ("add_skill", t("添加技能或调整熟练度", "Add a skill, or change its level")),
        ("remove_skill", t("移除技能", "Remove a skill")),
        ("phone", t("修改接听方式", "Change the phone type")),
        ("auto_answer", t("设置自动接听", "Set auto-answer")),
    ];
    let action_field = choice("change", t("修改内容", "Change"), &actions).value("join").view(None);
    let details = move || {
        fields(&action.get(), roster).into_iter().map(|field| field.view(None)).collect_view()
    };
    let selected = selected_count(numbers.len());
    let on_submit = move |values: FormValues| {
        let Some(value) = values.optional("value") else {
            return toast_warnings(&[
                t("请先新建队列或技能", "Create the queue or skill first").to_owned()
            ]);
        };
        // A removal has no level field, and the API removes what has level 0.
        let levels = Some([(value.clone(), values.number("level").unwrap_or(0))].into());
        let mut change = AgentChange { agent_nos: numbers.clone(), ..AgentChange::default() };
        match values.text("change").as_str() {
            "join" | "leave" => change.queues = levels,
            "add_skill" | "remove_skill" => change.skills = levels,
            "phone" => change.phone = Some(value),
            _ => change.auto_answer = Some(value == "on"),
        }
        mutation.run(change_agents(&change).send(), move |result| {
            toast(&format!("{}{}", t("已修改 ", "Changed "), agent_count(result.changed as usize)));
            on_done.try_run(());
        });
    };
    view! {
        <Form mutation submit=t("保存", "Save") on_submit>
            <p>{selected}</p>
            <div on:change=move |event| action.set(event_target_value(&event))>{action_field}</div>
            {details}
        </Form>
    }
}

fn fields(action: &str, roster: Roster) -> Vec<Field> {
    let queue =
        choice_from("value", t("队列", "Queue"), Signal::derive(|| names::options(Kind::Queue)));
    let skill =
        choice_from("value", t("技能", "Skill"), Signal::derive(move || skill_options(roster)));
    match action {
        "join" => vec![queue, level_field(Kind::Queue)],
        "leave" => vec![queue],
        "add_skill" => vec![skill, level_field(Kind::Skill)],
        "remove_skill" => vec![skill],
        "phone" => vec![choice("value", t("接听方式", "Phone type"), &phone_types())],
        _ => {
            let states = [("on", t("开启", "On")), ("off", t("关闭", "Off"))];
            vec![choice("value", t("自动接听", "Auto-answer"), &states)]
        }
    }
}
