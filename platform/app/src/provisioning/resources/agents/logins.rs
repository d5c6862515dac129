//! Logins with which agents sign in by number.

use super::roster::{Roster, text};
use crate::accounts::users;
use crate::auth::{Granted, WriteSettings};
use crate::config::documents::{Fields, ResourceKind};
use crate::config::stored::StoredDoc;
use crate::requests::fields::bad_field;
use crate::secrets::PlainSecret;
use crate::{App, AppError};

/// 32 characters that are hard to confuse on paper.
const ALPHABET: &[u8; 32] = b"abcdefghijkmnpqrstuvwxyz23456789";

/// An agent's generated passwords, which are shown only once.
#[derive(Debug)]
pub struct AgentPassword {
    pub number: String,
    pub name: Option<String>,
    /// For the console.
    pub password: Option<PlainSecret>,
    pub sip_password: Option<PlainSecret>,
}

/// Creates a login for each of these agents that has no user. With `reset`, existing logins get a
/// new password, which ends their sessions. Users with an email address are left alone.
///
/// # Errors
/// `SCOPE_MISSING` unless the client may manage these users; `UNKNOWN_REFERENCE`; `BAD_PARAMETER`;
/// `CONFLICT` at the account's user limit.
pub async fn create_logins(
    app: &App,
    principal: &Granted<WriteSettings>,
    numbers: Vec<String>,
    reset: bool,
) -> Result<Vec<AgentPassword>, AppError> {
    users::ensure_can_create_logins(principal.scopes())?;
    // Hashing hundreds of passwords costs as much as an import, so they share a limit.
    let _permit = app.batch_capacity().acquire(principal.account())?;
    let edit = move |roster: &mut Roster| {
        let mut passwords = Vec::new();
        for (number, mut agent) in roster.select(&numbers)? {
            let name = text(&agent, "name").map(str::to_owned);
            let mut password = roster.add_login(&number, &mut agent)?;
            if password.is_some() {
                roster.stage(ResourceKind::Agent, &number, agent)?;
            } else if reset && let Some(user) = roster.login(&number, &agent).cloned() {
                users::ensure_can_change_stored(&roster.editor.scopes, &user)?;
                let new_password = password.insert(generate_password(&roster.app));
                roster.resets.push((user, new_password.clone()));
            } else {
                continue;
            }
            passwords.push(AgentPassword { number, name, password, sip_password: None });
        }
        Ok(passwords)
    };
    Roster::update(app, &principal.into(), edit).await
}

impl Roster {
    /// Returns the agent's user, if that user signs in with this number.
    pub(super) fn login(&self, number: &str, agent: &Fields) -> Option<&StoredDoc> {
        let address = text(agent, "user").filter(|user| users::login_number(user) == Some(number));
        self.users.get(address?)
    }

    pub(super) fn has_user(&self, address: &str) -> bool {
        self.users.contains_key(address) || self.invited.contains(address)
    }

    /// Stages a login, links the agent to it and returns its password, unless the agent has a user.
    pub(super) fn add_login(
        &mut self,
        number: &str,
        agent: &mut Fields,
    ) -> Result<Option<PlainSecret>, AppError> {
        if text(agent, "user").is_some_and(|user| self.has_user(user)) {
            return Ok(None);
        }
        let address = users::login_address(number);
        // The number's previous holder may still know that login's password.
        if self.has_user(&address) {
            let detail = format!(
                "agent number {number} has an unlinked login: link that user to the agent, or remove it"
            );
            return Err(bad_field("agentNos", detail));
        }
        let password = generate_password(&self.app);
        let fields = [("email", &*address), ("role", "agent"), ("password", password.expose())];
        let user = fields.into_iter().chain(text(agent, "name").map(|name| ("name", name)));
        let user = user.map(|(field, value)| (field.to_owned(), value.into())).collect();
        self.stage(ResourceKind::User, &address, user)?;
        agent.insert("user".to_owned(), address.into());
        Ok(Some(password))
    }
}

/// Returns 60 random bits, such as `k3xq-7mwa-p9dz`.
pub(super) fn generate_password(app: &App) -> PlainSecret {
    let mut bytes = [0; 12];
    app.random().fill(&mut bytes);
    let chars = bytes.map(|byte| char::from(ALPHABET[usize::from(byte) % ALPHABET.len()]));
    PlainSecret::new(chars.chunks(4).map(String::from_iter).collect::<Vec<_>>().join("-"))
}
