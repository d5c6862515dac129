//! Unregisters an agent's phones when their credential is changed or revoked.

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use yunling_app::centre::agents;
use yunling_app::centre::agents::phone_credentials;
use yunling_app::centre::agents::phone_credentials::SIP_PWD_TTL_MS;
use yunling_app::centre::agents::session::AgentSession;
use yunling_app::ports::{AgentRef, Centre as _};
use yunling_domain::centre::operation::{Action, CallControl, Operation};
use yunling_domain::{AccountId, ApplicationId, Micros};
use yunling_switch_contract::{PhoneCredential, PhoneId};

use crate::calls::ContactCentres;
use crate::calls::context::CallContext;

/// The polling interval, which catches ended console sessions. Configuration changes are handled
/// immediately.
const CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// The most sessions per agent with a valid `sipPwd`. A new one replaces the oldest.
const MAX_SESSIONS: usize = 16;

/// The credentials that an agent's phones have, or may have.
#[derive(Debug, Clone, Default)]
pub(super) struct PhoneAccess {
    /// The sessions that were issued a `sipPwd`, each with the time of the latest issue.
    sessions: VecDeque<(AgentSession, Micros)>,
    /// The credential IDs of the current bindings.
    pub(super) registered: BTreeSet<String>,
}

impl ContactCentres {
    /// Returns a session's `sipPwd`, which the registrar accepts from now on.
    pub(crate) fn issue_sip_pwd(&self, session: &AgentSession) -> String {
        let now = self.app.clock().now();
        self.with_agent_stream(&session.agent, |stream| {
            let sessions = &mut stream.access.sessions;
            sessions.retain(|(other, _)| other != session);
            if sessions.len() == MAX_SESSIONS {
                sessions.pop_front();
            }
            sessions.push_back((session.clone(), now));
        });
        phone_credentials::sip_pwd(&self.app, session)
    }

    /// Whether this node checks the session for revocation, and has found none.
    pub(crate) fn watches_session(&self, session: &AgentSession) -> bool {
        self.with_agent_stream(&session.agent, |stream| {
            stream.access.sessions.iter().any(|(other, _)| other == session)
        })
    }

    /// Returns the credentials that a phone may currently authenticate with.
    pub(crate) fn phone_credentials(&self, phone: &PhoneId) -> Vec<PhoneCredential> {
        let account = AccountId::new(Arc::clone(&phone.account));
        // Avoid `state`, which would create an entry for any name that an unknown peer sends.
        let state = self.accounts.lock().get(&account).cloned();
        let sessions: Option<Vec<AgentSession>> = state.and_then(|state| {
            let state = state.lock();
            let sessions = &state.streams.get(&phone.user)?.access.sessions;
            Some(sessions.iter().map(|(session, _)| session.clone()).collect())
        });
        phone_credentials::valid_credentials(
            &self.app,
            &account,
            &phone.user,
            &sessions.unwrap_or_default(),
        )
        .into_iter()
        .map(|credential| PhoneCredential { id: credential.id, password: credential.password })
        .collect()
    }

    pub(super) async fn watch_credentials(&self, context: &CallContext) {
        let mut changes = self.app.watch_config();
        loop {
            let _ = tokio::time::timeout(CHECK_INTERVAL, changes.changed()).await;
            for account in self.account_ids() {
                let agents: Vec<_> = {
                    let state = self.state(&account);
                    let streams = &state.lock().streams;
                    let snapshots = streams.iter().map(|(number, stream)| {
                        (Arc::clone(number), stream.access.clone(), stream.is_supervising())
                    });
                    snapshots.collect()
                };
                for (number, access, is_supervising) in agents {
                    // Nothing below depends on the application.
                    let application = ApplicationId::new("");
                    let agent = AgentRef { account: account.clone(), application, number };
                    let any_revoked = self.revoke(context, &agent, access).await;
                    if is_supervising && (any_revoked || !agents::is_supervisor(&self.app, &agent))
                    {
                        // This ends only the supervisor's own leg.
                        let hang_up = Action {
                            operation: Operation::Call(CallControl::HangUp),
                            conversation: self.current_call(&account, &agent.number),
                            if_available: false,
                        };
                        let _ = self.operate(&agent, None, hang_up).await;
                    }
                }
            }
        }
    }

    /// Drops ended sessions and removes revoked bindings. Returns whether any binding was removed.
    async fn revoke(&self, context: &CallContext, agent: &AgentRef, access: PhoneAccess) -> bool {
        let (app, AgentRef { account, number, .. }) = (&self.app, agent);
        for entry in &access.sessions {
            let (session, issued_at) = entry;
            if app.clock().now().ms_since(*issued_at) > SIP_PWD_TTL_MS
                || session.is_revoked(app).await
            {
                self.with_agent_stream(agent, |stream| {
                    stream.access.sessions.retain(|other| other != entry)
                });
            }
        }
        let phone = PhoneId { account: account.as_str().into(), user: Arc::clone(number) };
        let mut any_revoked = false;
        for credential in &access.registered {
            if phone_credentials::is_revoked(app, account, number, credential).await {
                tracing::info!(%account, agent = &**number, "unregistered a phone whose credential was revoked");
                context.engine.revoke_bindings(&phone, credential);
                any_revoked = true;
            }
        }
        any_revoked
    }
}
