//! The notifier of one busy lamp (RFC 6665 §4.2).
//!
//! One NOTIFY is outstanding at a time, and the next has the latest state. Versions therefore arrive
//! in order, and a slow phone builds no backlog.

use std::time::Instant;

use bytes::Bytes;
use yunling_switch_contract::{Lamp, NoLamp, PhoneId};

use super::Subscriber;
use super::dialog_info::{CONTENT_TYPE, DialogInfo};
use crate::sip::call::Status;
use crate::sip::dialog::Dialog;
use crate::sip::stack::{Message, Method, Target};
use crate::sip::timers::Timers;
use crate::sip::transaction::{ClientTransaction, TimerAction};

/// Starts the Call-ID of the dialog that a lamp shows.
pub(super) const LAMP_PREFIX: &str = "lamp-";
/// The wait after a NOTIFY that the phone could not handle just then.
const RETRY_S: u32 = 5;

/// Why a subscription ends, which decides whether the phone subscribes again (§4.1.3).
#[derive(Debug, Clone, Copy, strum::Display)]
#[strum(serialize_all = "lowercase")]
pub(super) enum EndReason {
    Timeout,
    Rejected,
    NoResource,
    Deactivated,
    #[strum(serialize = "probation;retry-after=10")]
    Probation,
}

enum Stage {
    Active,
    /// The final NOTIFY is due.
    Ending(EndReason),
    Ended,
}

pub(super) struct Subscription {
    pub colleague: PhoneId,
    pub subscriber: Subscriber,
    pub dialog: Dialog,
    /// The values of Contact and Event in our messages.
    contact: String,
    event: String,
    stage: Stage,
    remote_cseq: Option<u32>,
    expires_at: Instant,
    lamp: Lamp,
    /// When to send the next NOTIFY, if one is needed.
    notify_at: Option<Instant>,
    pending: Option<ClientTransaction>,
}

impl Subscription {
    /// Creates a subscription, which [`Subscription::on_subscribe`] then starts.
    pub(super) fn new(
        colleague: PhoneId,
        subscriber: Subscriber,
        dialog: Dialog,
        event: String,
        now: Instant,
    ) -> Self {
        Self {
            contact: subscriber.local.contact(&colleague.user),
            colleague,
            subscriber,
            dialog,
            event,
            stage: Stage::Active,
            remote_cseq: None,
            expires_at: now,
            lamp: Lamp::Idle,
            notify_at: None,
            pending: None,
        }
    }

    /// Handles the first SUBSCRIBE, a refresh, or a retransmission of either.
    pub(super) fn on_subscribe(
        &mut self,
        request: &Message,
        subscriber: Subscriber,
        expires_s: u32,
        timers: &Timers,
        now: Instant,
    ) -> Result<Status, Status> {
        let cseq = Some(request.cseq());
        if cseq < self.remote_cseq {
            return Err(Status::new(500).with_warning("CSeq is out of order"));
        }
        if cseq > self.remote_cseq {
            if !matches!(self.stage, Stage::Active) {
                return Err(Status::new(481));
            }
            self.move_to(subscriber.flow, now);
            self.dialog.refresh_target(request);
            (self.subscriber, self.remote_cseq, self.notify_at) = (subscriber, cseq, Some(now));
            self.expires_at = now + timers.one_second * expires_s;
        }
        let accepted = Status::new(200)
            .with_header("Expires", expires_s)
            .with_header("Contact", &self.contact);
        let routes = request.headers("Record-Route");
        Ok(routes.fold(accepted, |status, route| status.with_header("Record-Route", route)))
    }

    /// Follows the phone to a new address, and repeats the state, which it may have missed.
    pub(super) fn move_to(&mut self, flow: Target, now: Instant) {
        if self.subscriber.flow != flow {
            (self.subscriber.flow, self.pending, self.notify_at) = (flow, None, Some(now));
        }
    }

    /// Ends the subscription at once. The lamp goes out, so that it cannot stay lit for ever.
    pub(super) fn end(&mut self, reason: EndReason) {
        if matches!(self.stage, Stage::Active) {
            (self.stage, self.lamp, self.pending) = (Stage::Ending(reason), Lamp::Idle, None);
        }
    }

    pub(super) fn is_finished(&self) -> bool {
        matches!(self.stage, Stage::Ended) && self.pending.is_none()
    }

    /// Returns the number that picks up the call, if the lamp is ringing.
    pub(super) fn pickup(&self) -> Option<&str> {
        match (&self.stage, &self.lamp) {
            (Stage::Active, Lamp::Ringing { pickup }) => Some(pickup),
            _ => None,
        }
    }

    pub(super) fn on_response(
        &mut self,
        response: &Message,
        status: u16,
        timers: &Timers,
        now: Instant,
    ) {
        let is_current = response.cseq() == self.dialog.state().local_cseq
            && self.dialog.matches_response(response, Method::Notify);
        let Some(pending) = self.pending.as_mut().filter(|_| is_current) else { return };
        match status {
            ..200 => return pending.on_provisional(timers),
            200..300 => {}
            408 | 491 | 500 | 503 | 504 => self.notify_at = Some(now + timers.one_second * RETRY_S),
            _ => self.stage = Stage::Ended,
        }
        self.pending = None;
    }

    /// Takes the colleague's current state and runs the timers. Returns a NOTIFY to send.
    pub(super) fn poll(
        &mut self,
        lamp: &Result<Lamp, NoLamp>,
        timers: &Timers,
        now: Instant,
    ) -> Option<Bytes> {
        match lamp {
            Err(NoLamp::Unknown) => self.end(EndReason::NoResource),
            Err(NoLamp::Unavailable) => self.end(EndReason::Deactivated),
            Ok(lamp) if matches!(self.stage, Stage::Active) => {
                if self.lamp != *lamp {
                    (self.lamp, self.notify_at) = (lamp.clone(), Some(now));
                }
                if self.expires_at <= now {
                    self.stage = Stage::Ending(EndReason::Timeout);
                }
            }
            Ok(_) => {}
        }
        if let Some(pending) = &mut self.pending {
            match pending.on_timer(timers, now) {
                TimerAction::Wait => return None,
                TimerAction::Retransmit => return Some(pending.request().clone()),
                TimerAction::TimedOut => (self.stage, self.pending) = (Stage::Ended, None),
            }
        }
        let state = match self.stage {
            Stage::Active => {
                self.notify_at.take_if(|at| *at <= now)?;
                let left_s = (self.expires_at - now).div_duration_f64(timers.one_second).ceil();
                format!("active;expires={left_s}")
            }
            Stage::Ending(reason) => {
                self.stage = Stage::Ended;
                format!("terminated;reason={reason}")
            }
            Stage::Ended => return None,
        };
        let (request, is_reliable) = (self.notify(&state), self.subscriber.flow.is_reliable());
        self.pending =
            Some(ClientTransaction::non_invite(request.clone(), is_reliable, timers, now));
        Some(request)
    }

    fn notify(&mut self, state: &str) -> Bytes {
        let dialog = self.dialog.state();
        let body = DialogInfo {
            entity: &dialog.local_uri,
            id: &format!("{LAMP_PREFIX}{}", dialog.local_tag),
            // Both count the earlier NOTIFYs.
            version: dialog.local_cseq,
            lamp: &self.lamp,
        }
        .to_xml();
        self.dialog
            .next_request(Method::Notify, &[])
            .header("Contact", &self.contact)
            .header("Event", &self.event)
            .header("Subscription-State", state)
            .finish_with_body(CONTENT_TYPE, &body)
    }
}
