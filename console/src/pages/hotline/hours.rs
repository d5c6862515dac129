//! When the hotline is open: by its own schedule, by an existing one, or always.

use std::sync::Arc;

use leptos::prelude::*;
use serde_json::json;

use super::{Guide, continue_label};
use crate::components::{Form, Mutation, choice};
use crate::forms::{self, ApiDescription, SchemaForm};
use crate::lang::t;

#[component]
pub(super) fn HoursStep(guide: Guide) -> impl IntoView {
    forms::with_description(move |description| view! { <HoursForm guide description/> }.into_any())
}

#[component]
fn HoursForm(guide: Guide, description: Arc<ApiDescription>) -> impl IntoView {
    let (choices, schedules) =
        (guide.choices.get_untracked(), guide.account.read_untracked().schedules.clone());
    let title =
        choices.hotline.title + if choices.hotline.is_english { " hours" } else { "工作时间" };
    let (own_key, document) = match schedules.titled(&title) {
        Some(stored) => (stored.key.clone(), stored.document.clone()),
        None => {
            let key = schedules.free_key(&title);
            let week = json!({ "days": ["mon", "tue", "wed", "thu", "fri"], "from": "09:00", "to": "18:00" });
            (key.clone(), json!({ "name": key, "title": title, "hours": [week] }))
        }
    };
    let mut options = vec![
        (own_key.as_str(), t("自定义时段", "Custom hours")),
        ("", t("全天开放", "Always open")),
    ];
    options.extend(schedules.options().filter(|(key, _)| *key != own_key));
    let chosen = choices.schedule.filter(|chosen| options.iter().any(|(key, _)| key == chosen));
    let chosen = RwSignal::new(chosen.unwrap_or_else(|| own_key.clone()));
    let selector = choice("schedule", t("何时接听", "When to answer"), &options)
        .value(&chosen.get_untracked())
        .hint(t("其余时间的来电直接转留言。", "At other times, callers leave a message."));
    let is_own = Memo::new(move |_| *chosen.read() == own_key);
    let mutation = Mutation::new();
    let form = SchemaForm::new(mutation, description, document, "", true);
    let on_submit = move |_| {
        let (key, document) =
            (chosen.get_untracked(), is_own.get_untracked().then(|| form.document()));
        let schedules = guide.account.read_untracked().schedules.clone();
        let changes = async move {
            if let Some(document) = document {
                schedules.put(&key, &document).await?;
            }
            guide.choose(|choices| choices.schedule = Some(key));
            Ok(())
        };
        guide.save(mutation, Box::pin(changes));
    };
    view! {
        <Form mutation submit=continue_label() on_submit>
            <div class="pair" on:change=move |event| chosen.set(event_target_value(&event))>{selector.view(None)}</div>
            {move || is_own.get().then(|| form.view_fields("ScheduleDocument", "hours national_calendar special_days"))}
        </Form>
    }
}
