//! Recordings of calls.

use leptos::prelude::*;

use super::calls::{customer, number_field};
use super::conversation::{Playback, PlayerDialog, recording_file_name, recording_state};
use crate::api::operations::{get_recording_audio, list_recordings};
use crate::api::types::{CallSummary, Recording, RecordingPage};
use crate::components::{
    Column, Download, EmptyState, Filters, Listing, PageHeader, choice_of, column, column_with,
    cursor, datetime, load, text,
};
use crate::lang::t;
use crate::names::Kind;
use crate::{labels, router, time};

#[component]
pub fn RecordingsPage() -> impl IntoView {
    let recordings = load(|| {
        let request = list_recordings().param("limit", "50").param("cursor", &cursor());
        let request = request.param("summary", "true").router_time_params(&["since", "until"]);
        request.router_params(&["number", "agent", "conversationId"])
    });
    let playback = Playback::new();
    let fields = vec![
        number_field("number"),
        choice_of("agent", t("坐席", "Agent"), Kind::Agent),
        datetime("since", t("开始时间", "Started after")),
        datetime("until", t("结束时间", "Started before")),
    ];
    let more = vec![text("conversationId", t("通话 ID", "Conversation ID"))];
    view! {
        <PageHeader title=t("录音", "Recordings") subtitle=t("通话录音和留言，按时间倒序排列。", "Recorded calls and voicemail, newest first.")/>
        <Filters fields more/>
        <div class="call-list">
            <Listing
                data=recordings
                rows=|page: RecordingPage| (page.recordings, page.next_cursor)
                columns=move || columns(playback)
                open=|recording: &Recording| format!("/conversations/{}", recording.conversation_id)
            >
                {empty_view()}
            </Listing>
        </div>
        <PlayerDialog playback/>
    }
}

fn empty_view() -> AnyView {
    let (title, advice) = if router::query().is_empty() {
        let advice = t(
            "队列通话默认录音。点击呼叫需在请求中开启录音。",
            "Queue calls are recorded by default, and click-to-call on request.",
        );
        (t("暂无录音", "No recordings"), advice)
    } else {
        let advice = t("请调整或清除筛选条件。", "Change or clear the filters.");
        (t("没有符合条件的录音", "No matching recordings"), advice)
    };
    view! { <EmptyState title advice/> }.into_any()
}

fn columns(playback: Playback) -> Vec<Column<Recording>> {
    let call = |title, class, cell: fn(&CallSummary) -> String| {
        column_with(title, class, move |recording: &Recording| {
            recording.summary.as_ref().map(cell).filter(|text| !text.is_empty()).into_any()
        })
    };
    vec![
        column(t("开始时间", "Start time"), "num", |recording: &Recording| {
            time::timestamp(&recording.created_at)
        }),
        call(t("类型", "Type"), "", |call| {
            // Until a person answers, only a voicemail is recorded.
            let is_voicemail = call.call_type == "inbound" && call.agents.is_empty();
            if is_voicemail { t("留言", "Voicemail") } else { labels::call_type(&call.call_type) }
                .to_owned()
        }),
        call(t("客户号码", "Customer"), "num customer", customer),
        call(t("队列", "Queue"), "names", |call| call.queues.clone()),
        call(t("坐席", "Agent"), "names", |call| call.agents.clone()),
        column(t("时长", "Duration"), "num", |recording| {
            time::format_duration(recording.duration_ms as f64 / 1_000.0).into_any()
        }),
        column_with(t("录音", "Recording"), "outcome", move |recording: &Recording| {
            if recording.state != "ready" {
                return recording_state(&recording.state);
            }
            let (id, file_name) = (recording.recording_id.clone(), recording_file_name(recording));
            let play = playback.button(&recording.conversation_id, Some(&id));
            view! {
                <span class="stack">{play}<Download file_name label=t("下载", "Download") request=move || get_recording_audio(&id)/></span>
            }
            .into_any()
        }),
    ]
}
