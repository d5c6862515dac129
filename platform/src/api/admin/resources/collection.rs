//! Which collections there are, and what their operations are called.

use poem::http::Method;
use yunling_app::config::documents::ResourceKind;

use crate::api::tags::Tags;

/// A collection of resources of one kind.
pub(super) struct Collection {
    pub(super) kind: ResourceKind,
    pub(super) whose: Whose,
    /// The chapter of the description.
    pub(super) tag: Tags,
    /// `/api/v1/applications`
    pub(super) path: &'static str,
    /// What the path calls the resource's name: `appid`.
    pub(super) key: &'static str,
    /// What the names of its schemas begin with: `Application`.
    pub(super) schema: &'static str,
    /// What one of its resources is called in the names of operations.
    pub(super) one: &'static str,
    /// What its resources are.
    pub(super) about: &'static str,
    /// Each operation's identifier and summary, in the order of [`Operation`].
    names: [(&'static str, &'static str); 6],
    /// Whether the platform mints their names as well.
    mints: bool,
}

/// Whose resources are in a collection.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Whose {
    /// An account's: it works on its own.
    Accounts,
    /// An account's sub-accounts: whoever may manage them does.
    Parents,
    /// The platform's: its operator does.
    Platforms,
    /// An account's users: whoever may manage them does. They are invited and taken out by operations of
    /// their own.
    Users,
    /// An account's recordings: whoever may change media libraries does. They are uploaded and deleted by
    /// operations of their own.
    Media,
}

/// What can be done with a collection.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Operation {
    List,
    Create,
    Get,
    Put,
    Delete,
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
    /// The operations that it has.
    pub(super) fn operations(&self) -> impl Iterator<Item = Operation> + use<> {
        use Operation::{Create, Delete, Detach, Get, List, Put};
        let deletes = !matches!(self.whose, Whose::Users | Whose::Media);
        let mints = self.mints;
        [List, Create, Get, Put, Delete, Detach].into_iter().filter(
            move |operation| match operation {
                List | Get | Put | Detach => true,
                Create => mints,
                Delete => deletes,
            },
        )
    }

    /// An operation's identifier.
    pub(super) const fn id(&self, operation: Operation) -> &'static str {
        self.names[operation as usize].0
    }

    /// An operation's summary.
    pub(super) const fn summary(&self, operation: Operation) -> &'static str {
        self.names[operation as usize].1
    }

    /// An operation's path, with the name's place written so.
    fn path_with(&self, operation: Operation, key: &str) -> String {
        match operation {
            Operation::List | Operation::Create => self.path.to_owned(),
            Operation::Get | Operation::Put | Operation::Delete => format!("{}/{key}", self.path),
            Operation::Detach => format!("{}/{key}/detach", self.path),
        }
    }

    /// As the description has it.
    pub(super) fn path(&self, operation: Operation) -> String {
        self.path_with(operation, &format!("{{{}}}", self.key))
    }

    /// As the router has it: every operation of the API calls its first parameter the same there.
    pub(super) fn route(&self, operation: Operation) -> String {
        self.path_with(operation, &format!(":{ROUTE_KEY}"))
    }
}

/// What poem-openapi calls the first parameter of a path.
pub(super) const ROUTE_KEY: &str = "param0";

macro_rules! collections {
    ($($path:literal $key:literal $whose:ident $kind:ident $tag:ident $mints:literal
        $one:literal $many:literal $one_words:literal $many_words:literal $about:literal;)+) => {
        /// Every collection.
        pub(super) static COLLECTIONS: [Collection; [$($path),+].len()] = [$(Collection {
            kind: ResourceKind::$kind,
            whose: Whose::$whose,
            tag: Tags::$tag,
            path: $path,
            key: $key,
            schema: stringify!($kind),
            one: $one,
            about: $about,
            names: [
                (concat!("list", $many), concat!("List ", $many_words)),
                (concat!("create", $one), concat!("Create ", $one_words)),
                (concat!("get", $one), concat!("Get ", $one_words)),
                (concat!("put", $one), concat!("Create or update ", $one_words)),
                (concat!("delete", $one), concat!("Delete ", $one_words)),
                (concat!("detach", $one), concat!("Detach ", $one_words, " from its file set")),
            ],
            mints: $mints,
        }),+];
    };
}

collections! {
    "/api/v1/applications" "appid" Accounts Application Applications true
        "Application" "Applications" "an application" "applications"
        "An application sends API requests and has its own callback URLs, signing secret, media library and rules.";
    "/api/v1/caller-ids" "callerId" Accounts CallerId Numbers false
        "CallerId" "CallerIds" "a caller ID" "caller IDs"
        "A caller ID is a number shown to callees. The operator assigns and removes it. The account chooses which applications use it, and in what order.";
    "/api/v1/caller-id-pools" "pool" Accounts CallerIdPool Numbers false
        "CallerIdPool" "CallerIdPools" "a caller ID pool" "caller ID pools"
        "A pool is a group of caller IDs with a selection rule. Campaigns can use a pool instead of a list.";
    "/api/v1/message-templates" "template" Accounts MessageTemplate Media false
        "MessageTemplate" "MessageTemplates" "a message template" "message templates"
        "A message template is a saved text with variables. Notifications, batches and campaigns use it with the content type `template`.";
    "/api/v1/pronunciations" "word" Accounts Pronunciation Media false
        "Pronunciation" "Pronunciations" "a pronunciation" "pronunciations"
        "A pronunciation replaces a word in every text before it is synthesised. Its key is the word, percent-encoded in paths.";
    "/api/v1/inbound-numbers" "inboundNumber" Accounts InboundNumber Numbers false
        "InboundNumber" "InboundNumbers" "an inbound number" "inbound numbers"
        "An inbound number receives calls for the account. The operator assigns and removes it. The account chooses where its calls go.";
    "/api/v1/agents" "agentNumber" Accounts Agent ContactCentre false
        "Agent" "Agents" "an agent" "agents"
        "An agent handles calls and has phones, queue memberships and skills.";
    "/api/v1/queues" "queue" Accounts Queue ContactCentre false
        "Queue" "Queues" "a queue" "queues"
        "A queue holds callers until an agent is free. It defines the routing strategy, hold audio, maximum wait and overflow destinations.";
    "/api/v1/flows" "flow" Accounts Flow ContactCentre false
        "Flow" "Flows" "a flow" "flows"
        "A flow is an IVR made of linked steps that play messages and collect input. Unreachable steps and endless loops are rejected.";
    "/api/v1/schedules" "schedule" Accounts Schedule ContactCentre false
        "Schedule" "Schedules" "a schedule" "schedules"
        "A schedule defines business hours, holidays and make-up workdays.";
    "/api/v1/accounts" "account" Platforms Account Accounts true
        "Account" "Accounts" "an account" "accounts"
        "An account is a tenant. For platform operators only.";
    "/api/v1/sub-accounts" "subAccount" Parents Account Accounts true
        "SubAccount" "SubAccounts" "a sub-account" "sub-accounts"
        "A sub-account has its own token, applications and call records. Its calls count towards the parent account's concurrency and CPS limits. Requires the `accounts:manage` scope. To act in a sub-account, name it in `Yunling-Account`.";
    "/api/v1/user-documents" "email" Users User Users false
        "UserDocument" "UserDocuments" "a user document" "user documents"
        "A user's resource document and its manager. Users are created by invitation, and passwords are never returned. Requires the `users:manage` scope.";
    "/api/v1/media-documents" "recording" Media Media Media false
        "MediaDocument" "MediaDocuments" "an audio file document" "audio file documents"
        "An audio file's resource document and its manager. Its key is `{appid}/{mediaName}`, with the slash written as `%2F` in paths. Use the media operations to upload or download the audio.";
    "/api/v1/trunk-documents" "trunk" Platforms Trunk Trunks false
        "TrunkDocument" "TrunkDocuments" "a trunk document" "trunk documents"
        "A trunk's connection settings and capabilities. For platform operators only.";
    "/api/v1/routes" "prefix" Platforms Route Trunks false
        "Route" "Routes" "a route" "routes"
        "A route selects the trunks for numbers with a given prefix. For platform operators only.";
}
