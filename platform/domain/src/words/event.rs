use super::{Words, rule, termination};
use crate::conversation::{ByeType, EndedBy, HangUpWhy, Segment};
use crate::event::{EventBody, KeyIgnored, KeyMeaning};
use crate::{Fault, call_cause::CallCause};

/// One event as a short sentence.
pub fn title(body: &EventBody) -> Words {
    match body {
        EventBody::Accepted { to } => {
            Words::new(format!("已受理，呼叫 {to}"), format!("accepted: call to {to}"))
        }
        EventBody::GateDecided { rule: name, allowed: true, from, trunks, route } => {
            let (zh, en) = match route {
                Some(prefix) => (format!("，路由 {prefix}"), format!(", route {prefix}")),
                None => Default::default(),
            };
            let from = from.as_ref().map_or("?", |number| number.national());
            let trunks = trunks.join(", ");
            Words::new(
                format!("放行（{}），显示号码 {from}，线路 {trunks}{zh}", rule(name).zh),
                format!("allowed ({}), from {from}, trunks {trunks}{en}", rule(name).en),
            )
        }
        EventBody::GateDecided { rule: name, allowed: false, .. } => {
            let why = rule(name);
            Words::new(format!("未放行：{}", why.zh), format!("blocked: {}", why.en))
        }
        EventBody::Queued { limit } => {
            let limit = rule(limit);
            Words::new(
                format!("排队等待空闲线路（{}）", limit.zh),
                format!("waiting for a line ({})", limit.en),
            )
        }
        EventBody::Dialling { attempt, .. } => {
            let n = u32::from(*attempt) + 1;
            Words::new(format!("拨号（第 {n} 条线路）"), format!("dialling (trunk {n})"))
        }
        EventBody::Received { to } => {
            Words::new(format!("来电，被叫 {to}"), format!("inbound call to {to}"))
        }
        EventBody::FlowStep { flow, version, step } => Words::new(
            format!("流程 {flow}（版本 {version}）：步骤 {step}"),
            format!("flow {flow} (version {version}): step {step}"),
        ),
        EventBody::MenuKey { key, is_valid: true } => {
            Words::new(format!("按键 {key}"), format!("key {key}"))
        }
        EventBody::MenuKey { key, is_valid: false } => {
            Words::new(format!("无效按键 {key}"), format!("invalid key {key}"))
        }
        EventBody::AskFailed { why } => Words::new(
            format!("业务系统请求失败：{}", Words::of_message(why).zh),
            format!("back-end request failed: {why}"),
        ),
        EventBody::StreamStarted { listen_only: true, .. } => {
            Words::new("媒体流已连接（仅监听）", "media stream connected (listen-only)")
        }
        EventBody::StreamStarted { listen_only: false, .. } => {
            Words::new("媒体流已连接（双向）", "media stream connected (two-way)")
        }
        EventBody::StreamMessageSkipped { why, .. } => Words::new(
            format!("已忽略媒体流的无效消息：{}", Words::of_message(why).zh),
            format!("skipped an invalid stream message: {why}"),
        ),
        EventBody::StreamEnded { failure: None, .. } => {
            Words::new("媒体流已结束", "media stream ended")
        }
        EventBody::StreamEnded { failure: Some(why), .. } => Words::new(
            format!("媒体流失败：{}", Words::of_message(why).zh),
            format!("media stream failed: {why}"),
        ),
        EventBody::QueueEntered { queue, priority } => Words::new(
            format!("进入队列 {queue}，优先级 {priority}"),
            format!("entered queue {queue} with priority {priority}"),
        ),
        EventBody::Routed(decision) => super::centre::decision(decision),
        EventBody::QueueLeft { queue, exit, wait_ms } => {
            super::centre::exit(queue, *exit, *wait_ms)
        }
        EventBody::AgentAction { agent, action } => super::centre::action(agent, action),
        EventBody::RoutingStopped => {
            Words::new("跳转或呼叫次数超过上限", "too many routing hops or legs")
        }
        EventBody::Trying => Words::new("线路已响应（100 Trying）", "100 Trying"),
        EventBody::Ringing { code, early_media } => {
            let (zh, en) =
                if *early_media { ("，有早期媒体", ", with early media") } else { ("", "") };
            Words::new(format!("振铃（{code}）{zh}"), format!("ringing ({code}){en}"))
        }
        EventBody::Answered => Words::new("已接听", "answered"),
        EventBody::AnswerCrossedCancel => Words::new(
            "接听与取消交叉，不计为接听",
            "answered during cancellation, counted as unanswered",
        ),
        EventBody::PlayStarted { play, what, replay } => {
            let (zh, en) = match (what, replay) {
                (Segment::FinishVoice, _) => ("确认语音", "confirmation prompt"),
                (_, true) => ("播报内容（重听）", "message (replay requested)"),
                (_, false) => ("播报内容", "message"),
            };
            Words::new(format!("第 {play} 次放音：{zh}"), format!("playback {play}: {en}"))
        }
        EventBody::KeyPressed { key, meaning } => {
            let (zh, en) = match meaning {
                KeyMeaning::Finish => ("确认", "confirmed"),
                KeyMeaning::Repeat => ("重听", "replay"),
            };
            Words::new(format!("按键 {key}：{zh}"), format!("key {key}: {en}"))
        }
        EventBody::KeyIgnored { key, why } => {
            let (zh, en) = match why {
                KeyIgnored::OutsideWindow => ("当前不收号", "not collecting keys"),
                KeyIgnored::NoMatch => ("不是预期的按键", "not an expected key"),
                KeyIgnored::NoMorePlays => ("播放次数已满", "play limit reached"),
            };
            Words::new(format!("按键 {key} 忽略：{zh}"), format!("key {key} ignored: {en}"))
        }
        EventBody::PlayFinished { play, completed: true } => {
            Words::new(format!("第 {play} 次放音结束"), format!("playback {play} completed"))
        }
        EventBody::PlayFinished { play, completed: false } => {
            Words::new(format!("第 {play} 次放音中断"), format!("playback {play} interrupted"))
        }
        EventBody::TrunkFailed { termination: ended, .. } => {
            let why = termination(ended);
            Words::new(format!("线路失败，{}", why.zh), format!("trunk failed: {}", why.en))
        }
        EventBody::HangingUp { why } => {
            let (zh, en) = hang_up(*why);
            Words::new(format!("我方挂机：{zh}"), format!("hanging up: {en}"))
        }
        EventBody::Ended { termination: ended } => {
            let why = termination(ended);
            Words::new(format!("通话结束，{}", why.zh), format!("call ended: {}", why.en))
        }
        EventBody::ThirdPartyAdded => Words::new("邀请第三方", "calling a third party"),
        EventBody::VoiceStarted { what } => {
            let (zh, en) = voice(*what);
            Words::new(format!("播放{zh}"), format!("playing {en}"))
        }
        EventBody::VoiceMissing { what, .. } => {
            let (zh, en) = voice(*what);
            Words::new(format!("{zh}无法播放"), format!("{en} cannot be played"))
        }
        EventBody::EarlyAudio { .. } => Words::new("透传对端早期媒体", "relaying early media"),
        EventBody::Connected { parties } => {
            let count = parties.len();
            Words::new(format!("{count} 方通话"), format!("{count} parties connected"))
        }
        EventBody::Parted => Words::new("暂停桥接", "bridge suspended"),
        EventBody::MediaLost { silent_ms } => {
            Words::new(format!("{silent_ms} 毫秒无媒体流"), format!("no media for {silent_ms} ms"))
        }
        EventBody::NoMedia => Words::new(
            "接通后未收到任何媒体流，通话可能无声",
            "no media arrived after the answer; the call may have been silent",
        ),
        EventBody::RecordingStarted { .. } => Words::new("开始录音", "recording started"),
        EventBody::NotRecorded { why } => {
            let zh = Words::of_message(why).zh;
            Words::new(format!("未录音：{zh}"), format!("not recorded: {why}"))
        }
        EventBody::RecordingEnded { duration_ms, .. } => Words::new(
            format!("录音结束，{duration_ms} 毫秒"),
            format!("recorded {duration_ms} ms"),
        ),
        EventBody::TalkFinished { bye_type, by } => talk_finished(*bye_type, *by),
        EventBody::Finished { result: 0, input_key, .. } => match input_key {
            Some(key) => Words::new(
                format!("完成：已接听，按键 {key} 确认"),
                format!("finished: answered, confirmed with {key}"),
            ),
            None => Words::new("完成：已接听", "finished: answered"),
        },
        EventBody::Finished { cause, fault, .. } => not_answered(*cause, *fault),
    }
}

/// One character for what kind of thing happened, for a terminal.
pub const fn sign(body: &EventBody) -> char {
    match body {
        EventBody::Accepted { .. }
        | EventBody::GateDecided { allowed: true, .. }
        | EventBody::Queued { .. }
        | EventBody::Trying
        | EventBody::AnswerCrossedCancel
        | EventBody::Ended { .. }
        | EventBody::ThirdPartyAdded => '·',
        EventBody::GateDecided { allowed: false, .. }
        | EventBody::TrunkFailed { .. }
        | EventBody::VoiceMissing { .. }
        | EventBody::StreamMessageSkipped { .. }
        | EventBody::MediaLost { .. }
        | EventBody::NoMedia
        | EventBody::NotRecorded { .. } => '✗',
        EventBody::Dialling { .. } => '→',
        EventBody::Ringing { .. } => '☎',
        EventBody::Answered => '✓',
        EventBody::Received { .. } => '☎',
        EventBody::MenuKey { .. } | EventBody::AgentAction { .. } => '⌨',
        EventBody::FlowStep { .. }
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
        EventBody::Connected { .. } | EventBody::Parted => '⇄',
        EventBody::RecordingStarted { .. } | EventBody::RecordingEnded { .. } => '●',
        EventBody::TalkFinished { .. } | EventBody::Finished { .. } => '■',
    }
}

const fn hang_up(why: HangUpWhy) -> (&'static str, &'static str) {
    match why {
        HangUpWhy::Normal => ("播放完毕", "playback completed"),
        HangUpWhy::RingTimeout => ("振铃超时", "ring timeout"),
        HangUpWhy::NoReply => ("线路无响应", "no response from the trunk"),
        HangUpWhy::MaxDuration => ("达到最大时长", "maximum duration reached"),
        HangUpWhy::Requested => ("按请求挂机", "requested"),
        HangUpWhy::OtherPartyLeft => ("另一方已挂机", "the other party left"),
        HangUpWhy::AnsweredElsewhere => ("其他坐席已接听", "another agent answered"),
        HangUpWhy::MediaLost => ("无媒体流", "media timeout"),
        HangUpWhy::PlatformFault => ("平台原因", "platform error"),
    }
}

/// What the parties of a conversation are played.
const fn voice(what: Segment) -> (&'static str, &'static str) {
    match what {
        Segment::Contents => ("播报内容", "message"),
        Segment::FinishVoice => ("确认语音", "confirmation prompt"),
        Segment::Greeting => ("欢迎语", "greeting"),
        Segment::RingbackTone => ("回铃音", "ringback tone"),
        Segment::RingbackVoice => ("定制回铃音", "custom ringback"),
        Segment::BusyTone => ("忙音", "busy tone"),
        Segment::FailVoice => ("呼叫失败音", "call failure prompt"),
        Segment::CallerVoice => ("主叫提示音", "caller prompt"),
        Segment::CalleeVoice => ("被叫提示音", "callee prompt"),
        Segment::Prompt => ("提示音", "prompt"),
        Segment::QueueMusic => ("排队音乐", "queue music"),
        Segment::Beep => ("提示声", "beep"),
        Segment::AgentsBusy => ("坐席全忙提示", "agents busy message"),
        Segment::Closed => ("非工作时间提示", "after-hours message"),
        Segment::CallBackPromised => ("回呼确认提示", "call-back confirmation"),
        Segment::HoldMusic => ("等待音乐", "hold music"),
        Segment::LastMinute => ("最后一分钟提示音", "one-minute warning"),
    }
}

fn talk_finished(bye_type: ByeType, by: EndedBy) -> Words {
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
    Words::new(format!("完成：{zh}（由{by_zh}结束）"), format!("finished: {en} (ended by {by_en})"))
}

fn not_answered(cause: CallCause, fault: Fault) -> Words {
    let (zh, en) = match cause {
        CallCause::NoAnswer => ("无人接听", "no answer"),
        CallCause::TimeOut => ("振铃超时", "ring timeout"),
        CallCause::Failed | CallCause::Completed => ("未接通", "not connected"),
    };
    let (fault_zh, fault_en) = match fault {
        Fault::Nobody => return Words::new(format!("完成：{zh}"), format!("finished: {en}")),
        Fault::Caller => ("主叫", "the caller"),
        Fault::Callee => ("被叫", "the callee"),
        Fault::Trunk => ("线路", "the carrier"),
        Fault::Platform => ("平台", "the platform"),
        Fault::TenantConfiguration => ("账号配置", "the account's configuration"),
        Fault::Client => ("请求方", "the request"),
    };
    Words::new(
        format!("完成：{zh}（原因在{fault_zh}）"),
        format!("finished: {en} (caused by {fault_en})"),
    )
}
