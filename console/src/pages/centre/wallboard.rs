//! Live queues and agents, with a supervisor's actions.

use leptos::html;
use leptos::prelude::*;
use serde_json::json;

use crate::api::operations::{
    get_inbound_report, get_queue_report, get_wallboard, perform_agent_action,
};
use crate::api::types::{AgentAction, AgentState, QueueState, Role, WaitingCaller, Wallboard};
use crate::components::{
    Column, Dialog, Filters, Form, FormValues, Load, Mutation, PageHeader, Section, StatCard, Tone,
    badge, choice, choice_of, column, column_with, icon, load, nothing, table, toast,
};
use crate::lang::t;
use crate::names::{self, Kind};
use crate::pages::reports::caller_link;
use crate::pages::reports::today::{
    AnswerRateCard, ServiceLevelCard, longest_wait, queue_table, queue_title,
};
use crate::phone::phone;
use crate::{labels, router, session, time};

/// More would push the agents off the screen.
const MAX_CALLERS: usize = 10;
/// Older data is marked as out of date, because a wall display is unattended.
const STALE_MS: f64 = 10_000.0;

/// State that outlives the rows, which are redrawn on every change.
#[derive(Clone, Copy)]
struct Actions {
    supervising: Mutation,
    is_confirming_sign_out: RwSignal<bool>,
    is_confirming_hang_up: RwSignal<bool>,
    /// The agent to sign out or disconnect, and their call when the button was pressed.
    target: RwSignal<(String, Option<String>)>,
}

#[component]
pub fn WallboardPage() -> impl IntoView {
    let board = load(get_wallboard).poll(2);
    let report =
        load(|| get_queue_report().param("interval", "day").router_params(&["queue"])).poll(10);
    let inbound = load(|| get_inbound_report().param("interval", "day")).poll(10);
    let actions = Actions {
        supervising: Mutation::new(),
        is_confirming_sign_out: RwSignal::new(false),
        is_confirming_hang_up: RwSignal::new(false),
        target: RwSignal::default(),
    };
    let shown = [("", t("全部", "All")), ("on_duty", t("隐藏未签入", "Hide signed out"))];
    let fields = vec![
        choice_of("queue", t("队列", "Queue"), Kind::Queue),
        choice("agents", t("坐席", "Agents"), &shown),
    ];
    let render = move |mut board: Wallboard| {
        if board.queues.is_empty() && board.agents.is_empty() {
            return queue_table(&[], None);
        }
        let queue = router::query_param("queue");
        if !queue.is_empty() {
            board.queues.retain(|item| item.name == queue);
            board.agents.retain(|item| item.queues.contains(&queue));
        }
        if router::query_param("agents") == "on_duty" {
            board.agents.retain(|agent| agent.activity != "signed_off");
        }
        // A call that ends in the IVR belongs to no queue.
        let answer_rate = queue
            .is_empty()
            .then(|| view! { <AnswerRateCard today=inbound.get().map(|report| report.total)/> });
        let queues = queue_table(&board.queues, report.get());
        let agents = table(&board.agents, &agent_columns(actions), None);
        let is_unlinked = can_supervise() && own_agent().is_none();
        let advice = is_unlinked.then_some(t(
            "监听、耳语和强插需要您自己的坐席。请管理员将一名坐席关联到您的用户。",
            "To monitor, whisper or barge, you need an agent of your own. Ask an admin to link one to your user.",
        ));
        view! {
            <div class="figures five">
                {live_stats(&board)}{answer_rate}
                <ServiceLevelCard today=report.get().map(|report| report.total)/>
            </div>
            <Section title=t("队列", "Queues")>{queues}</Section>
            {callers(&board.queues)}
            <Section title=t("坐席", "Agents")>
                {actions.supervising.error_view()}<div class="wall-agents">{agents}</div><p class="table-note">{advice}</p>
            </Section>
        }
        .into_any()
    };
    let wall = NodeRef::<html::Div>::new();
    let enlarge = move |_| drop(wall.get_untracked().map(|wall| wall.request_fullscreen()));
    view! {
        <PageHeader title=t("监控大屏", "Wallboard") subtitle=t("实时状态每 2 秒刷新，今日数据每 10 秒刷新。", "Live states update every 2 seconds, and today's figures every 10.")>
            <button type="button" on:click=enlarge>{icon("expand")}{t("全屏", "Full screen")}</button>
        </PageHeader>
        <Filters fields/>
        <div class="wall" node_ref=wall><WallHeader board/>{board.show(render)}</div>
        <Dialog open=actions.is_confirming_sign_out title=force_label(false)><ForceForm actions board is_hang_up=false/></Dialog>
        <Dialog open=actions.is_confirming_hang_up title=force_label(true)><ForceForm actions board is_hang_up=true/></Dialog>
    }
}

/// The clock and the connection state, shown in full screen.
#[component]
fn WallHeader(board: Load<Wallboard>) -> impl IntoView {
    let now = RwSignal::new(time::now());
    time::on_interval(1, move || now.set(time::now()));
    let busy_since = Memo::new(move |_| board.is_busy().then(time::now));
    let warning = move || {
        let is_stale = busy_since.get().is_some_and(|since| now.get() - since > STALE_MS);
        is_stale.then(|| {
            badge(Tone::Bad, t("连接中断，数据未更新", "Disconnected: figures are out of date"))
        })
    };
    view! {
        <header>
            <strong class="num">{move || time::format_datetime(now.get())}</strong>{warning}
            <button type="button" class="ghost" on:click=|_| document().exit_fullscreen()>{t("退出全屏", "Exit full screen")}</button>
        </header>
    }
}

/// The number of the user's agent in the current account, tracked.
pub fn own_agent() -> Option<String> {
    let me = session::me().filter(|_| session::account() == session::home_account())?;
    let agents = names::documents(Kind::Agent);
    let own = agents.iter().find(|(_, agent)| {
        agent["user"].as_str().is_some_and(|user| user.eq_ignore_ascii_case(&me.email))
    });
    own.map(|(number, _)| number.clone())
}

fn can_supervise() -> bool {
    session::me().is_some_and(|me| matches!(me.role, Role::Owner | Role::Admin | Role::Supervisor))
}

fn live_stats(board: &Wallboard) -> AnyView {
    let waiting: u64 = board.queues.iter().map(|item| item.waiting).sum();
    let max_wait = longest_wait(&board.queues);
    let [ready, paused, talking, wrap_up] =
        ["ready", "paused", "talking", "wrap_up"].map(|activity| {
            board.agents.iter().filter(|item| item.activity == activity).count().to_string()
        });
    view! {
        <StatCard name=t("排队人数", "Callers waiting") value=waiting.to_string()>{t("最长等待 ", "longest wait ")}{max_wait}</StatCard>
        <StatCard name=t("空闲坐席", "Agents ready") value=ready>{paused}{t(" 人暂停", " paused")}</StatCard>
        <StatCard name=t("通话坐席", "Agents talking") value=talking to="/live">{wrap_up}{t(" 人话后整理", " in wrap-up")}</StatCard>
    }
    .into_any()
}

fn callers(queues: &[QueueState]) -> AnyView {
    let mut callers: Vec<(&WaitingCaller, &QueueState)> = Vec::new();
    for queue in queues {
        callers.extend(queue.callers.iter().map(|caller| (caller, queue)));
    }
    callers.sort_by_key(|(caller, _)| &caller.since);
    callers.truncate(MAX_CALLERS);
    let others = queues.iter().map(|queue| queue.waiting).sum::<u64>() - callers.len() as u64;
    let note = match others {
        0 if callers.is_empty() => t("当前无人排队", "Nobody is waiting").to_owned(),
        0 => String::new(),
        _ => format!("{}{others}{}", t("另有 ", "and "), t(" 人排队", " more")),
    };
    let tiles = callers.into_iter().map(|(caller, queue)| {
        view! {
            <li class="num">
                {caller_link(&caller.number, &caller.conversation_id)}<strong>{time::elapsed(&caller.since)}</strong>
                <span class="soft">{queue_title(queue)}</span>
                <span class="soft">{if caller.is_ringing { t("振铃中", "Ringing") } else { t("排队中", "Waiting") }}</span>
                {(caller.earlier_wait_ms >= 1_000).then(|| view! { <span class="soft">{t("此前已等", "Earlier wait")}</span><span class="soft">{crate::pages::reports::duration(caller.earlier_wait_ms)}</span> })}
            </li>
        }
    });
    let tiles = tiles.collect_view();
    view! {
        <Section title=t("正在排队", "Waiting callers")><ul class="callers">{tiles}</ul><p class="soft">{note}</p></Section>
    }
    .into_any()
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
                Some(_) => t("网页电话", "WebPhone"),
            };
            phone.into_any()
        }),
        column(t("队列", "Queues"), "brief", |agent| {
            let titles: Vec<_> =
                agent.queues.iter().map(|queue| names::of(Kind::Queue, queue)).collect();
            titles.join(t("、", ", ")).into_any()
        }),
        column(t("今日通话", "Calls today"), "num", |agent| agent.calls_today.into_any()),
    ];
    if can_supervise() {
        let own = own_agent();
        columns.push(column_with("", "", move |agent| {
            let supervision = supervision_buttons(agent, own.as_deref(), actions.supervising);
            view! { <span class="stack">{supervision}{force_buttons(agent, actions)}</span> }
                .into_any()
        }));
    }
    columns
}

fn force_label(is_hang_up: bool) -> &'static str {
    if is_hang_up {
        t("强制挂断", "Force disconnect")
    } else {
        t("强制签出", "Force sign-out")
    }
}

fn force_buttons(state: &AgentState, actions: Actions) -> AnyView {
    let button = |is_hang_up, is_confirming: RwSignal<bool>| {
        let target = (state.agent_no.clone(), state.conversation_id.clone());
        let confirm = move |_| {
            actions.target.set(target.clone());
            is_confirming.set(true);
        };
        view! { <button type="button" class="danger" on:click=confirm>{force_label(is_hang_up)}</button> }.into_any()
    };
    let hang_up =
        state.conversation_id.is_some().then(|| button(true, actions.is_confirming_hang_up));
    let sign_out = state.is_signed_in.then(|| match state.is_signing_out {
        true => badge(Tone::Warn, t("通话后签出", "Signing out")),
        false => button(false, actions.is_confirming_sign_out),
    });
    (hang_up, sign_out).into_any()
}

fn supervision_buttons(state: &AgentState, own_agent: Option<&str>, mutation: Mutation) -> AnyView {
    let agent = state.agent_no.clone();
    if state.activity != "talking" || own_agent.is_none_or(|own| own == agent) {
        return nothing();
    }
    let modes = [
        ("monitor", t("监听", "Monitor"), t("双方都听不到您", "Neither party hears you")),
        ("whisper", t("耳语", "Whisper"), t("只有坐席能听到您", "Only the agent hears you")),
        ("barge", t("强插", "Barge"), t("双方都能听到您", "Both parties hear you")),
    ];
    let buttons = modes.map(|(mode, label, hint)| {
        let agent = agent.clone();
        view! { <button type="button" title=hint disabled=move || mutation.is_busy() on:click=move |_| mutation.run(phone().perform(mode, json!({ "agentNo": agent })), drop)>{label}</button> }
    });
    buttons.into_any()
}

#[component]
fn ForceForm(actions: Actions, board: Load<Wallboard>, is_hang_up: bool) -> impl IntoView {
    let (mutation, (agent, call)) = (Mutation::new(), actions.target.get_untracked());
    let (intro, done) = match (is_hang_up, &call) {
        (true, _) => {
            (t("将挂断坐席 ", "This disconnects agent "), t("已挂断", "Agent disconnected"))
        }
        (false, None) => {
            (t("将签出坐席 ", "This signs out agent "), t("坐席已签出", "Agent signed out"))
        }
        (false, Some(_)) => (
            t("当前通话结束后将签出坐席 ", "When the current call ends, this signs out agent "),
            t("坐席将在通话后签出", "The agent will be signed out after the call"),
        ),
    };
    let message = view! { <p>{intro}{names::view(Kind::Agent, &agent)}{t("，并记入审计日志。", " and is recorded in the audit log.")}</p> };
    let on_submit = move |_: FormValues| {
        let action = AgentAction {
            action: if is_hang_up { "forceHangup" } else { "forceLogout" }.to_owned(),
            conversation_sid: call.clone(),
            ..AgentAction::default()
        };
        mutation.run(perform_agent_action(&agent, &action).send(), move |_| {
            actions.is_confirming_sign_out.set(false);
            actions.is_confirming_hang_up.set(false);
            toast(done);
            board.reload();
        });
    };
    view! { <Form mutation submit=force_label(is_hang_up) on_submit>{message}</Form> }
}
