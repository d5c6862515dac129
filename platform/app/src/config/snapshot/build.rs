//! Builds the snapshot from stored documents. An unreadable document (from a newer release,
//! damaged, or sealed under a lost key) is logged and skipped, so that one tenant's fault never
//! stops the others.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

use serde::de::DeserializeOwned;
use serde_json::Value;
use yunling_domain::campaign::{CallerIdRules, Caps, ContentTemplate};
use yunling_domain::centre::Routing;
use yunling_domain::numbers::NumberClass;
use yunling_domain::policy::{CallerIdDetails, RouteTable, voice_destinations};
use yunling_domain::speech::Pronunciations;
use yunling_domain::time::calendar::Calendar;
use yunling_domain::{AccountId, ApplicationId, NumberFormat, admission};
use yunling_store::cluster::trunk_states::DrainingTrunk;

use super::{
    Account, AgentPhones, Application, ConfigSnapshot, Credential, MediaRef, RegisterAs, Trunk,
    TrunkLogin, User,
};
use crate::config::documents::{
    AccountDoc, AccountStatus, ApplicationDoc, CallerIdDoc, CallerIdPoolDoc, CodecName,
    IdentityName, Limits, MediaDoc, MessageTemplateDoc, PronunciationDoc, ReliableName,
    ResourceKind, Role, RouteDoc, SecretName, SrtpName, TrunkDoc, UserDoc,
};
use crate::config::stored::{StoredDoc, StoredSecret, seal_context};
use crate::secrets::{Keyring, PlainSecret, TokenHash, WebhookSecret};

/// The default interval between a trunk's keep-alive probes.
const DEFAULT_PROBE_S: u32 = 30;
/// The default registration lifetime.
const DEFAULT_EXPIRES_S: u32 = 3_600;

/// The inputs of a snapshot, other than the documents.
pub(crate) struct BuildInputs<'a> {
    /// The stored configuration's version.
    pub(crate) version: i64,
    /// The trunks that are being drained, including any that are not configured here.
    pub(crate) draining: Vec<DrainingTrunk>,
    /// The credentials that are not revoked.
    pub(crate) credentials: Vec<(TokenHash, Credential)>,
    pub(crate) keyring: &'a Keyring,
    /// The default for accounts.
    pub(crate) zone: chrono_tz::Tz,
    /// The default for accounts.
    pub(crate) queue_max_len: u32,
    /// The default for accounts.
    pub(crate) speech_chars_per_min: u32,
    pub(crate) calendar: &'a Arc<Calendar>,
    pub(crate) tariffs: &'a super::tariffs::Tariffs,
    pub(crate) revisions: super::centre::Revisions,
}

pub(crate) fn build(docs: &[StoredDoc], inputs: BuildInputs<'_>) -> ConfigSnapshot {
    let mut config = ConfigSnapshot { version: inputs.version, ..ConfigSnapshot::default() };
    config.credentials = inputs.credentials.iter().cloned().collect();
    for stored in docs_of_kind(docs, ResourceKind::Trunk) {
        if let Some(trunk) = trunk(stored, &inputs) {
            config.trunks.insert(Arc::clone(&trunk.name), Arc::new(trunk));
        }
    }
    let drained = inputs.draining.iter().filter_map(|draining| {
        let (name, _) = config.trunks.get_key_value(draining.trunk.as_str())?;
        Some((Arc::clone(name), draining.clone()))
    });
    config.draining = drained.collect();
    config.routes = routes(docs);
    let mut children = Children::from_docs(docs);
    let accounts = docs_of_kind(docs, ResourceKind::Account);
    let mut accounts: Vec<(&StoredDoc, AccountDoc)> =
        accounts.filter_map(|stored| Some((stored, parse_doc(stored)?))).collect();
    // Build parents before their sub-accounts. There is only one level.
    accounts.sort_by_key(|(_, doc)| doc.parent.is_some());
    for (stored, doc) in accounts {
        let id = AccountId::new(stored.account.as_str());
        let own = account(&id, &doc, &mut children, &config.trunks, &inputs);
        let parent = own.parent.as_ref().and_then(|parent| config.accounts.get(parent));
        let account = match parent {
            Some(parent) => own.with_parent_limits(parent),
            None => own,
        };
        config.accounts.insert(id, Arc::new(account));
    }
    super::centre::add(&mut config, docs, &inputs.revisions, inputs.keyring);
    for user in docs_of_kind(docs, ResourceKind::User).filter_map(user) {
        config.users.entry(Arc::clone(&user.email)).or_default().push(Arc::new(user));
    }
    config
}

/// Returns `None` for an operator with an account or a non-operator without one. Only a damaged row
/// can be either.
fn user(stored: &StoredDoc) -> Option<User> {
    let doc: UserDoc = parse_doc(stored)?;
    let password = match stored.secrets.get(&SecretName::Password) {
        Some(StoredSecret::Password { hash, .. }) => Some(hash.clone()),
        _ => None,
    };
    ((doc.role == Role::Operator) == stored.account.is_empty()).then(|| User {
        account: AccountId::new(stored.account.as_str()),
        email: stored.key.as_str().into(),
        name: doc.name.as_ref().map(ToString::to_string),
        role: doc.role,
        disabled: doc.disabled.unwrap_or(false),
        password,
    })
}

fn routes(docs: &[StoredDoc]) -> RouteTable {
    let routes = docs_of_kind(docs, ResourceKind::Route).filter_map(parse_doc::<RouteDoc>);
    RouteTable::new(
        routes
            .map(|route| (route.prefix.0, route.trunks.iter().map(ToString::to_string).collect())),
    )
}

fn docs_of_kind(docs: &[StoredDoc], kind: ResourceKind) -> impl Iterator<Item = &StoredDoc> {
    docs.iter().filter(move |stored| stored.kind == kind)
}

fn parse_doc<T: DeserializeOwned>(stored: &StoredDoc) -> Option<T> {
    match serde_json::from_value(Value::Object(stored.fields.clone())) {
        Ok(doc) => Some(doc),
        Err(error) => {
            tracing::error!(
                kind = %stored.kind, account = %stored.account, key = %stored.key, %error,
                "skipped an unreadable stored resource: apply it again"
            );
            None
        }
    }
}

/// The child documents of each account, grouped by account.
#[derive(Default)]
struct Children<'a> {
    applications: HashMap<&'a str, Vec<(&'a StoredDoc, ApplicationDoc)>>,
    caller_ids: HashMap<&'a str, Vec<CallerIdDoc>>,
    caller_id_pools: HashMap<&'a str, BTreeMap<String, CallerIdRules>>,
    pronunciations: HashMap<&'a str, Pronunciations>,
    message_templates: HashMap<&'a str, BTreeMap<String, ContentTemplate>>,
    agent_phones: HashMap<&'a str, AgentPhones>,
    /// By account and appid.
    media: HashMap<(&'a str, &'a str), BTreeMap<String, MediaRef>>,
}

impl<'a> Children<'a> {
    fn from_docs(docs: &'a [StoredDoc]) -> Self {
        let mut children = Self::default();
        for stored in docs {
            let account = stored.account.as_str();
            match stored.kind {
                ResourceKind::Application => {
                    let doc = parse_doc(stored).map(|doc| (stored, doc));
                    children.applications.entry(account).or_default().extend(doc);
                }
                ResourceKind::CallerId => children
                    .caller_ids
                    .entry(account)
                    .or_default()
                    .extend(parse_doc::<CallerIdDoc>(stored)),
                ResourceKind::CallerIdPool => {
                    let pool = parse_doc::<CallerIdPoolDoc>(stored);
                    let pool = pool.map(|pool| (stored.key.clone(), pool.to_rules()));
                    children.caller_id_pools.entry(account).or_default().extend(pool);
                }
                ResourceKind::Pronunciation => {
                    if let Some(doc) = parse_doc::<PronunciationDoc>(stored) {
                        let list = children.pronunciations.entry(account).or_default();
                        list.add(doc.text.as_str(), doc.say_as.as_str());
                    }
                }
                ResourceKind::MessageTemplate => {
                    let template = parse_doc::<MessageTemplateDoc>(stored);
                    let template = template.map(|doc| (stored.key.clone(), doc.to_content()));
                    children.message_templates.entry(account).or_default().extend(template);
                }
                ResourceKind::Agent => {
                    if let Some(agent) = parse_doc(stored) {
                        children.agent_phones.entry(account).or_default().add(agent);
                    }
                }
                ResourceKind::Media => {
                    let Some((appid, _)) = stored.key.split_once('/') else {
                        continue;
                    };
                    let doc = parse_doc::<MediaDoc>(stored).map(|doc| {
                        let sha256 = doc.stored_name().into();
                        (doc.name.as_str().to_owned(), MediaRef { sha256 })
                    });
                    children.media.entry((account, appid)).or_default().extend(doc);
                }
                ResourceKind::Tariff
                | ResourceKind::Trunk
                | ResourceKind::Route
                | ResourceKind::Account
                | ResourceKind::User
                | ResourceKind::Schedule
                | ResourceKind::Skill
                | ResourceKind::PauseReason
                | ResourceKind::Queue
                | ResourceKind::Flow
                | ResourceKind::InboundNumber => {}
            }
        }
        for caller_ids in children.caller_ids.values_mut() {
            caller_ids.sort_by(|a, b| {
                let position = |caller_id: &CallerIdDoc| caller_id.position.unwrap_or(u32::MAX);
                (position(a), a.number.0.0.national()).cmp(&(position(b), b.number.0.0.national()))
            });
        }
        children
    }
}

fn account(
    id: &AccountId,
    doc: &AccountDoc,
    children: &mut Children<'_>,
    trunks: &BTreeMap<Arc<str>, Arc<Trunk>>,
    inputs: &BuildInputs<'_>,
) -> Account {
    let zone = doc.zone.map_or(inputs.zone, |zone| zone.0);
    let limits = doc.limits.clone().unwrap_or_default();
    let caller_ids = children.caller_ids.remove(id.as_str()).unwrap_or_default();
    let applications = children.applications.remove(id.as_str()).unwrap_or_default();
    let applications = applications.into_iter().map(|(stored, application)| {
        let media = children
            .media
            .remove(&(stored.account.as_str(), stored.key.as_str()))
            .unwrap_or_default();
        let built =
            self::application(stored, &application, &caller_ids, trunks, media, inputs.keyring);
        (built.id.clone(), Arc::new(built))
    });
    Account {
        id: id.clone(),
        name: doc.name.as_ref().map_or_else(|| id.to_string(), ToString::to_string),
        zone,
        billing: doc.billing.as_ref().map(|doc| Arc::new(inputs.tariffs.billing(id, doc, zone))),
        content_review: doc.content_review.unwrap_or(false),
        suspended: doc.status == Some(AccountStatus::Suspended),
        parent: doc.parent.as_ref().map(|parent| AccountId::new(parent.as_str())),
        queue_max_len: limits.queue_max_len.map_or(inputs.queue_max_len, |limit| limit.get()),
        limits: admission_limits(&limits),
        callee_caps: Caps {
            a_day: limits.calls_per_callee_a_day.map(|cap| cap.get()),
            a_week: limits.calls_per_callee_a_week.map(|cap| cap.get()),
        },
        cdr_keep_days: doc.cdr_keep_days.map(|days| days.get()),
        caller_id_pools: children.caller_id_pools.remove(id.as_str()).unwrap_or_default(),
        speech_chars_per_min: limits
            .speech_chars_per_min
            .map_or(inputs.speech_chars_per_min, |limit| limit.get()),
        pronunciations: children.pronunciations.remove(id.as_str()).unwrap_or_default(),
        message_templates: children.message_templates.remove(id.as_str()).unwrap_or_default(),
        agent_phones: children.agent_phones.remove(id.as_str()).unwrap_or_default(),
        applications: applications.collect(),
        routing: Arc::new(Routing { calendar: Arc::clone(inputs.calendar), ..Routing::default() }),
        agent_secrets: HashMap::new(),
    }
}

fn admission_limits(limits: &Limits) -> admission::Limits {
    admission::Limits {
        max_calls: limits.max_calls.map(|limit| limit.get()),
        max_cps: limits.max_cps.map(|limit| limit.get()),
    }
}

fn application(
    stored: &StoredDoc,
    doc: &ApplicationDoc,
    caller_ids: &[CallerIdDoc],
    trunks: &BTreeMap<Arc<str>, Arc<Trunk>>,
    media: BTreeMap<String, MediaRef>,
    keyring: &Keyring,
) -> Application {
    let sid = doc.sid.as_str();
    let url = |url: &Option<crate::config::yaml::Parsed<crate::config::documents::CallbackUrl>>| {
        url.as_ref().map(|url| Arc::<str>::from(url.as_str()))
    };
    let listed: Option<BTreeSet<_>> =
        doc.destinations.as_ref().map(|classes| classes.iter().map(|class| class.0.0).collect());
    let mut allowed_classes = listed.unwrap_or_else(voice_destinations);
    // A privacy number forwards to a mobile.
    if allowed_classes.contains(&NumberClass::Mobile) {
        allowed_classes.insert(NumberClass::Privacy);
    }
    Application {
        id: ApplicationId::new(sid),
        account: AccountId::new(stored.account.as_str()),
        name: doc.name.as_ref().map_or_else(|| sid.to_owned(), ToString::to_string),
        notice_url: url(&doc.notice_url),
        status_url: url(&doc.status_url),
        cdr_url: url(&doc.cdr_url),
        cdr_batch_s: doc.cdr_batch_s.map(|seconds| seconds.get()),
        inbound_url: url(&doc.inbound_url),
        agent_url: url(&doc.agent_url),
        note_url: url(&doc.note_url),
        balance_url: url(&doc.balance_url),
        dispositions: doc.dispositions.iter().flatten().map(ToString::to_string).collect(),
        record_agent_calls: doc.record_agent_calls.unwrap_or(true),
        recording_url: url(&doc.recording_url),
        recording_keep_days: doc.recording_keep_days.map(|days| days.get()),
        recording_link_s: doc.recording_link_s.map(|seconds| seconds.get()),
        origins: doc.origins.iter().flatten().map(ToString::to_string).collect(),
        semantic_status: doc.semantic_status.unwrap_or(false),
        answerime: doc.answerime.unwrap_or(false),
        allowed_classes,
        caller_ids: caller_ids
            .iter()
            .map(|caller_id_doc| caller_id(caller_id_doc, sid, trunks))
            .collect(),
        webhook_secrets: webhook_secrets(stored, keyring),
        media,
    }
}

/// Omits trunks that are disabled or deleted.
fn caller_id(
    doc: &CallerIdDoc,
    appid: &str,
    trunks: &BTreeMap<Arc<str>, Arc<Trunk>>,
) -> CallerIdDetails {
    CallerIdDetails {
        number: doc.number.0.0.clone(),
        allowed_for_application: doc
            .applications
            .as_ref()
            .is_none_or(|allowed| allowed.iter().any(|sid| sid.as_str() == appid)),
        trunks: doc
            .trunks
            .iter()
            .map(|name| name.as_str())
            .filter(|name| trunks.get(*name).is_some_and(|trunk| trunk.enabled))
            .map(str::to_owned)
            .collect(),
    }
}

fn trunk(stored: &StoredDoc, inputs: &BuildInputs<'_>) -> Option<Trunk> {
    let doc: TrunkDoc = parse_doc(stored)?;
    let password = unseal_secrets(stored, SecretName::Password, inputs.keyring).into_iter().next();
    let login = doc.username.as_ref().zip(password);
    let register = register_as(&doc);
    Some(Trunk {
        name: doc.name.as_str().into(),
        title: doc.title.as_ref().map(|title| title.as_str().to_owned()),
        host: doc.uri.host.clone(),
        port: doc.uri.port,
        transport: doc.uri.transport,
        limits: admission::Limits {
            max_calls: doc.max_calls.map(|limit| limit.get()),
            max_cps: doc.max_cps.map(|limit| limit.get()),
        },
        caller_format: doc.caller_format.unwrap_or(match doc.number_format {
            Some(NumberFormat::E164) => NumberFormat::E164,
            _ => NumberFormat::National,
        }),
        number_format: doc.number_format.unwrap_or(NumberFormat::National),
        home_area: doc.home_area.as_ref().map(ToString::to_string),
        login: login
            .map(|(username, password)| TrunkLogin { username: username.to_string(), password }),
        enabled: doc.enabled.unwrap_or(true),
        register,
        probe_s: Some(doc.probe_s.map_or(DEFAULT_PROBE_S, |probe| probe.get())).filter(|s| *s > 0),
        cost_tariff: doc.cost_tariff.map(|name| inputs.tariffs.rates(name.as_str())),
        tls: doc.tls,
        accept_from: doc.accept_from.iter().flatten().map(|range| range.0).collect(),
        domain: doc.domain.as_ref().map(ToString::to_string),
        from_user: doc.from_user.as_ref().map(ToString::to_string),
        user_phone: doc.user_phone.unwrap_or(false),
        media_from: doc.media_from.iter().flatten().map(|range| range.0).collect(),
        relatch: doc.relatch.unwrap_or(false),
        hang_up_on_announcement: doc.hang_up_on_announcement.unwrap_or(false),
        rescue_calls: doc.rescue_calls.unwrap_or(true),
        srtp: doc.srtp.unwrap_or(SrtpName::Off),
        from_domain: doc.from_domain.as_ref().map(ToString::to_string),
        session_timer: doc.session_timer,
        reliable: doc.reliable.unwrap_or(ReliableName::Supported),
        identity: doc.identity.unwrap_or(IdentityName::PAssertedIdentity),
        codecs: doc.codecs.unwrap_or_else(|| vec![CodecName::Pcma, CodecName::Pcmu]),
    })
}

fn register_as(doc: &TrunkDoc) -> Option<RegisterAs> {
    let register_user = doc.register_user.as_ref().map(ToString::to_string);
    let user = register_user.or_else(|| doc.username.as_ref().map(ToString::to_string));
    let expires_s = doc.register_expires_s.map_or(DEFAULT_EXPIRES_S, |expires| expires.get());
    doc.register.unwrap_or(false).then_some(())?;
    Some(RegisterAs { user: user?, expires_s })
}

fn webhook_secrets(stored: &StoredDoc, keyring: &Keyring) -> Vec<WebhookSecret> {
    let secrets = unseal_secrets(stored, SecretName::WebhookSecret, keyring);
    secrets.iter().filter_map(|secret| secret.expose().parse().ok()).collect()
}

/// Unseals a document's secrets, newest first, skipping any that fail.
pub(super) fn unseal_secrets(
    stored: &StoredDoc,
    name: SecretName,
    keyring: &Keyring,
) -> Vec<PlainSecret> {
    let Some(StoredSecret::Sealed { active }) = stored.secrets.get(&name) else {
        return Vec::new();
    };
    let context = seal_context(stored.kind, &stored.account, &stored.key, name);
    active
        .iter()
        .filter_map(|secret| {
            keyring
                .unseal(&context, &secret.sealed)
                .inspect_err(|error| {
                    tracing::error!(
                        kind = %stored.kind, account = %stored.account, key = %stored.key, %error,
                        "failed to load a stored secret"
                    );
                })
                .ok()
        })
        .collect()
}
