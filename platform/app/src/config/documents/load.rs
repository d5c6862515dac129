//! From files to resources: read, check, look up secrets and media beside the file, and take every
//! resource apart from its children. Everything that is wrong in a file is told at once.

use super::Fields;
use super::account::unfit_token;
use super::agent::NO_SIP_PASSWORD;
use super::application::is_sha256;
use super::initial::{Initial, Said, SecretField, Surroundings};
use super::resource::ResourceId;
use super::user::{OperatorDoc, unfit_password};
use super::{
    AccountDoc, AgentDoc, ApplicationDoc, Authorities, CallerIdDoc, Document, MediaDoc, MediaFile,
    Name, Origin, Resource, ResourceKind, Role, RouteDoc, SecretName, TlsDoc, TrunkDoc, UserDoc,
};
use crate::config::yaml;
use crate::config::yaml::{FieldPath, FileError, FileErrors, Parsed};
use crate::secrets::{Plain, WebhookSecret};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::HashMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// The largest media file that is taken, bytes.
pub(super) const MAX_MEDIA_BYTES: u64 = 32 * 1024 * 1024;

/// One file's resources.
#[derive(Debug, Clone)]
pub struct DocumentFile {
    /// The set that its resources belong to: `set:` in the file, else the file's own name. It owns
    /// what it applied, and prunes only that.
    pub set: String,
    /// Whether the file says `set:` itself. Two files of one name in two folders have one default
    /// set, so only a set that somebody chose is pruned.
    pub set_given: bool,
    /// What it holds, in the order of the file.
    pub resources: Vec<Resource>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct TenantFile {
    set: Option<Parsed<Name>>,
    #[serde(default)]
    trunks: Vec<TrunkDoc>,
    #[serde(default)]
    routes: Vec<RouteDoc>,
    #[serde(default)]
    operators: Vec<OperatorDoc>,
    #[serde(default)]
    accounts: Vec<AccountDoc>,
}

/// Reads files from the disk, their secrets and media from beside them, `…_env` from the process's
/// environment.
///
/// # Errors
/// Everything that is wrong in any of them.
pub fn load(files: &[PathBuf]) -> Result<Vec<DocumentFile>, FileErrors> {
    load_files(files, false)
}

/// As [`load`], for offline checks: reads no secret from a file or the environment.
pub fn load_without_secrets(files: &[PathBuf]) -> Result<Vec<DocumentFile>, FileErrors> {
    load_files(files, true)
}

fn load_files(files: &[PathBuf], skips_secrets: bool) -> Result<Vec<DocumentFile>, FileErrors> {
    let env = |name: &str| std::env::var(name).ok();
    let (mut read_well, mut errors) = (Vec::new(), FileErrors::default());
    for file in files {
        let shown = file.display().to_string();
        let folder = file.parent().unwrap_or(Path::new("."));
        let around = Surroundings { folder: Some(folder), env: &env, skips_secrets };
        let outcome = match std::fs::read_to_string(file) {
            Ok(text) => read_in(&shown, &text, around),
            Err(error) => {
                Err(FileErrors::one(FileError::whole(&shown, format!("cannot be read: {error}"))))
            }
        };
        match outcome {
            Ok(document) => read_well.push(document),
            Err(more) => errors.extend(more),
        }
    }
    if errors.is_empty() { Ok(read_well) } else { Err(errors) }
}

/// Reads one text that stands for `file` in `folder`.
///
/// # Errors
/// Everything that is wrong in it.
pub fn read(
    file: &str,
    text: &str,
    folder: &Path,
    env: &dyn Fn(&str) -> Option<String>,
) -> Result<DocumentFile, FileErrors> {
    read_in(file, text, Surroundings { folder: Some(folder), env, skips_secrets: false })
}

/// Reads a text that was sent: it may name neither files nor variables of this machine.
///
/// # Errors
/// Everything that is wrong in it.
pub fn read_sent(name: &str, text: &str) -> Result<DocumentFile, FileErrors> {
    read_in(name, text, Surroundings { folder: None, env: &|_| None, skips_secrets: false })
}

fn read_in(file: &str, text: &str, around: Surroundings<'_>) -> Result<DocumentFile, FileErrors> {
    let (tenant, outline) = yaml::parse::<TenantFile>(file, text).map_err(FileErrors::one)?;
    let set = match &tenant.set {
        Some(set) => set.to_string(),
        None => Path::new(file)
            .file_name()
            .map_or_else(|| file.to_owned(), |name| name.to_string_lossy().into_owned()),
    };
    let mut taking = Taking {
        outline,
        around,
        resources: Vec::new(),
        seen: HashMap::new(),
        errors: FileErrors::default(),
    };
    for (index, trunk) in tenant.trunks.iter().enumerate() {
        taking.trunk(&FieldPath::root().key("trunks").index(index), trunk);
    }
    taking.plains(&FieldPath::root(), "", &tenant.routes);
    for (index, operator) in tenant.operators.iter().enumerate() {
        taking.user(&FieldPath::root().key("operators").index(index), "", &operator.user());
    }
    for (index, account) in tenant.accounts.iter().enumerate() {
        taking.account(&FieldPath::root().key("accounts").index(index), account);
    }
    if taking.errors.is_empty() {
        Ok(DocumentFile { set, set_given: tenant.set.is_some(), resources: taking.resources })
    } else {
        Err(taking.errors)
    }
}

struct Taking<'a> {
    outline: yaml::Outline,
    around: Surroundings<'a>,
    resources: Vec<Resource>,
    seen: HashMap<ResourceId, FieldPath>,
    errors: FileErrors,
}

impl Taking<'_> {
    fn trunk(&mut self, at: &FieldPath, trunk: &TrunkDoc) {
        let password = self.secret(at, trunk.password(), |_| None);
        if let Some((field, problem)) = trunk.inconsistency(password != Said::Nothing) {
            self.wrong(&at.key(field), problem);
        }
        let mut whole = trunk.clone();
        if let Some(tls) = &mut whole.tls {
            self.authorities(&at.key("tls"), tls);
        }
        self.take(
            at,
            "name",
            (ResourceKind::Trunk, "", trunk.name.as_str()),
            fields(&whole),
            Some((SecretName::Password, password)),
        );
    }

    /// Puts the authorities' certificates into the document itself, wherever they come from.
    fn authorities(&mut self, at: &FieldPath, tls: &mut TlsDoc) {
        let in_place = tls.ca.as_ref().map(|ca| SecretField::Given(Plain::new(ca.as_str())));
        let found = self.secret(at, tls.authorities(in_place.as_ref()), |text| {
            text.expose().parse::<Authorities>().err()
        });
        tls.ca = found.given().and_then(|text| text.expose().parse().ok()).map(Parsed);
    }

    /// The documents of a list below an account or at the top.
    fn plains<D: Document>(&mut self, at: &FieldPath, account: &str, docs: &[D]) {
        for (index, doc) in docs.iter().enumerate() {
            self.checked(&at.key(D::KIND.list()).index(index), account, doc, []);
        }
    }

    fn checked<D: Document>(
        &mut self,
        at: &FieldPath,
        account: &str,
        doc: &D,
        secrets: impl IntoIterator<Item = (SecretName, Said)>,
    ) {
        for (field, problem) in doc.problems() {
            self.wrong(&at.under(&field), problem);
        }
        self.take(at, D::NAMED_BY, (D::KIND, account, &doc.name()), fields(doc), secrets);
    }

    fn account(&mut self, at: &FieldPath, account: &AccountDoc) {
        let sid = account.sid.as_str();
        if account.existing == Some(true) {
            self.existing(at, ResourceKind::Account, &fields(account));
        } else {
            let token = self.secret(at, account.token(), unfit_token);
            let secret = Some((SecretName::Token, token));
            self.take(at, "sid", (ResourceKind::Account, sid, sid), fields(account), secret);
        }
        for (index, user) in account.users.iter().enumerate() {
            let at = at.key("users").index(index);
            if user.role == Role::Operator {
                let problem = "operators do not belong to an account: list them under `operators:`";
                self.wrong(&at.key("role"), problem);
            }
            self.user(&at, sid, user);
        }
        for (index, application) in account.applications.iter().enumerate() {
            self.application(&at.key("applications").index(index), sid, application);
        }
        for (index, line) in account.caller_ids.iter().enumerate() {
            let place = (account.existing != Some(true)).then_some(index);
            self.caller_id(&at.key("caller_ids").index(index), sid, place, line);
        }
        self.plains(at, sid, &account.caller_id_pools);
        self.plains(at, sid, &account.pronunciations);
        self.plains(at, sid, &account.message_templates);
        self.plains(at, sid, &account.schedules);
        self.plains(at, sid, &account.queues);
        for (index, agent) in account.agents.iter().enumerate() {
            self.agent(&at.key("agents").index(index), sid, agent);
        }
        self.plains(at, sid, &account.flows);
        self.plains(at, sid, &account.inbound_numbers);
    }

    /// Beside what is there already stands nothing but its sid.
    fn existing(&mut self, at: &FieldPath, kind: ResourceKind, own: &Fields) {
        if let Some(field) = own.keys().find(|field| *field != "sid") {
            let problem = format!(
                "with `existing: true` the {kind} is not changed: expected only its sid and child resources"
            );
            self.wrong(&at.key(field), problem);
        }
    }

    fn agent(&mut self, at: &FieldPath, account: &str, agent: &AgentDoc) {
        let password = self.secret(at, agent.password(), unfit_password);
        let sip_password = self.secret(at, agent.sip_password(), unfit_password);
        if agent.lacks_sip_password(sip_password != Said::Nothing) {
            let (field, problem) = NO_SIP_PASSWORD;
            self.wrong(&at.key(field), problem);
        }
        let secrets = [(SecretName::Password, password), (SecretName::SipPassword, sip_password)];
        self.checked(at, account, agent, secrets);
    }

    fn user(&mut self, at: &FieldPath, account: &str, user: &UserDoc) {
        let password = self.secret(at, user.password(), unfit_password);
        self.take(
            at,
            "email",
            (ResourceKind::User, account, user.email.as_str()),
            fields(user),
            Some((SecretName::Password, password)),
        );
    }

    fn application(&mut self, at: &FieldPath, account: &str, application: &ApplicationDoc) {
        let sid = application.sid.as_str();
        if application.existing == Some(true) {
            self.existing(at, ResourceKind::Application, &fields(application));
        } else {
            let secret = self.secret(at, application.webhook_secret(), |secret| {
                secret.expose().parse::<WebhookSecret>().err().map(|error| error.to_string())
            });
            self.take(
                at,
                "sid",
                (ResourceKind::Application, account, sid),
                fields(application),
                Some((SecretName::WebhookSecret, secret)),
            );
        }
        for (index, media) in application.media.iter().enumerate() {
            let at = at.key("media").index(index);
            let Some((sha256, blob)) = self.recording(&at, media) else {
                continue;
            };
            let doc = MediaDoc {
                name: media.name.clone(),
                sha256,
                // What is so anyway is not said, or it would be a difference.
                normalise: media.normalise.filter(|normalise| !normalise),
            };
            let key = format!("{sid}/{}", media.name.as_str());
            if self.take(&at, "name", (ResourceKind::Media, account, &key), fields(&doc), None) {
                self.resources.last_mut().expect("just taken").blob = blob;
            }
        }
    }

    /// `place` is the line's among all of the account's, where the file has them all.
    fn caller_id(
        &mut self,
        at: &FieldPath,
        account: &str,
        place: Option<usize>,
        line: &CallerIdDoc,
    ) {
        let mut whole = line.clone();
        let place = place.map(|place| u32::try_from(place).unwrap_or(u32::MAX));
        whole.position = whole.position.or(place);
        match (whole.trunk.take(), whole.trunks.is_empty()) {
            (Some(trunk), true) => whole.trunks.push(trunk),
            (Some(_), false) => {
                self.wrong(&at.key("trunk"), "expected only one of trunk and trunks")
            }
            (None, _) => {}
        }
        let key = line.number.to_string();
        self.take(at, "number", (ResourceKind::CallerId, account, &key), fields(&whole), None);
    }

    /// Keeps a resource, unless the file has it already. Says whether it was kept.
    fn take(
        &mut self,
        at: &FieldPath,
        naming_field: &str,
        (kind, account, key): (ResourceKind, &str, &str),
        doc: Fields,
        secrets: impl IntoIterator<Item = (SecretName, Said)>,
    ) -> bool {
        let id: ResourceId = (kind, account.to_owned(), key.to_owned());
        if let Some(first) = self.seen.get(&id) {
            let problem = format!("{kind} {key} is already defined in this file, at {first}");
            self.wrong(&at.key(naming_field), problem);
            return false;
        }
        self.seen.insert(id.clone(), at.clone());
        if doc.iter().any(|(name, value)| name.contains('\0') || holds_nul(value)) {
            // One of the databases has no place for it.
            self.wrong(at, "text must not contain NUL");
        }
        let place = self.outline.error_at(at, "");
        let origin =
            Origin { file: place.file, line: place.line, column: place.column, path: place.path };
        let (mut given, mut kept) = (Vec::new(), Vec::new());
        for (name, said) in secrets {
            match said {
                Said::Given(secret) => given.push((name, secret)),
                Said::Kept => kept.push(name),
                Said::Nothing => {}
            }
        }
        self.resources.push(Resource {
            kind,
            account: id.1,
            key: id.2,
            doc,
            secrets: given,
            kept,
            blob: None,
            origin,
        });
        true
    }

    fn secret(
        &mut self,
        at: &FieldPath,
        initial: Initial<'_>,
        unfit: impl Fn(&Plain) -> Option<String>,
    ) -> Said {
        let checked = initial.resolve(&self.around).and_then(|said| match &said {
            Said::Given(secret) => match unfit(secret) {
                Some(problem) => Err((initial.field.to_owned(), problem)),
                None => Ok(said),
            },
            Said::Kept | Said::Nothing => Ok(said),
        });
        checked.unwrap_or_else(|(field, problem)| {
            self.wrong(&at.key(field), problem);
            Said::Nothing
        })
    }

    /// Which file a recording is, by its hash, and its bytes where it lies beside the document.
    fn recording(
        &mut self,
        at: &FieldPath,
        media: &MediaFile,
    ) -> Option<(String, Option<Arc<[u8]>>)> {
        match (&media.file, &media.sha256) {
            (Some(file), None) => {
                let bytes = self.media_bytes(&at.key("file"), file)?;
                Some((sha256_hex(&bytes), Some(bytes)))
            }
            (None, Some(sha256)) if is_sha256(sha256) => Some((sha256.clone(), None)),
            (None, Some(_)) => {
                self.wrong(&at.key("sha256"), "expected 64 hex digits");
                None
            }
            (None, None) | (Some(_), Some(_)) => {
                let problem = "expected a file, or the sha256 of an uploaded file";
                self.wrong(&at.key("file"), problem);
                None
            }
        }
    }

    fn media_bytes(&mut self, at: &FieldPath, file: &Path) -> Option<Arc<[u8]>> {
        let path = match self.around.beside(file) {
            Ok(path) => path,
            Err(problem) => {
                self.wrong(at, format!("{problem}, or upload it to the media library"));
                return None;
            }
        };
        let problem = match std::fs::metadata(&path) {
            Ok(found) if !found.is_file() => format!("{} is not a file", path.display()),
            Ok(found) if found.len() > MAX_MEDIA_BYTES => format!(
                "{} has {} bytes: expected at most {MAX_MEDIA_BYTES}",
                path.display(),
                found.len()
            ),
            Ok(_) => match std::fs::read(&path) {
                Ok(bytes) => return Some(bytes.into()),
                Err(error) => format!("{} cannot be read: {error}", path.display()),
            },
            Err(error) => format!("{} cannot be read: {error}", path.display()),
        };
        self.wrong(at, problem);
        None
    }

    fn wrong(&mut self, at: &FieldPath, problem: impl Into<String>) {
        self.errors.push(self.outline.error_at(at, problem));
    }
}

/// The fields of a document as they are stored: what was not written is not there.
pub(crate) fn fields(doc: &impl Serialize) -> Fields {
    fn without_nulls(value: Value) -> Value {
        match value {
            Value::Object(fields) => {
                let written = fields.into_iter().filter(|(_, value)| !value.is_null());
                Value::Object(written.map(|(name, value)| (name, without_nulls(value))).collect())
            }
            Value::Array(items) => Value::Array(items.into_iter().map(without_nulls).collect()),
            other => other,
        }
    }
    match serde_json::to_value(doc).map(without_nulls) {
        Ok(Value::Object(fields)) => fields,
        _ => unreachable!(
            "documents are structs of texts, numbers and lists: they become JSON objects"
        ),
    }
}

fn holds_nul(value: &Value) -> bool {
    match value {
        Value::String(text) => text.contains('\0'),
        Value::Array(items) => items.iter().any(holds_nul),
        Value::Object(fields) => {
            fields.iter().any(|(name, value)| name.contains('\0') || holds_nul(value))
        }
        Value::Null | Value::Bool(_) | Value::Number(_) => false,
    }
}

/// SHA-256, as media are named by it.
pub(crate) fn sha256_hex(bytes: &[u8]) -> String {
    hex::encode(aws_lc_rs::digest::digest(&aws_lc_rs::digest::SHA256, bytes))
}

#[cfg(test)]
#[path = "load_tests.rs"]
mod tests;
