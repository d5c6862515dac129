//! Prompts whose texts are being synthesised. The conversation handles DTMF and hang-ups meanwhile.

use std::task::Poll;

use futures_util::future::BoxFuture;
use parking_lot::Mutex;
use yunling_app::media::render::PlaybackItem;
use yunling_domain::conversation::Party;

/// A prompt's audio, and the reasons why items were omitted or replaced.
pub(super) type LoadedPrompt = (Vec<PlaybackItem>, Vec<String>);

/// At most one prompt per leg, with its play number. The mutex is never locked: it only makes the
/// task `Sync`.
#[derive(Default)]
pub(super) struct PendingPrompts(Mutex<Vec<(Party, u32, BoxFuture<'static, LoadedPrompt>)>>);

impl PendingPrompts {
    pub(super) fn add(
        &mut self,
        party: Party,
        play: u32,
        loading: BoxFuture<'static, LoadedPrompt>,
    ) {
        self.0.get_mut().push((party, play, loading));
    }

    pub(super) fn cancel(&mut self, party: Party) {
        self.0.get_mut().retain(|(other, ..)| *other != party);
    }

    /// Waits for the next prompt to be ready. Cancel-safe.
    pub(super) async fn next(&mut self) -> (Party, u32, LoadedPrompt) {
        std::future::poll_fn(|context| {
            for (party, play, loading) in self.0.get_mut() {
                if let Poll::Ready(loaded) = loading.as_mut().poll(context) {
                    let (party, play) = (*party, *play);
                    self.cancel(party);
                    return Poll::Ready((party, play, loaded));
                }
            }
            Poll::Pending
        })
        .await
    }
}
