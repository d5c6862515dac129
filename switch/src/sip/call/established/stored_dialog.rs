//! The dialog state that the platform stores, and when it must store it again.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use yunling_switch_contract::{DialogState, SessionState};

use crate::sdp::NegotiatedMedia;
use crate::sip::call::{Call, Output, Stage};

impl Call {
    pub(in crate::sip::call) fn report_answer(
        &mut self,
        negotiated: NegotiatedMedia,
        out: &mut Vec<Output>,
    ) {
        let changed = self.take_changed_dialog();
        let dialog = changed.or_else(|| Some(Box::new(self.dialog()?.state().clone())));
        out.extend(dialog.map(|dialog| Output::Answered { dialog, negotiated }));
    }

    /// Returns a trunk call's state if the last reported one is outdated. The caller sets its time.
    ///
    /// A higher CSeq or SDP version is no change, because a restored dialog skips many of them.
    pub(crate) fn take_changed_dialog(&mut self) -> Option<Box<DialogState>> {
        let Stage::Talking(talking) = &self.stage else { return None };
        let is_resuming = talking.resuming.is_some();
        if self.invite.is_phone || (is_resuming && !talking.has_pending_reinvite()) {
            return None;
        }
        let state = talking.dialog.state();
        let session = SessionState {
            reported_at_ms: 0,
            transport: self.trunk.transport,
            server: self.trunk.address,
            copies_to_server: self.second_hop(&talking.dialog.hop()).is_some(),
            pending_cseq: is_resuming.then_some(state.local_cseq),
            sdp: self.session.state(),
        };
        let mut hasher = DefaultHasher::new();
        (&state.remote_target, session.copies_to_server, session.pending_cseq, &session.sdp.media)
            .hash(&mut hasher);
        let hash = hasher.finish();
        (std::mem::replace(&mut self.reported_dialog, hash) != hash)
            .then(|| Box::new(DialogState { session: Some(Box::new(session)), ..state.clone() }))
    }
}
