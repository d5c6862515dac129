//! The navigation and the routing table. Each page is a function in its own file;
//! docs/development/console.md shows how to add one.

pub(crate) mod account;
pub(crate) mod auth;
mod batches;
mod callbacks;
mod calls;
mod campaigns;
pub(crate) mod centre;
mod conversation;
mod do_not_call;
mod errors;
mod import;
mod live;
mod media;
mod overview;
pub(crate) mod platform;
mod recordings;
mod reports;
mod resources;
mod test_event;
mod try_it;

pub use auth::forgot_password::forgot_password;
pub use auth::sign_in::sign_in;
pub use auth::welcome::welcome;
use leptos::prelude::*;

use crate::components::nothing;
use crate::lang::t;
use crate::router::{self, decode_component};
use crate::session;

/// A pseudo-scope for a [`NavEntry`] that is for platform operators and needs no account.
pub const OPERATOR: &str = "operator";

#[derive(Clone, Copy)]
pub struct NavEntry {
    pub path: &'static str,
    pub icon: &'static str,
    pub name: &'static str,
    /// The scope required to see the page, or [`OPERATOR`].
    pub scope: &'static str,
}

fn nav_entry(
    path: &'static str,
    icon: &'static str,
    name: &'static str,
    scope: &'static str,
) -> NavEntry {
    NavEntry { path, icon, name, scope }
}

/// All navigation entries, by group.
fn nav_groups() -> Vec<(&'static str, Vec<NavEntry>)> {
    vec![
        (
            "",
            vec![
                nav_entry("/", "home", t("概览", "Overview"), "calls:read"),
                // Every role that may send notices may also dial.
                nav_entry("/try", "try", t("试一试", "Try it"), "calls:dial"),
            ],
        ),
        (
            t("平台", "Platform"),
            vec![
                nav_entry("/setup", "check", t("初始设置", "Setup"), OPERATOR),
                nav_entry("/accounts", "account", t("账号管理", "Accounts"), OPERATOR),
                nav_entry("/defaults", "settings", t("默认限额", "Default limits"), OPERATOR),
                nav_entry("/trunks", "trunk", t("线路", "Trunks"), OPERATOR),
                nav_entry("/routes", "flow", t("路由", "Routes"), OPERATOR),
                nav_entry("/jobs", "job", t("后台任务", "Jobs"), OPERATOR),
                nav_entry("/system", "node", t("系统", "System"), OPERATOR),
                nav_entry("/platform-audit", "audit", t("平台审计", "Platform audit"), OPERATOR),
            ],
        ),
        (
            t("通话", "Calls"),
            vec![
                nav_entry("/live", "live", t("实时通话", "Live calls"), "calls:read"),
                nav_entry("/calls", "list", t("话单", "Call records"), "calls:read"),
                nav_entry("/recordings", "record", t("录音", "Recordings"), "recordings:read"),
                nav_entry("/exports", "export", t("导出", "Exports"), "calls:read"),
            ],
        ),
        (
            t("外呼", "Outbound"),
            vec![
                nav_entry("/campaigns", "campaign", t("外呼任务", "Campaigns"), "calls:read"),
                nav_entry("/batches", "queue", t("批量通知", "Batches"), "calls:read"),
                nav_entry("/do-not-call", "block", t("免打扰名单", "Do not call"), "calls:read"),
                nav_entry("/media", "media", t("语音文件", "Audio files"), "media:read"),
            ],
        ),
        (
            t("接入", "Integration"),
            vec![
                nav_entry("/applications", "app", t("应用", "Applications"), "settings:read"),
                nav_entry("/callbacks", "callback", t("回调", "Callbacks"), "deliveries:read"),
                nav_entry("/keys", "key", t("API 密钥", "API keys"), "keys:manage"),
                nav_entry("/requests", "request", t("请求日志", "Request log"), "audit:read"),
            ],
        ),
        (
            t("号码", "Numbers"),
            vec![
                nav_entry("/caller-ids", "number", t("显示号码", "Caller IDs"), "settings:read"),
                nav_entry(
                    "/caller-id-pools",
                    "again",
                    t("号码池", "Caller ID pools"),
                    "settings:read",
                ),
                nav_entry(
                    "/inbound-numbers",
                    "phone",
                    t("呼入号码", "Inbound numbers"),
                    "settings:read",
                ),
            ],
        ),
        (
            t("呼叫中心", "Contact centre"),
            vec![
                nav_entry("/desk", "phone", t("工作台", "Agent desk"), "calls:dial"),
                nav_entry("/wallboard", "live", t("实时监控", "Wallboard"), "calls:read"),
                nav_entry("/reports", "usage", t("报表", "Reports"), "calls:read"),
                nav_entry("/voicemail", "voicemail", t("语音留言", "Voicemail"), "recordings:read"),
                nav_entry("/agents", "agent", t("坐席", "Agents"), "settings:read"),
                nav_entry("/queues", "queue", t("队列", "Queues"), "settings:read"),
                nav_entry("/flows", "flow", t("语音导航", "IVR flows"), "settings:read"),
                nav_entry("/schedules", "clock", t("工作时间", "Schedules"), "settings:read"),
            ],
        ),
        (
            t("账号", "Account"),
            vec![
                nav_entry("/users", "user", t("用户", "Users"), "users:manage"),
                nav_entry(
                    "/sub-accounts",
                    "account",
                    t("子账号", "Sub-accounts"),
                    "accounts:manage",
                ),
                nav_entry("/usage", "usage", t("用量", "Usage"), "calls:read"),
                nav_entry("/limits", "settings", t("限额", "Limits"), "settings:read"),
                nav_entry("/audit", "audit", t("审计日志", "Audit log"), "audit:read"),
            ],
        ),
    ]
}

/// Renders the page for a path. Pages outside the navigation handle access themselves.
fn route(path: &str) -> AnyView {
    let segments: Vec<&str> = path.split('/').filter(|segment| !segment.is_empty()).collect();
    match segments.as_slice() {
        [] => overview::page(),
        ["try"] => try_it::page(),
        ["live"] => live::page(),
        ["calls"] => calls::page(),
        ["exports"] => calls::exports(),
        ["conversations", id] => conversation::page(&decode_component(id)),
        ["me"] => account::profile::page(),
        ["campaigns"] => campaigns::page(),
        ["campaigns", "~new"] => campaigns::new(),
        ["campaigns", id] => campaigns::detail_page(&decode_component(id)),
        ["batches"] => batches::page(),
        ["batches", "~new"] => batches::new(),
        ["batches", id] => batches::detail_page(&decode_component(id)),
        ["do-not-call"] => do_not_call::page(),
        ["media"] => media::page(),
        ["recordings"] => recordings::page(),
        ["desk"] => centre::desk::page(),
        ["wallboard"] => centre::wallboard::page(),
        ["reports"] => reports::page(),
        ["voicemail"] => centre::voicemail::page(),
        ["callbacks"] => callbacks::page(),
        ["callbacks", id] => callbacks::detail_page(&decode_component(id)),
        ["keys"] => account::keys::page(),
        ["requests"] => account::audit::request_log_page(),
        ["users"] => account::users::page(),
        ["usage"] => account::usage::page(),
        ["limits"] => account::limits::page(),
        ["defaults"] => account::limits::defaults_page(),
        ["audit"] => account::audit::page(),
        ["trunks"] => platform::trunks::page(),
        ["trunks", name] => platform::trunks::detail_page(&decode_component(name)),
        ["setup"] => platform::setup::page(),
        ["jobs"] => platform::jobs::page(),
        ["system"] => platform::system::page(),
        ["platform-audit"] => account::audit::platform_page(),
        [kind] => resources::page(kind).unwrap_or_else(errors::not_found),
        [kind, key] => {
            resources::detail_page(kind, &decode_component(key)).unwrap_or_else(errors::not_found)
        }
        _ => errors::not_found(),
    }
}

/// The reason that the user cannot open a page.
enum Denial {
    MissingScope,
    /// An operator has not chosen an account yet.
    NoAccount,
}

fn check_access(entry: &NavEntry) -> Option<Denial> {
    match entry.scope {
        OPERATOR => (!session::is_operator()).then_some(Denial::MissingScope),
        scope if !session::has_scope(scope) => Some(Denial::MissingScope),
        _ => session::account().is_none().then_some(Denial::NoAccount),
    }
}

/// The navigation entries that the user may open, by group.
pub fn navigation() -> Vec<(&'static str, Vec<NavEntry>)> {
    let groups = nav_groups().into_iter().map(|(name, mut entries)| {
        entries.retain(|entry| check_access(entry).is_none());
        (name, entries)
    });
    groups.filter(|(_, entries)| !entries.is_empty()).collect()
}

/// Renders the page for a path, or the reason that the user cannot see it.
pub fn render(path: &str) -> AnyView {
    let first = path.split('/').nth(1).unwrap_or_default();
    let entry = nav_groups()
        .into_iter()
        .flat_map(|(_, entries)| entries)
        .find(|entry| &entry.path[1..] == first);
    match entry.as_ref().and_then(check_access) {
        None => route(path),
        Some(Denial::MissingScope) if first.is_empty() => redirect(landing_path()),
        Some(Denial::MissingScope) => errors::access_denied(),
        Some(Denial::NoAccount) if first.is_empty() => platform::setup::home(),
        Some(Denial::NoAccount) => errors::no_account(),
    }
}

/// The first page for a user who cannot see the overview, such as an agent.
fn landing_path() -> &'static str {
    let groups = navigation();
    let first = groups.first().and_then(|(_, entries)| entries.first());
    first.map_or("/me", |entry| entry.path)
}

fn redirect(to: &'static str) -> AnyView {
    Effect::new(move |_| router::replace(to));
    nothing()
}
