//! Requests that the call does not wait for, but retransmits until they get a response: the BYE to
//! an extra fork, a PRACK overtaken by the 2xx, or a NOTIFY.

use std::time::Instant;

use super::{Message, Method, OutgoingMessage, Output, Purpose};
use crate::sip::dialog::Dialog;
use crate::sip::timers::Timers;
use crate::sip::transaction::{ClientTransaction, TimerAction};

/// A call's background requests. Each ends within 64·T1.
#[derive(Debug, Default)]
pub(super) struct BackgroundRequests(Vec<BackgroundRequest>);

#[derive(Debug)]
struct BackgroundRequest {
    method: Method,
    dialog: Dialog,
    transaction: ClientTransaction,
}

impl BackgroundRequests {
    /// Adds a request that was just sent.
    pub(super) fn add(&mut self, method: Method, dialog: Dialog, transaction: ClientTransaction) {
        self.0.push(BackgroundRequest { method, dialog, transaction });
    }

    pub(super) fn len(&self) -> usize {
        self.0.len()
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns when [`BackgroundRequests::on_timer`] is next due.
    pub(super) fn deadline(&self) -> Option<Instant> {
        self.0.iter().filter_map(|request| request.transaction.deadline()).min()
    }

    /// Removes the request that a final response matches, whatever its status.
    pub(super) fn on_response(&mut self, response: &Message) {
        let method = response.cseq_method();
        self.0.retain(|request| {
            request.method != method
                || request.dialog.state().local_cseq != response.cseq()
                || !request.dialog.matches_response(response, method)
        });
    }

    /// Retransmits due requests and removes those that timed out.
    pub(super) fn on_timer(&mut self, timers: &Timers, now: Instant, out: &mut Vec<Output>) {
        self.0.retain_mut(|request| match request.transaction.on_timer(timers, now) {
            TimerAction::TimedOut => false,
            TimerAction::Retransmit => {
                let (bytes, hop) = (request.transaction.request().clone(), request.dialog.hop());
                out.push(Output::Send(OutgoingMessage {
                    bytes,
                    hop,
                    purpose: Purpose::BestEffort,
                }));
                true
            }
            TimerAction::Wait => true,
        });
    }
}
