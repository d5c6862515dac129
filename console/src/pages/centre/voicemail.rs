//! The voicemail inbox.

use leptos::prelude::*;
use serde_json::json;

use crate::api::Request;
use crate::api::operations::{delete_voicemail, get_recording_audio, list_voicemails};
use crate::api::types::{Voicemail, VoicemailPage};
use crate::components::{
    Column, Load, Mutation, Tone, badge, button, choice, column, column_with, confirm, cursor,
    download, empty_state, filters, listen_then, listing, load, nothing, page_header,
};
use crate::lang::t;
use crate::{session, time};

/// A voicemail and whether it was heard. Reloading the list instead would stop the player.
type Row = (Voicemail, RwSignal<bool>);

pub fn page() -> AnyView {
    let voicemails = load(|| {
        list_voicemails()
            .param("limit", "50")
            .param("cursor", &cursor())
            .router_params(&["unheard"])
    });
    let unheard = RwSignal::new(0);
    Effect::new(move |_| unheard.set(voicemails.get().map_or(0, |page| page.unheard)));
    let rows = |page: VoicemailPage| {
        let row = |voicemail: &Voicemail| {
            (voicemail.clone(), RwSignal::new(voicemail.heard_at.is_some()))
        };
        (page.voicemails.iter().map(row).collect(), page.next_cursor)
    };
    let empty_view = || {
        let advice = t(
            "在语音导航中添加“留言”步骤，客户即可留言。",
            "Add a voicemail step to a flow to take messages.",
        );
        empty_state(t("没有留言", "No voicemail"), advice, nothing())
    };
    let states = [("", t("全部", "All")), ("true", t("未听", "Unheard"))];
    view! {
        {page_header(t("语音留言", "Voicemail"), t("客户留言，按时间倒序排列。", "Messages from callers, newest first."), button("again", t("刷新", "Refresh"), move |_| voicemails.reload()))}
        <div class="spaced">
            {filters(vec![choice("unheard", t("状态", "Status"), &states)])}
            <span class="soft num">{unheard}{t(" 条未听", " unheard")}</span>
        </div>
        {listing(voicemails, rows, move || columns(voicemails, unheard), None, empty_view)}
    }
    .into_any()
}

fn columns(voicemails: Load<VoicemailPage>, unheard: RwSignal<i64>) -> Vec<Column<Row>> {
    vec![
        column(t("状态", "Status"), "", |&(_, heard): &Row| {
            let state = move || {
                if heard.get() {
                    badge(Tone::Neutral, t("已听", "Heard"))
                } else {
                    badge(Tone::Busy, t("未听", "Unheard"))
                }
            };
            state.into_any()
        }),
        column(t("主叫", "Caller"), "num", |(voicemail, _)| {
            let caller = if voicemail.caller.is_empty() {
                t("未知号码", "Withheld")
            } else {
                &voicemail.caller
            };
            view! { <a href=crate::router::href(&format!("/conversations/{}", voicemail.conversation_id))>{caller.to_owned()}</a> }.into_any()
        }),
        column(t("被叫", "Callee"), "num", |(voicemail, _)| voicemail.called.clone().into_any()),
        column(t("语音导航", "Flow"), "", |(voicemail, _)| voicemail.flow.clone().into_any()),
        column(t("时间", "Received"), "num", |(voicemail, _)| {
            time::timestamp(&voicemail.created_at)
        }),
        column(t("时长", "Duration"), "num", |(voicemail, _)| {
            time::format_duration(voicemail.duration_ms as f64 / 1_000.0).into_any()
        }),
        column_with("", "", move |row| actions(row, voicemails, unheard)),
    ]
}

fn actions(row: &Row, voicemails: Load<VoicemailPage>, unheard: RwSignal<i64>) -> AnyView {
    let (id, heard, mutation) =
        (StoredValue::new(row.0.recording_id.clone()), row.1, Mutation::new());
    let mark = move |is_heard: bool| {
        if heard.get_untracked() == is_heard {
            return;
        }
        let address = format!("/api/v1/voicemails/{}", id.get_value());
        let request = Request::<Voicemail>::to("PUT", &address).json(&json!({ "heard": is_heard }));
        mutation.run(request.send(), move |_| {
            heard.set(is_heard);
            unheard.update(|count| *count += if is_heard { -1 } else { 1 });
        });
    };
    let audio = move || get_recording_audio(&id.get_value());
    let delete = session::has_scope("settings:write").then(|| {
        let message =
            t("留言及其录音将永久删除。", "This permanently deletes the message and its audio.");
        confirm(t("删除", "Delete"), message, move |mutation, open| {
            mutation.run(delete_voicemail(&id.get_value()).send(), move |()| {
                open.set(false);
                voicemails.reload();
            });
        })
    });
    view! {
        <span class="stack">
            {listen_then(t("播放", "Play"), audio, move || mark(true))}
            <button type="button" on:click=move |_| mark(!heard.get_untracked())>
                {move || if heard.get() { t("标为未听", "Mark unheard") } else { t("标为已听", "Mark heard") }}
            </button>
            {download(format!("{}.wav", id.get_value()), t("下载", "Download"), "audio/wav", audio)}
            {delete}{mutation.error_view()}
        </span>
    }
    .into_any()
}
