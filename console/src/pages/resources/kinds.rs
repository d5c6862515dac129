//! The resource kinds that have pages, and the columns of their lists.

use crate::lang::t;

#[derive(Clone, Copy)]
pub struct ResourceKind {
    /// The path segment in both console and API URLs.
    pub path: &'static str,
    /// The name of its documents' OpenAPI schema.
    pub schema: &'static str,
    /// The field that identifies a document.
    pub key_field: &'static str,
    /// Whether the platform generates the key.
    pub generates_key: bool,
    /// The scope required to make changes.
    pub scope: &'static str,
    pub plural: &'static str,
    pub singular: &'static str,
    pub description: &'static str,
    /// The document fields that the list shows.
    pub list_fields: &'static [&'static str],
}

const SETTINGS_SCOPE: &str = "settings:write";

/// Returns the kind for a path segment.
pub fn find_kind(path: &str) -> Option<ResourceKind> {
    let kind = match path {
        "applications" => ResourceKind {
            path: "applications",
            schema: "ApplicationDocument",
            key_field: "sid",
            generates_key: true,
            scope: SETTINGS_SCOPE,
            plural: t("应用", "Applications"),
            singular: t("应用", "Application"),
            description: t(
                "每个应用有独立的回调地址、签名密钥和语音文件。",
                "Each application has its own callback URLs, signing secret and audio files.",
            ),
            list_fields: &["name", "sid", "notice_url"],
        },
        "caller-ids" => ResourceKind {
            path: "caller-ids",
            schema: "CallerIdDocument",
            key_field: "number",
            generates_key: false,
            scope: SETTINGS_SCOPE,
            plural: t("显示号码", "Caller IDs"),
            singular: t("显示号码", "Caller ID"),
            description: t(
                "被叫看到的号码，由平台运营方分配。",
                "Numbers shown to callees, assigned by the platform operator.",
            ),
            list_fields: &["number", "applications", "trunks"],
        },
        "caller-id-pools" => ResourceKind {
            path: "caller-id-pools",
            schema: "CallerIdPoolDocument",
            key_field: "name",
            generates_key: false,
            scope: SETTINGS_SCOPE,
            plural: t("号码池", "Caller ID pools"),
            singular: t("号码池", "Caller ID pool"),
            description: t(
                "按规则轮换的一组显示号码，可用于外呼任务。",
                "Groups of caller IDs with a selection rule, for use in campaigns.",
            ),
            list_fields: &["title", "numbers"],
        },
        "message-templates" => ResourceKind {
            path: "message-templates",
            schema: "MessageTemplateDocument",
            key_field: "name",
            generates_key: false,
            scope: SETTINGS_SCOPE,
            plural: t("播报模板", "Message templates"),
            singular: t("播报模板", "Message template"),
            description: t(
                "可含变量的常用文本，通过语音合成播报。",
                "Saved texts with variables, spoken by text to speech.",
            ),
            list_fields: &["title", "text", "name"],
        },
        "pronunciations" => ResourceKind {
            path: "pronunciations",
            schema: "PronunciationDocument",
            key_field: "text",
            generates_key: false,
            scope: SETTINGS_SCOPE,
            plural: t("读音纠正", "Pronunciations"),
            singular: t("读音纠正", "Pronunciation"),
            description: t(
                "语音合成前替换容易读错的词，如多音字姓氏。",
                "Words that are replaced before synthesis, such as names that are misread.",
            ),
            list_fields: &["text", "say_as"],
        },
        "inbound-numbers" => ResourceKind {
            path: "inbound-numbers",
            schema: "InboundNumberDocument",
            key_field: "number",
            generates_key: false,
            scope: SETTINGS_SCOPE,
            plural: t("呼入号码", "Inbound numbers"),
            singular: t("呼入号码", "Inbound number"),
            description: t(
                "客户拨打的号码及其来电去向，由平台运营方分配。",
                "Numbers that customers call, and their destinations. The platform operator assigns them.",
            ),
            list_fields: &["number", "name", "to", "application"],
        },
        "agents" => ResourceKind {
            path: "agents",
            schema: "AgentDocument",
            key_field: "number",
            generates_key: false,
            scope: SETTINGS_SCOPE,
            plural: t("坐席", "Agents"),
            singular: t("坐席", "Agent"),
            description: t(
                "坐席及其接听方式、队列和技能。",
                "Agents and their phones, queues and skills.",
            ),
            list_fields: &["number", "name"],
        },
        "queues" => ResourceKind {
            path: "queues",
            schema: "QueueDocument",
            key_field: "name",
            generates_key: false,
            scope: SETTINGS_SCOPE,
            plural: t("队列", "Queues"),
            singular: t("队列", "Queue"),
            description: t(
                "来电在队列中等待坐席接听。",
                "Queues hold calls until an agent is available.",
            ),
            list_fields: &["title", "strategy", "schedule", "max_wait_s"],
        },
        "skills" => ResourceKind {
            path: "skills",
            schema: "SkillDocument",
            key_field: "name",
            generates_key: false,
            scope: SETTINGS_SCOPE,
            plural: t("技能", "Skills"),
            singular: t("技能", "Skill"),
            description: t(
                "坐席的专长，如粤语、理赔。队列可按技能分配来电。",
                "What agents are good at, such as a language. Queues can route calls by skill.",
            ),
            list_fields: &["title"],
        },
        "pause-reasons" => ResourceKind {
            path: "pause-reasons",
            schema: "PauseReasonDocument",
            key_field: "name",
            generates_key: false,
            scope: SETTINGS_SCOPE,
            plural: t("暂停原因", "Pause reasons"),
            singular: t("暂停原因", "Pause reason"),
            description: t(
                "坐席暂停时选择的原因。添加后将取代内置的小休、用餐、会议和培训。",
                "What agents choose when they pause. Yours replace the built-in break, meal, meeting and training.",
            ),
            list_fields: &["title", "position", "blocks_calls"],
        },
        "flows" => ResourceKind {
            path: "flows",
            schema: "FlowDocument",
            key_field: "name",
            generates_key: false,
            scope: SETTINGS_SCOPE,
            plural: t("语音导航", "IVR flows"),
            singular: t("语音导航", "Flow"),
            description: t(
                "来电听到的语音菜单及各按键的去向（IVR）。",
                "IVR menus and routing for inbound calls.",
            ),
            list_fields: &["title", "steps"],
        },
        "schedules" => ResourceKind {
            path: "schedules",
            schema: "ScheduleDocument",
            key_field: "name",
            generates_key: false,
            scope: SETTINGS_SCOPE,
            plural: t("工作时间", "Schedules"),
            singular: t("工作时间", "Schedule"),
            description: t(
                "每周工作时段、节假日和调休安排。",
                "Weekly business hours, holidays and make-up workdays.",
            ),
            list_fields: &["title", "hours", "national_calendar"],
        },
        "accounts" => ResourceKind {
            path: "accounts",
            schema: "AccountDocument",
            key_field: "sid",
            generates_key: true,
            scope: "accounts:manage",
            plural: t("账号", "Accounts"),
            singular: t("账号", "Account"),
            description: t(
                "平台上的客户账号，进入账号即可管理。",
                "Customer accounts. Switch to an account to manage it.",
            ),
            list_fields: &["name", "sid", "status", "zone"],
        },
        "sub-accounts" => ResourceKind {
            path: "sub-accounts",
            schema: "AccountDocument",
            key_field: "sid",
            generates_key: true,
            scope: "accounts:manage",
            plural: t("子账号", "Sub-accounts"),
            singular: t("子账号", "Sub-account"),
            description: t(
                "每个子账号有独立的应用、密钥和话单，共用您账号的限额。",
                "Each sub-account has its own applications, keys and call records. All share your account's limits.",
            ),
            list_fields: &["name", "sid", "status"],
        },
        "user-documents" => ResourceKind {
            path: "user-documents",
            schema: "UserDocument",
            key_field: "email",
            generates_key: false,
            scope: "users:manage",
            plural: t("用户配置", "User configuration"),
            singular: t("用户", "User"),
            description: t(
                "用户的配置内容及其管理方式。",
                "User definitions, and whether a file or the console manages them.",
            ),
            list_fields: &["email", "name", "role"],
        },
        "media-documents" => ResourceKind {
            path: "media-documents",
            schema: "MediaDocument",
            key_field: "name",
            generates_key: false,
            scope: "media:write",
            plural: t("语音文件配置", "Audio file configuration"),
            singular: t("语音文件", "Audio file"),
            description: t(
                "语音文件的配置内容及其管理方式。",
                "Audio file definitions, and whether a file or the console manages them.",
            ),
            list_fields: &["name"],
        },
        "trunk-documents" => ResourceKind {
            path: "trunk-documents",
            schema: "TrunkDocument",
            key_field: "name",
            generates_key: false,
            scope: SETTINGS_SCOPE,
            plural: t("线路设置", "Trunk settings"),
            singular: t("线路", "Trunk"),
            description: t("与运营商对接的 SIP 线路。", "SIP connections to carriers."),
            list_fields: &["title", "uri", "max_calls"],
        },
        "routes" => ResourceKind {
            path: "routes",
            schema: "RouteDocument",
            key_field: "prefix",
            generates_key: false,
            scope: SETTINGS_SCOPE,
            plural: t("路由", "Routes"),
            singular: t("路由", "Route"),
            description: t(
                "按被叫号码前缀选择线路。",
                "Routes select trunks by the prefix of the called number.",
            ),
            list_fields: &["prefix", "trunks"],
        },
        "tariffs" => ResourceKind {
            path: "tariffs",
            schema: "TariffDocument",
            key_field: "name",
            generates_key: false,
            scope: SETTINGS_SCOPE,
            plural: t("资费", "Tariffs"),
            singular: t("资费", "Tariff"),
            description: t(
                "按号码前缀定价，用于向账号收费或核算线路成本。",
                "Prices by prefix: what accounts pay you, or what trunks cost you.",
            ),
            list_fields: &["title"],
        },
        _ => return None,
    };
    Some(kind)
}
