//! The registrar for agents' phones.

mod authenticator;
mod bindings;
mod identity;
mod reachability;
mod subscriptions;
#[cfg(test)]
mod tests;
mod websocket;

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

pub(crate) use authenticator::Authenticator;
pub(crate) use bindings::{Bindings, Contact};
pub(crate) use identity::Identity;
use parking_lot::Mutex;
use reachability::Reachability;
pub(crate) use subscriptions::{MAX_SUBSCRIPTIONS, Subscriber, Subscriptions};
use yunling_switch_contract::{Binding, EventSink, PhoneId};

use crate::random;
use crate::sip::call::Status;
use crate::sip::compose::Composer;
use crate::sip::fields::options;
use crate::sip::stack::{Message, Method, Stack, Target};
use crate::supervision::TaskSupervisor;

/// The prefix of a keep-alive's Call-ID, which is `keep-alive-<id>.<user>.<account>` with a random
/// ID.
pub(crate) const KEEP_ALIVE: &str = "keep-alive-";

pub(crate) struct Registrar {
    stack: Arc<Stack>,
    sink: Arc<dyn EventSink>,
    /// The length of a second, which only tests shorten.
    one_second: Duration,
    authenticator: Mutex<Authenticator>,
    /// Changes are reported under this lock, which keeps them in order.
    phones: Mutex<HashMap<PhoneId, Bindings>>,
}

impl Registrar {
    /// Starts the task that expires bindings and sends keep-alives until the sockets close.
    pub(crate) fn start(
        stack: Arc<Stack>,
        sink: Arc<dyn EventSink>,
        sha256: bool,
        one_second: Duration,
        supervisor: &TaskSupervisor,
    ) -> Arc<Self> {
        let authenticator =
            Mutex::new(Authenticator::new(&random::bytes(), sha256, Instant::now()));
        let registrar =
            Arc::new(Self { stack, sink, one_second, authenticator, phones: Mutex::default() });
        let shared = Arc::clone(&registrar);
        supervisor.spawn("expiry of phone registrations", move || {
            let registrar = Arc::clone(&shared);
            async move {
                while registrar.stack.while_open(tokio::time::sleep(one_second)).await.is_some() {
                    registrar.sweep(Instant::now());
                }
                Ok(())
            }
        });
        registrar
    }

    /// Checks that a request comes from the phone that it names, and returns its credential's ID.
    pub(crate) fn authenticate(
        &self,
        request: &Message,
        identity: &Identity,
        source: Target,
    ) -> Result<String, Status> {
        let credentials = self.sink.phone_credentials(&identity.phone);
        let result = self.authenticator.lock().check(
            request,
            identity,
            source,
            &credentials,
            Instant::now(),
        );
        match &result {
            Ok(_) if !source.is_websocket() => self.stack.mark_known(source.address.ip()),
            Err(Status { code: 403, .. }) => {
                tracing::debug!(phone = ?identity.phone, from = %source.address, "wrong password");
            }
            Ok(_) | Err(_) => {}
        }
        result
    }

    /// Handles a REGISTER and returns its response.
    pub(crate) fn register(
        &self,
        request: &Message,
        identity: &Identity,
        source: Target,
    ) -> Result<Status, Status> {
        let (phone, socket) = (&identity.phone, self.stack.websocket(source));
        if source.is_websocket() && socket.as_ref().is_none_or(|socket| socket.phone != *phone) {
            return Err(Status::new(403));
        }
        let credential = self.authenticate(request, identity, source)?;
        if request.uri_of("To").and_then(Identity::parse).is_none_or(|to| to.phone != *phone) {
            return Err(Status::new(403).with_warning("To and From must name the same phone"));
        }
        if let Some(unsupported) = options::unsupported(request.headers("Require"), &[]) {
            return Err(Status::new(420).with_header("Unsupported", unsupported));
        }
        let page = socket.as_ref().map(|socket| socket.page.as_str());
        let (mut phones, now) = (self.phones.lock(), Instant::now());
        let bindings =
            phones.entry(phone.clone()).or_insert_with(|| Bindings::new(self.one_second));
        let response = bindings.register(request, source, page, &credential, now)?;
        self.sink.bindings(phone, bindings.report(now));
        Ok(response)
    }

    pub(crate) fn restore(&self, phone: &PhoneId, stored: Vec<Binding>) {
        let (mut phones, now) = (self.phones.lock(), Instant::now());
        let bindings =
            phones.entry(phone.clone()).or_insert_with(|| Bindings::new(self.one_second));
        for binding in stored.into_iter().rev().filter(|binding| binding.page.is_none()) {
            // Also for TCP and TLS phones, because a whole office reconnects at once after a
            // restart.
            self.stack.mark_known(binding.source.ip());
            if let Some(flow) =
                self.stack.udp_target(binding.source).filter(|_| binding.transport == "udp")
            {
                bindings.restore(binding, flow, now);
            }
        }
        self.sink.bindings(phone, bindings.report(now));
    }

    /// Removes the contacts that were registered with a credential.
    pub(crate) fn revoke(&self, phone: &PhoneId, credential: &str) {
        if let Some(bindings) = self.phones.lock().get_mut(phone)
            && bindings.revoke(credential)
        {
            self.sink.bindings(phone, bindings.report(Instant::now()));
        }
    }

    /// Returns the phone's newest reachable contact that passes the filter.
    pub(crate) fn find(
        &self,
        phone: &PhoneId,
        filter: impl Fn(&Contact) -> bool,
    ) -> Option<Contact> {
        let phones = self.phones.lock();
        let mut contacts = phones.get(phone)?.contacts().iter();
        let is_usable =
            |contact: &Contact| contact.is_reachable() && self.stack.is_connected(&contact.flow);
        contacts.rfind(|contact| filter(contact) && is_usable(contact)).cloned()
    }

    /// Records that a message from the phone arrived from this address.
    pub(crate) fn on_message(&self, phone: &PhoneId, source: Target) {
        self.update(phone, source, |state| state.on_message(Instant::now()));
    }

    /// Records a keep-alive response. Any status counts.
    pub(crate) fn on_keep_alive_reply(&self, response: &Message, source: Target) {
        let mut parts = response.call_id().splitn(3, '.').skip(1);
        if let (Some(user), Some(account)) = (parts.next(), parts.next()) {
            let phone = PhoneId { account: account.into(), user: user.into() };
            self.update(&phone, source, |state| state.on_keep_alive_reply(Instant::now()));
        }
    }

    /// Records that a call's request to this address, sent at `sent_at`, got no response.
    pub(crate) fn on_timeout(&self, phone: &PhoneId, flow: Target, sent_at: Instant) {
        self.update(phone, flow, |state| state.on_timeout(sent_at));
    }

    fn update(&self, phone: &PhoneId, flow: Target, update: impl FnOnce(&mut Reachability)) {
        if let Some(bindings) = self.phones.lock().get_mut(phone)
            && bindings.update(flow, update)
        {
            self.sink.bindings(phone, bindings.report(Instant::now()));
        }
    }

    fn prune(&self, phone: &PhoneId, bindings: &mut Bindings, now: Instant) {
        if bindings.prune(|flow| self.stack.is_connected(flow), now) {
            self.sink.bindings(phone, bindings.report(now));
        }
    }

    fn sweep(&self, now: Instant) {
        self.authenticator.lock().sweep(now);
        let mut keep_alives = Vec::new();
        self.phones.lock().retain(|phone, bindings| {
            self.prune(phone, bindings, now);
            let mut due = Vec::new();
            if bindings.take_keep_alives(&mut due, now) {
                self.sink.bindings(phone, bindings.report(now));
            }
            keep_alives.extend(due.into_iter().map(|contact| (phone.clone(), contact)));
            !bindings.contacts().is_empty()
        });
        for (phone, contact) in keep_alives {
            self.send_keep_alive(&phone, &contact);
        }
    }

    /// Sends an OPTIONS, because some NATs refresh a mapping only on outgoing traffic, such as its
    /// response.
    pub(crate) fn send_keep_alive(&self, phone: &PhoneId, contact: &Contact) {
        let (stack, flow) = (Arc::clone(&self.stack), contact.flow);
        let (local, id) =
            (stack.local_endpoint_for_source(&flow), hex::encode(random::bytes::<8>()));
        let request = Composer::request(Method::Options, &contact.uri)
            .header("Via", local.via(&format!("z9hG4bK{id}")))
            .header("Max-Forwards", 70)
            .header("From", format_args!("<sip:ping@{}>;tag={id}", local.advertised))
            .header("To", format_args!("<{}>", contact.uri))
            .header("Call-ID", format_args!("{KEEP_ALIVE}{id}.{}.{}", phone.user, phone.account))
            .header("CSeq", "1 OPTIONS")
            .finish();
        // The responses of a whole office must not be dropped as a flood.
        stack.mark_known(flow.address.ip());
        // Tasks cannot pile up for a contact, because a write times out within seconds.
        tokio::spawn(async move { stack.send_existing(&request, flow).await });
    }
}
