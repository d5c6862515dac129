//! The navigation: which pages each role sees, in collapsible groups.

use leptos::prelude::*;

use self::Audience::{Admins, All, Billed, Reviewed, Staff};
use super::Features;
use crate::api::types::Role;
use crate::components::icon;
use crate::lang::t;
use crate::{router, session, theme};

/// A pseudo-scope for pages that are for platform operators and need no account.
const OPERATOR: &str = "operator";

/// The users whose navigation lists a page. Other users with its scope can still open its URL.
#[derive(Clone, Copy)]
enum Audience {
    All,
    /// Supervisors and agents.
    Staff,
    /// Every other role.
    Admins,
    /// `Admins` of an account that is billed.
    Billed,
    /// `Admins` of an account under content review.
    Reviewed,
}

struct Entry {
    path: &'static str,
    zh: &'static str,
    en: &'static str,
    scope: &'static str,
    audience: Audience,
}

struct Group {
    icon: &'static str,
    zh: &'static str,
    en: &'static str,
    entries: &'static [Entry],
}

const fn entry(
    path: &'static str,
    zh: &'static str,
    en: &'static str,
    scope: &'static str,
    audience: Audience,
) -> Entry {
    Entry { path, zh, en, scope, audience }
}

/// The entries above the groups, with their icons.
const PINNED: &[(&str, Entry)] = &[
    ("pulse", entry("/today", "今日队列", "Today", "calls:read", Staff)),
    ("home", entry("/overview", "概览", "Overview", "calls:read", All)),
    ("agent", entry("/desk", "工作台", "Agent desk", "calls:dial", All)),
    ("try", entry("/try", "试一试", "Try it", "calls:dial", Admins)),
];

const GROUPS: &[Group] = &[
    Group {
        icon: "node",
        zh: "平台",
        en: "Platform",
        entries: &[
            entry("/health", "运行状况", "Health", OPERATOR, All),
            entry("/setup", "初始设置", "Setup", OPERATOR, All),
            entry("/accounts", "账号管理", "Accounts", OPERATOR, All),
            entry("/trunks", "线路", "Trunks", OPERATOR, All),
            entry("/routes", "路由", "Routes", OPERATOR, All),
            entry("/jobs", "后台任务", "Jobs", OPERATOR, All),
            entry("/system", "系统", "System", OPERATOR, All),
        ],
    },
    Group {
        icon: "settings",
        zh: "平台设置",
        en: "Platform settings",
        entries: &[
            entry("/defaults", "默认限额", "Default limits", OPERATOR, All),
            entry("/calendar", "法定节假日", "National calendar", OPERATOR, All),
            entry("/mobile-areas", "号码归属地", "Mobile areas", OPERATOR, All),
            entry("/announcements", "运营商提示音", "Announcements", OPERATOR, All),
            entry("/platform-audit", "平台审计", "Platform audit", OPERATOR, All),
        ],
    },
    Group {
        icon: "gate",
        zh: "计费与管控",
        en: "Billing and controls",
        entries: &[
            entry("/balances", "账号余额", "Balances", OPERATOR, All),
            entry("/tariffs", "资费", "Tariffs", OPERATOR, All),
            entry("/revenue", "收入与成本", "Revenue", OPERATOR, All),
            entry("/review-queue", "内容审核", "Content review", OPERATOR, All),
            entry("/platform-do-not-call", "平台禁呼名单", "Platform do not call", OPERATOR, All),
        ],
    },
    Group {
        icon: "phone",
        zh: "通话",
        en: "Calls",
        entries: &[
            entry("/calls", "话单", "Call records", "calls:read", All),
            entry("/live", "实时通话", "Live calls", "calls:read", All),
            entry("/recordings", "录音", "Recordings", "recordings:read", All),
            entry("/exports", "导出", "Exports", "calls:read", All),
        ],
    },
    Group {
        icon: "wall",
        zh: "呼叫中心",
        en: "Contact centre",
        entries: &[
            entry("/today", "今日队列", "Today", "calls:read", Admins),
            entry("/wallboard", "监控大屏", "Wallboard", "calls:read", All),
            entry("/missed-calls", "未接来电", "Missed calls", "calls:read", All),
            entry("/voicemail", "语音留言", "Voicemail", "recordings:read", All),
            entry("/caller-lists", "黑名单与 VIP", "Caller lists", "calls:read", All),
            entry("/reports", "报表", "Reports", "calls:read", All),
        ],
    },
    Group {
        icon: "flow",
        zh: "热线设置",
        en: "Hotline setup",
        entries: &[
            entry("/hotline", "开通热线", "Hotline guide", "settings:write", All),
            entry("/agents", "坐席", "Agents", "settings:read", All),
            entry("/queues", "队列", "Queues", "settings:read", All),
            entry("/skills", "技能", "Skills", "settings:read", All),
            entry("/pause-reasons", "暂停原因", "Pause reasons", "settings:read", All),
            entry("/flows", "语音导航", "IVR flows", "settings:read", All),
            entry("/schedules", "工作时间", "Schedules", "settings:read", All),
        ],
    },
    Group {
        icon: "campaign",
        zh: "外呼",
        en: "Outbound",
        entries: &[
            entry("/campaigns", "外呼任务", "Campaigns", "calls:read", All),
            entry("/batches", "批量通知", "Batches", "calls:read", All),
            entry("/do-not-call", "免打扰名单", "Do not call", "calls:read", All),
        ],
    },
    Group {
        icon: "number",
        zh: "号码与语音",
        en: "Numbers and audio",
        entries: &[
            entry("/inbound-numbers", "呼入号码", "Inbound numbers", "settings:read", Admins),
            entry("/caller-ids", "显示号码", "Caller IDs", "settings:read", Admins),
            entry("/caller-id-pools", "号码池", "Caller ID pools", "settings:read", Admins),
            entry("/media", "语音文件", "Audio files", "media:read", Admins),
            entry("/content-reviews", "审核状态", "Review status", "media:read", Reviewed),
        ],
    },
    Group {
        icon: "request",
        zh: "开发接入",
        en: "Integration",
        entries: &[
            entry("/applications", "应用", "Applications", "settings:read", Admins),
            entry("/callbacks", "回调", "Callbacks", "deliveries:read", Admins),
            entry("/keys", "API 密钥", "API keys", "keys:manage", All),
            entry("/requests", "请求日志", "Request log", "audit:read", Admins),
        ],
    },
    Group {
        icon: "account",
        zh: "账号",
        en: "Account",
        entries: &[
            entry("/users", "用户", "Users", "users:manage", All),
            entry("/sub-accounts", "子账号", "Sub-accounts", "accounts:manage", All),
            entry("/billing", "费用中心", "Billing", "billing:read", Billed),
            entry("/usage", "用量", "Usage", "calls:read", Admins),
            entry("/limits", "限额", "Limits", "settings:read", Admins),
            entry("/audit", "审计日志", "Audit log", "audit:read", Admins),
        ],
    },
];

/// The reason that the user cannot open a page.
#[derive(Clone, Copy, PartialEq)]
pub enum Denial {
    MissingScope,
    /// An operator has not chosen an account yet.
    NoAccount,
}

/// Checks the user's access to a path. Pages outside the navigation do this themselves.
pub fn check_access(path: &str) -> Option<Denial> {
    let pinned = PINNED.iter().map(|(_, entry)| entry);
    let mut entries = pinned.chain(GROUPS.iter().flat_map(|group| group.entries));
    entries.find(|entry| entry.contains(path))?.denial()
}

pub fn is_centre_staff() -> bool {
    session::me().is_some_and(|me| matches!(me.role, Role::Supervisor | Role::Agent))
}

impl Entry {
    fn denial(&self) -> Option<Denial> {
        match self.scope {
            OPERATOR => (!session::is_operator()).then_some(Denial::MissingScope),
            scope if !session::has_scope(scope) => Some(Denial::MissingScope),
            _ => session::account().is_none().then_some(Denial::NoAccount),
        }
    }

    fn is_listed(&self) -> bool {
        self.denial().is_none()
            && match self.audience {
                All => true,
                Staff => is_centre_staff(),
                Admins | Billed | Reviewed => !is_centre_staff(),
            }
    }

    /// Whether the operator has turned the page's feature on. Tracked.
    fn is_enabled(&self, features: Features) -> bool {
        match self.audience {
            Billed => features.has_billing.get(),
            Reviewed => features.has_review.get(),
            All | Staff | Admins => true,
        }
    }

    fn contains(&self, path: &str) -> bool {
        path.strip_prefix(self.path).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    }

    /// Whether the open page is this entry's, or is reached from it. Tracked.
    fn is_current(&self) -> bool {
        let path = router::path();
        self.contains(match path.split('/').nth(1).unwrap_or_default() {
            "" => "/overview",
            "conversations" => "/calls",
            "trunk-documents" => "/trunks",
            "user-documents" => "/users",
            "media-documents" | "message-templates" | "pronunciations" => "/media",
            _ => &path,
        })
    }
}

#[component]
pub fn Navigation() -> impl IntoView {
    let pinned = PINNED.iter().filter(|(_, entry)| entry.is_listed());
    let pinned = pinned.map(|(icon_name, entry)| view! { <NavLink entry icon_name/> });
    let groups = GROUPS.iter().filter(|group| group.entries.iter().any(Entry::is_listed));
    let groups = groups.enumerate().map(|(index, group)| {
        // Supervisors, and operators outside an account, have few groups.
        let starts_open =
            if is_centre_staff() { index < 2 } else { index == 0 && session::account().is_none() };
        view! { <NavGroup group starts_open/> }
    });
    view! { <nav aria-label=t("主导航", "Main")>{pinned.collect_view()}{groups.collect_view()}</nav> }
}

/// A group is open while it has the current page, and otherwise as the user last left it.
#[component]
fn NavGroup(group: &'static Group, starts_open: bool) -> impl IntoView {
    let key = move || format!("yunling.nav.{}", group.en);
    let entries = move || group.entries.iter().filter(|entry| entry.is_listed());
    let has_current = Memo::new(move |_| entries().any(Entry::is_current));
    let should_open = move || {
        has_current.get() || theme::load_pref(&key()).map_or(starts_open, |saved| saved == "open")
    };
    let is_open = RwSignal::new(should_open());
    Effect::new(move |_| is_open.set(should_open()));
    let toggle = move |_| {
        is_open.update(|open| *open = !*open);
        theme::save_pref(&key(), if is_open.get_untracked() { "open" } else { "closed" });
    };
    view! {
        <section>
            <h2>
                <button type="button" aria-expanded=move || is_open.get().to_string() on:click=toggle>
                    {icon(group.icon)}<span>{t(group.zh, group.en)}</span>{icon("right")}
                </button>
            </h2>
            <div hidden=move || !is_open.get()>{entries().map(|entry| view! { <NavLink entry/> }).collect_view()}</div>
        </section>
    }
}

#[component]
fn NavLink(entry: &'static Entry, #[prop(optional)] icon_name: &'static str) -> impl IntoView {
    let features = Features::current();
    view! {
        <Show when=move || entry.is_enabled(features)>
            <a href=router::href(entry.path) aria-current=move || entry.is_current().then_some("page")>
                {icon(icon_name)}{t(entry.zh, entry.en)}
            </a>
        </Show>
    }
}
