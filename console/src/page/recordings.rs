//! Recordings of calls.

use leptos::prelude::*;

use crate::api::operations::{get_recording_audio, list_recordings};
use crate::api::types::Recording;
use crate::lang::t;
use crate::part::{
    Column, Tone, badge, column, cursor, download, empty, filters, head, id, listen, listing, load,
    moment, nothing, text,
};
use crate::time;

pub fn page() -> AnyView {
    let found = load(|| {
        let request = list_recordings().with("limit", "50").with("cursor", &cursor());
        request.with_asked(&["conversationId"]).with_instants(&["since", "until"])
    });
    let fields = vec![
        moment("since", t("开始时间", "From")),
        moment("until", t("结束时间", "To")),
        text("conversationId", t("通话 ID", "Conversation ID")),
    ];
    let none = || {
        empty(
            t("暂无录音", "No recordings"),
            t(
                "在点击呼叫请求中设置 record 即可录音。",
                "Set record in a click-to-call request to record the call.",
            ),
            nothing(),
        )
    };
    view! {
        {head(t("录音", "Recordings"), t("通话录音，按时间倒序排列。", "Call recordings, newest first."), nothing())}
        {filters(fields)}
        {listing(found, |page| (page.recordings, page.next_cursor), columns, Some(|one| format!("/conversations/{}", one.conversation_id)), none)}
    }
    .into_any()
}

fn columns() -> Vec<Column<Recording>> {
    vec![
        column(t("开始时间", "Start time"), "num", |one: &Recording| {
            time::when(&one.created_at)
        }),
        column(t("时长", "Duration"), "num", |one| {
            time::length(one.duration_ms as f64 / 1_000.0).into_any()
        }),
        column(t("状态", "Status"), "", state),
        column(t("通话 ID", "Conversation ID"), "mono", |one| id(&one.conversation_id)),
        column("", "", |one| {
            if one.state != "ready" {
                return nothing();
            }
            let (heard, taken) = (one.recording_id.clone(), one.recording_id.clone());
            view! {
                <span class="stack">{listen(move || get_recording_audio(&heard))}
                {download(format!("{taken}.wav"), t("下载", "Download"), "audio/wav", move || get_recording_audio(&taken))}</span>
            }
            .into_any()
        }),
    ]
}

fn state(one: &Recording) -> AnyView {
    match one.state.as_str() {
        "writing" => badge(Tone::Busy, t("录音中", "Recording")),
        "ready" => badge(Tone::Good, t("已生成", "Ready")),
        "deleted" => badge(Tone::Plain, t("已删除", "Deleted")),
        _ => badge(Tone::Bad, t("失败", "Failed")),
    }
}
