use super::{LocalisedText, describe_rule, describe_termination};
use crate::centre::Routing;
use crate::conversation::{ByeType, EndedBy, HangUpReason, PromptKind};
use crate::event::{EventBody, KeyIgnored, KeyMeaning};
use crate::records::call_cause::CallCause;
use crate::records::inbound_outcome::InboundOutcome;
use crate::{Fault, Lang};

/// Describes an event in a short sentence, with the display names in `names`.
pub fn event_title(body: &EventBody, names: &Routing) -> LocalisedText {
    match body {
        EventBody::Accepted { to } => {
            LocalisedText::new(format!("已受理，呼叫 {to}"), format!("accepted: call to {to}"))
        }
        EventBody::PolicyDecided { rule: name, allowed: true, from, trunks, route } => {
            let (zh, en) = match route {
                Some(prefix) => (format!("，路由 {prefix}"), format!(", route {prefix}")),
                None => Default::default(),
            };
            let from = from.as_ref().map_or("?", |number| number.national());
            let trunks = trunks.join(", ");
            LocalisedText::new(
                format!("放行（{}），显示号码 {from}，线路 {trunks}{zh}", describe_rule(name).zh),
                format!("allowed ({}), from {from}, trunks {trunks}{en}", describe_rule(name).en),
            )
        }
        EventBody::PolicyDecided { rule: name, allowed: false, .. } => {
            let reason = describe_rule(name);
            LocalisedText::new(format!("未放行：{}", reason.zh), format!("blocked: {}", reason.en))
        }
        EventBody::Queued { limit } => {
            let limit = describe_rule(limit);
            LocalisedText::new(
                format!("排队等待空闲线路（{}）", limit.zh),
                format!("waiting for a line ({})", limit.en),
            )
        }
        EventBody::Dialling { attempt, .. } => {
            let n = u32::from(*attempt) + 1;
            LocalisedText::new(format!("拨号（第 {n} 条线路）"), format!("dialling (trunk {n})"))
        }
        EventBody::Received { to } => {
            LocalisedText::new(format!("来电，被叫 {to}"), format!("inbound call to {to}"))
        }
        EventBody::FlowStep { flow, version, step, .. } => {
            let (flow, step) = (names.flow_label(flow), names.step_label(flow, step));
            LocalisedText::new(
                format!("语音导航 {flow}（版本 {version}）：{step}"),
                format!("flow {flow} (version {version}): step {step}"),
            )
        }
        EventBody::HoursChecked { schedule, state, day } => {
            super::centre::describe_hours(names.schedule_label(schedule), *state, day.as_deref())
        }
        EventBody::SurveyOffered => LocalisedText::new("邀请客户评价", "survey offered"),
        EventBody::Rated { score, label } => {
            let label = label.as_ref().map(|label| format!(" · {label}")).unwrap_or_default();
            LocalisedText::new(
                format!("客户评价 {score} 分{label}"),
                format!("rated {score} out of 5{label}"),
            )
        }
        EventBody::NoValidInput => {
            LocalisedText::new("超时或按错，不再重试", "no valid input after the last try")
        }
        EventBody::Transferring { agent: Some(agent) } => {
            let agent = names.agent_label(agent);
            LocalisedText::new(
                format!("转给坐席 {agent}"),
                format!("transferring to agent {agent}"),
            )
        }
        EventBody::Transferring { agent: None } => {
            LocalisedText::new("转到外线号码", "transferring to an outside number")
        }
        EventBody::VoicemailStarted => LocalisedText::new("开始留言", "voicemail started"),
        EventBody::Interrupted => {
            LocalisedText::new("节点故障，通话中断", "interrupted by a node failure")
        }
        EventBody::Rescued { silent_ms } => {
            let seconds = *silent_ms as f64 / 1_000.0;
            LocalisedText::new(
                format!("通话已恢复，中断 {seconds:.1} 秒"),
                format!("call rescued after {seconds:.1} s"),
            )
        }
        EventBody::NotRescued { why: reason } => {
            let (zh, en) = describe_not_rescued(reason);
            LocalisedText::new(format!("通话未恢复：{zh}"), format!("call not rescued: {en}"))
        }
        EventBody::HeldForDatabase { held_ms, is_served } => {
            let seconds = *held_ms as f64 / 1_000.0;
            let (zh, en) =
                if *is_served { ("转入正常流程", "continued") } else { ("结束", "ended") };
            LocalisedText::new(
                format!("数据库不可用，来电等待 {seconds:.1} 秒后{zh}"),
                format!("held for {seconds:.1} s during a database outage, then {en}"),
            )
        }
        EventBody::MenuKey { key, is_valid: true } => {
            LocalisedText::new(format!("按键 {key}"), format!("key {key}"))
        }
        EventBody::MenuKey { key, is_valid: false } => {
            LocalisedText::new(format!("无效按键 {key}"), format!("invalid key {key}"))
        }
        EventBody::AskFailed { why: reason } => LocalisedText::new(
            format!("业务系统请求失败：{}", LocalisedText::from_message(reason).zh),
            format!("back-end request failed: {reason}"),
        ),
        EventBody::StreamStarted { listen_only: true, .. } => {
            LocalisedText::new("媒体流已连接（仅监听）", "media stream connected (listen-only)")
        }
        EventBody::StreamStarted { listen_only: false, .. } => {
            LocalisedText::new("媒体流已连接（双向）", "media stream connected (two-way)")
        }
        EventBody::StreamMessageSkipped { why: reason, .. } => LocalisedText::new(
            format!("已忽略媒体流的无效消息：{}", LocalisedText::from_message(reason).zh),
            format!("skipped an invalid stream message: {reason}"),
        ),
        EventBody::StreamEnded { failure: None, .. } => {
            LocalisedText::new("媒体流已结束", "media stream ended")
        }
        EventBody::StreamEnded { failure: Some(reason), .. } => LocalisedText::new(
            format!("媒体流失败：{}", LocalisedText::from_message(reason).zh),
            format!("media stream failed: {reason}"),
        ),
        EventBody::QueueEntered { queue, priority } => LocalisedText::new(
            format!("进入队列 {}，优先级 {priority}", names.queue_label(queue)),
            format!("entered queue {} with priority {priority}", names.queue_label(queue)),
        ),
        EventBody::Routed(decision) => super::centre::describe_decision(decision, names),
        EventBody::QueueLeft { queue, exit, wait_ms } => {
            super::centre::describe_exit(names.queue_label(queue), *exit, *wait_ms)
        }
        EventBody::AgentAction { agent, action } => {
            super::centre::describe_action(&names.agent_label(agent), action)
        }
        EventBody::RoutingStopped => {
            LocalisedText::new("跳转或呼叫次数超过上限", "too many routing hops or legs")
        }
        EventBody::Trying => LocalisedText::new("线路已响应（100 Trying）", "100 Trying"),
        EventBody::Ringing { code, early_media } => {
            let (zh, en) =
                if *early_media { ("，有早期媒体", ", with early media") } else { ("", "") };
            LocalisedText::new(format!("振铃（{code}）{zh}"), format!("ringing ({code}){en}"))
        }
        EventBody::Answered => LocalisedText::new("已接听", "answered"),
        EventBody::AnswerCrossedCancel => LocalisedText::new(
            "接听与取消交叉，不计为接听",
            "answered during cancellation, counted as unanswered",
        ),
        EventBody::PlayStarted { play, what: kind, replay } => {
            let (zh, en) = match (kind, replay) {
                (PromptKind::FinishVoice, _) => ("确认语音", "confirmation prompt"),
                (_, true) => ("播报内容（重听）", "message (replay requested)"),
                (_, false) => ("播报内容", "message"),
            };
            LocalisedText::new(format!("第 {play} 次放音：{zh}"), format!("playback {play}: {en}"))
        }
        EventBody::KeyPressed { key, meaning } => {
            let (zh, en) = match meaning {
                KeyMeaning::Finish => ("确认", "confirmed"),
                KeyMeaning::Repeat => ("重听", "replay"),
            };
            LocalisedText::new(format!("按键 {key}：{zh}"), format!("key {key}: {en}"))
        }
        EventBody::KeyIgnored { key, why: reason } => {
            let (zh, en) = match reason {
                KeyIgnored::OutsideWindow => ("当前不收号", "not collecting keys"),
                KeyIgnored::NoMatch => ("不是预期的按键", "not an expected key"),
                KeyIgnored::NoMorePlays => ("播放次数已满", "play limit reached"),
            };
            LocalisedText::new(format!("按键 {key} 忽略：{zh}"), format!("key {key} ignored: {en}"))
        }
        EventBody::PlayFinished { play, completed: true } => LocalisedText::new(
            format!("第 {play} 次放音结束"),
            format!("playback {play} completed"),
        ),
        EventBody::PlayFinished { play, completed: false } => LocalisedText::new(
            format!("第 {play} 次放音中断"),
            format!("playback {play} interrupted"),
        ),
        EventBody::TrunkFailed { termination, .. } => {
            let reason = describe_termination(termination);
            LocalisedText::new(
                format!("线路失败，{}", reason.zh),
                format!("trunk failed: {}", reason.en),
            )
        }
        EventBody::HangingUp { why: reason } => {
            let (zh, en) = describe_hang_up(*reason);
            LocalisedText::new(format!("我方挂机：{zh}"), format!("hanging up: {en}"))
        }
        EventBody::Ended { termination } => {
            let reason = describe_termination(termination);
            LocalisedText::new(
                format!("通话结束，{}", reason.zh),
                format!("call ended: {}", reason.en),
            )
        }
        EventBody::ThirdPartyAdded => LocalisedText::new("邀请第三方", "calling a third party"),
        EventBody::VoiceStarted { what: kind } => {
            let (zh, en) = describe_prompt(*kind);
            LocalisedText::new(format!("播放{zh}"), format!("playing {en}"))
        }
        EventBody::VoiceMissing { what: kind, why: reason } => {
            let (zh, en) = describe_prompt(*kind);
            LocalisedText::new(
                format!("{zh}无法播放：{}", LocalisedText::from_message(reason).zh),
                format!("{en} cannot be played: {reason}"),
            )
        }
        EventBody::EarlyAudio { .. } => {
            LocalisedText::new("透传对端早期媒体", "relaying early media")
        }
        EventBody::Connected { parties } => {
            let count = parties.len();
            LocalisedText::new(format!("{count} 方通话"), format!("{count} parties connected"))
        }
        EventBody::Unbridged => LocalisedText::new("暂停桥接", "bridge suspended"),
        EventBody::MediaLost { silent_ms } => LocalisedText::new(
            format!("{silent_ms} 毫秒无媒体流"),
            format!("no media for {silent_ms} ms"),
        ),
        EventBody::NoMedia => LocalisedText::new(
            "接通后未收到任何媒体流，通话可能无声",
            "no media arrived after the answer; the call may have been silent",
        ),
        EventBody::RecordingStarted { .. } => LocalisedText::new("开始录音", "recording started"),
        EventBody::NotRecorded { why: reason } => {
            let zh = LocalisedText::from_message(reason).zh;
            LocalisedText::new(format!("未录音：{zh}"), format!("not recorded: {reason}"))
        }
        EventBody::RecordingEnded { duration_ms, .. } => LocalisedText::new(
            format!("录音结束，{duration_ms} 毫秒"),
            format!("recorded {duration_ms} ms"),
        ),
        EventBody::ConversationFinished { by, inbound_outcome: Some(outcome), .. } => {
            describe_inbound_end(*outcome, *by)
        }
        EventBody::ConversationFinished { bye_type, by, .. } => {
            describe_conversation_end(*bye_type, *by)
        }
        EventBody::Finished { result: 0, input_key, .. } => match input_key {
            Some(key) => LocalisedText::new(
                format!("完成：已接听，按键 {key} 确认"),
                format!("finished: answered, confirmed with {key}"),
            ),
            None => LocalisedText::new("完成：已接听", "finished: answered"),
        },
        EventBody::Finished { cause, fault, .. } => describe_unanswered(*cause, *fault),
    }
}

/// The character that marks an event's kind in a terminal.
pub const fn event_symbol(body: &EventBody) -> char {
    match body {
        EventBody::Accepted { .. }
        | EventBody::PolicyDecided { allowed: true, .. }
        | EventBody::Queued { .. }
        | EventBody::HeldForDatabase { is_served: true, .. }
        | EventBody::Trying
        | EventBody::AnswerCrossedCancel
        | EventBody::Ended { .. }
        | EventBody::ThirdPartyAdded => '·',
        EventBody::PolicyDecided { allowed: false, .. }
        | EventBody::TrunkFailed { .. }
        | EventBody::VoiceMissing { .. }
        | EventBody::StreamMessageSkipped { .. }
        | EventBody::MediaLost { .. }
        | EventBody::NoMedia
        | EventBody::Interrupted
        | EventBody::NotRescued { .. }
        | EventBody::HeldForDatabase { is_served: false, .. }
        | EventBody::NotRecorded { .. } => '✗',
        EventBody::Dialling { .. } => '→',
        EventBody::Ringing { .. } => '☎',
        EventBody::Answered | EventBody::Rescued { .. } => '✓',
        EventBody::Received { .. } => '☎',
        EventBody::MenuKey { .. } | EventBody::AgentAction { .. } => '⌨',
        EventBody::FlowStep { .. }
        | EventBody::HoursChecked { .. }
        | EventBody::NoValidInput
        | EventBody::SurveyOffered
        | EventBody::Rated { .. }
        | EventBody::Transferring { .. }
        | EventBody::VoicemailStarted
        | EventBody::QueueEntered { .. }
        | EventBody::QueueLeft { .. }
        | EventBody::Routed(_) => '·',
        EventBody::StreamStarted { .. } | EventBody::StreamEnded { failure: None, .. } => '⇄',
        EventBody::AskFailed { .. } | EventBody::StreamEnded { .. } | EventBody::RoutingStopped => {
            '✗'
        }
        EventBody::PlayStarted { .. }
        | EventBody::PlayFinished { .. }
        | EventBody::VoiceStarted { .. }
        | EventBody::EarlyAudio { .. } => '♪',
        EventBody::KeyPressed { .. } | EventBody::KeyIgnored { .. } => '⌨',
        EventBody::HangingUp { .. } => '←',
        EventBody::Connected { .. } | EventBody::Unbridged => '⇄',
        EventBody::RecordingStarted { .. } | EventBody::RecordingEnded { .. } => '●',
        EventBody::ConversationFinished { .. } | EventBody::Finished { .. } => '■',
    }
}

fn describe_not_rescued(reason: &str) -> (&str, &str) {
    match reason {
        "disabled" => ("线路未启用通话恢复", "rescue is turned off for the trunk"),
        "reinvite_failed" => {
            ("对方已挂机，或 re-INVITE 失败", "the party had hung up, or the re-INVITE failed")
        }
        "too_late" => ("中断时间过长", "the interruption lasted too long"),
        "not_resumable" => {
            ("通话所处的阶段无法恢复", "the call could not be resumed at that stage")
        }
        other => (other, other),
    }
}

const fn describe_hang_up(reason: HangUpReason) -> (&'static str, &'static str) {
    match reason {
        HangUpReason::Normal => ("播放完毕", "playback completed"),
        HangUpReason::RingTimeout => ("振铃超时", "ring timeout"),
        HangUpReason::NoReply => ("线路无响应", "no response from the trunk"),
        HangUpReason::MaxDuration => ("达到最大时长", "maximum duration reached"),
        HangUpReason::Requested => ("按请求挂机", "requested"),
        HangUpReason::OtherPartyLeft => ("另一方已挂机", "the other party left"),
        HangUpReason::AnsweredElsewhere => ("其他坐席已接听", "another agent answered"),
        HangUpReason::OutOfFunds => ("余额或消费限额不足", "out of funds"),
        HangUpReason::Blocked => ("来电已拦截", "caller blocked"),
        HangUpReason::Announcement => ("已识别运营商提示音", "carrier announcement recognised"),
        HangUpReason::MediaLost => ("无媒体流", "media timeout"),
        HangUpReason::PlatformFault => ("平台原因", "platform error"),
    }
}

const fn describe_prompt(kind: PromptKind) -> (&'static str, &'static str) {
    match kind {
        PromptKind::Contents => ("播报内容", "message"),
        PromptKind::FinishVoice => ("确认语音", "confirmation prompt"),
        PromptKind::Greeting => ("欢迎语", "greeting"),
        PromptKind::RingbackTone => ("回铃音", "ringback tone"),
        PromptKind::RingbackVoice => ("定制回铃音", "custom ringback"),
        PromptKind::BusyTone => ("忙音", "busy tone"),
        PromptKind::FailVoice => ("呼叫失败音", "call failure prompt"),
        PromptKind::CallerVoice => ("主叫提示音", "caller prompt"),
        PromptKind::CalleeVoice => ("被叫提示音", "callee prompt"),
        PromptKind::Prompt => ("提示音", "prompt"),
        PromptKind::QueueMusic => ("排队音乐", "queue music"),
        PromptKind::Beep => ("提示声", "beep"),
        PromptKind::AgentsBusy => ("坐席全忙提示", "agents busy message"),
        PromptKind::Closed => ("非工作时间提示", "after-hours message"),
        PromptKind::EndingSoon => ("通话即将结束提示", "warning that the call will end"),
        PromptKind::Apology => ("通话中断致歉语", "apology for the interruption"),
        PromptKind::CallBackPromised => ("回呼确认提示", "call-back confirmation"),
        PromptKind::PressToAccept => ("按键接听提示", "request for the confirm key"),
        PromptKind::PickedUp => ("代接提示", "pickup confirmation"),
        PromptKind::SignedIn
        | PromptKind::SignedOut
        | PromptKind::Paused
        | PromptKind::Ready
        | PromptKind::NothingToPickUp
        | PromptKind::NotPossible => ("功能码提示", "feature code result"),
        PromptKind::HoldMusic => ("等待音乐", "hold music"),
        PromptKind::LastMinute => ("最后一分钟提示音", "one-minute warning"),
    }
}

fn describe_inbound_end(outcome: InboundOutcome, by: EndedBy) -> LocalisedText {
    let (zh, en) = match by {
        EndedBy::Caller => ("客户挂机", "the customer hung up"),
        EndedBy::Callee | EndedBy::ThirdParty => ("坐席挂机", "the agent hung up"),
        EndedBy::Api => ("按请求挂机", "ended on request"),
        EndedBy::TimeLimit | EndedBy::Platform => ("系统挂机", "ended by the platform"),
    };
    LocalisedText::new(
        format!("完成：{}（{zh}）", outcome.label(Lang::Zh)),
        format!("finished: {} ({en})", outcome.label(Lang::En)),
    )
}

fn describe_conversation_end(bye_type: ByeType, by: EndedBy) -> LocalisedText {
    let (zh, en) = match bye_type {
        ByeType::CallerNotAnswered => ("主叫未接通", "the caller did not answer"),
        ByeType::CallerLeftEarly => {
            ("主叫在被叫接听前挂机", "the caller hung up before the callee answered")
        }
        ByeType::CalleeNotAnswered => ("被叫未接通", "the callee did not answer"),
        ByeType::CallerHungUp | ByeType::CalleeHungUp
            if !matches!(by, EndedBy::Caller | EndedBy::Callee) =>
        {
            ("已接通", "answered")
        }
        ByeType::CallerHungUp => ("主叫挂机", "the caller hung up"),
        ByeType::CalleeHungUp => ("被叫挂机", "the callee hung up"),
        ByeType::TimeLimit => ("达到最大时长", "maximum duration reached"),
    };
    let (by_zh, by_en) = match by {
        EndedBy::Caller => ("主叫", "the caller"),
        EndedBy::Callee => ("被叫", "the callee"),
        EndedBy::ThirdParty => ("第三方", "a third party"),
        EndedBy::Api => ("接口请求", "an API request"),
        EndedBy::TimeLimit => ("时长限制", "the time limit"),
        EndedBy::Platform => ("平台", "the platform"),
    };
    LocalisedText::new(
        format!("完成：{zh}（由{by_zh}结束）"),
        format!("finished: {en} (ended by {by_en})"),
    )
}

fn describe_unanswered(cause: CallCause, fault: Fault) -> LocalisedText {
    let (zh, en) = match cause {
        CallCause::NoAnswer => ("无人接听", "no answer"),
        CallCause::TimeOut => ("振铃超时", "ring timeout"),
        CallCause::Failed | CallCause::Completed => ("未接通", "not connected"),
    };
    let (fault_zh, fault_en) = match fault {
        Fault::None => {
            return LocalisedText::new(format!("完成：{zh}"), format!("finished: {en}"));
        }
        Fault::Caller => ("主叫", "the caller"),
        Fault::Callee => ("被叫", "the callee"),
        Fault::Trunk => ("线路", "the carrier"),
        Fault::Platform => ("平台", "the platform"),
        Fault::TenantConfiguration => ("账号配置", "the account's configuration"),
        Fault::Client => ("请求方", "the request"),
    };
    LocalisedText::new(
        format!("完成：{zh}（原因在{fault_zh}）"),
        format!("finished: {en} (caused by {fault_en})"),
    )
}
