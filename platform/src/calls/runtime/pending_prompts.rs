//! Prompts whose texts are being synthesised. The conversation handles keys and hang-ups meanwhile.

use std::task::Poll;

use futures_util::future::BoxFuture;
use parking_lot::Mutex;
use yunling_app::media::render::Piece;
use yunling_domain::conversation::Party;

/// A prompt's audio, and why items were left out or replaced.
pub(super) type Loaded = (Vec<Piece>, Vec<String>);

/// At most one for each leg, with the number of its play. The mutex is never locked: it only makes
/// the task `Sync`.
#[derive(Default)]
pub(super) struct PendingPrompts(Mutex<Vec<(Party, u32, BoxFuture<'static, Loaded>)>>);

impl PendingPrompts {
    pub(super) fn add(&mut self, party: Party, play: u32, loading: BoxFuture<'static, Loaded>) {
        self.0.get_mut().push((party, play, loading));
    }

    pub(super) fn cancel(&mut self, party: Party) {
        self.0.get_mut().retain(|(waiting, ..)| *waiting != party);
    }

    /// The next prompt that is ready. Safe to cancel.
    pub(super) async fn next(&mut self) -> (Party, u32, Loaded) {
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
