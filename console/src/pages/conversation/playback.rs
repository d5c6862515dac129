//! Plays a call's recordings from a list, without leaving it.

use leptos::prelude::*;

use super::player::Player;
use crate::api::operations::list_recordings;
use crate::components::{ButtonLink, Dialog, description_list, icon, load};
use crate::lang::t;
use crate::pages::calls::customer;
use crate::time;

/// The state that a list's play buttons share with its [`PlayerDialog`].
#[derive(Clone, Copy)]
pub struct Playback {
    open: RwSignal<bool>,
    /// The conversation, and the recording to start with if not its first.
    selected: StoredValue<(String, Option<String>)>,
}

impl Playback {
    pub fn new() -> Self {
        Self { open: RwSignal::new(false), selected: StoredValue::new(Default::default()) }
    }

    pub fn button(self, conversation: &str, recording: Option<&str>) -> AnyView {
        let selected = (conversation.to_owned(), recording.map(str::to_owned));
        let play = move |_| {
            self.selected.set_value(selected.clone());
            self.open.set(true);
        };
        view! { <button type="button" on:click=play>{icon("try")}{t("播放", "Play")}</button> }
            .into_any()
    }
}

#[component]
pub fn PlayerDialog(playback: Playback) -> impl IntoView {
    view! {
        <Dialog open=playback.open title=t("播放录音", "Play recording") wide=true>
            <CallRecordings playback/>
        </Dialog>
    }
}

#[component]
fn CallRecordings(playback: Playback) -> impl IntoView {
    let (conversation, selected) = playback.selected.get_value();
    let to = format!("/conversations/{conversation}");
    let page = load(move || {
        list_recordings().param("conversationId", &conversation).param("summary", "true")
    });
    let players = page.show(move |page| {
        let call = page.recordings.first().and_then(|recording| recording.summary.clone());
        let facts = call.map(|call| {
            let facts = [
                (t("客户号码", "Customer"), customer(&call)),
                (t("开始时间", "Start time"), time::format_stamp(&call.start_time)),
                (t("队列", "Queue"), call.queues),
                (t("坐席", "Agent"), call.agents),
            ];
            let facts = facts.into_iter().filter(|(_, text)| !text.is_empty());
            description_list(facts.map(|(name, text)| (name, text.into_any())).collect())
        });
        let players = page.recordings.into_iter().rev().enumerate().map(|(index, recording)| {
            let autoplay = selected.as_ref().map_or(index == 0, |id| *id == recording.recording_id);
            view! { <Player recording autoplay/> }.into_any()
        });
        view! { <div class="playback">{facts}{players.collect_view()}</div> }.into_any()
    });
    view! { {players}<footer><ButtonLink to label=t("通话详情", "Call details")/></footer> }
}
