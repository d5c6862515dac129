//! Which kinds of resources have pages, and what their lists show.

use crate::lang::t;

/// A collection of resources that are alike.
#[derive(Clone, Copy)]
pub struct Kind {
    /// In the console's address and in the API's.
    pub path: &'static str,
    /// What its documents look like, by the API's description.
    pub schema: &'static str,
    /// The field by which a document is named.
    pub named_by: &'static str,
    /// Whether the platform makes the name.
    pub mints: bool,
    /// The scope without which nothing can be changed.
    pub scope: &'static str,
    pub many: &'static str,
    pub one: &'static str,
    pub about: &'static str,
    /// Fields of the document that the list shows, each with its title.
    pub shown: &'static [(&'static str, &'static str, &'static str)],
}

const SETTINGS: &str = "settings:write";

/// The kind behind an address.
pub fn kind(path: &str) -> Option<Kind> {
    let kind = match path {
        "applications" => Kind {
            path: "applications",
            schema: "ApplicationDocument",
            named_by: "sid",
            mints: true,
            scope: SETTINGS,
            many: t("应用", "Applications"),
            one: t("应用", "Application"),
            about: t(
                "每个应用有独立的回调地址、签名密钥和语音文件。",
                "Each application has its own callback URLs, signing secret and audio files.",
            ),
            shown: &[
                ("name", "名称", "Name"),
                ("notice_url", "结果回调地址", "Result callback URL"),
            ],
        },
        "caller-ids" => Kind {
            path: "caller-ids",
            schema: "CallerIdDocument",
            named_by: "number",
            mints: false,
            scope: SETTINGS,
            many: t("显示号码", "Caller IDs"),
            one: t("显示号码", "Caller ID"),
            about: t(
                "被叫看到的号码，由平台运营方分配。",
                "Numbers shown to callees, assigned by the platform operator.",
            ),
            shown: &[("applications", "应用", "Applications"), ("trunks", "线路", "Trunks")],
        },
        "caller-id-pools" => Kind {
            path: "caller-id-pools",
            schema: "CallerIdPoolDocument",
            named_by: "name",
            mints: false,
            scope: SETTINGS,
            many: t("号码池", "Caller ID pools"),
            one: t("号码池", "Caller ID pool"),
            about: t(
                "按规则轮换的一组显示号码，可用于外呼任务。",
                "Groups of caller IDs with a selection rule, for use in campaigns.",
            ),
            shown: &[("title", "名称", "Display name"), ("numbers", "号码", "Numbers")],
        },
        "message-templates" => Kind {
            path: "message-templates",
            schema: "MessageTemplateDocument",
            named_by: "name",
            mints: false,
            scope: SETTINGS,
            many: t("播报模板", "Message templates"),
            one: t("播报模板", "Message template"),
            about: t(
                "可含变量的常用文本，通过语音合成播报。",
                "Saved texts with variables, spoken by text to speech.",
            ),
            shown: &[("title", "名称", "Display name"), ("text", "文本", "Text")],
        },
        "pronunciations" => Kind {
            path: "pronunciations",
            schema: "PronunciationDocument",
            named_by: "text",
            mints: false,
            scope: SETTINGS,
            many: t("读音纠正", "Pronunciations"),
            one: t("读音纠正", "Pronunciation"),
            about: t(
                "语音合成前替换容易读错的词，如多音字姓氏。",
                "Words that are replaced before synthesis, such as names that are misread.",
            ),
            shown: &[("say_as", "读作", "Read as")],
        },
        "inbound-numbers" => Kind {
            path: "inbound-numbers",
            schema: "InboundNumberDocument",
            named_by: "number",
            mints: false,
            scope: SETTINGS,
            many: t("呼入号码", "Inbound numbers"),
            one: t("呼入号码", "Inbound number"),
            about: t(
                "客户拨打的号码及其来电去向，由平台运营方分配。",
                "Numbers that customers call, and their destinations. The platform operator assigns them.",
            ),
            shown: &[("name", "名称", "Name"), ("to", "来电去向", "Destination")],
        },
        "agents" => Kind {
            path: "agents",
            schema: "AgentDocument",
            named_by: "number",
            mints: false,
            scope: SETTINGS,
            many: t("坐席", "Agents"),
            one: t("坐席", "Agent"),
            about: t(
                "坐席及其接听方式、队列和技能。",
                "Agents and their phones, queues and skills.",
            ),
            shown: &[
                ("name", "姓名", "Name"),
                ("queues", "队列", "Queues"),
                ("phone", "接听方式", "Phone type"),
            ],
        },
        "queues" => Kind {
            path: "queues",
            schema: "QueueDocument",
            named_by: "name",
            mints: false,
            scope: SETTINGS,
            many: t("队列", "Queues"),
            one: t("队列", "Queue"),
            about: t(
                "来电在队列中等待坐席接听。",
                "Queues hold calls until an agent is available.",
            ),
            shown: &[
                ("title", "名称", "Display name"),
                ("strategy", "分配策略", "Routing strategy"),
                ("schedule", "工作时间", "Business hours"),
            ],
        },
        "flows" => Kind {
            path: "flows",
            schema: "FlowDocument",
            named_by: "name",
            mints: false,
            scope: SETTINGS,
            many: t("语音导航", "IVR flows"),
            one: t("语音导航", "Flow"),
            about: t(
                "来电的语音菜单和路由流程（IVR）。",
                "IVR menus and routing for inbound calls.",
            ),
            shown: &[
                ("title", "名称", "Display name"),
                ("start", "第一步", "First step"),
                ("steps", "步骤", "Steps"),
            ],
        },
        "schedules" => Kind {
            path: "schedules",
            schema: "ScheduleDocument",
            named_by: "name",
            mints: false,
            scope: SETTINGS,
            many: t("工作时间", "Schedules"),
            one: t("工作时间", "Schedule"),
            about: t(
                "每周工作时段、节假日和调休安排。",
                "Weekly business hours, holidays and make-up workdays.",
            ),
            shown: &[("title", "名称", "Display name"), ("zone", "时区", "Time zone")],
        },
        "accounts" => Kind {
            path: "accounts",
            schema: "AccountDocument",
            named_by: "sid",
            mints: true,
            scope: "accounts:manage",
            many: t("账号", "Accounts"),
            one: t("账号", "Account"),
            about: t(
                "平台上的客户账号，进入账号即可管理。",
                "Customer accounts. Switch to an account to manage it.",
            ),
            shown: &[
                ("name", "名称", "Name"),
                ("status", "状态", "Status"),
                ("zone", "时区", "Time zone"),
            ],
        },
        "sub-accounts" => Kind {
            path: "sub-accounts",
            schema: "AccountDocument",
            named_by: "sid",
            mints: true,
            scope: "accounts:manage",
            many: t("子账号", "Sub-accounts"),
            one: t("子账号", "Sub-account"),
            about: t(
                "每个子账号有独立的应用、密钥和话单，共用您账号的限额。",
                "Each sub-account has its own applications, keys and call records. All share your account's limits.",
            ),
            shown: &[("name", "名称", "Name"), ("status", "状态", "Status")],
        },
        "user-documents" => Kind {
            path: "user-documents",
            schema: "UserDocument",
            named_by: "email",
            mints: false,
            scope: "users:manage",
            many: t("用户配置", "User configuration"),
            one: t("用户", "User"),
            about: t(
                "用户的配置内容及其管理方式。",
                "User definitions, and whether a file or the console manages them.",
            ),
            shown: &[("name", "姓名", "Name"), ("role", "角色", "Role")],
        },
        "media-documents" => Kind {
            path: "media-documents",
            schema: "MediaDocument",
            named_by: "name",
            mints: false,
            scope: "media:write",
            many: t("语音文件配置", "Audio file configuration"),
            one: t("语音文件", "Audio file"),
            about: t(
                "语音文件的配置内容及其管理方式。",
                "Audio file definitions, and whether a file or the console manages them.",
            ),
            shown: &[("name", "名称", "Name")],
        },
        "trunk-documents" => Kind {
            path: "trunk-documents",
            schema: "TrunkDocument",
            named_by: "name",
            mints: false,
            scope: SETTINGS,
            many: t("线路设置", "Trunk settings"),
            one: t("线路", "Trunk"),
            about: t("与运营商对接的 SIP 线路。", "SIP connections to carriers."),
            shown: &[
                ("uri", "地址", "Address"),
                ("max_calls", "最大并发数", "Max concurrent calls"),
            ],
        },
        "routes" => Kind {
            path: "routes",
            schema: "RouteDocument",
            named_by: "prefix",
            mints: false,
            scope: SETTINGS,
            many: t("路由", "Routes"),
            one: t("路由", "Route"),
            about: t(
                "按被叫号码前缀选择线路。",
                "Routes select trunks by the prefix of the called number.",
            ),
            shown: &[("trunks", "线路", "Trunks")],
        },
        _ => return None,
    };
    Some(kind)
}
