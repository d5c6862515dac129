//! Live queues and agents, with a supervisor's actions.

use leptos::prelude::*;

use crate::api::operations::{get_queue_report, get_wallboard, perform_agent_action};
use crate::api::types::{AgentAction, AgentState, QueueMetrics, QueueState, Role, Wallboard};
use crate::components::{
    Column, Load, Mutation, Tone, badge, choice, column, column_with, dialog, empty_state, filters,
    form, link, load, nothing, page_header, section, stat_card, table, toast,
};
use crate::lang::t;
use crate::pages::reports::percent;
use crate::phone::phone;
use crate::{labels, router, session, time};

/// State that outlives the rows, which are redrawn on every change.
#[derive(Clone, Copy)]
struct Actions {
    supervising: Mutation,
    is_confirming: RwSignal<bool>,
    agent_to_sign_out: RwSignal<String>,
}

pub fn page() -> AnyView {
    let board = load(get_wallboard).poll(2);
    let report =
        load(|| get_queue_report().param("interval", "day").router_params(&["queue"])).poll(15);
    let actions = Actions {
        supervising: Mutation::new(),
        is_confirming: RwSignal::new(false),
        agent_to_sign_out: RwSignal::default(),
    };
    let names = Memo::new(move |_| {
        let queues = board.get().unwrap_or_default().queues;
        queues.iter().map(|item| (item.name.clone(), title(item))).collect::<Vec<_>>()
    });
    let filter = move || {
        let names = names.get();
        let mut options = vec![("", t("全部", "All"))];
        options.extend(names.iter().map(|(name, title)| (name.as_str(), title.as_str())));
        filters(vec![choice("queue", t("队列", "Queue"), &options)])
    };
    let render = move |mut board: Wallboard| {
        if board.queues.is_empty() && board.agents.is_empty() {
            let advice = t(
                "创建队列和坐席后，这里会显示它们的实时状态。",
                "Create queues and agents to see their live state.",
            );
            return empty_state(
                t("还没有队列和坐席", "No queues or agents yet"),
                advice,
                link("/queues", "queue", t("管理队列", "Manage queues")),
            );
        }
        let queue = router::query_param("queue");
        if !queue.is_empty() {
            board.queues.retain(|item| item.name == queue);
            board.agents.retain(|item| item.queues.contains(&queue));
        }
        view! {
            {stats(&board, &report.get().unwrap_or_default().total)}
            {section(t("队列", "Queues"), table(&board.queues, &queue_columns(), None))}
            {section(t("坐席", "Agents"), (actions.supervising.error_view(), table(&board.agents, &agent_columns(actions), None)).into_any())}
        }
        .into_any()
    };
    view! {
        {page_header(t("实时监控", "Wallboard"), t("队列和坐席的实时状态，每 2 秒刷新。", "Live queues and agents, updated every 2 seconds."), nothing())}
        {filter}{board.show(render)}
        {dialog(actions.is_confirming, t("强制签出", "Force sign-out"), move || sign_out_form(actions, board))}
    }
    .into_any()
}

fn title(queue: &QueueState) -> String {
    queue.title.clone().unwrap_or_else(|| queue.name.clone())
}

fn stats(board: &Wallboard, today: &QueueMetrics) -> AnyView {
    let waiting: u64 = board.queues.iter().map(|item| item.waiting).sum();
    let max_wait_s = board.queues.iter().map(|item| item.longest_wait_s).max().unwrap_or(0);
    let count = |activity: &str| {
        board.agents.iter().filter(|item| item.activity == activity).count().to_string()
    };
    view! {
        <div class="figures">
            {stat_card(None, t("排队人数", "Callers waiting"), waiting.to_string(), (t("最长等待 ", "longest wait "), time::format_duration(max_wait_s as f64)).into_any())}
            {stat_card(None, t("就绪坐席", "Agents ready"), count("ready"), (count("paused"), t(" 人暂停", " paused")).into_any())}
            {stat_card(Some("/live"), t("通话坐席", "Agents talking"), count("talking"), (count("wrap_up"), t(" 人话后整理", " in wrap-up")).into_any())}
            {stat_card(Some("/reports"), t("今日服务水平", "Service level today"), percent(today.service_level), (today.answered, " / ", today.offered, t(" 已接听", " answered")).into_any())}
        </div>
    }
    .into_any()
}

fn queue_columns() -> Vec<Column<QueueState>> {
    vec![
        column(t("队列", "Queue"), "", |queue| title(queue).into_any()),
        column(t("状态", "Status"), "", |queue| match queue {
            QueueState { is_open: false, .. } => badge(Tone::Neutral, t("非工作时间", "Closed")),
            QueueState { on_duty: 0, .. } => badge(Tone::Bad, t("无人值班", "No agents")),
            QueueState { free: 0, .. } => badge(Tone::Warn, t("坐席全忙", "All busy")),
            _ => badge(Tone::Good, t("正常", "Open")),
        }),
        column(t("排队", "Waiting"), "num", |queue| queue.waiting.into_any()),
        column(t("最长等待", "Longest wait"), "num", |queue| {
            time::format_duration(queue.longest_wait_s as f64).into_any()
        }),
        column(t("待外呼", "To dial"), "num", |queue| queue.to_dial.into_any()),
        column(t("空闲坐席", "Available agents"), "num", |queue| queue.free.into_any()),
        column(t("值班坐席", "On duty"), "num", |queue| queue.on_duty.into_any()),
    ]
}

fn agent_columns(actions: Actions) -> Vec<Column<AgentState>> {
    let mut columns = vec![
        column(t("坐席工号", "Agent"), "num", |agent: &AgentState| {
            agent.agent_no.clone().into_any()
        }),
        column(t("姓名", "Name"), "", |agent| agent.name.clone().into_any()),
        column(t("状态", "Status"), "", |agent| {
            let call = agent
                .conversation_id
                .as_ref()
                .map(|id| router::href(&format!("/conversations/{id}")));
            view! { <a href=call>{labels::activity_badge(&agent.activity, agent.pause_cause.as_deref())}</a> }
                .into_any()
        }),
        column(t("持续时长", "Duration"), "num", |agent| {
            if agent.activity == "signed_off" {
                "—".into_any()
            } else {
                time::elapsed(&agent.since)
            }
        }),
        column(t("接听方式", "Phone"), "", |agent| {
            let phone = match agent.phone_type.as_deref() {
                None => "—",
                Some(_) if !agent.is_signed_in => t("离线值班", "PSTN, on duty"),
                Some("1") => t("SIP 话机", "SIP phone"),
                Some("2") => t("普通电话", "PSTN"),
                Some(_) => t("浏览器", "Browser"),
            };
            phone.into_any()
        }),
        column(t("队列", "Queues"), "brief", |agent| agent.queues.join(", ").into_any()),
        column(t("今日通话", "Calls today"), "num", |agent| agent.calls_today.into_any()),
    ];
    if session::me()
        .is_some_and(|me| matches!(me.role, Role::Owner | Role::Admin | Role::Supervisor))
    {
        columns.push(column_with("", "", move |agent| buttons(agent, actions)));
    }
    columns
}

fn buttons(state: &AgentState, actions: Actions) -> AnyView {
    let (agent, mutation) = (state.agent_no.clone(), actions.supervising);
    if state.is_signed_in && state.conversation_id.is_none() {
        let open_confirmation = move |_| {
            actions.agent_to_sign_out.set(agent.clone());
            actions.is_confirming.set(true);
        };
        return view! { <button type="button" class="danger" on:click=open_confirmation>{t("强制签出", "Force sign-out")}</button> }.into_any();
    }
    // The user's agent is in their own account, where this number would name someone else.
    if state.activity != "talking"
        || session::account() != session::home_account()
        || phone().agent().as_ref() == Some(&agent)
    {
        return nothing();
    }
    let modes = [
        ("monitor", t("监听", "Monitor"), t("双方都听不到您", "Neither party hears you")),
        ("whisper", t("耳语", "Whisper"), t("只有坐席能听到您", "Only the agent hears you")),
        ("barge", t("强插", "Barge"), t("双方都能听到您", "Both parties hear you")),
    ];
    let buttons = modes.map(|(mode, label, hint)| {
        let agent = agent.clone();
        view! { <button type="button" title=hint disabled=move || mutation.is_busy() on:click=move |_| mutation.run(phone().supervise(mode, agent.clone()), drop)>{label}</button> }
    });
    view! { <span class="stack">{buttons}</span> }.into_any()
}

fn sign_out_form(actions: Actions, board: Load<Wallboard>) -> AnyView {
    let (mutation, agent) = (Mutation::new(), actions.agent_to_sign_out.get_untracked());
    let message = view! { <p>{t("将签出坐席 ", "This signs out agent ")}{agent.clone()}{t("，并记入审计日志。", " and is recorded in the audit log.")}</p> };
    form(mutation, message.into_any(), t("强制签出", "Force sign-out"), move |_| {
        let action = AgentAction { action: "logout".to_owned(), ..AgentAction::default() };
        mutation.run(perform_agent_action(&agent, &action).send(), move |_| {
            actions.is_confirming.set(false);
            toast(t("坐席已签出", "Agent signed out"));
            board.reload();
        });
    })
}
