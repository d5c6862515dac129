//! Tracks which of an agent's phones can be rung: SIP registrations, and *pages* (browser tabs)
//! with a WebPhone.

use std::sync::Arc;

use serde_json::json;
use yunling_app::AppError;
use yunling_app::centre::agents::phone_credentials;
use yunling_app::ports::AgentRef;
use yunling_domain::centre::acd::AgentView;
use yunling_domain::centre::operation::Refused;
use yunling_domain::{AccountId, ConversationId, Micros, error_code};
use yunling_store::StoreError;
use yunling_switch_contract as engine;
use yunling_switch_contract::{Binding, LegId, PhoneId, SrtpMode};

use super::stream::{Connection, Subscription};
use crate::calls::ContactCentres;
use crate::calls::centre::journal::Entry;
use crate::calls::centre::stream::Stream;
use crate::calls::context::CallContext;
use crate::calls::trunks::trunk::srtp_mode;

/// An agent's current WebPhone leg.
#[derive(Debug)]
pub(crate) struct WebLeg {
    pub(crate) leg: LegId,
    page: String,
    /// Whether a page that takes over the leg answers automatically.
    pub(crate) auto_answer: bool,
}

impl Stream {
    fn attached_pages(&self) -> impl Iterator<Item = &str> {
        self.connections
            .iter()
            .filter(|connection| connection.is_attached)
            .map(|connection| connection.page.as_str())
    }

    pub(super) fn is_attached(&self) -> bool {
        self.attached_pages().next().is_some()
    }

    /// Returns the attached page that rings next: the newest, preferring pages with a microphone.
    fn best_page(&self) -> Option<&Connection> {
        let attached = self.connections.iter().filter(|connection| connection.is_attached);
        attached.max_by_key(|connection| connection.has_microphone)
    }

    /// Assigns a new leg to the best page, and returns that page.
    pub(crate) fn assign_web_leg(&mut self, leg: &LegId, auto_answer: bool) -> String {
        let page = self.best_page().map(|best| best.page.clone()).unwrap_or_default();
        self.web_leg = Some(WebLeg { leg: leg.clone(), page: page.clone(), auto_answer });
        page
    }

    /// Makes this page ring next.
    pub(super) fn prefer_page(&mut self, page: &str) {
        self.connections.sort_by_key(|connection| connection.page == page);
    }
}

impl ContactCentres {
    /// Connects a page. Returns its subscription and the agent's state at that point.
    pub(crate) fn connect(
        &self,
        agent: &AgentRef,
        page: &str,
        resume: Option<(String, u64)>,
    ) -> Result<(Subscription, AgentView), AppError> {
        self.with_state(&agent.account, |state, now| {
            let view = state
                .acd
                .agent(&agent.number)
                .ok_or_else(|| AppError::new(error_code::SIGN_IN_REFUSED))?;
            let stream = self.stream(state, &agent.number);
            // A conversation that panicked sent no final event.
            if view.conversation.is_none() {
                stream.forget_call();
            }
            Ok((stream.subscribe(page, resume, now)?, view))
        })
    }

    pub(crate) fn disconnect(&self, agent: &AgentRef, id: u64) {
        self.update_pages(agent, |stream| stream.unsubscribe(id));
    }

    /// Forgets a conversation that another node has taken. That node sends its last events.
    pub(crate) fn forget_call(&self, account: &AccountId, id: &ConversationId) {
        let state = self.state(account);
        for stream in state.lock().streams.values_mut() {
            stream.offered_leg.take_if(|(offered, _)| offered == id);
            if stream.is_in_call(id) {
                stream.forget_call();
                stream.web_leg = None;
            }
        }
    }

    /// Marks a page's WebPhone as registered. A hidden page may be unable to play the ringtone, so
    /// it rings last.
    pub(crate) fn attach(&self, agent: &AgentRef, page: &str, has_audio: bool, is_hidden: bool) {
        self.update_pages(agent, |stream| {
            stream.connections.sort_by_key(|connection| (connection.page == page) != is_hidden);
            if let Some(connection) = stream.connections.iter_mut().find(|other| other.page == page)
            {
                connection.is_attached = true;
            }
            if !has_audio && let Some(leg) = stream.web_leg.as_mut().filter(|leg| leg.page == page)
            {
                self.move_leg(leg, page);
            }
        });
    }

    pub(crate) fn set_microphone(&self, agent: &AgentRef, page: &str, is_available: bool) {
        self.update_pages(agent, |stream| {
            let connections = stream.connections.iter_mut().filter(|other| other.page == page);
            connections.for_each(|connection| connection.has_microphone = is_available);
        });
    }

    /// Applies a change to the pages, moves a call whose page has gone, and reports to the ACD
    /// whether any page can take calls.
    fn update_pages(&self, agent: &AgentRef, change: impl FnOnce(&mut Stream)) {
        self.with_state(&agent.account, |state, now| {
            let stream = self.stream(state, &agent.number);
            change(stream);
            let has_microphone = stream.best_page().is_none_or(|best| best.has_microphone);
            let best_page = stream.best_page().map(|best| best.page.clone());
            if stream.web_leg.as_ref().is_some_and(|leg| !stream.has_page(&leg.page))
                && let (Some(leg), Some(page)) = (&mut stream.web_leg, &best_page)
            {
                self.move_leg(leg, page);
            }
            state.acd.set_page_attached(&agent.number, best_page.is_some(), now);
            state.acd.set_microphone(&agent.number, has_microphone);
        });
    }

    /// Answers the ringing WebPhone on `page`, or else on the page where it is ringing.
    pub(super) fn answer(&self, agent: &AgentRef, page: Option<&str>) -> Result<(), Refused> {
        self.with_agent_stream(agent, |stream| {
            let page =
                stream.attached_pages().find(|attached| Some(*attached) == page).map(str::to_owned);
            let leg =
                stream.web_leg.as_mut().filter(|leg| !leg.auto_answer).ok_or(Refused::CallState)?;
            leg.auto_answer = true;
            let page = page.unwrap_or_else(|| leg.page.clone());
            self.move_leg(leg, &page);
            Ok(())
        })
    }

    fn move_leg(&self, leg: &mut WebLeg, page: &str) {
        page.clone_into(&mut leg.page);
        let command = engine::Command::Reconnect {
            leg: leg.leg.clone(),
            page: page.to_owned(),
            auto_answer: leg.auto_answer,
        };
        if let Some(Err(error)) = self.context().map(|context| context.engine.send(command)) {
            tracing::warn!(%error, leg = %leg.leg, "failed to move a WebPhone call");
        }
    }

    /// Returns the `srtp` setting of a phone's agent.
    pub(crate) fn phone_srtp(&self, phone: &PhoneId) -> Option<SrtpMode> {
        let config = self.app.config();
        let account = config.account(&AccountId::new(Arc::clone(&phone.account)))?;
        account.agent_secrets.get(&*phone.user)?.srtp.map(srtp_mode)
    }

    /// Applies the registrar's report. WebPhones are tracked by their pages instead.
    pub(crate) fn update_bindings(&self, phone: &PhoneId, mut bindings: Vec<Binding>) {
        let credentials = bindings.iter().map(|binding| binding.credential.clone()).collect();
        bindings.retain(|binding| binding.page.is_none());
        let account = AccountId::new(Arc::clone(&phone.account));
        self.with_state(&account, |state, now| {
            self.stream(state, &phone.user).access.registered = credentials;
            let stream = self.stream(state, &phone.user);
            if !std::mem::replace(&mut stream.has_sip_bindings, !bindings.is_empty())
                && bindings.is_empty()
            {
                return;
            }
            let is_reachable = bindings.iter().any(|binding| binding.is_reachable);
            state.acd.set_sip_registered(&phone.user, is_reachable);
            if self.serves(state, &phone.user) {
                let entry = Entry::Bindings(Arc::clone(&phone.user), json!(bindings), now);
                self.journal.add(&account, entry);
            }
        });
    }
}

/// Restores stored SIP bindings, so that UDP phones stay reachable across a restart. Other phones
/// register again when their connection breaks.
pub(super) async fn restore(
    context: &CallContext,
    account: &AccountId,
    is_wanted: impl Fn(&str) -> bool,
) -> Result<(), StoreError> {
    let app = &context.app;
    let stored = yunling_store::centre::agents::bindings(app.store().reader(), account).await?;
    for (agent, bindings, at) in stored.into_iter().filter(|(agent, ..)| is_wanted(agent)) {
        let age_s = u32::try_from(app.clock().now().ms_since(Micros(at)).max(0) / 1_000)
            .unwrap_or(u32::MAX);
        let stored: Vec<Binding> = serde_json::from_value(bindings).unwrap_or_default();
        let mut bindings = Vec::new();
        for mut binding in stored {
            binding.expires_s = binding.expires_s.saturating_sub(age_s);
            if binding.credential.is_empty()
                && let Some(current) = phone_credentials::sip_password(app, account, &agent)
            {
                binding.credential = current.id;
            }
            if binding.expires_s > 0
                && !phone_credentials::is_revoked(app, account, &agent, &binding.credential).await
            {
                bindings.push(binding);
            }
        }
        if !bindings.is_empty() {
            context.engine.restore_bindings(
                PhoneId { account: account.as_str().into(), user: agent.into() },
                bindings,
            );
        }
    }
    Ok(())
}
