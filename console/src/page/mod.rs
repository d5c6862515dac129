//! The pages: what stands in the navigation, and which page an address opens. A page is a function in
//! a file of its own; docs/development/console.md shows how to add one.

mod audit;
mod batches;
mod callbacks;
mod calls;
mod campaigns;
mod conversation;
mod credentials;
mod desk;
mod do_not_call;
mod forgotten;
mod import;
mod jobs;
mod keys;
mod limits;
mod live;
mod me;
mod media;
mod missing;
mod overview;
mod recordings;
mod reports;
mod resources;
mod setup;
mod sign_in;
mod system;
mod test_event;
mod trunks;
mod try_it;
mod usage;
mod users;
mod voicemail;
mod wallboard;
mod welcome;

use leptos::prelude::*;

use crate::address::{self, plain};
use crate::lang::t;
use crate::part::nothing;
use crate::session;

pub use forgotten::forgotten;
pub use sign_in::sign_in;
pub use welcome::welcome;

/// In an [`Entry`]'s scope's place: for the platform's operators, in no account.
pub const OPERATOR: &str = "operator";

/// A line of the navigation.
#[derive(Clone, Copy)]
pub struct Entry {
    pub address: &'static str,
    pub icon: &'static str,
    pub name: &'static str,
    /// The scope without which there is nothing to see, or [`OPERATOR`].
    pub scope: &'static str,
}

fn entry(
    address: &'static str,
    icon: &'static str,
    name: &'static str,
    scope: &'static str,
) -> Entry {
    Entry { address, icon, name, scope }
}

/// The navigation in groups, whoever reads it.
fn entries() -> Vec<(&'static str, Vec<Entry>)> {
    vec![
        (
            "",
            vec![
                entry("/", "home", t("概览", "Overview"), "calls:read"),
                // Whoever may send notices may dial, too.
                entry("/try", "try", t("试一试", "Try it"), "calls:dial"),
            ],
        ),
        (
            t("平台", "Platform"),
            vec![
                entry("/setup", "check", t("初始设置", "Setup"), OPERATOR),
                entry("/accounts", "account", t("账号管理", "Accounts"), OPERATOR),
                entry("/defaults", "settings", t("默认限额", "Default limits"), OPERATOR),
                entry("/trunks", "trunk", t("线路", "Trunks"), OPERATOR),
                entry("/routes", "flow", t("路由", "Routes"), OPERATOR),
                entry("/jobs", "job", t("后台任务", "Jobs"), OPERATOR),
                entry("/system", "node", t("系统", "System"), OPERATOR),
                entry("/platform-audit", "audit", t("平台审计", "Platform audit"), OPERATOR),
            ],
        ),
        (
            t("通话", "Calls"),
            vec![
                entry("/live", "live", t("实时通话", "Live calls"), "calls:read"),
                entry("/calls", "list", t("话单", "Call records"), "calls:read"),
                entry("/recordings", "record", t("录音", "Recordings"), "recordings:read"),
                entry("/exports", "export", t("导出", "Exports"), "calls:read"),
            ],
        ),
        (
            t("外呼", "Outbound"),
            vec![
                entry("/campaigns", "campaign", t("外呼任务", "Campaigns"), "calls:read"),
                entry("/batches", "queue", t("批量通知", "Batches"), "calls:read"),
                entry("/do-not-call", "block", t("免打扰名单", "Do not call"), "calls:read"),
                entry("/media", "media", t("语音文件", "Audio files"), "media:read"),
            ],
        ),
        (
            t("接入", "Integration"),
            vec![
                entry("/applications", "app", t("应用", "Applications"), "settings:read"),
                entry("/callbacks", "callback", t("回调", "Callbacks"), "deliveries:read"),
                entry("/keys", "key", t("API 密钥", "API keys"), "keys:manage"),
                entry("/requests", "request", t("请求日志", "Request log"), "audit:read"),
            ],
        ),
        (
            t("号码", "Numbers"),
            vec![
                entry("/caller-ids", "number", t("显示号码", "Caller IDs"), "settings:read"),
                entry("/caller-id-pools", "again", t("号码池", "Caller ID pools"), "settings:read"),
                entry(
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
                entry("/desk", "phone", t("工作台", "Agent desk"), "calls:dial"),
                entry("/wallboard", "live", t("实时监控", "Wallboard"), "calls:read"),
                entry("/reports", "usage", t("报表", "Reports"), "calls:read"),
                entry("/voicemail", "voicemail", t("语音留言", "Voicemail"), "recordings:read"),
                entry("/agents", "agent", t("坐席", "Agents"), "settings:read"),
                entry("/queues", "queue", t("队列", "Queues"), "settings:read"),
                entry("/flows", "flow", t("语音导航", "IVR flows"), "settings:read"),
                entry("/schedules", "clock", t("工作时间", "Schedules"), "settings:read"),
            ],
        ),
        (
            t("账号", "Account"),
            vec![
                entry("/users", "user", t("用户", "Users"), "users:manage"),
                entry("/sub-accounts", "account", t("子账号", "Sub-accounts"), "accounts:manage"),
                entry("/usage", "usage", t("用量", "Usage"), "calls:read"),
                entry("/limits", "settings", t("限额", "Limits"), "settings:read"),
                entry("/audit", "audit", t("审计日志", "Audit log"), "audit:read"),
            ],
        ),
    ]
}

/// The page of an address. What stands in no navigation looks after itself.
fn page(path: &str) -> AnyView {
    let parts: Vec<&str> = path.split('/').filter(|part| !part.is_empty()).collect();
    match parts.as_slice() {
        [] => overview::page(),
        ["try"] => try_it::page(),
        ["live"] => live::page(),
        ["calls"] => calls::page(),
        ["exports"] => calls::exports(),
        ["conversations", id] => conversation::page(&plain(id)),
        ["me"] => me::page(),
        ["campaigns"] => campaigns::page(),
        ["campaigns", "~new"] => campaigns::new(),
        ["campaigns", id] => campaigns::one(&plain(id)),
        ["batches"] => batches::page(),
        ["batches", "~new"] => batches::new(),
        ["batches", id] => batches::one(&plain(id)),
        ["do-not-call"] => do_not_call::page(),
        ["media"] => media::page(),
        ["recordings"] => recordings::page(),
        ["desk"] => desk::page(),
        ["wallboard"] => wallboard::page(),
        ["reports"] => reports::page(),
        ["voicemail"] => voicemail::page(),
        ["callbacks"] => callbacks::page(),
        ["callbacks", id] => callbacks::one(&plain(id)),
        ["keys"] => keys::page(),
        ["requests"] => audit::requests(),
        ["users"] => users::page(),
        ["usage"] => usage::page(),
        ["limits"] => limits::page(),
        ["defaults"] => limits::defaults(),
        ["audit"] => audit::page(),
        ["trunks"] => trunks::page(),
        ["trunks", name] => trunks::one(&plain(name)),
        ["setup"] => setup::page(),
        ["jobs"] => jobs::page(),
        ["system"] => system::page(),
        ["platform-audit"] => audit::whole(),
        [kind] => resources::page(kind).unwrap_or_else(missing::page),
        [kind, key] => resources::one(kind, &plain(key)).unwrap_or_else(missing::page),
        _ => missing::page(),
    }
}

/// What stands between the reader and a page.
enum Hindrance {
    Role,
    /// An operator works in no account before one is chosen.
    Account,
}

fn hindrance(entry: &Entry) -> Option<Hindrance> {
    match entry.scope {
        OPERATOR => (!session::is_operator()).then_some(Hindrance::Role),
        scope if !session::may(scope) => Some(Hindrance::Role),
        _ => session::account().is_none().then_some(Hindrance::Account),
    }
}

/// The navigation in groups, as far as the reader can go.
pub fn navigation() -> Vec<(&'static str, Vec<Entry>)> {
    let groups = entries().into_iter().map(|(name, mut entries)| {
        entries.retain(|entry| hindrance(entry).is_none());
        (name, entries)
    });
    groups.filter(|(_, entries)| !entries.is_empty()).collect()
}

/// The page of an address, or why this reader does not see it.
pub fn open(path: &str) -> AnyView {
    let first = path.split('/').nth(1).unwrap_or_default();
    let entry = entries()
        .into_iter()
        .flat_map(|(_, entries)| entries)
        .find(|entry| &entry.address[1..] == first);
    match entry.as_ref().and_then(hindrance) {
        None => page(path),
        Some(Hindrance::Role) if first.is_empty() => instead(beginning()),
        Some(Hindrance::Role) => missing::not_for_role(),
        Some(Hindrance::Account) if first.is_empty() => setup::home(),
        Some(Hindrance::Account) => missing::no_account(),
    }
}

/// Where whoever sees no overview begins: an agent at making calls.
fn beginning() -> &'static str {
    let groups = navigation();
    let first = groups.first().and_then(|(_, entries)| entries.first());
    first.map_or("/me", |entry| entry.address)
}

/// Shows another page in this one's place.
fn instead(to: &'static str) -> AnyView {
    Effect::new(move |_| address::replace(to));
    nothing()
}
