//! Authenticates agents, and issues their short-lived credentials.

use serde::{Deserialize, Serialize};
use serde_json::json;
use yunling_domain::centre::operation::Params;
use yunling_domain::{AccountId, ApplicationId, Micros, error_code};

use crate::accounts::{browser_token, sign_in};
use crate::auth::SignedIn;
use crate::ports::AgentRef;
use crate::secrets::{PlainSecret, SealedValue};
use crate::{App, AppError};

const SEAL_CONTEXT: &str = "agent session";
const MAX_ID_BYTES: usize = 64;
const MAX_SECRET_BYTES: usize = 2_048;

/// An authenticated agent.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AgentSession {
    pub agent: AgentRef,
    proof: Proof,
}

/// The credential behind a session. Changing or revoking it ends the session.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
enum Proof {
    Password(String),
    /// The credential that issued a browser token. Only tokens of schema 32 and older have this
    /// form.
    Credential(String),
    /// The credential that issued a browser token, and the agent's [`browser_token::agent_stamp`]
    /// at that time.
    Token {
        credential: String,
        stamp: String,
    },
    User {
        email: String,
        session: String,
    },
}

fn sign_in_refused() -> AppError {
    AppError::new(error_code::SIGN_IN_REFUSED).with_detail("wrong appSid, agentNo or credentials")
}

fn stamp(app: &App, agent: &AgentRef) -> String {
    browser_token::agent_stamp(&app.config(), &agent.account, &agent.number)
}

/// Checks the parameters of a CTI `auth` request.
///
/// A console session cannot be looked up during a database outage. It is then accepted only if
/// `is_watched`: this node was checking it for revocation until the outage.
pub async fn authenticate(
    app: &App,
    params: Params<'_>,
    client: &sign_in::ClientInfo,
    is_watched: impl FnOnce(&AgentSession) -> bool,
) -> Result<AgentSession, AppError> {
    let id = |field| {
        params.text(field, MAX_ID_BYTES).map(|text| text.unwrap_or_default().trim().to_owned())
    };
    let (application, number, config) = (id("appSid")?, id("agentNo")?, app.config());
    let account = config.owner_of(&application);
    let agent = AgentRef {
        account: account.map_or(AccountId::new(""), |account| account.id.clone()),
        application: ApplicationId::new(application.as_str()),
        number: number.as_str().into(),
    };
    let proof = match params
        .text("resumeToken", MAX_SECRET_BYTES)?
        .or(params.text("token", MAX_SECRET_BYTES)?)
    {
        Some(token) if token.starts_with(browser_token::PREFIX) => {
            let (_, page) =
                browser_token::authenticate(app, &token, agent.account.as_str(), &application)
                    .map_err(|_| sign_in_refused())?;
            let stamp = page.agent_stamp.unwrap_or_else(|| stamp(app, &agent));
            let proof = Proof::Token { credential: page.credential, stamp };
            (page.agent_no == Some(number)).then_some(proof)
        }
        Some(token) => AgentSession::from_token(app, token)
            .filter(|session| session.agent == agent)
            .map(|session| match session.proof {
                Proof::Credential(credential) => {
                    Proof::Token { credential, stamp: stamp(app, &agent) }
                }
                proof => proof,
            }),
        None => {
            let (hash, fingerprint) = account
                .and_then(|account| account.agent_secrets.get(&number)?.password.clone())
                .unzip();
            let password =
                PlainSecret::new(params.text("pwd", MAX_SECRET_BYTES)?.unwrap_or_default());
            let checked = sign_in::check_agent_password(
                app,
                &format!("{application}/{number}"),
                hash,
                password,
                client,
            )
            .await;
            checked.map_err(|error| {
                if error.code == error_code::SIGN_IN_REFUSED { sign_in_refused() } else { error }
            })?;
            fingerprint.map(|fingerprint| Proof::Password(fingerprint.to_string()))
        }
    };
    let session = AgentSession { agent, proof: proof.ok_or_else(sign_in_refused)? };
    match session.verify(app).await {
        Err(error) if error.code == error_code::DATABASE_UNAVAILABLE && is_watched(&session) => {
            Ok(session)
        }
        verified => verified.map(|()| session),
    }
}

/// Returns a session for the agent that is linked to a console user.
pub fn for_user(app: &App, user: &SignedIn) -> Result<AgentSession, AppError> {
    let (config, email) = (app.config(), user.user.email.to_string());
    let agent = config.account(&user.user.account).and_then(|account| {
        let agent =
            account.routing.agents.values().find(|agent| agent.user.as_ref() == Some(&email))?;
        super::operate::agent_ref(app, account, agent, None).ok()
    });
    let agent = agent.ok_or_else(|| {
        AppError::new(error_code::NOT_FOUND).with_detail("your user is not linked to an agent")
    })?;
    Ok(AgentSession { agent, proof: Proof::User { email, session: user.session.to_string() } })
}

impl AgentSession {
    /// Returns a token that resumes the session within a day.
    pub fn token(&self, app: &App) -> String {
        let claims = PlainSecret::new(json!([self, app.clock().now().plus_days(1)]).to_string());
        app.keyring().seal(SEAL_CONTEXT, &claims, app.random()).as_stored().to_owned()
    }

    fn from_token(app: &App, token: String) -> Option<Self> {
        let claims = app.keyring().unseal(SEAL_CONTEXT, &SealedValue::from_stored(token)).ok()?;
        let (session, expires_at): (Self, Micros) = serde_json::from_str(claims.expose()).ok()?;
        (app.clock().now() < expires_at).then_some(session)
    }

    /// Checks that the agent, the account and the credential are still valid.
    pub async fn verify(&self, app: &App) -> Result<(), AppError> {
        self.check_configuration(app)?;
        match &self.proof {
            Proof::User { session, .. } if !sign_in::is_session_live(app, session).await? => {
                Err(sign_in_refused())
            }
            _ => Ok(()),
        }
    }

    /// Whether the session is known to have ended. A database failure revokes nothing.
    pub async fn is_revoked(&self, app: &App) -> bool {
        if !app.store().writer().is_available() {
            let has_ended = match &self.proof {
                Proof::User { session, .. } => {
                    app.sign_in_context().is_live(session, app.clock().now()) == Some(false)
                }
                _ => false,
            };
            return has_ended || self.check_configuration(app).is_err();
        }
        self.verify(app).await.is_err_and(|error| error.code == error_code::SIGN_IN_REFUSED)
    }

    /// The part of [`Self::verify`] that needs no database.
    pub(super) fn check_configuration(&self, app: &App) -> Result<(), AppError> {
        let (AgentRef { account, application, number }, config) = (&self.agent, app.config());
        let account = config
            .account(account)
            .filter(|account| !account.suspended && account.applications.contains_key(application))
            .ok_or_else(sign_in_refused)?;
        let agent = account
            .routing
            .agents
            .get(number)
            .filter(|agent| agent.works_for(application))
            .ok_or_else(sign_in_refused)?;
        let is_valid = match &self.proof {
            Proof::Password(fingerprint) => account
                .agent_secrets
                .get(&**number)
                .and_then(|secrets| secrets.password.as_ref())
                .is_some_and(|(_, current)| current.as_str() == fingerprint),
            Proof::Credential(id) => config.has_credential(&account.id, id),
            Proof::Token { credential, stamp } => {
                config.has_credential(&account.id, credential)
                    && *stamp == browser_token::agent_stamp(&config, &account.id, number)
            }
            Proof::User { email, .. } => {
                agent.user.as_ref() == Some(email)
                    && sign_in::active_user(app, &account.id, email).is_some()
            }
        };
        if is_valid { Ok(()) } else { Err(sign_in_refused()) }
    }
}
