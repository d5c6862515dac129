//! Recordings of calls.

use leptos::prelude::*;

use crate::api::operations::{get_recording_audio, list_recordings};
use crate::api::types::Recording;
use crate::components::{
    Column, Tone, badge, column, cursor, datetime, download, empty_state, filters, id_chip, listen,
    listing, load, nothing, page_header, text,
};
use crate::lang::t;
use crate::time;

pub fn page() -> AnyView {
    let recordings = load(|| {
        let request = list_recordings().param("limit", "50").param("cursor", &cursor());
        request.router_params(&["conversationId"]).router_time_params(&["since", "until"])
    });
    let fields = vec![
        datetime("since", t("开始时间", "From")),
        datetime("until", t("结束时间", "To")),
        text("conversationId", t("通话 ID", "Conversation ID")),
    ];
    let empty_view = || {
        empty_state(
            t("暂无录音", "No recordings"),
            t(
                "在点击呼叫请求中设置 record 即可录音。",
                "Set record in a click-to-call request to record the call.",
            ),
            nothing(),
        )
    };
    view! {
        {page_header(t("录音", "Recordings"), t("通话录音，按时间倒序排列。", "Call recordings, newest first."), nothing())}
        {filters(fields)}
        {listing(recordings, |page| (page.recordings, page.next_cursor), columns, Some(|recording| format!("/conversations/{}", recording.conversation_id)), empty_view)}
    }
    .into_any()
}

fn columns() -> Vec<Column<Recording>> {
    vec![
        column(t("开始时间", "Start time"), "num", |recording: &Recording| {
            time::timestamp(&recording.created_at)
        }),
        column(t("时长", "Duration"), "num", |recording| {
            time::format_duration(recording.duration_ms as f64 / 1_000.0).into_any()
        }),
        column(t("状态", "Status"), "", state),
        column(t("通话 ID", "Conversation ID"), "mono", |recording| {
            id_chip(&recording.conversation_id)
        }),
        column("", "", |recording| {
            if recording.state != "ready" {
                return nothing();
            }
            let (play_id, download_id) =
                (recording.recording_id.clone(), recording.recording_id.clone());
            view! {
                <span class="stack">{listen(move || get_recording_audio(&play_id))}
                {download(format!("{download_id}.wav"), t("下载", "Download"), "audio/wav", move || get_recording_audio(&download_id))}</span>
            }
            .into_any()
        }),
    ]
}

fn state(recording: &Recording) -> AnyView {
    match recording.state.as_str() {
        "writing" => badge(Tone::Busy, t("录音中", "Recording")),
        "ready" => badge(Tone::Good, t("已生成", "Ready")),
        "deleted" => badge(Tone::Neutral, t("已删除", "Deleted")),
        _ => badge(Tone::Bad, t("失败", "Failed")),
    }
}
