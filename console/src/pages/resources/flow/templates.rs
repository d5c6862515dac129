//! Starting points for a flow that has no steps.

use leptos::prelude::*;
use serde_json::Value;
use yunling_console_pure::hotline::{Hotline, MenuOption, References, Target};
use yunling_console_pure::survey;

use super::draft::Draft;
use crate::api::operations::list_prompt_packs;
use crate::components::{icon, load};
use crate::lang::{is_english, t};
use crate::router;

pub struct Template {
    pub name: &'static str,
    pub description: &'static str,
    icon: &'static str,
    pub options: Vec<MenuOption>,
}

pub fn templates() -> [Template; 3] {
    let (sales, support) = (MenuOption::new(t("售前咨询", "Sales")), t("售后服务", "Support"));
    let option = |label: &str, target| MenuOption { label: label.to_owned(), target };
    let second_level = vec![
        option(t("故障报修", "Repairs"), Target::Queue(support.to_owned())),
        option(t("投诉建议", "Feedback"), Target::Voicemail),
    ];
    [
        Template {
            name: t("直接转人工", "Straight to a queue"),
            description: t(
                "播放欢迎语后排队，无人接听时留言。",
                "A welcome, then one queue, with voicemail if unanswered.",
            ),
            icon: "agent",
            options: vec![MenuOption::new(t("客户服务", "Service"))],
        },
        Template {
            name: t("单级菜单", "One menu"),
            description: t(
                "客户按键选择售前或售后，无人接听时留言。",
                "Callers choose sales or support, with voicemail if unanswered.",
            ),
            icon: "app",
            options: vec![sales.clone(), MenuOption::new(support)],
        },
        Template {
            name: t("两级菜单", "Two-level menu"),
            description: t(
                "售后再细分为报修和投诉，可返回上级菜单。",
                "Support has a menu of its own, with a key to go back.",
            ),
            icon: "flow",
            options: vec![sales, option(support, Target::Menu(second_level))],
        },
    ]
}

#[component]
pub fn TemplatePicker(draft: Draft) -> impl IntoView {
    let (voices, has_hours) = (load(list_prompt_packs), RwSignal::new(true));
    let start_from = move |mut flow: Value| {
        let mut document = draft.form.document();
        for field in ["start", "steps"] {
            document[field] = flow[field].take();
        }
        draft.replace(document);
    };
    let cards = templates().map(|template| {
        let hotline = Hotline { title: String::new(), is_english: is_english(), options: template.options };
        let choose = move |_| {
            // Without a provider, the flow cannot be saved until each prompt has an audio file.
            let can_speak = voices.get_untracked().is_some_and(|voices| voices.text_to_speech);
            start_from(hotline.flow(&References {
                schedule: has_hours.get_untracked().then_some(Value::Null),
                queue: &|_| Value::Null,
                audio: &|script| if can_speak { hotline.spoken(script) } else { Value::Null },
            }));
        };
        view! {
            <button type="button" disabled=move || !voices.is_loaded() on:click=choose>
                {icon(template.icon)}<strong>{template.name}</strong><span class="soft">{template.description}</span>
            </button>
        }
    });
    view! {
        <section class="panel flow-templates">
            <h2>{t("从模板开始", "Start from a template")}</h2>
            <label class="field check">
                <input type="checkbox" checked on:change=move |event| has_hours.set(event_target_checked(&event))/>
                <span>{t("非工作时间转留言", "Take messages outside business hours")}</span>
            </label>
            <div>
                {cards}
                <button type="button" on:click=move |_| start_from(survey::template(is_english()))>
                    {icon("star")}<strong>{t("满意度评价", "Satisfaction survey")}</strong>
                    <span class="soft">{t("客户按键打分，自带提示音。保存后在队列中选用。", "Customers rate the call by key, with built-in prompts. Select it in a queue.")}</span>
                </button>
            </div>
            <p class="soft">
                {t("也可以点击“添加步骤”从空白开始。还没有队列和坐席？", "Or choose Add step to start empty. No queues or agents yet? ")}
                <a href=router::href("/hotline")>{t("使用热线向导", "Use the hotline guide")}</a>
            </p>
        </section>
    }
}
