//! Authenticates agents, and issues their short-lived credentials.

use aws_lc_rs::hmac;
use serde::{Deserialize, Serialize};
use serde_json::json;
use yunling_domain::centre::operation::Params;
use yunling_domain::{AccountId, ApplicationId, Micros, error_code};

use crate::accounts::{browser_token, sign_in};
use crate::auth::SignedIn;
use crate::ports::AgentRef;
use crate::secrets::{Plain, Sealed};
use crate::{App, AppError};

const TOKEN_PLACE: &str = "agent session";
const MAX_ID_BYTES: usize = 64;
const MAX_SECRET_BYTES: usize = 2_048;
/// A SIP credential is valid in its period and the next.
const SIP_PERIOD_S: i64 = 600;

/// An authenticated agent.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Session {
    /// The agent.
    pub agent: AgentRef,
    proof: Proof,
}

/// What a session rests on. It ends when that is changed or revoked.
#[derive(Debug, Clone, Serialize, Deserialize)]
enum Proof {
    Password(String),
    Credential(String),
    User { email: String, session: String },
}

fn refused() -> AppError {
    AppError::new(error_code::SIGN_IN_REFUSED).with_detail("wrong appSid, agentNo or credentials")
}

/// Checks the parameters of a CTI `auth` request.
pub async fn authenticate(
    app: &App,
    params: Params<'_>,
    client: &sign_in::Client,
) -> Result<Session, AppError> {
    let id = |field| {
        params.text(field, MAX_ID_BYTES).map(|text| text.unwrap_or_default().trim().to_owned())
    };
    let (application, number, directory) = (id("appSid")?, id("agentNo")?, app.directory());
    let account = directory.owner_of(&application);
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
            let (_, page) = browser_token::check(app, &token, agent.account.as_str(), &application)
                .map_err(|_| refused())?;
            (page.agent_no == Some(number)).then_some(Proof::Credential(page.credential))
        }
        Some(token) => Session::of_token(app, token)
            .filter(|session| session.agent == agent)
            .map(|session| session.proof),
        None => {
            let (hash, fingerprint) = account
                .and_then(|account| account.agent_secrets.get(&number)?.password.clone())
                .unzip();
            let password = Plain::new(params.text("pwd", MAX_SECRET_BYTES)?.unwrap_or_default());
            let checked = sign_in::check_agent_password(
                app,
                &format!("{application}/{number}"),
                hash,
                password,
                client,
            )
            .await;
            checked.map_err(|error| {
                if error.code == error_code::SIGN_IN_REFUSED { refused() } else { error }
            })?;
            fingerprint.map(|fingerprint| Proof::Password(fingerprint.to_string()))
        }
    };
    let session = Session { agent, proof: proof.ok_or_else(refused)? };
    session.verify(app).await.map(|()| session)
}

/// The session of the agent that a console user is.
pub fn of_user(app: &App, user: &SignedIn) -> Result<Session, AppError> {
    let (directory, email) = (app.directory(), user.user.email.to_string());
    let agent = directory.account(&user.user.account).and_then(|account| {
        let agent =
            account.routing.agents.values().find(|agent| agent.user.as_ref() == Some(&email))?;
        super::operate::agent_ref(app, account, agent, None).ok()
    });
    let agent = agent.ok_or_else(|| {
        AppError::new(error_code::NOT_FOUND).with_detail("your user is not linked to an agent")
    })?;
    Ok(Session { agent, proof: Proof::User { email, session: user.session.to_string() } })
}

impl Session {
    /// A token that resumes the session within a day.
    pub fn token(&self, app: &App) -> String {
        let claims = Plain::new(json!([self, app.clock().now().plus_days(1)]).to_string());
        app.keyring().seal(TOKEN_PLACE, &claims, app.random()).as_stored().to_owned()
    }

    fn of_token(app: &App, token: String) -> Option<Self> {
        let claims = app.keyring().unseal(TOKEN_PLACE, &Sealed::of_stored(token)).ok()?;
        let (session, expires_at): (Self, Micros) = serde_json::from_str(claims.expose()).ok()?;
        (app.clock().now() < expires_at).then_some(session)
    }

    /// Checks that the agent, the account and the credential are still valid.
    pub async fn verify(&self, app: &App) -> Result<(), AppError> {
        let (AgentRef { account, application, number }, directory) = (&self.agent, app.directory());
        let account = directory
            .account(account)
            .filter(|account| !account.suspended && account.applications.contains_key(application))
            .ok_or_else(refused)?;
        let agent = account
            .routing
            .agents
            .get(number)
            .filter(|agent| agent.works_for(application))
            .ok_or_else(refused)?;
        let is_valid = match &self.proof {
            Proof::Password(used) => account
                .agent_secrets
                .get(&**number)
                .and_then(|secrets| secrets.password.as_ref())
                .is_some_and(|(_, current)| current.as_str() == used),
            Proof::Credential(id) => directory.has_credential(&account.id, id),
            Proof::User { email, session } => {
                agent.user.as_ref() == Some(email)
                    && sign_in::entitled(app, &account.id, email).is_some()
                    && sign_in::is_live(app, session).await?
            }
        };
        if is_valid { Ok(()) } else { Err(refused()) }
    }
}

/// The passwords that an agent's phones may use now. The first is the current `sipPwd`.
pub fn sip_passwords(app: &App, account: &AccountId, number: &str) -> Vec<String> {
    let directory = app.directory();
    let Some(secrets) = directory
        .account(account)
        .filter(|account| !account.suspended)
        .and_then(|account| account.agent_secrets.get(number))
    else {
        return Vec::new();
    };
    let key = hmac::Key::new(hmac::HMAC_SHA256, &app.keyring().derive("sip credentials"));
    let period = app.clock().now().second() / SIP_PERIOD_S;
    let derived = [period, period - 1].map(|period| {
        hex::encode(
            &hmac::sign(&key, format!("{account}/{number}/{period}").as_bytes()).as_ref()[..16],
        )
    });
    derived
        .into_iter()
        .chain(secrets.sip_password.as_ref().map(|password| password.expose().to_owned()))
        .collect()
}
