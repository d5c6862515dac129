//! Busy lamps: phones' subscriptions to their colleagues' `dialog` events (RFC 6665, RFC 4235).
//! Pure: time is an argument.

mod dialog_info;
mod subscription;
#[cfg(test)]
mod tests;

use std::collections::HashMap;
use std::time::Instant;

use bytes::Bytes;
use subscription::{EndReason, LAMP_PREFIX, Subscription};
use yunling_switch_contract::{Lamp, LegId, NoLamp, PhoneCredential, PhoneId};

use super::Identity;
use super::bindings::MAX_URI_BYTES;
use crate::sip::call::Status;
use crate::sip::dialog::{Dialog, state_from_request};
use crate::sip::fields::session_expires::delta_seconds;
use crate::sip::fields::uri::user_of;
use crate::sip::fields::{self, options};
use crate::sip::ids::IdSource;
use crate::sip::invite::LocalEndpoint;
use crate::sip::stack::{Message, StartLine, Target};
use crate::sip::timers::Timers;

const EVENT: &str = "dialog";
const MIN_EXPIRES_S: u32 = 30;
/// Short, because a phone finds out about a crashed node only when it refreshes.
const MAX_EXPIRES_S: u32 = 300;
/// Enough for a phone with three expansion modules.
const MAX_PER_AGENT: usize = 256;
const MAX_PER_ACCOUNT: usize = 16_384;
pub(crate) const MAX_SUBSCRIPTIONS: usize = 65_536;

/// The device that sent an authenticated SUBSCRIBE.
#[derive(Clone)]
pub(crate) struct Subscriber {
    /// The destination of NOTIFYs, regardless of the Contact.
    pub flow: Target,
    pub local: LocalEndpoint,
    pub credential: String,
    /// The Call-ID of its registration, which identifies it at a new address.
    pub registration: Option<String>,
}

pub(crate) struct Subscriptions {
    by_watcher: HashMap<PhoneId, Vec<Subscription>>,
    ids: IdSource,
    timers: Timers,
    is_closed: bool,
}

impl Subscriptions {
    pub(crate) fn new(ids: IdSource, timers: Timers) -> Self {
        Self { by_watcher: HashMap::new(), ids, timers, is_closed: false }
    }

    /// Whether a SUBSCRIBE belongs to one of these subscriptions.
    pub(crate) fn contains(&mut self, watcher: &PhoneId, request: &Message) -> bool {
        self.find(watcher, request).is_some()
    }

    /// Handles a SUBSCRIBE and returns its response. The next poll returns its NOTIFY.
    pub(crate) fn subscribe(
        &mut self,
        request: &Message,
        watcher: &PhoneId,
        subscriber: Subscriber,
        lamp_of: impl Fn(&PhoneId) -> Result<Lamp, NoLamp>,
        now: Instant,
    ) -> Result<Status, Status> {
        let ((event, expires_s), timers) = (validate(request)?, self.timers);
        if let Some(existing) = self.find(watcher, request) {
            return existing.on_subscribe(request, subscriber, expires_s, &timers, now);
        }
        if request.to_tag().is_some() {
            return Err(Status::new(481));
        }
        let colleague = colleague(request, watcher);
        lamp_of(&colleague).map_err(|cause| match cause {
            NoLamp::Unknown => Status::new(404).with_warning("this account has no such agent"),
            NoLamp::Unavailable => unavailable(),
        })?;
        self.check_capacity(watcher)?;
        let state = state_from_request(request, self.ids.tag_for(request), subscriber.flow);
        let ids = self.ids.inbound(&LegId::new(state.local_tag.as_str()), &state);
        let dialog = Dialog::new(state, ids, subscriber.local.clone(), subscriber.flow);
        let mut new = Subscription::new(colleague, subscriber.clone(), dialog, event, now);
        let response = new.on_subscribe(request, subscriber, expires_s, &timers, now);
        self.by_watcher.entry(watcher.clone()).or_default().push(new);
        response
    }

    /// Handles a response to a NOTIFY.
    pub(crate) fn on_response(&mut self, response: &Message, now: Instant) {
        let timers = self.timers;
        if let StartLine::Response { status, .. } = response.start_line()
            && let Some(watcher) = response.uri_of("To").and_then(Identity::parse)
            && let Some(tag) = response.from_tag()
            && let Some(subscription) = self.find_by_tag(&watcher.phone, tag)
        {
            subscription.on_response(response, *status, &timers, now);
        }
    }

    /// Follows a phone that has renewed its registration from a new port or connection.
    pub(crate) fn on_registered(
        &mut self,
        watcher: &PhoneId,
        call_id: &str,
        flow: Target,
        now: Instant,
    ) {
        for subscription in self.by_watcher.get_mut(watcher).into_iter().flatten() {
            let Subscriber { registration, flow: old, .. } = &subscription.subscriber;
            if registration.as_deref() == Some(call_id) && old.listener == flow.listener {
                subscription.move_to(flow, now);
            }
        }
    }

    /// Returns the number to dial for an INVITE whose Replaces (RFC 3891) names a lamp's dialog.
    /// Fails unless the lamp is this agent's own, and ringing.
    pub(crate) fn pickup(
        &mut self,
        watcher: &PhoneId,
        invite: &Message,
    ) -> Result<Option<String>, Status> {
        let call_id = invite.header("Replaces").map(without_params);
        let Some(tag) = call_id.and_then(|id| id.strip_prefix(LAMP_PREFIX)) else {
            return Ok(None);
        };
        let number = self.find_by_tag(watcher, tag).and_then(|found| found.pickup());
        Ok(Some(number.ok_or(Status::new(481))?.to_owned()))
    }

    pub(crate) fn watchers(&self) -> Vec<PhoneId> {
        self.by_watcher.keys().cloned().collect()
    }

    /// Ends an agent's subscriptions that were made with none of the `valid` credentials.
    pub(crate) fn check_credentials(&mut self, watcher: &PhoneId, valid: &[PhoneCredential]) {
        for subscription in self.by_watcher.get_mut(watcher).into_iter().flatten() {
            if !valid.iter().any(|valid| valid.id == subscription.subscriber.credential) {
                subscription.end(EndReason::Rejected);
            }
        }
    }

    /// Updates an agent's lamps and runs their timers. Returns the NOTIFYs to send.
    pub(crate) fn poll(
        &mut self,
        watcher: &PhoneId,
        mut lamp_of: impl FnMut(&PhoneId) -> Result<Lamp, NoLamp>,
        now: Instant,
    ) -> Vec<(Bytes, Target)> {
        let mut out = Vec::new();
        let Some(subscriptions) = self.by_watcher.get_mut(watcher) else { return out };
        subscriptions.retain_mut(|subscription| {
            let request = subscription.poll(&lamp_of(&subscription.colleague), &self.timers, now);
            out.extend(request.map(|request| (request, subscription.subscriber.flow)));
            !subscription.is_finished()
        });
        if subscriptions.is_empty() {
            self.by_watcher.remove(watcher);
        }
        out
    }

    /// Asks every phone to subscribe again later, and refuses new subscriptions.
    pub(crate) fn close(&mut self) {
        self.is_closed = true;
        for subscription in self.by_watcher.values_mut().flatten() {
            subscription.end(EndReason::Probation);
        }
    }

    fn find(&mut self, watcher: &PhoneId, request: &Message) -> Option<&mut Subscription> {
        let tag = request.to_tag().map_or_else(|| self.ids.tag_for(request), str::to_owned);
        self.find_by_tag(watcher, &tag).filter(|found| {
            found.dialog.state().call_id == request.call_id()
                && found.dialog.remote_tag() == request.from_tag().unwrap_or_default()
        })
    }

    fn find_by_tag(&mut self, watcher: &PhoneId, tag: &str) -> Option<&mut Subscription> {
        let mut subscriptions = self.by_watcher.get_mut(watcher)?.iter_mut();
        subscriptions.find(|subscription| subscription.dialog.state().local_tag == tag)
    }

    fn check_capacity(&self, watcher: &PhoneId) -> Result<(), Status> {
        let (mut on_node, mut in_account) = (0, 0);
        for (other, subscriptions) in &self.by_watcher {
            on_node += subscriptions.len();
            in_account += if other.account == watcher.account { subscriptions.len() } else { 0 };
        }
        let cause = if self.by_watcher.get(watcher).map_or(0, Vec::len) >= MAX_PER_AGENT {
            format!("an agent may have {MAX_PER_AGENT} busy lamps")
        } else if in_account >= MAX_PER_ACCOUNT {
            format!("an account may have {MAX_PER_ACCOUNT} busy lamps")
        } else if on_node >= MAX_SUBSCRIPTIONS || self.is_closed {
            return Err(unavailable());
        } else {
            return Ok(());
        };
        Err(Status::new(403).with_warning(cause))
    }
}

/// Not 503, after which a phone may avoid this node for its calls too (RFC 3261 §21.5.4).
fn unavailable() -> Status {
    Status::new(480).with_header("Retry-After", 10)
}

/// Returns the watched agent, who is in the watcher's account whatever the URI's domain is.
fn colleague(request: &Message, watcher: &PhoneId) -> PhoneId {
    let user = request.uri_of("To").map(user_of).unwrap_or_default();
    let number = user.strip_suffix(&format!(".{}", watcher.account)).unwrap_or(&user);
    PhoneId { user: number.into(), ..watcher.clone() }
}

/// Checks a SUBSCRIBE. Returns the Event of its NOTIFYs and the granted expiry in seconds.
fn validate(request: &Message) -> Result<(String, u32), Status> {
    let event = request.header("Event").unwrap_or_default();
    if without_params(event) != EVENT {
        return Err(Status::new(489).with_header("Allow-Events", EVENT));
    }
    if let Some(unsupported) = options::unsupported(request.headers("Require"), &[]) {
        return Err(Status::new(420).with_header("Unsupported", unsupported));
    }
    let is_ours = |range: &str| {
        let ours = [dialog_info::CONTENT_TYPE, "application/*", "*/*"];
        ours.iter().any(|ours| ours.eq_ignore_ascii_case(without_params(range)))
    };
    let mut accepted = request.headers("Accept").flat_map(fields::list).peekable();
    if accepted.peek().is_some() && !accepted.any(is_ours) {
        return Err(Status::new(406).with_header("Accept", dialog_info::CONTENT_TYPE));
    }
    let is_long = |name: &&str| request.header(name).is_some_and(|text| text.len() > MAX_URI_BYTES);
    if let Some(name) = ["From", "To", "Contact", "Event"].into_iter().find(is_long) {
        return Err(Status::new(400).with_warning(format!("{name} exceeds {MAX_URI_BYTES} bytes")));
    }
    let expires_s = request.header("Expires").and_then(delta_seconds).unwrap_or(MAX_EXPIRES_S);
    if (1..MIN_EXPIRES_S).contains(&expires_s) {
        return Err(Status::new(423).with_header("Min-Expires", MIN_EXPIRES_S));
    }
    let id = fields::param(event, "id").map(|id| format!(";id={id}")).unwrap_or_default();
    Ok((format!("{EVENT}{id}"), expires_s.min(MAX_EXPIRES_S)))
}

fn without_params(value: &str) -> &str {
    value.split(';').next().unwrap_or_default().trim()
}
