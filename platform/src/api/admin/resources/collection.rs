//! The table of collections and the names of their operations.

use poem::http::Method;
use yunling_app::config::documents::ResourceKind;

use crate::api::tags::Tags;

/// A collection of resources of one kind.
pub(super) struct Collection {
    pub(super) kind: ResourceKind,
    pub(super) access: Access,
    /// The section of the API reference.
    pub(super) tag: Tags,
    /// The base path, such as `/api/v1/applications`.
    pub(super) path: &'static str,
    /// The name of the key's path parameter, such as `appid`.
    pub(super) key: &'static str,
    /// The prefix of its schema names, such as `Application`.
    pub(super) schema: &'static str,
    /// The name of one resource in operation IDs.
    pub(super) singular: &'static str,
    pub(super) description: &'static str,
    /// Each operation's ID and summary, in the order of [`Operation`].
    names: [(&'static str, &'static str); 6],
    /// Whether the platform can also generate keys.
    generates_keys: bool,
}

/// Determines who may read and change a collection.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Access {
    /// An account's own resources.
    Account,
    /// An account's sub-accounts, for clients that may manage them.
    SubAccounts,
    /// The platform's resources, for the operator.
    Platform,
    /// An account's users, for clients that may manage them. Separate operations invite and remove
    /// users.
    Users,
    /// An account's audio files, for clients with access to media libraries. Separate operations
    /// upload and delete files.
    Media,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Operation {
    List,
    Create,
    Get,
    Put,
    Delete,
    /// Stops managing the resource from configuration files.
    Detach,
}

impl Operation {
    pub(super) fn method(self) -> Method {
        match self {
            Self::List | Self::Get => Method::GET,
            Self::Create | Self::Detach => Method::POST,
            Self::Put => Method::PUT,
            Self::Delete => Method::DELETE,
        }
    }
}

impl Collection {
    /// Returns the operations that the collection supports.
    pub(super) fn operations(&self) -> impl Iterator<Item = Operation> + use<> {
        use Operation::{Create, Delete, Detach, Get, List, Put};
        let can_delete = !matches!(self.access, Access::Users | Access::Media);
        let generates_keys = self.generates_keys;
        [List, Create, Get, Put, Delete, Detach].into_iter().filter(
            move |operation| match operation {
                List | Get | Put | Detach => true,
                Create => generates_keys,
                Delete => can_delete,
            },
        )
    }

    pub(super) const fn id(&self, operation: Operation) -> &'static str {
        self.names[operation as usize].0
    }

    pub(super) const fn summary(&self, operation: Operation) -> &'static str {
        self.names[operation as usize].1
    }

    /// Returns an operation's path, with `key` as the key's placeholder.
    fn path_with(&self, operation: Operation, key: &str) -> String {
        match operation {
            Operation::List | Operation::Create => self.path.to_owned(),
            Operation::Get | Operation::Put | Operation::Delete => format!("{}/{key}", self.path),
            Operation::Detach => format!("{}/{key}/detach", self.path),
        }
    }

    /// Returns the path for the OpenAPI document.
    pub(super) fn path(&self, operation: Operation) -> String {
        self.path_with(operation, &format!("{{{}}}", self.key))
    }

    /// Returns the path for the router, in which all operations use the same name for their first
    /// parameter.
    pub(super) fn route(&self, operation: Operation) -> String {
        self.path_with(operation, &format!(":{ROUTE_KEY}"))
    }
}

/// poem-openapi's name for the first path parameter.
pub(super) const ROUTE_KEY: &str = "param0";

macro_rules! collections {
    ($($path:literal $key:literal $access:ident $kind:ident $tag:ident $generates_keys:literal
        $singular:literal $plural:literal $singular_text:literal $plural_text:literal $description:literal;)+) => {
        pub(super) static COLLECTIONS: [Collection; [$($path),+].len()] = [$(Collection {
            kind: ResourceKind::$kind,
            access: Access::$access,
            tag: Tags::$tag,
            path: $path,
            key: $key,
            schema: stringify!($kind),
            singular: $singular,
            description: $description,
            names: [
                (concat!("list", $plural), concat!("List ", $plural_text)),
                (concat!("create", $singular), concat!("Create ", $singular_text)),
                (concat!("get", $singular), concat!("Get ", $singular_text)),
                (concat!("put", $singular), concat!("Create or update ", $singular_text)),
                (concat!("delete", $singular), concat!("Delete ", $singular_text)),
                (concat!("detach", $singular), concat!("Detach ", $singular_text, " from its file set")),
            ],
            generates_keys: $generates_keys,
        }),+];
    };
}

collections! {
    "/api/v1/applications" "appid" Account Application Applications true
        "Application" "Applications" "an application" "applications"
        "An application sends API requests and has its own callback URLs, signing secret, media library and rules.";
    "/api/v1/caller-ids" "callerId" Account CallerId Numbers false
        "CallerId" "CallerIds" "a caller ID" "caller IDs"
        "A caller ID is a number shown to callees. The operator assigns and removes it. The account chooses which applications use it, and in what order.";
    "/api/v1/caller-id-pools" "pool" Account CallerIdPool Numbers false
        "CallerIdPool" "CallerIdPools" "a caller ID pool" "caller ID pools"
        "A pool is a group of caller IDs with a selection rule. Campaigns can use a pool instead of a list.";
    "/api/v1/message-templates" "template" Account MessageTemplate Media false
        "MessageTemplate" "MessageTemplates" "a message template" "message templates"
        "A message template is a saved text with variables. Notifications, batches and campaigns use it with the content type `template`.";
    "/api/v1/pronunciations" "word" Account Pronunciation Media false
        "Pronunciation" "Pronunciations" "a pronunciation" "pronunciations"
        "A pronunciation replaces a word in every text before it is synthesised. Its key is the word, percent-encoded in paths.";
    "/api/v1/inbound-numbers" "inboundNumber" Account InboundNumber Numbers false
        "InboundNumber" "InboundNumbers" "an inbound number" "inbound numbers"
        "An inbound number receives calls for the account. The operator assigns and removes it. The account chooses where its calls go.";
    "/api/v1/agents" "agentNumber" Account Agent ContactCentre false
        "Agent" "Agents" "an agent" "agents"
        "An agent handles calls and has phones, queue memberships and skills.";
    "/api/v1/queues" "queue" Account Queue ContactCentre false
        "Queue" "Queues" "a queue" "queues"
        "A queue holds callers until an agent is free. It defines the routing strategy, hold audio, maximum wait and overflow destinations.";
    "/api/v1/skills" "skill" Account Skill ContactCentre false
        "Skill" "Skills" "a skill" "skills"
        "A skill's display name. Agents, queues and flows can also use a skill that has none.";
    "/api/v1/pause-reasons" "pauseReason" Account PauseReason ContactCentre false
        "PauseReason" "PauseReasons" "a pause reason" "pause reasons"
        "An account's pause reasons replace the built-in ones in the phone bar, which offers the first 50.";
    "/api/v1/flows" "flow" Account Flow ContactCentre false
        "Flow" "Flows" "a flow" "flows"
        "A flow is an IVR made of linked steps that play messages and collect input. Unreachable steps and endless loops are rejected.";
    "/api/v1/schedules" "schedule" Account Schedule ContactCentre false
        "Schedule" "Schedules" "a schedule" "schedules"
        "A schedule defines business hours, holidays and make-up workdays.";
    "/api/v1/accounts" "account" Platform Account Accounts true
        "Account" "Accounts" "an account" "accounts"
        "An account is a tenant. For platform operators only.";
    "/api/v1/sub-accounts" "subAccount" SubAccounts Account Accounts true
        "SubAccount" "SubAccounts" "a sub-account" "sub-accounts"
        "A sub-account has its own token, applications and call records. Its calls count towards the parent account's concurrency and CPS limits. Requires the `accounts:manage` scope. To act in a sub-account, name it in `Yunling-Account`.";
    "/api/v1/user-documents" "email" Users User Users false
        "UserDocument" "UserDocuments" "a user document" "user documents"
        "A user's resource document and its manager. Users are created by invitation, and passwords are never returned. Requires the `users:manage` scope.";
    "/api/v1/media-documents" "recording" Media Media Media false
        "MediaDocument" "MediaDocuments" "an audio file document" "audio file documents"
        "An audio file's resource document and its manager. Its key is `{appid}/{mediaName}`, with the slash written as `%2F` in paths. Use the media operations to upload or download the audio.";
    "/api/v1/trunk-documents" "trunk" Platform Trunk Trunks false
        "TrunkDocument" "TrunkDocuments" "a trunk document" "trunk documents"
        "A trunk's connection settings and capabilities. For platform operators only.";
    "/api/v1/tariffs" "tariff" Platform Tariff Billing false
        "Tariff" "Tariffs" "a tariff" "tariffs"
        "A tariff is a list of rates by number prefix: an account's prices, or a trunk's costs. For platform operators only.";
    "/api/v1/routes" "prefix" Platform Route Trunks false
        "Route" "Routes" "a route" "routes"
        "A route selects the trunks for numbers with a given prefix. For platform operators only.";
}
