//! Cuts off the phones of an agent whose credential was changed or revoked.

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use yunling_app::agents::phone_credentials::{self, SIP_PWD_LIFE_MS};
use yunling_app::agents::{self, session::Session};
use yunling_app::ports::{AgentRef, Centre as _};
use yunling_domain::centre::operation::{Action, CallControl, Operation};
use yunling_domain::{AccountId, ApplicationId, Micros};
use yunling_switch_contract::{PhoneCredential, PhoneId};

use crate::calls::Hub;
use crate::calls::context::CallContext;

/// A change of the configuration is acted on at once. The end of a console session is not one.
const CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// Sessions of one agent whose `sipPwd` is accepted. A further one replaces the oldest.
const MAX_SESSIONS: usize = 16;

/// The credentials that an agent's phones have, or may have.
#[derive(Debug, Clone, Default)]
pub(super) struct PhoneAccess {
    /// The sessions that were sent a `sipPwd`, each with the time of the last one.
    sessions: VecDeque<(Session, Micros)>,
    /// The credential IDs of the current bindings.
    pub(super) registered: BTreeSet<String>,
}

impl Hub {
    /// Returns a session's `sipPwd`, which the registrar accepts from now on.
    pub(crate) fn issue_sip_pwd(&self, session: &Session) -> String {
        let now = self.app.clock().now();
        self.with_stream(&session.agent, |stream| {
            let sessions = &mut stream.access.sessions;
            sessions.retain(|(known, _)| known != session);
            if sessions.len() == MAX_SESSIONS {
                sessions.pop_front();
            }
            sessions.push_back((session.clone(), now));
        });
        phone_credentials::sip_pwd(&self.app, session)
    }

    /// What a phone may authenticate with now.
    pub(crate) fn phone_credentials(&self, phone: &PhoneId) -> Vec<PhoneCredential> {
        let account = AccountId::new(Arc::clone(&phone.account));
        // Not `state`, which would keep an entry for any name that a stranger sends.
        let state = self.accounts.lock().get(&account).cloned();
        let sessions: Option<Vec<Session>> = state.and_then(|state| {
            let state = state.lock();
            let sessions = &state.streams.get(&phone.user)?.access.sessions;
            Some(sessions.iter().map(|(session, _)| session.clone()).collect())
        });
        phone_credentials::all(&self.app, &account, &phone.user, &sessions.unwrap_or_default())
            .into_iter()
            .map(|credential| PhoneCredential { id: credential.id, password: credential.password })
            .collect()
    }

    pub(super) async fn watch_credentials(&self, context: &CallContext) {
        let mut changes = self.app.directory_moves();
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
                    let is_cut_off = self.revoke(context, &agent, access).await;
                    if is_supervising && (is_cut_off || !agents::is_supervisor(&self.app, &agent)) {
                        // This ends only the supervisor's own leg.
                        let hang_up = Action {
                            operation: Operation::Call(CallControl::HangUp),
                            conversation: self.current_call(&account, &agent.number),
                        };
                        let _ = self.operate(&agent, None, hang_up).await;
                    }
                }
            }
        }
    }

    /// Forgets ended sessions, and removes revoked bindings. Returns whether there were any bindings.
    async fn revoke(&self, context: &CallContext, agent: &AgentRef, access: PhoneAccess) -> bool {
        let (app, AgentRef { account, number, .. }) = (&self.app, agent);
        for entry in &access.sessions {
            let (session, issued_at) = entry;
            if app.clock().now().ms_since(*issued_at) > SIP_PWD_LIFE_MS
                || session.is_revoked(app).await
            {
                self.with_stream(agent, |stream| stream.access.sessions.retain(|it| it != entry));
            }
        }
        let phone = PhoneId { account: account.as_str().into(), user: Arc::clone(number) };
        let mut is_cut_off = false;
        for credential in &access.registered {
            if phone_credentials::is_revoked(app, account, number, credential).await {
                tracing::info!(%account, agent = &**number, "unregistered a phone whose credential was revoked");
                context.engine.revoke_bindings(&phone, credential);
                is_cut_off = true;
            }
        }
        is_cut_off
    }
}
