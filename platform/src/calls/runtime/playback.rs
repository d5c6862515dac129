//! Turns the state machine's prompt kinds into audio for the engine.

use std::sync::Arc;
use std::time::Instant;

use futures_util::FutureExt as _;
use futures_util::future::BoxFuture;
use yunling_app::config::snapshot::Application;
use yunling_app::media::call_prompts;
use yunling_app::media::render::{PlaybackItem, RenderedNotice, render_prompt};
use yunling_app::media::review::ContentGate;
use yunling_app::media::speech::label::Label;
use yunling_app::requests::click_to_call_spec::PromptNames;
use yunling_domain::Micros;
use yunling_domain::centre::PhoneType;
use yunling_domain::contents::Content;
use yunling_domain::conversation::{Input, LegInput, Party, PlayEnd, PromptKind};
use yunling_domain::event::EventBody;
use yunling_switch_contract::{Command, Play, PlayId, PlayItem, PlayMode, Prompt};

use super::leg::LegStage;
use super::pending_prompts::LoadedPrompt;
use super::task::Task;

/// Announcement play IDs start here, so that they do not collide with the state machine's.
const FIRST_ANNOUNCEMENT_ID: u32 = 1 << 31;

/// The source of a conversation's audio.
pub(super) enum Prompts {
    /// Rendered before dialling.
    Rendered(RenderedNotice),
    /// Loaded from the application's library when played.
    Named { application: Arc<Application>, names: PromptNames, last_minute: Option<String> },
}

impl Task<'_> {
    /// Plays a prompt to one leg, replacing its current play.
    pub(super) async fn play(&mut self, at: Micros, party: Party, play: u32, kind: PromptKind) {
        self.pending_prompts.cancel(party);
        let loaded = match self.take_prompt(kind) {
            None => LoadedPrompt::default(),
            Some((false, loading)) => loading.await,
            Some((true, mut loading)) => match (&mut loading).now_or_never() {
                Some(loaded) => loaded,
                None => {
                    self.stop_play(party, play.saturating_sub(1)).await;
                    return self.pending_prompts.add(party, play, loading);
                }
            },
        };
        self.play_loaded(at, party, play, kind, loaded).await;
    }

    /// Plays a prompt that had to wait for its texts, unless its leg has ended since.
    pub(super) async fn play_pending(&mut self, party: Party, play: u32, loaded: LoadedPrompt) {
        if !matches!(self.leg(party).stage, LegStage::Ended) {
            let at = self.clock.now();
            Box::pin(self.play_loaded(at, party, play, PromptKind::Prompt, loaded)).await;
        }
    }

    async fn play_loaded(
        &mut self,
        at: Micros,
        party: Party,
        play: u32,
        kind: PromptKind,
        (playback_items, problems): LoadedPrompt,
    ) {
        for reason in problems {
            self.emit(at, Some(party), EventBody::VoiceMissing { what: kind, why: reason });
        }
        let mode = if kind.repeats() { PlayMode::Repeated } else { PlayMode::Once };
        if !self.start_play(at, party, play, kind, mode, playback_items).await {
            self.stop_play(party, play.saturating_sub(1)).await;
            if !kind.repeats() {
                self.feed(
                    at,
                    Input::Leg(party, LegInput::PlayFinished { play, end: PlayEnd::Refused }),
                );
            }
        }
    }

    pub(super) async fn stop_play(&mut self, party: Party, play: u32) {
        self.pending_prompts.cancel(party);
        let now = self.clock.now();
        self.leg_mut(party).music.pause(now);
        self.leg_mut(party).speech_label.interrupt(now);
        let leg = self.leg(party).id.clone();
        self.engine.send_or_hang_up(Command::StopPlay { leg, play: PlayId(play) }).await;
    }

    /// Plays a prompt on top of the leg's other audio.
    pub(super) async fn announce(&mut self, at: Micros, party: Party, kind: PromptKind) {
        self.leg_mut(party).announcements += 1;
        let play = FIRST_ANNOUNCEMENT_ID + self.leg(party).announcements;
        self.start_play(at, party, play, kind, PlayMode::Overlay, Vec::new()).await;
    }

    /// Returns false if the audio is missing.
    async fn start_play(
        &mut self,
        at: Micros,
        party: Party,
        play: u32,
        kind: PromptKind,
        mode: PlayMode,
        loaded: Vec<PlaybackItem>,
    ) -> bool {
        let app = &self.context.app;
        let mut label = None;
        let convert = |item: &PlaybackItem| {
            label = label.take().or_else(|| Label::for_item(app, item));
            to_play_item(item)
        };
        let mut items: Vec<PlayItem> = match &self.prompts {
            _ if kind == PromptKind::EndingSoon => {
                self.emit(at, Some(party), EventBody::VoiceStarted { what: kind });
                call_prompts::ending_soon(app).iter().map(convert).collect()
            }
            _ if !loaded.is_empty() => loaded.iter().map(convert).collect(),
            _ if kind == PromptKind::Prompt => return false,
            Prompts::Rendered(rendered) if kind == PromptKind::FinishVoice => {
                rendered.finish_voice.iter().map(convert).collect()
            }
            Prompts::Rendered(rendered) => {
                // Without a DTMF window, only this gap separates two plays.
                let ms = app.settings().speech.replay_gap_ms;
                let gap = (play > 1 && !rendered.accepts_dtmf).then_some(PlayItem::Silence { ms });
                gap.into_iter().chain(rendered.contents.iter().map(convert)).collect()
            }
            Prompts::Named { application, names, last_minute } => {
                let playback_items = call_prompts::prompt_audio(
                    app,
                    application,
                    names,
                    last_minute.as_deref(),
                    kind,
                )
                .await;
                let refusal = call_prompts::file_name(names, last_minute.as_deref(), kind)
                    .and_then(|name| ContentGate::new(app, application).check_file(name).err());
                if refusal.is_some() || playback_items.is_empty() {
                    let missing = "the file is not in the media library, and there is no default";
                    let why = refusal.map_or(missing.to_owned(), |refusal| refusal.to_string());
                    self.emit(at, Some(party), EventBody::VoiceMissing { what: kind, why });
                }
                if playback_items.is_empty() {
                    return false;
                }
                // A long wait would fill the timeline with music.
                if self.centre.is_none() || !kind.repeats() {
                    self.emit(at, Some(party), EventBody::VoiceStarted { what: kind });
                }
                playback_items.iter().map(convert).collect()
            }
        };
        let music = &mut self.leg_mut(party).music;
        match (kind, &items[..]) {
            (PromptKind::QueueMusic | PromptKind::HoldMusic, [PlayItem::Prompt(prompt)]) => {
                items = music.resume(prompt, at)
            }
            _ if mode != PlayMode::Overlay => music.pause(at),
            _ => {}
        }
        let answered_at = self.leg_mut(party).answered_at.take().filter(|_| !kind.repeats());
        let lead_in_ms = self.silence_left_ms(party, answered_at, app.settings().speech.lead_in_ms);
        let leg = self.leg_mut(party);
        if mode != PlayMode::Overlay {
            leg.speech_label.interrupt(at);
        }
        // Agents would hear the label before every call that they accept.
        let is_agent = leg.row.info.as_ref().is_some_and(|info| info.agent.is_some());
        if let Some(label) = label.filter(|_| !is_agent)
            && let Some(prefix) = leg.speech_label.start(label, at.plus_ms(lead_in_ms.into()))
        {
            items.splice(..0, prefix.iter().map(to_play_item));
        }
        if lead_in_ms > 0 {
            items.insert(0, PlayItem::Silence { ms: lead_in_ms });
        }
        let play = Play { leg: self.leg(party).id.clone(), play: PlayId(play), items, mode };
        self.engine.send_or_hang_up(Command::Play(Box::new(play))).await;
        true
    }

    /// Returns how long a hang-up must wait for the party to hear the end of the last prompt.
    pub(super) fn lead_out_ms(&self, party: Party) -> u32 {
        let ms = self.context.app.settings().speech.lead_out_ms;
        self.silence_left_ms(party, self.leg(party).played_at, ms)
    }

    /// Returns the part of `ms` that has not elapsed since `since`. Only calls over a trunk need
    /// the silence.
    fn silence_left_ms(&self, party: Party, since: Option<Instant>, ms: u32) -> u32 {
        let is_pstn =
            self.leg(party).row.info.as_ref().is_none_or(|info| info.endpoint == PhoneType::Pstn);
        let elapsed_ms =
            since.filter(|_| is_pstn).and_then(|since| since.elapsed().as_millis().try_into().ok());
        elapsed_ms.map_or(0, |elapsed_ms| ms.saturating_sub(elapsed_ms))
    }

    /// Takes the prompt that the contact-centre logic has loaded. Returns whether it needs text
    /// to speech, and the future that renders it.
    fn take_prompt(
        &mut self,
        kind: PromptKind,
    ) -> Option<(bool, BoxFuture<'static, LoadedPrompt>)> {
        let uses_pending_prompt = matches!(kind, PromptKind::Prompt | PromptKind::QueueMusic);
        let centre = self.centre.as_mut().filter(|_| uses_pending_prompt)?;
        let mut prompt = std::mem::take(&mut centre.pending.prompt);
        let library = prompt.library.as_ref().and_then(|id| centre.account.applications.get(id));
        let library = Arc::clone(library.unwrap_or(&centre.application));
        let (app, account) = (self.context.app.clone(), Arc::clone(&centre.account));
        let has_text = prompt.contents.iter().any(|(item, _)| matches!(item, Content::Text { .. }));
        let loading = async move {
            let playback_items = render_prompt(&app, &account, &library, &mut prompt).await;
            (playback_items, prompt.problems)
        };
        Some((has_text, Box::pin(loading)))
    }
}

/// Converts a playback item to the engine's type without copying its audio.
pub(crate) fn to_play_item(item: &PlaybackItem) -> PlayItem {
    match item {
        PlaybackItem::Audio(audio) => PlayItem::Prompt(Prompt::new(
            audio.name.clone(),
            audio.alaw.clone(),
            audio.ulaw.clone(),
        )),
        PlaybackItem::Silence { ms } => PlayItem::Silence { ms: *ms },
        PlaybackItem::Mark(mark) => PlayItem::Mark(*mark),
    }
}
