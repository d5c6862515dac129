//! Loads resources from files: parses and validates them, resolves secrets and media relative to
//! the file, and separates each resource from its children. All errors in a file are reported
//! together.

use std::collections::HashMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::account::token_problem;
use super::application::is_sha256;
use super::centre::agent::NO_SIP_PASSWORD;
use super::resource::ResourceId;
use super::secret_source::{LoadContext, ResolvedSecret, SecretField, SecretSource};
use super::user::{OperatorDoc, password_problem};
use super::{
    AccountDoc, AgentDoc, ApplicationDoc, CaCertificates, CallerIdDoc, Document, Fields, MediaDoc,
    MediaFile, Name, Origin, Resource, ResourceKind, Role, RouteDoc, SecretName, TariffDoc, TlsDoc,
    TrunkDoc, UserDoc,
};
use crate::config::yaml;
use crate::config::yaml::{FieldPath, FileErrors, Parsed};
use crate::secrets::{PlainSecret, WebhookSecret};

pub(super) const MAX_MEDIA_BYTES: u64 = 32 * 1024 * 1024;

/// One file's resources.
#[derive(Debug, Clone)]
pub struct DocumentFile {
    /// The set that the resources belong to: the file's `set:`, or else its name. A set owns the
    /// resources that it applied, and prunes only those.
    pub set: String,
    /// Whether the file has an explicit `set:`. Only explicit sets are pruned, because files with
    /// the same name in different directories share a default set.
    pub set_given: bool,
    /// In file order.
    pub resources: Vec<Resource>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct ResourceFile {
    set: Option<Parsed<Name>>,
    #[serde(default)]
    tariffs: Vec<TariffDoc>,
    #[serde(default)]
    trunks: Vec<TrunkDoc>,
    #[serde(default)]
    routes: Vec<RouteDoc>,
    #[serde(default)]
    operators: Vec<OperatorDoc>,
    #[serde(default)]
    accounts: Vec<AccountDoc>,
}

/// Loads files from disk. Secrets and media are read relative to each file, and `…_env` fields from
/// the process environment.
///
/// # Errors
/// All errors in all of the files.
pub fn load(files: &[PathBuf]) -> Result<Vec<DocumentFile>, FileErrors> {
    load_files(files, false)
}

/// Like [`load`], for offline checks: reads no secret from a file or the environment.
pub fn load_without_secrets(files: &[PathBuf]) -> Result<Vec<DocumentFile>, FileErrors> {
    load_files(files, true)
}

fn load_files(files: &[PathBuf], skips_secrets: bool) -> Result<Vec<DocumentFile>, FileErrors> {
    let env = |name: &str| std::env::var(name).ok();
    let (mut documents, mut errors) = (Vec::new(), FileErrors::default());
    for file in files {
        let file_name = file.display().to_string();
        let dir = file.parent().unwrap_or(Path::new("."));
        let context = LoadContext { dir: Some(dir), env: &env, skips_secrets };
        let outcome = yaml::read_file(file)
            .map_err(FileErrors::one)
            .and_then(|text| read_with_context(&file_name, &text, context));
        match outcome {
            Ok(document) => documents.push(document),
            Err(file_errors) => errors.extend(file_errors),
        }
    }
    if errors.is_empty() { Ok(documents) } else { Err(errors) }
}

/// Parses `text` as the contents of `file` in `dir`.
///
/// # Errors
/// All errors in the text.
pub fn read(
    file: &str,
    text: &str,
    dir: &Path,
    env: &dyn Fn(&str) -> Option<String>,
) -> Result<DocumentFile, FileErrors> {
    read_with_context(file, text, LoadContext { dir: Some(dir), env, skips_secrets: false })
}

/// Parses a document submitted to the API, which may not refer to local files or environment
/// variables.
///
/// # Errors
/// All errors in the text.
pub fn read_submitted(name: &str, text: &str) -> Result<DocumentFile, FileErrors> {
    read_with_context(name, text, LoadContext { dir: None, env: &|_| None, skips_secrets: false })
}

fn read_with_context(
    file: &str,
    text: &str,
    context: LoadContext<'_>,
) -> Result<DocumentFile, FileErrors> {
    let (tenant, outline) = yaml::parse::<ResourceFile>(file, text).map_err(FileErrors::one)?;
    let set = match &tenant.set {
        Some(set) => set.to_string(),
        None => Path::new(file)
            .file_name()
            .map_or_else(|| file.to_owned(), |name| name.to_string_lossy().into_owned()),
    };
    let mut loader = Loader {
        outline,
        context,
        resources: Vec::new(),
        seen: HashMap::new(),
        errors: FileErrors::default(),
    };
    loader.add_all(&FieldPath::root(), "", &tenant.tariffs);
    for (index, trunk) in tenant.trunks.iter().enumerate() {
        loader.trunk(&FieldPath::root().key("trunks").index(index), trunk);
    }
    loader.add_all(&FieldPath::root(), "", &tenant.routes);
    for (index, operator) in tenant.operators.iter().enumerate() {
        loader.user(&FieldPath::root().key("operators").index(index), "", &operator.to_user());
    }
    for (index, account) in tenant.accounts.iter().enumerate() {
        loader.account(&FieldPath::root().key("accounts").index(index), account);
    }
    if loader.errors.is_empty() {
        Ok(DocumentFile { set, set_given: tenant.set.is_some(), resources: loader.resources })
    } else {
        Err(loader.errors)
    }
}

struct Loader<'a> {
    outline: yaml::SourceMap,
    context: LoadContext<'a>,
    resources: Vec<Resource>,
    seen: HashMap<ResourceId, FieldPath>,
    errors: FileErrors,
}

impl Loader<'_> {
    fn trunk(&mut self, at: &FieldPath, trunk: &TrunkDoc) {
        let password = self.secret(at, trunk.password(), |_| None);
        if let Some((field, problem)) = trunk.inconsistency(password != ResolvedSecret::Absent) {
            self.report(&at.key(field), problem);
        }
        let mut resolved = trunk.clone();
        if let Some(tls) = &mut resolved.tls {
            self.inline_ca_certificates(&at.key("tls"), tls);
        }
        self.add(
            at,
            "name",
            (ResourceKind::Trunk, "", trunk.name.as_str()),
            fields(&resolved),
            Some((SecretName::Password, password)),
        );
    }

    /// Inlines the CA certificates into the document, whatever their source.
    fn inline_ca_certificates(&mut self, at: &FieldPath, tls: &mut TlsDoc) {
        let inline = tls.ca.as_ref().map(|ca| SecretField::Given(PlainSecret::new(ca.as_str())));
        let found = self.secret(at, tls.ca_source(inline.as_ref()), |text| {
            text.expose().parse::<CaCertificates>().err()
        });
        tls.ca = found.into_given().and_then(|text| text.expose().parse().ok()).map(Parsed);
    }

    /// Adds a list of documents, either top-level or under an account.
    fn add_all<D: Document>(&mut self, at: &FieldPath, account: &str, docs: &[D]) {
        for (index, doc) in docs.iter().enumerate() {
            self.add_checked(&at.key(D::KIND.list_name()).index(index), account, doc, []);
        }
    }

    fn add_checked<D: Document>(
        &mut self,
        at: &FieldPath,
        account: &str,
        doc: &D,
        secrets: impl IntoIterator<Item = (SecretName, ResolvedSecret)>,
    ) {
        for (field, problem) in doc.problems() {
            self.report(&at.join(&field), problem);
        }
        self.add(at, D::KEY_FIELD, (D::KIND, account, &doc.name()), fields(doc), secrets);
    }

    fn account(&mut self, at: &FieldPath, account: &AccountDoc) {
        let sid = account.sid.as_str();
        if account.existing == Some(true) {
            self.check_existing(at, ResourceKind::Account, &fields(account));
        } else {
            let token = self.secret(at, account.token(), token_problem);
            let secret = Some((SecretName::Token, token));
            self.add(at, "sid", (ResourceKind::Account, sid, sid), fields(account), secret);
        }
        for (index, user) in account.users.iter().enumerate() {
            let at = at.key("users").index(index);
            if user.role == Role::Operator {
                let problem = "operators do not belong to an account: list them under `operators:`";
                self.report(&at.key("role"), problem);
            }
            self.user(&at, sid, user);
        }
        for (index, application) in account.applications.iter().enumerate() {
            self.application(&at.key("applications").index(index), sid, application);
        }
        for (index, caller_id) in account.caller_ids.iter().enumerate() {
            let position = (account.existing != Some(true)).then_some(index);
            self.caller_id(&at.key("caller_ids").index(index), sid, position, caller_id);
        }
        self.add_all(at, sid, &account.caller_id_pools);
        self.add_all(at, sid, &account.pronunciations);
        self.add_all(at, sid, &account.message_templates);
        self.add_all(at, sid, &account.schedules);
        self.add_all(at, sid, &account.skills);
        self.add_all(at, sid, &account.pause_reasons);
        self.add_all(at, sid, &account.queues);
        for (index, agent) in account.agents.iter().enumerate() {
            self.agent(&at.key("agents").index(index), sid, agent);
        }
        self.add_all(at, sid, &account.flows);
        self.add_all(at, sid, &account.inbound_numbers);
    }

    /// Checks that a document with `existing: true` has no field but its sid.
    fn check_existing(&mut self, at: &FieldPath, kind: ResourceKind, doc: &Fields) {
        if let Some(field) = doc.keys().find(|field| *field != "sid") {
            let problem = format!(
                "with `existing: true` the {kind} is not changed: expected only its sid and child resources"
            );
            self.report(&at.key(field), problem);
        }
    }

    fn agent(&mut self, at: &FieldPath, account: &str, agent: &AgentDoc) {
        let password = self.secret(at, agent.password(), password_problem);
        let sip_password = self.secret(at, agent.sip_password(), password_problem);
        if agent.lacks_sip_password(sip_password != ResolvedSecret::Absent) {
            let (field, problem) = NO_SIP_PASSWORD;
            self.report(&at.key(field), problem);
        }
        let secrets = [(SecretName::Password, password), (SecretName::SipPassword, sip_password)];
        self.add_checked(at, account, agent, secrets);
    }

    fn user(&mut self, at: &FieldPath, account: &str, user: &UserDoc) {
        let password = self.secret(at, user.password(), password_problem);
        self.add(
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
            self.check_existing(at, ResourceKind::Application, &fields(application));
        } else {
            let secret = self.secret(at, application.webhook_secret(), |secret| {
                secret.expose().parse::<WebhookSecret>().err().map(|error| error.to_string())
            });
            self.add(
                at,
                "sid",
                (ResourceKind::Application, account, sid),
                fields(application),
                Some((SecretName::WebhookSecret, secret)),
            );
        }
        for (index, media) in application.media.iter().enumerate() {
            let at = at.key("media").index(index);
            let Some((sha256, blob)) = self.media_file(&at, media) else {
                continue;
            };
            let doc = MediaDoc {
                name: media.name.clone(),
                sha256,
                // Omit the default value, which would otherwise appear as a change.
                normalise: media.normalise.filter(|normalise| !normalise),
            };
            let key = format!("{sid}/{}", media.name.as_str());
            if self.add(&at, "name", (ResourceKind::Media, account, &key), fields(&doc), None) {
                self.resources.last_mut().expect("the resource was just added").blob = blob;
            }
        }
    }

    /// `position` is the caller ID's index in the account's list, if the file has the whole list.
    fn caller_id(
        &mut self,
        at: &FieldPath,
        account: &str,
        position: Option<usize>,
        doc: &CallerIdDoc,
    ) {
        let mut resolved = doc.clone();
        let position = position.map(|position| u32::try_from(position).unwrap_or(u32::MAX));
        resolved.position = resolved.position.or(position);
        match (resolved.trunk.take(), resolved.trunks.is_empty()) {
            (Some(trunk), true) => resolved.trunks.push(trunk),
            (Some(_), false) => {
                self.report(&at.key("trunk"), "expected only one of trunk and trunks")
            }
            (None, _) => {}
        }
        let key = doc.number.to_string();
        self.add(at, "number", (ResourceKind::CallerId, account, &key), fields(&resolved), None);
    }

    /// Adds a resource. Returns false if the file already defines it.
    fn add(
        &mut self,
        at: &FieldPath,
        key_field: &str,
        (kind, account, key): (ResourceKind, &str, &str),
        doc: Fields,
        secrets: impl IntoIterator<Item = (SecretName, ResolvedSecret)>,
    ) -> bool {
        let id: ResourceId = (kind, account.to_owned(), key.to_owned());
        if let Some(first) = self.seen.get(&id) {
            let problem = format!("{kind} {key} is already defined in this file, at {first}");
            self.report(&at.key(key_field), problem);
            return false;
        }
        self.seen.insert(id.clone(), at.clone());
        if doc.iter().any(|(name, value)| name.contains('\0') || contains_nul(value)) {
            // PostgreSQL cannot store NUL in text.
            self.report(at, "text must not contain NUL");
        }
        let location = self.outline.error_at(at, "");
        let origin = Origin {
            file: location.file,
            line: location.line,
            column: location.column,
            path: location.path,
        };
        let (mut given, mut unchanged) = (Vec::new(), Vec::new());
        for (name, resolved) in secrets {
            match resolved {
                ResolvedSecret::Given(secret) => given.push((name, secret)),
                ResolvedSecret::Unchanged => unchanged.push(name),
                ResolvedSecret::Absent => {}
            }
        }
        self.resources.push(Resource {
            kind,
            account: id.1,
            key: id.2,
            doc,
            secrets: given,
            unchanged_secrets: unchanged,
            blob: None,
            origin,
        });
        true
    }

    fn secret(
        &mut self,
        at: &FieldPath,
        source: SecretSource<'_>,
        validate: impl Fn(&PlainSecret) -> Option<String>,
    ) -> ResolvedSecret {
        let checked = source.resolve(&self.context).and_then(|resolved| match &resolved {
            ResolvedSecret::Given(secret) => match validate(secret) {
                Some(problem) => Err((source.field.to_owned(), problem)),
                None => Ok(resolved),
            },
            ResolvedSecret::Unchanged | ResolvedSecret::Absent => Ok(resolved),
        });
        checked.unwrap_or_else(|(field, problem)| {
            self.report(&at.key(field), problem);
            ResolvedSecret::Absent
        })
    }

    /// Returns a media file's hash, and its bytes if it is a local file.
    fn media_file(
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
                self.report(&at.key("sha256"), "expected 64 hex digits");
                None
            }
            (None, None) | (Some(_), Some(_)) => {
                let problem = "expected a file, or the sha256 of an uploaded file";
                self.report(&at.key("file"), problem);
                None
            }
        }
    }

    fn media_bytes(&mut self, at: &FieldPath, file: &Path) -> Option<Arc<[u8]>> {
        let path = match self.context.resolve_path(file) {
            Ok(path) => path,
            Err(problem) => {
                self.report(at, format!("{problem}, or upload it to the media library"));
                return None;
            }
        };
        let problem = match std::fs::metadata(&path) {
            Ok(metadata) if !metadata.is_file() => format!("{} is not a file", path.display()),
            Ok(metadata) if metadata.len() > MAX_MEDIA_BYTES => format!(
                "{} has {} bytes: expected at most {MAX_MEDIA_BYTES}",
                path.display(),
                metadata.len()
            ),
            Ok(_) => match std::fs::read(&path) {
                Ok(bytes) => return Some(bytes.into()),
                Err(error) => format!("{} cannot be read: {error}", path.display()),
            },
            Err(error) => format!("{} cannot be read: {error}", path.display()),
        };
        self.report(at, problem);
        None
    }

    fn report(&mut self, at: &FieldPath, problem: impl Into<String>) {
        self.errors.push(self.outline.error_at(at, problem));
    }
}

/// Returns a document's fields in stored form, without nulls.
pub(crate) fn fields(doc: &impl Serialize) -> Fields {
    fn without_nulls(value: Value) -> Value {
        match value {
            Value::Object(fields) => {
                let non_null = fields.into_iter().filter(|(_, value)| !value.is_null());
                Value::Object(non_null.map(|(name, value)| (name, without_nulls(value))).collect())
            }
            Value::Array(items) => Value::Array(items.into_iter().map(without_nulls).collect()),
            other => other,
        }
    }
    match serde_json::to_value(doc).map(without_nulls) {
        Ok(Value::Object(fields)) => fields,
        _ => unreachable!("documents are plain structs, which serialise to JSON objects"),
    }
}

fn contains_nul(value: &Value) -> bool {
    match value {
        Value::String(text) => text.contains('\0'),
        Value::Array(items) => items.iter().any(contains_nul),
        Value::Object(fields) => {
            fields.iter().any(|(name, value)| name.contains('\0') || contains_nul(value))
        }
        Value::Null | Value::Bool(_) | Value::Number(_) => false,
    }
}

/// Returns the SHA-256 in hex, which identifies a media file.
pub(crate) fn sha256_hex(bytes: &[u8]) -> String {
    hex::encode(aws_lc_rs::digest::digest(&aws_lc_rs::digest::SHA256, bytes))
}

#[cfg(test)]
#[path = "load_tests.rs"]
mod tests;
