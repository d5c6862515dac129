//! The wire form of documents. `apply --server` reads files, secrets and media locally and sends
//! them to the admin API as one JSON object. Secrets are in plain text, so it is sent only over TLS
//! or the local socket.

use std::sync::Arc;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::account::token_problem;
use super::application::is_sha256;
use super::centre::agent::NO_SIP_PASSWORD;
use super::load::{MAX_MEDIA_BYTES, fields, sha256_hex};
use super::user::password_problem;
use super::{
    AccountDoc, AgentDoc, ApplicationDoc, CallerIdDoc, CallerIdPoolDoc, Document, DocumentFile,
    Fields, FlowDoc, InboundNumberDoc, MediaDoc, MediaName, MessageTemplateDoc, Name, Origin,
    PauseReasonDoc, PronunciationDoc, QueueDoc, Resource, ResourceKind, Role, RouteDoc,
    ScheduleDoc, SecretName, Sid, SkillDoc, TariffDoc, TrunkDoc, UserDoc,
};
use crate::secrets::{PlainSecret, WebhookSecret};

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct WireFile {
    set: String,
    /// Older releases omit this field, in which case nothing is pruned.
    #[serde(default)]
    set_given: bool,
    resources: Vec<WireResource>,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct WireResource {
    kind: ResourceKind,
    account: String,
    key: String,
    doc: Fields,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    secrets: Vec<(SecretName, String)>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[serde(rename = "kept")]
    unchanged_secrets: Vec<SecretName>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    blob: Option<String>,
    #[serde(default)]
    origin: Origin,
}

/// An invalid bundle; a client error.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{at}: {problem}")]
pub struct BundleError {
    /// The invalid part.
    pub at: String,
    pub problem: String,
}

impl DocumentFile {
    pub fn to_wire(&self) -> Value {
        let resources = self.resources.iter().map(|resource| WireResource {
            kind: resource.kind,
            account: resource.account.clone(),
            key: resource.key.clone(),
            doc: resource.doc.clone(),
            secrets: resource
                .secrets
                .iter()
                .map(|(name, secret)| (*name, secret.expose().to_owned()))
                .collect(),
            unchanged_secrets: resource.unchanged_secrets.clone(),
            blob: resource.blob.as_ref().map(|bytes| BASE64.encode(bytes)),
            origin: resource.origin.clone(),
        });
        let file = WireFile {
            set: self.set.clone(),
            set_given: self.set_given,
            resources: resources.collect(),
        };
        serde_json::to_value(file).expect("strings, numbers and lists always serialise to JSON")
    }

    /// Parses a bundle and validates each document again, because the sender may be another
    /// release.
    ///
    /// # Errors
    /// [`BundleError`] for the first invalid part.
    pub fn from_wire(wire: Value) -> Result<Self, BundleError> {
        let document_error = |error: serde_json::Error| BundleError {
            at: "document".into(),
            problem: error.to_string(),
        };
        let file: WireFile = serde_json::from_value(wire).map_err(document_error)?;
        check_set(&file)?;
        let resources =
            file.resources.into_iter().map(WireResource::check).collect::<Result<_, _>>()?;
        Ok(Self { set: file.set, set_given: file.set_given, resources })
    }
}

/// An explicit set must be a valid name; a default set must be a file's base name.
fn check_set(file: &WireFile) -> Result<(), BundleError> {
    let validity = if file.set_given {
        file.set.parse::<Name>().map(drop)
    } else {
        file.set.parse::<MediaName>().map(drop)
    };
    validity.map_err(|problem| BundleError { at: "set".into(), problem })
}

impl WireResource {
    /// Applies the same checks as for a file.
    fn check(self) -> Result<Resource, BundleError> {
        let at = format!("{} {}", self.kind, self.key);
        let invalid = |problem: String| BundleError { at: at.clone(), problem };
        let identified = identify(self.kind, &self.doc, &|name| {
            self.unchanged_secrets.contains(&name)
                || self.secrets.iter().any(|(given, _)| *given == name)
        })
        .map_err(invalid)?;
        if let Some(field) = self.doc.keys().find(|field| !identified.doc.contains_key(*field)) {
            return Err(invalid(format!("doc.{field}: not allowed in a submitted document")));
        }
        let is_sid = |text: &str| text.parse::<Sid>().is_ok();
        let is_valid_account = match self.kind {
            kind if kind.is_platform_wide() => self.account.is_empty(),
            ResourceKind::Account => self.account == self.key,
            ResourceKind::User if identified.is_operator => self.account.is_empty(),
            _ => is_sid(&self.account),
        };
        if !is_valid_account {
            return Err(invalid(format!("account: {:?} does not own this document", self.account)));
        }
        let is_valid_key = match self.kind {
            ResourceKind::Media => self
                .key
                .split_once('/')
                .is_some_and(|(appid, name)| is_sid(appid) && name == identified.name),
            _ => self.key == identified.name,
        };
        if !is_valid_key {
            return Err(invalid(format!("key: the document's key is {:?}", identified.name)));
        }
        let blob = self.blob.as_deref().map(|text| decode_blob(text, &identified.doc)).transpose();
        let blob = blob.map_err(|problem| invalid(format!("blob: {problem}")))?;
        let mut secrets = Vec::new();
        for (name, secret) in self.secrets {
            let secret = PlainSecret::new(secret);
            if secrets.iter().any(|(other, _)| *other == name) {
                return Err(invalid(format!("{}: duplicate", name.as_str())));
            }
            if let Some(problem) = secret_problem(self.kind, name, &secret) {
                return Err(invalid(format!("{}: {problem}", name.as_str())));
            }
            secrets.push((name, secret));
        }
        Ok(Resource {
            kind: self.kind,
            account: self.account,
            key: self.key,
            doc: identified.doc,
            secrets,
            unchanged_secrets: self.unchanged_secrets,
            blob,
            origin: self.origin,
        })
    }
}

/// A parsed document with its identifying name.
struct Identified {
    /// The value of the field that identifies this kind of resource.
    name: String,
    /// The fields in stored form.
    doc: Fields,
    /// Whether the document is a platform operator.
    is_operator: bool,
}

fn identify(
    kind: ResourceKind,
    doc: &Fields,
    has_secret: &dyn Fn(SecretName) -> bool,
) -> Result<Identified, String> {
    fn parsed<T: DeserializeOwned>(doc: &Fields) -> Result<T, String> {
        T::deserialize(Value::Object(doc.clone())).map_err(|error| format!("doc: {error}"))
    }
    fn identify_as<D: Document>(doc: &Fields) -> Result<Identified, String> {
        let doc: D = parsed(doc)?;
        match doc.problems().first() {
            Some((field, problem)) => Err(format!("{field}: {problem}")),
            None => Ok(identified_as(doc.name(), &doc)),
        }
    }
    fn identified_as(name: impl ToString, doc: &impl Serialize) -> Identified {
        Identified { name: name.to_string(), doc: fields(doc), is_operator: false }
    }
    Ok(match kind {
        ResourceKind::Trunk => {
            let trunk: TrunkDoc = parsed(doc)?;
            if let Some((field, problem)) = trunk.inconsistency(has_secret(SecretName::Password)) {
                return Err(format!("{field}: {problem}"));
            }
            identified_as(&trunk.name, &trunk)
        }
        ResourceKind::Tariff => identify_as::<TariffDoc>(doc)?,
        ResourceKind::Route => identify_as::<RouteDoc>(doc)?,
        ResourceKind::Account => {
            let account: AccountDoc = parsed(doc)?;
            identified_as(&account.sid, &account)
        }
        ResourceKind::User => {
            let user: UserDoc = parsed(doc)?;
            Identified {
                is_operator: user.role == Role::Operator,
                ..identified_as(&user.email, &user)
            }
        }
        ResourceKind::Application => {
            let application: ApplicationDoc = parsed(doc)?;
            identified_as(&application.sid, &application)
        }
        ResourceKind::CallerId => {
            let caller_id: CallerIdDoc = parsed(doc)?;
            identified_as(&caller_id.number, &caller_id)
        }
        ResourceKind::CallerIdPool => identify_as::<CallerIdPoolDoc>(doc)?,
        ResourceKind::Skill => identify_as::<SkillDoc>(doc)?,
        ResourceKind::PauseReason => identify_as::<PauseReasonDoc>(doc)?,
        ResourceKind::Pronunciation => identify_as::<PronunciationDoc>(doc)?,
        ResourceKind::MessageTemplate => identify_as::<MessageTemplateDoc>(doc)?,
        ResourceKind::Schedule => identify_as::<ScheduleDoc>(doc)?,
        ResourceKind::Queue => identify_as::<QueueDoc>(doc)?,
        ResourceKind::Agent => {
            let agent: AgentDoc = parsed(doc)?;
            if agent.lacks_sip_password(has_secret(SecretName::SipPassword)) {
                let (field, problem) = NO_SIP_PASSWORD;
                return Err(format!("{field}: {problem}"));
            }
            identify_as::<AgentDoc>(doc)?
        }
        ResourceKind::Flow => identify_as::<FlowDoc>(doc)?,
        ResourceKind::InboundNumber => identify_as::<InboundNumberDoc>(doc)?,
        ResourceKind::Media => {
            let media: MediaDoc = parsed(doc)?;
            if !is_sha256(&media.sha256) {
                return Err("doc.sha256: expected 64 hex digits".to_owned());
            }
            identified_as(&media.name, &media)
        }
    })
}

fn secret_problem(kind: ResourceKind, name: SecretName, secret: &PlainSecret) -> Option<String> {
    match (kind, name) {
        (ResourceKind::Trunk, SecretName::Password) => None,
        (ResourceKind::Account, SecretName::Token) => token_problem(secret),
        (ResourceKind::User, SecretName::Password)
        | (ResourceKind::Agent, SecretName::Password | SecretName::SipPassword) => {
            password_problem(secret)
        }
        (ResourceKind::Application, SecretName::WebhookSecret) => {
            secret.expose().parse::<WebhookSecret>().err().map(|error| error.to_string())
        }
        _ => Some(format!("not a secret of {kind}")),
    }
}

fn decode_blob(text: &str, doc: &Fields) -> Result<Arc<[u8]>, String> {
    let bytes = BASE64.decode(text).map_err(|error| error.to_string())?;
    if bytes.len() as u64 > MAX_MEDIA_BYTES {
        return Err(format!("{} bytes: expected at most {MAX_MEDIA_BYTES}", bytes.len()));
    }
    if doc.get("sha256").and_then(Value::as_str) != Some(sha256_hex(&bytes).as_str()) {
        return Err("the content does not match sha256".to_owned());
    }
    Ok(bytes.into())
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use serde_json::json;

    use super::*;
    use crate::config::documents::read;

    #[test]
    fn bundle_is_validated_like_a_file() {
        let dir = tempfile::tempdir().unwrap();
        std::fs::write(dir.path().join("prompt1.wav"), crate::testing::fakes::tone_wav()).unwrap();
        let file =
            read("tenant.yaml", crate::testing::fakes::TENANT, dir.path(), &|_| None).unwrap();
        let wire = file.to_wire();
        assert!(DocumentFile::from_wire(wire.clone()).is_ok());
        let pointer_to = |kind: &str| {
            let resources = wire["resources"].as_array().unwrap();
            let index = resources.iter().position(|resource| resource["kind"] == kind).unwrap();
            format!("/resources/{index}")
        };
        let cases = [
            ("", "/set", json!("a/b"), "set: "),
            ("account", "/secrets", json!([["token", "x"]]), "token: expected 16 to 256"),
            ("account", "/secrets", json!([["webhook_secret", "x"]]), "not a secret of account"),
            ("account", "/key", json!("elsewhere"), "account: "),
            ("account", "/doc/token", json!("0123456789abcdef"), "doc.token: not allowed"),
            ("user", "/secrets", json!([["password", "short"]]), "password: expected 8 to 256"),
            ("user", "/account", json!("no sid"), "account: "),
            ("application", "/secrets", json!([["webhook_secret", "x"]]), "expected whsec_"),
            ("application", "/key", json!("22"), "key: the document's key is \"1111"),
            ("caller_id", "/doc/number", json!("010-80001009"), "key: the document's key is"),
            ("caller_id", "/doc/trunk", json!("carrier-a"), "doc.trunk: not allowed"),
            ("media", "/key", json!("11111111111111111111111111111111/x"), "key: "),
            ("media", "/doc/sha256", json!("00"), "doc.sha256: expected 64"),
            ("media", "/blob", json!("AAAA"), "blob: the content does not match"),
            ("trunk", "/doc/register", json!(true), "register: registration requires"),
            ("trunk", "/account", json!("a"), "account: "),
        ];
        for (kind, field, value, expected) in cases {
            let mut forged = wire.clone();
            let at = if kind.is_empty() { String::new() } else { pointer_to(kind) };
            let (parent, name) = field.rsplit_once('/').unwrap();
            forged.pointer_mut(&format!("{at}{parent}")).unwrap()[name] = value;
            if kind.is_empty() {
                forged["set_given"] = json!(true);
            }
            let error = DocumentFile::from_wire(forged).unwrap_err().to_string();
            assert!(error.contains(expected), "{kind}{field}: {error}");
        }
    }
}
