//! Turns the state machine's segments into audio for the engine.

use std::sync::Arc;
use std::time::Instant;

use futures_util::FutureExt as _;
use futures_util::future::BoxFuture;
use yunling_app::click_to_call::voices;
use yunling_app::config::directory::Application;
use yunling_app::media::render::{Piece, Rendered, render_prompt};
use yunling_app::requests::click_spec::VoiceNames;
use yunling_domain::Micros;
use yunling_domain::centre::PhoneType;
use yunling_domain::contents::Content;
use yunling_domain::conversation::{Input, LegInput, Party, PlayEnd, Segment};
use yunling_domain::event::EventBody;
use yunling_switch_contract::{Command, Play, PlayId, PlayItem, PlayMode, Prompt};

use super::leg::Place;
use super::pending_prompts::Loaded;
use super::task::Task;

/// Announcements are numbered from here, apart from the state machine's plays.
const ANNOUNCEMENTS: u32 = 1 << 31;

/// Where a conversation's audio comes from.
pub(super) enum Prompts {
    /// Rendered before dialling.
    Rendered(Rendered),
    /// Loaded from the application's library when played.
    Named { application: Arc<Application>, names: VoiceNames, last_minute: Option<String> },
}

impl Task<'_> {
    /// Plays to one leg, in place of its current play.
    pub(super) async fn play(&mut self, at: Micros, party: Party, play: u32, what: Segment) {
        self.pending_prompts.cancel(party);
        let loaded = match self.load(what) {
            None => Loaded::default(),
            Some((false, loading)) => loading.await,
            Some((true, mut loading)) => match (&mut loading).now_or_never() {
                Some(loaded) => loaded,
                None => {
                    self.stop_play(party, play.saturating_sub(1)).await;
                    return self.pending_prompts.add(party, play, loading);
                }
            },
        };
        self.play_loaded(at, party, play, what, loaded).await;
    }

    /// Plays a prompt that had to wait for its texts, unless its leg has ended since.
    pub(super) async fn play_pending(&mut self, party: Party, play: u32, loaded: Loaded) {
        if !matches!(self.leg(party).place, Place::Over) {
            let at = self.anchor.now();
            Box::pin(self.play_loaded(at, party, play, Segment::Prompt, loaded)).await;
        }
    }

    async fn play_loaded(
        &mut self,
        at: Micros,
        party: Party,
        play: u32,
        what: Segment,
        (pieces, problems): Loaded,
    ) {
        for why in problems {
            self.emit(at, Some(party), EventBody::VoiceMissing { what, why });
        }
        let mode = if what.repeats() { PlayMode::Repeated } else { PlayMode::Once };
        if !self.start_play(at, party, play, what, mode, pieces).await {
            self.stop_play(party, play.saturating_sub(1)).await;
            if !what.repeats() {
                self.feed(
                    at,
                    Input::Leg(party, LegInput::PlayFinished { play, end: PlayEnd::Refused }),
                );
            }
        }
    }

    pub(super) async fn stop_play(&mut self, party: Party, play: u32) {
        self.pending_prompts.cancel(party);
        let now = self.anchor.now();
        self.leg_mut(party).music.pause(now);
        let leg = self.leg(party).id.clone();
        self.engine.direct(Command::StopPlay { leg, play: PlayId(play) }).await;
    }

    /// Plays over what a leg hears.
    pub(super) async fn announce(&mut self, at: Micros, party: Party, what: Segment) {
        self.leg_mut(party).announcements += 1;
        let play = ANNOUNCEMENTS + self.leg(party).announcements;
        self.start_play(at, party, play, what, PlayMode::Over, Vec::new()).await;
    }

    /// Returns false if the audio is missing.
    async fn start_play(
        &mut self,
        at: Micros,
        party: Party,
        play: u32,
        what: Segment,
        mode: PlayMode,
        loaded: Vec<Piece>,
    ) -> bool {
        let app = &self.context.app;
        let mut items: Vec<PlayItem> = match &self.prompts {
            _ if !loaded.is_empty() => loaded.iter().map(item).collect(),
            _ if what == Segment::Prompt => return false,
            Prompts::Rendered(rendered) if what == Segment::FinishVoice => {
                rendered.finish_voice.iter().map(item).collect()
            }
            Prompts::Rendered(rendered) => {
                // Without a key window, nothing else separates two plays.
                let ms = app.settings().speech.replay_gap_ms;
                let gap = (play > 1 && !rendered.listens).then_some(PlayItem::Silence { ms });
                gap.into_iter().chain(rendered.contents.iter().map(item)).collect()
            }
            Prompts::Named { application, names, last_minute } => {
                let pieces =
                    voices::segment(app, application, names, last_minute.as_deref(), what).await;
                if pieces.is_empty() {
                    let why =
                        "the file is not in the media library, and there is no default".to_owned();
                    self.emit(at, Some(party), EventBody::VoiceMissing { what, why });
                    return false;
                }
                // A long wait would fill the timeline with music.
                if self.centre.is_none() || !what.repeats() {
                    self.emit(at, Some(party), EventBody::VoiceStarted { what });
                }
                pieces.iter().map(item).collect()
            }
        };
        let music = &mut self.leg_mut(party).music;
        match (what, &items[..]) {
            (Segment::QueueMusic | Segment::HoldMusic, [PlayItem::Prompt(prompt)]) => {
                items = music.resume(prompt, at)
            }
            _ if mode != PlayMode::Over => music.pause(at),
            _ => {}
        }
        let answered_at = self.leg_mut(party).answered_at.take().filter(|_| !what.repeats());
        if let ms @ 1.. = self.silence_left_ms(party, answered_at, app.settings().speech.lead_in_ms)
        {
            items.insert(0, PlayItem::Silence { ms });
        }
        let play = Play { leg: self.leg(party).id.clone(), play: PlayId(play), items, mode };
        self.engine.direct(Command::Play(Box::new(play))).await;
        true
    }

    /// How long a hang-up must wait, so that the party hears the end of the last prompt.
    pub(super) fn lead_out_ms(&self, party: Party) -> u32 {
        let ms = self.context.app.settings().speech.lead_out_ms;
        self.silence_left_ms(party, self.leg(party).played_at, ms)
    }

    /// What is left of `ms` from `since`. Only calls over a trunk need the silence.
    fn silence_left_ms(&self, party: Party, since: Option<Instant>, ms: u32) -> u32 {
        let is_pstn =
            self.leg(party).row.info.as_ref().is_none_or(|info| info.endpoint == PhoneType::Pstn);
        let elapsed_ms =
            since.filter(|_| is_pstn).and_then(|since| since.elapsed().as_millis().try_into().ok());
        elapsed_ms.map_or(0, |elapsed_ms| ms.saturating_sub(elapsed_ms))
    }

    /// Takes the prompt that the contact-centre program has loaded. Returns whether it has a text,
    /// and its rendering.
    fn load(&mut self, what: Segment) -> Option<(bool, BoxFuture<'static, Loaded>)> {
        let is_loaded = matches!(what, Segment::Prompt | Segment::QueueMusic);
        let centre = self.centre.as_mut().filter(|_| is_loaded)?;
        let mut prompt = std::mem::take(&mut centre.pending.prompt);
        let library = prompt.library.as_ref().and_then(|id| centre.account.applications.get(id));
        let library = Arc::clone(library.unwrap_or(&centre.application));
        let (app, account) = (self.context.app.clone(), Arc::clone(&centre.account));
        let has_text = prompt.contents.iter().any(|(item, _)| matches!(item, Content::Text { .. }));
        let loading = async move {
            let pieces = render_prompt(&app, &account, &library, &mut prompt).await;
            (pieces, prompt.problems)
        };
        Some((has_text, Box::pin(loading)))
    }
}

/// The audio is shared, not copied.
fn item(piece: &Piece) -> PlayItem {
    match piece {
        Piece::Audio(audio) => PlayItem::Prompt(Prompt::new(
            audio.name.clone(),
            audio.alaw.clone(),
            audio.ulaw.clone(),
        )),
        Piece::Silence { ms } => PlayItem::Silence { ms: *ms },
        Piece::Mark(mark) => PlayItem::Mark(*mark),
    }
}
