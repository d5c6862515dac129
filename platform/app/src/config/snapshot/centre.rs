//! Compiles the contact centre's documents into the configuration snapshot.

use std::collections::HashMap;
use std::sync::Arc;

use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use yunling_domain::centre::{Destination, Flow, Name, Routing};
use yunling_domain::{AccountId, ApplicationId, Micros, Number};

use super::ConfigSnapshot;
use super::build::unseal_secrets;
use crate::config::documents::{AgentDoc, AgentNumber, Fields, ResourceKind, SecretName, SrtpName};
use crate::config::stored::{StoredDoc, StoredSecret};
use crate::secrets::{Fingerprint, Keyring, PasswordHash, PlainSecret};

/// The version and time of each stored document's last change, by kind, account and key.
pub(crate) type Revisions = HashMap<(String, String, String), (i64, Micros)>;

/// A number that customers call (DID).
#[derive(Debug, Deserialize)]
pub struct InboundNumber {
    pub number: Number,
    /// The trunks that may deliver its calls; `None` for any.
    pub trunks: Option<Vec<Name>>,
    /// The application that its calls belong to.
    pub application: ApplicationId,
    /// `None` if the customer's back end routes its calls.
    pub to: Option<Destination>,
    /// For outgoing legs.
    pub caller_id_pool: Option<String>,
    /// Whether callers' numbers are masked.
    #[serde(default)]
    pub mask_numbers: bool,
    #[serde(default)]
    pub block_withheld: bool,
    #[serde(default)]
    pub admit_blocked: bool,
}

/// An agent's passwords and media encryption.
#[derive(Debug)]
pub struct AgentSecrets {
    /// For PhoneKit.
    pub password: Option<(PasswordHash, Fingerprint)>,
    /// For a SIP phone.
    pub sip_password: Option<PlainSecret>,
    /// For a SIP phone.
    pub srtp: Option<SrtpName>,
}

impl ConfigSnapshot {
    /// Returns an account's routing, which is empty for an unknown account.
    pub(crate) fn routing_of(&self, account: &AccountId) -> Arc<Routing> {
        self.account(account).map(|account| Arc::clone(&account.routing)).unwrap_or_default()
    }
}

/// Reads a validated document as the type that calls use.
pub fn compile<T: DeserializeOwned>(fields: &Fields) -> Result<T, serde_json::Error> {
    fn drop_nulls(value: &mut Value) {
        match value {
            Value::Object(fields) => {
                fields.retain(|_, value| !value.is_null());
                fields.values_mut().for_each(drop_nulls);
            }
            Value::Array(items) => items.iter_mut().for_each(drop_nulls),
            _ => {}
        }
    }
    let mut value = Value::Object(fields.clone());
    drop_nulls(&mut value);
    serde_json::from_value(value)
}

pub(super) fn add(
    config: &mut ConfigSnapshot,
    docs: &[StoredDoc],
    revisions: &Revisions,
    keyring: &Keyring,
) {
    let revision = |doc: &StoredDoc| {
        revisions
            .get(&(doc.kind.to_string(), doc.account.clone(), doc.key.clone()))
            .copied()
            .unwrap_or_default()
    };
    // If there are stored duplicates, the oldest wins.
    let mut docs: Vec<_> = docs.iter().map(|doc| (revision(doc), doc)).collect();
    docs.sort_by_key(|((_, at), _)| *at);
    for ((version, _), doc) in docs {
        if let Err(error) = add_one(config, doc, version, keyring) {
            tracing::error!(kind = %doc.kind, account = doc.account, key = doc.key, %error, "skipped an invalid stored resource");
        }
    }
}

fn add_one(
    config: &mut ConfigSnapshot,
    doc: &StoredDoc,
    version: i64,
    keyring: &Keyring,
) -> Result<(), serde_json::Error> {
    let id = AccountId::new(doc.account.as_str());
    let Some(account) = config.accounts.get_mut(&id).and_then(Arc::get_mut) else {
        return Ok(());
    };
    let (routing, name, fields) =
        (Arc::make_mut(&mut account.routing), Name::from(doc.key.as_str()), &doc.fields);
    routing.zone = account.zone;
    match doc.kind {
        ResourceKind::Schedule => drop(routing.schedules.insert(name, compile(fields)?)),
        ResourceKind::Queue => drop(routing.queues.insert(name, compile(fields)?)),
        ResourceKind::PauseReason => drop(routing.pause_reasons.insert(name, compile(fields)?)),
        ResourceKind::Flow => {
            drop(routing.flows.insert(name, Arc::new(Flow { version, ..compile(fields)? })))
        }
        ResourceKind::Agent => {
            routing.agents.insert(name, compile(fields)?);
            let password = match doc.secrets.get(&SecretName::Password) {
                Some(StoredSecret::Password { hash, fingerprint }) => {
                    Some((hash.clone(), fingerprint.clone()))
                }
                _ => None,
            };
            let sip_password =
                unseal_secrets(doc, SecretName::SipPassword, keyring).into_iter().next();
            let srtp = Option::deserialize(fields.get("srtp").unwrap_or(&Value::Null))?;
            let secrets = AgentSecrets { password, sip_password, srtp };
            account.agent_secrets.insert(doc.key.clone(), secrets);
        }
        ResourceKind::InboundNumber => {
            let did: InboundNumber = compile(fields)?;
            config.inbound_numbers.entry(did.number.clone()).or_insert((id, did));
        }
        ResourceKind::Application => {
            config.application_owners.entry(doc.key.clone()).or_insert(id);
        }
        _ => {}
    }
    Ok(())
}

/// An account's agents, keyed by `pstn_number` in stored form. An agent who is "offline on duty" is
/// reached on this number (docs/spec/RESOLUTIONS.md, click-to-dial from a CRM page).
#[derive(Debug, Default)]
pub struct AgentPhones(HashMap<String, Vec<AgentNumber>>);

impl AgentPhones {
    pub(super) fn add(&mut self, agent: AgentDoc) {
        if let Some(phone) = agent.pstn_number {
            self.0.entry(phone.0.0.stored()).or_default().push(agent.number.0);
        }
    }

    /// Returns the agent at a stored number. Returns `None` if several agents share it, because a
    /// guess could attribute calls to the wrong agent.
    pub fn agent_at(&self, number: &str) -> Option<&AgentNumber> {
        match self.0.get(number)?.as_slice() {
            [only] => Some(only),
            _ => None,
        }
    }
}
