//! The registered contacts of one phone (RFC 3261 §10.3). Pure: time is an argument.

use std::time::{Duration, Instant};

use yunling_switch_contract::Binding;

use super::reachability::Reachability;
use crate::sip::call::Status;
use crate::sip::fields::session_expires::delta_seconds;
use crate::sip::fields::{self, NameAddr, UriParts};
use crate::sip::stack::{Message, Target};

const MIN_EXPIRES_S: u32 = 60;
const MAX_EXPIRES_S: u32 = 3_600;
/// The limit per agent, counted separately for SIP phones and browser pages. One more replaces the
/// oldest.
const MAX_CONTACTS: usize = 16;
pub(super) const MAX_URI_BYTES: usize = 512;

/// One binding.
#[derive(Debug, Clone)]
pub(crate) struct Contact {
    pub uri: String,
    /// The destination of requests, regardless of the URI.
    pub flow: Target,
    pub page: Option<String>,
    pub user_agent: String,
    credential: String,
    /// Call-ID and CSeq of its last REGISTER.
    pub registration: (String, u32),
    expires_at: Instant,
    /// When the contact first registered from this address.
    pub flow_since: Instant,
    reachability: Reachability,
}

impl Contact {
    pub(super) fn is_reachable(&self) -> bool {
        self.reachability.is_reachable()
    }
}

/// A phone's contacts, oldest first. A refresh preserves the order, so calls do not alternate
/// between two phones.
#[derive(Debug)]
pub(crate) struct Bindings {
    contacts: Vec<Contact>,
    /// The length of a second, which only tests shorten.
    one_second: Duration,
}

impl Bindings {
    pub(crate) fn new(one_second: Duration) -> Self {
        Self { contacts: Vec::new(), one_second }
    }

    pub(super) fn contacts(&self) -> &[Contact] {
        &self.contacts
    }

    /// Applies an authenticated REGISTER completely or not at all, and returns the response.
    pub(crate) fn register(
        &mut self,
        request: &Message,
        flow: Target,
        page: Option<&str>,
        credential: &str,
        now: Instant,
    ) -> Result<Status, Status> {
        let is_newer = |contact: &Contact| {
            contact.registration.0 == request.call_id() && contact.registration.1 > request.cseq()
        };
        if self.contacts.iter().any(is_newer) {
            return Err(Status::new(500).with_warning("CSeq is out of order"));
        }
        for (uri, expires_s) in requested_contacts(request)? {
            if expires_s == 0 {
                self.contacts
                    .retain(|old| old.page.as_deref() != page || (uri != "*" && old.uri != uri));
                continue;
            }
            let user_agent = request.header("User-Agent").unwrap_or_default();
            let mut contact = Contact {
                uri: uri.to_owned(),
                flow,
                page: page.map(str::to_owned),
                user_agent: user_agent.chars().filter(|c| !c.is_control()).take(128).collect(),
                credential: credential.to_owned(),
                registration: (request.call_id().to_owned(), request.cseq()),
                expires_at: now + self.one_second * expires_s,
                flow_since: now,
                reachability: Reachability::registered(now),
            };
            if let Some(old) = self.contacts.iter().find(|old| old.flow == flow) {
                (contact.flow_since, contact.reachability) = (old.flow_since, old.reachability);
                contact.reachability.on_message(now);
            }
            self.insert(contact);
        }
        let page_bindings =
            self.report(now).into_iter().rev().filter(|binding| binding.page.as_deref() == page);
        Ok(page_bindings.fold(Status::new(200), |response, binding| {
            response.with_header(
                "Contact",
                format_args!("<{}>;expires={}", binding.contact, binding.expires_s),
            )
        }))
    }

    /// Adds a binding of an earlier process as the oldest, unless the phone has registered it again.
    pub(super) fn restore(&mut self, binding: Binding, flow: Target, now: Instant) {
        let is_known =
            self.contacts.iter().any(|old| old.uri == binding.contact || old.flow == flow);
        if is_known || binding.expires_s == 0 || self.contacts.len() >= MAX_CONTACTS {
            return;
        }
        self.contacts.insert(
            0,
            Contact {
                uri: binding.contact,
                flow,
                page: None,
                user_agent: binding.user_agent,
                credential: binding.credential,
                registration: (String::new(), 0),
                expires_at: now + self.one_second * binding.expires_s.min(MAX_EXPIRES_S),
                flow_since: now,
                reachability: Reachability::restored(binding.is_reachable, now),
            },
        );
    }

    fn insert(&mut self, new: Contact) {
        let is_same = |old: &Contact| {
            old.page == new.page
                && (new.page.is_some() || old.uri == new.uri || old.flow == new.flow)
        };
        let refreshed_index = self
            .contacts
            .iter()
            .position(|old| is_same(old) && old.registration.0 == new.registration.0);
        self.contacts.retain(|old| !is_same(old));
        let is_same_kind = |old: &Contact| old.page.is_some() == new.page.is_some();
        if self.contacts.iter().filter(|old| is_same_kind(old)).count() >= MAX_CONTACTS
            && let Some(oldest) = self.contacts.iter().position(is_same_kind)
        {
            self.contacts.remove(oldest);
        }
        self.contacts.insert(refreshed_index.unwrap_or(usize::MAX).min(self.contacts.len()), new);
    }

    /// Removes contacts that expired or lost their connection. Returns whether there were any.
    pub(super) fn prune(&mut self, is_open: impl Fn(&Target) -> bool, now: Instant) -> bool {
        let count_before = self.contacts.len();
        self.contacts.retain(|contact| now < contact.expires_at && is_open(&contact.flow));
        self.contacts.len() < count_before
    }

    /// Removes the contacts of a credential. Returns whether there were any.
    pub(super) fn revoke(&mut self, credential: &str) -> bool {
        self.contacts.extract_if(.., |contact| contact.credential == credential).count() > 0
    }

    /// Adds the contacts that need a keep-alive now to `due`. Returns whether one became unreachable.
    pub(super) fn take_keep_alives(&mut self, due: &mut Vec<Contact>, now: Instant) -> bool {
        let mut has_changed = false;
        for contact in self.contacts.iter_mut().filter(|contact| contact.page.is_none()) {
            let was_reachable = contact.is_reachable();
            if contact.reachability.on_timer(self.one_second, now) {
                due.push(contact.clone());
            }
            has_changed |= contact.is_reachable() != was_reachable;
        }
        has_changed
    }

    /// Updates the SIP phone at an address. Returns whether its reachability changed.
    pub(super) fn update(&mut self, flow: Target, update: impl FnOnce(&mut Reachability)) -> bool {
        let mut phones = self.contacts.iter_mut().filter(|contact| contact.page.is_none());
        phones.find(|contact| contact.flow == flow).is_some_and(|contact| {
            let was_reachable = contact.is_reachable();
            update(&mut contact.reachability);
            contact.is_reachable() != was_reachable
        })
    }

    pub(crate) fn report(&self, now: Instant) -> Vec<Binding> {
        let binding = |contact: &Contact| {
            let flow = contact.flow;
            Binding {
                contact: contact.uri.clone(),
                source: flow.address,
                transport: if flow.is_websocket() { "ws" } else { flow.transport.as_str() }
                    .to_owned(),
                page: contact.page.clone(),
                user_agent: contact.user_agent.clone(),
                credential: contact.credential.clone(),
                is_reachable: contact.is_reachable(),
                expires_s: contact
                    .expires_at
                    .duration_since(now)
                    .div_duration_f64(self.one_second)
                    .ceil() as u32,
            }
        };
        self.contacts.iter().map(binding).collect()
    }
}

/// Returns the Contact URIs of a REGISTER, each with its granted expiry in seconds.
fn requested_contacts(request: &Message) -> Result<Vec<(&str, u32)>, Status> {
    let invalid = |cause| Status::new(400).with_warning(cause);
    let entries: Vec<&str> = request.headers("Contact").flat_map(fields::list).collect();
    if entries.len() > MAX_CONTACTS {
        return Err(invalid("Contact has too many entries"));
    }
    let mut contacts = Vec::new();
    for entry in &entries {
        let contact = NameAddr::parse(entry).ok_or_else(|| invalid("Contact has no URI"))?;
        let expires = contact.param("expires").or(request.header("Expires"));
        let (uri, expires_s) =
            (contact.uri, expires.and_then(delta_seconds).unwrap_or(MAX_EXPIRES_S));
        if uri == "*" {
            if expires_s > 0 || entries.len() > 1 {
                return Err(invalid("Contact * must be alone and have Expires 0"));
            }
        } else if uri.len() > MAX_URI_BYTES
            || UriParts::parse(&uri.replacen("sips:", "sip:", 1)).is_none()
        {
            return Err(invalid("Contact must be a SIP URI of at most 512 bytes"));
        }
        if (1..MIN_EXPIRES_S).contains(&expires_s) {
            return Err(Status::new(423).with_header("Min-Expires", MIN_EXPIRES_S));
        }
        contacts.push((uri, expires_s.min(MAX_EXPIRES_S)));
    }
    Ok(contacts)
}
