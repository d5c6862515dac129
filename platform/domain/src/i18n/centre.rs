//! Timeline text for queue and agent events.

use super::LocalisedText;
use crate::centre::acd::{Decision, Exit, Reason};
use crate::centre::{Routing, ScheduleState, Strategy};

pub(super) fn describe_hours(
    schedule: &str,
    state: ScheduleState,
    day: Option<&str>,
) -> LocalisedText {
    let (zh, en) = match state {
        ScheduleState::Open => ("工作时间", "open"),
        ScheduleState::Closed => ("非工作时间", "closed"),
        ScheduleState::Holiday => ("节假日", "holiday"),
    };
    let (day_zh, day_en) =
        day.map(|day| (format!("（{day}）"), format!(" ({day})"))).unwrap_or_default();
    LocalisedText::new(
        format!("按“{schedule}”判断为{zh}{day_zh}"),
        format!("schedule {schedule}: {en}{day_en}"),
    )
}

pub(super) fn describe_decision(decision: &Decision, names: &Routing) -> LocalisedText {
    let Decision { tier, members, free, qualified, .. } = decision;
    let (zh, en) = match (decision.reason, decision.strategy) {
        (Reason::LastCall, _) => ("上次通话的坐席", "last agent"),
        (Reason::Reserved, _) => ("外呼前已预留", "reserved before dialling"),
        (_, Strategy::LongestIdle) => ("空闲最久", "longest idle"),
        (_, Strategy::RoundRobin) => ("轮询", "round robin"),
        (_, Strategy::FewestCalls) => ("接听最少", "fewest calls"),
        (_, Strategy::BestSkilled) => ("技能最高", "best skilled"),
        (_, Strategy::RingAll) => ("同振", "ring all"),
    };
    let (waived_zh, waived_en) = if decision.skills_waived {
        ("，已放宽技能要求", ", skills waived")
    } else {
        ("", "")
    };
    let agents: Vec<String> =
        decision.agents.iter().map(|agent| names.agent_label(agent)).collect();
    let agents = agents.join(", ");
    LocalisedText::new(
        format!(
            "分配给坐席 {agents}：{zh}，第 {tier} 梯队（共 {members} 人，{free} 人空闲，{qualified} 人符合条件{waived_zh}）"
        ),
        format!(
            "offered to agent {agents}: {en}, tier {tier} ({free} of {members} free, {qualified} qualified{waived_en})"
        ),
    )
}

pub(super) fn describe_exit(queue: &str, exit: Exit, wait_ms: i64) -> LocalisedText {
    let (zh, en) = match exit {
        Exit::Answered => ("坐席接听", "answered"),
        Exit::Abandoned => ("客户放弃", "abandoned"),
        Exit::CallBack => ("已预约回呼", "call-back requested"),
        Exit::Key => ("客户按键转出", "exit key pressed"),
        Exit::Full => ("队列已满", "queue full"),
        Exit::TimedOut => ("等待超时", "maximum wait reached"),
        Exit::NoAgents => ("无坐席在岗", "no agent on duty"),
        Exit::Closed => ("非工作时间", "closed"),
    };
    let seconds = wait_ms / 1_000;
    LocalisedText::new(
        format!("等待 {seconds} 秒后离开队列 {queue}：{zh}"),
        format!("left queue {queue} after {seconds} s: {en}"),
    )
}

pub(super) fn describe_action(agent: &str, action: &str) -> LocalisedText {
    let (zh, en) = match action {
        "hangup" => ("挂机", "hung up"),
        "bridge" => ("桥接", "took the call"),
        "pickup" => ("代接", "picked up a colleague's call"),
        "holdCall" => ("保持", "held the call"),
        "retrieveCall" => ("取回", "resumed the call"),
        "mute" => ("静音", "muted"),
        "unmute" => ("取消静音", "unmuted"),
        "transfer" => ("转接", "transferred the call"),
        "consult" => ("咨询", "began a consultation"),
        "consultCancel" => ("取消咨询", "cancelled the consultation"),
        "consultComplete" => ("咨询后转接", "completed the transfer"),
        "conference" => ("三方通话", "began a conference"),
        "swap" => ("切换通话对象", "swapped between the customer and the consulted party"),
        "transferCancel" => ("取消转接", "cancelled the transfer"),
        "forceHangup" => ("被强制挂断", "was disconnected by a supervisor"),
        "sendDtmf" => ("发送按键", "sent keys"),
        "monitor" => ("监听", "listened in"),
        "whisper" => ("耳语", "whispered"),
        "barge" => ("强插", "barged in"),
        other => (other, other),
    };
    LocalisedText::new(format!("坐席 {agent}：{zh}"), format!("agent {agent}: {en}"))
}
