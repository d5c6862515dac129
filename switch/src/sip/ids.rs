//! The Call-ID, From tag and Via branch of a leg. They are derived, not random, so a restarted
//! engine can recompute them to CANCEL or acknowledge the calls of an earlier process.

use aws_lc_rs::{digest, hmac};
use yunling_switch_contract::{DialogState, LegId};

use super::stack::Message;

/// Derives the identifiers of legs from a key. The key must be secret, because guessing a dialog's
/// tags is enough to end the call, and must survive a restart.
#[derive(Clone)]
pub(crate) struct IdSource {
    key: hmac::Key,
}

/// The identifiers of one attempt of a leg.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct CallIds {
    /// Call-ID: 32 hexadecimal digits.
    pub call_id: String,
    /// From tag: 16 hexadecimal digits.
    pub tag: String,
    /// Our digest nonce. It shares no part with any other identifier.
    pub cnonce: String,
    branch_prefix: String,
}

impl CallIds {
    /// Returns the SDP session ID, which is constant for the attempt.
    pub(crate) fn session_id(&self) -> u32 {
        self.tag.get(..8).and_then(|digits| u32::from_str_radix(digits, 16).ok()).unwrap_or(1)
    }

    /// Returns the seed that orders servers of equal priority. It is constant for the attempt.
    pub(crate) fn srv_seed(&self) -> u64 {
        u64::from_str_radix(&self.tag, 16).unwrap_or(0)
    }

    /// Returns the branch of a request (RFC 3261 §8.1.1.7). CANCEL and the ACK for a failure use
    /// their INVITE's branch. In-dialog requests use [`CallIds::branch_in_dialog`].
    pub(crate) fn branch(&self, method: &str, cseq: u32) -> String {
        let initial =
            method.as_bytes().first().copied().map_or('x', char::from).to_ascii_lowercase();
        format!("z9hG4bK{}{initial}{cseq}", self.branch_prefix)
    }

    /// Returns the branch of an in-dialog request. It includes the remote tag, because the dialogs
    /// of a forked INVITE use the same CSeqs and a proxy would treat the second request as a
    /// retransmission (§17.2.3).
    pub(crate) fn branch_in_dialog(&self, method: &str, cseq: u32, remote_tag: &str) -> String {
        let tag = digest::digest(&digest::SHA256, remote_tag.as_bytes());
        format!("{}d{}", self.branch(method, cseq), hex::encode(&tag.as_ref()[..8]))
    }
}

impl IdSource {
    pub(crate) fn new(secret: &[u8; 32]) -> Self {
        Self { key: hmac::Key::new(hmac::HMAC_SHA256, secret) }
    }

    pub(crate) fn for_attempt(&self, leg: &LegId, attempt: u8) -> CallIds {
        CallIds {
            call_id: self.derive("call-id", leg, attempt, 16),
            tag: self.derive("tag", leg, attempt, 8),
            cnonce: self.derive("cnonce", leg, attempt, 8),
            branch_prefix: self.derive("branch", leg, attempt, 8),
        }
    }

    /// Returns the identifiers of a stored dialog, whose attempt is unknown. The Call-ID and tag
    /// are the stored ones, and the branches differ from those of every dialled attempt.
    pub(crate) fn restored(&self, leg: &LegId, dialog: &DialogState) -> CallIds {
        CallIds {
            call_id: dialog.call_id.clone(),
            tag: dialog.local_tag.clone(),
            cnonce: self.derive("cnonce", leg, u8::MAX, 8),
            branch_prefix: self.derive("restored-branch", leg, u8::MAX, 8),
        }
    }

    /// Returns the To tag for a request, the same for each retransmission (RFC 3261 §8.2.7).
    pub(crate) fn tag_for(&self, request: &Message) -> String {
        let name = format!("{} {}", request.call_id(), request.branch().unwrap_or_default());
        self.derive("to-tag", &LegId::new(name), 0, 8)
    }

    /// Returns the identifiers of an inbound leg.
    pub(crate) fn inbound(&self, leg: &LegId, dialog: &DialogState) -> CallIds {
        CallIds {
            call_id: dialog.call_id.clone(),
            tag: dialog.local_tag.clone(),
            ..self.for_attempt(leg, 0)
        }
    }

    fn derive(&self, purpose: &str, leg: &LegId, attempt: u8, bytes: usize) -> String {
        let mut context = hmac::Context::with_key(&self.key);
        context.update(purpose.as_bytes());
        context.update(&[0, attempt]);
        context.update(leg.as_str().as_bytes());
        hex::encode(&context.sign().as_ref()[..bytes])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_same_leg_gets_the_same_ids_and_another_gets_others() {
        let source = IdSource::new(&[7; 32]);
        let leg = LegId::new("CA1");
        let ids = source.for_attempt(&leg, 0);
        assert_eq!(ids, IdSource::new(&[7; 32]).for_attempt(&leg, 0));
        assert_eq!((ids.call_id.len(), ids.tag.len()), (32, 16));
        assert_ne!(ids, source.for_attempt(&leg, 1));
        assert_ne!(ids, source.for_attempt(&LegId::new("CA2"), 0));
        assert_ne!(ids, IdSource::new(&[8; 32]).for_attempt(&leg, 0));
        assert_ne!(ids.branch("INVITE", 1), ids.branch("INVITE", 2));
        assert_ne!(ids.branch("INVITE", 2), ids.branch("BYE", 2));
        assert!(ids.branch("INVITE", 1).starts_with("z9hG4bK"));
        let in_dialog = |tag| ids.branch_in_dialog("BYE", 2, tag);
        assert_eq!(in_dialog("a"), in_dialog("a"));
        assert_ne!(in_dialog("a"), in_dialog("b"));
        assert_ne!(in_dialog(""), ids.branch("BYE", 2));
    }
}
