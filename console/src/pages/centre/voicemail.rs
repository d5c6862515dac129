//! The voicemail inbox.

use leptos::prelude::*;

use crate::api::operations::{
    delete_voicemail, get_recording_audio, list_voicemails, update_voicemail,
};
use crate::api::types::{Voicemail, VoicemailPage, VoicemailUpdate};
use crate::components::{
    ActionButton, ButtonLink, Column, Confirm, Download, EmptyState, Filters, Listing, Load,
    Mutation, PageHeader, Tone, badge, choice, column, column_with, cursor, listen_then, load,
};
use crate::lang::t;
use crate::names::{self, Kind};
use crate::pages::reports::caller_link;
use crate::{session, time};

/// A voicemail and whether it was heard. Reloading the list instead would stop the player.
type Row = (Voicemail, RwSignal<bool>);

#[component]
pub fn VoicemailPage() -> impl IntoView {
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
    let advice = t(
        "在语音导航中添加“留言”步骤，客户即可留言。",
        "Add a voicemail step to a flow to take messages.",
    );
    let states = [("", t("全部", "All")), ("true", t("未听", "Unheard"))];
    view! {
        <PageHeader title=t("语音留言", "Voicemail") subtitle=t("客户留言，按时间倒序排列。", "Messages from callers, newest first.")>
            <span class="soft num header-count">{unheard}{t(" 条未听", " unheard")}</span>
            <ButtonLink to="/missed-calls?outcome=voicemail" icon="missed" label=t("待回呼的留言", "Calls to return")/>
            <ActionButton icon="again" label=t("刷新", "Refresh") on_click=move |_| voicemails.reload()/>
        </PageHeader>
        <Filters fields=vec![choice("unheard", t("状态", "Status"), &states)]/>
        <Listing data=voicemails rows columns=move || columns(voicemails, unheard)>
            <EmptyState title=t("没有留言", "No voicemail") advice/>
        </Listing>
    }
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
        column(t("客户号码", "Customer"), "num", |(voicemail, _)| {
            caller_link(&voicemail.caller, &voicemail.conversation_id)
        }),
        column(t("热线", "Hotline"), "num", |(voicemail, _)| voicemail.called.clone().into_any()),
        column(t("语音导航", "IVR flow"), "", |(voicemail, _)| {
            names::view(Kind::Flow, &voicemail.flow)
        }),
        column(t("时间", "Received"), "num", |(voicemail, _)| {
            time::timestamp(&voicemail.created_at)
        }),
        column(t("时长", "Duration"), "num", |(voicemail, _)| {
            time::format_duration(voicemail.duration_ms as f64 / 1_000.0).into_any()
        }),
        column_with("", "", move |row: &Row| {
            view! { <Actions row=row.clone() voicemails unheard/> }.into_any()
        }),
    ]
}

#[component]
fn Actions(row: Row, voicemails: Load<VoicemailPage>, unheard: RwSignal<i64>) -> impl IntoView {
    let (id, heard, mutation) =
        (StoredValue::new(row.0.recording_id.clone()), row.1, Mutation::new());
    let mark = move |is_heard: bool| {
        if heard.get_untracked() == is_heard {
            return;
        }
        let request = update_voicemail(&id.get_value(), &VoicemailUpdate { heard: is_heard });
        mutation.run(request.send(), move |_| {
            heard.set(is_heard);
            unheard.update(|count| *count += if is_heard { -1 } else { 1 });
        });
    };
    let audio = move || get_recording_audio(&id.get_value());
    let delete = session::has_scope("settings:write").then(|| {
        let message =
            t("留言及其录音将永久删除。", "This permanently deletes the message and its audio.");
        let on_confirm = move |mutation: Mutation, open: RwSignal<bool>| {
            mutation.run(delete_voicemail(&id.get_value()).send(), move |()| {
                open.set(false);
                voicemails.reload();
            });
        };
        view! { <Confirm label=t("删除", "Delete") message on_confirm/> }
    });
    let received =
        time::format_datetime(time::parse_ms(&row.0.created_at)).replace(':', "").replace(' ', "_");
    let file_name = format!("{}_{}_{received}.wav", t("留言", "voicemail"), row.0.caller);
    view! {
        <span class="stack">
            {listen_then(t("播放", "Play"), audio, move || mark(true))}
            <button type="button" on:click=move |_| mark(!heard.get_untracked())>
                {move || if heard.get() { t("标为未听", "Mark unheard") } else { t("标为已听", "Mark heard") }}
            </button>
            <Download label=t("下载", "Download") request=audio file_name/>
            {delete}{mutation.error_view()}
        </span>
    }
}
