//! Staffs the hotline's queues.

use leptos::prelude::*;

use super::Guide;
use crate::components::{ActionButton, Mutation, Tone, badge};
use crate::lang::t;
use crate::pages::agents::AgentImport;
use crate::router;

#[component]
pub(super) fn AgentsStep(guide: Guide) -> impl IntoView {
    let mutation = Mutation::new();
    let skip = move |mutation: Mutation| {
        if router::confirm_leave() {
            guide.choose(|choices| choices.skips_agents = true);
            guide.resume(mutation);
        }
    };
    view! {
        <p class="soft">{t("导入名单，一次建好坐席及其登录账号。请在名单的队列一列填写下面的名称；已有的坐席可点击队列添加。", "Import a list to create agents and their logins, with these names in its queue column. To add existing agents, select a queue.")}</p>
        {staffing(guide)}
        <AgentImport on_done=Callback::new(move |()| guide.resume(mutation))/>
        {mutation.error_view()}
        <div class="secondary-actions">
            <ActionButton label=t("暂时跳过", "Skip for now") on_click=skip/>
            <span class="soft">{t("队列没有坐席时，来电无人接听。", "Calls to a queue without agents go unanswered.")}</span>
        </div>
    }
}

/// Each queue with its number of agents.
pub(super) fn staffing(guide: Guide) -> AnyView {
    let (choices, account) = (guide.choices.read_untracked(), guide.account.read_untracked());
    let queues =
        choices.hotline.queues().into_iter().filter_map(|title| account.queues.titled(title));
    let items = queues.map(|queue| {
        let members = match account.member_count(&queue.title) {
            0 => badge(Tone::Warn, t("还没有坐席", "No agents yet")),
            1 => badge(Tone::Good, t("1 名坐席", "1 agent")),
            count => badge(Tone::Good, &format!("{count}{}", t(" 名坐席", " agents"))),
        };
        let page = router::href(&format!("/queues/{}?tab=members", queue.key));
        view! { <li class="stack"><a href=page>{queue.title.clone()}</a>{members}</li> }
    });
    view! { <ul class="guide-queues">{items.collect_view()}</ul> }.into_any()
}
