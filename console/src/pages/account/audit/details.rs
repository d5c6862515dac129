//! What an audit entry changed, with the labels of the forms.

use leptos::prelude::*;
use serde_json::Value;
use yunling_console_pure::audit;

use super::labels::{self, Labels};
use crate::api::types::AuditEntry;
use crate::components::description_list;
use crate::forms::{ChangeTable, DocumentAccount, field_label};
use crate::lang::t;
use crate::names::{self, Kind};
use crate::pages::platform::announcements;
use crate::pages::platform::jobs::describe_cron;
use crate::{router, session, time};

/// The details that are shown, in order. The others are IDs and hashes.
const FACTS: Labels = &[
    ("changed", "修改", "Changed"),
    ("role", "角色", "Role"),
    ("scopes", "权限", "Permissions"),
    ("allowedAddresses", "IP 白名单", "Allowed addresses"),
    ("by", "登录方式", "Method"),
    ("address", "IP 地址", "IP address"),
    ("issuer", "身份提供方", "Identity provider"),
    ("amount", "金额（元）", "Amount (yuan)"),
    ("reference", "单号", "Reference"),
    ("text", "内容", "Content"),
    ("reason", "原因", "Reason"),
    ("why", "原因", "Reason"),
    ("error", "错误", "Error"),
    ("code", "错误码", "Error code"),
    ("agentNo", "班长工号", "Supervisor"),
    ("note", "备注", "Note"),
    ("sampleLabel", "类别", "Label"),
    ("formerSampleLabel", "原类别", "Former label"),
    ("added", "新增", "Added"),
    ("removed", "删除", "Removed"),
    ("rejected", "导入失败的行", "Rejected rows"),
    ("records", "话单数", "Records"),
    ("resent", "重推条数", "Resent"),
    ("from", "开始时间", "Start time"),
    ("to", "结束时间", "End time"),
    ("target", "发送到", "Sent to"),
    ("server", "服务器", "Server"),
    ("listenOnly", "仅旁听", "Listen only"),
    ("format", "格式", "Format"),
    ("cron", "执行时间", "Runs"),
    ("zone", "时区", "Time zone"),
    ("conditions", "筛选条件", "Filters"),
    ("notifyApplication", "通知应用", "Notifies"),
    ("periods", "放假安排", "Dates"),
    ("areaCode", "区号", "Area code"),
    ("set", "文件集", "File set"),
    ("owner", "原文件集", "Former file set"),
];

const VALUES: Labels = &[
    ("password", "密码", "Password"),
    ("provider", "单点登录", "Single sign-on"),
    ("link", "邀请或重置链接", "Invitation or reset link"),
    ("csv", "CSV", "CSV"),
    ("xlsx", "Excel", "Excel"),
    ("jsonl", "JSON Lines", "JSON Lines"),
    ("push", "回调推送", "Callbacks"),
    ("insufficient_funds", "余额不足", "Out of funds"),
    ("spending_limit", "已达消费上限", "Spending limit reached"),
    ("content_not_approved", "内容未通过审核", "Content not approved"),
    ("speech_unavailable", "语音合成不可用", "Text to speech is unavailable"),
    ("speech_not_set_up", "未配置语音合成", "Text to speech is not set up"),
    ("the user is no longer allowed to sign in", "用户已被禁止登录", "Sign-in is disabled"),
    ("a refresh token was used twice", "登录凭证被重复使用", "A session token was reused"),
    ("a resent callback succeeded", "重推的回调已送达", "A resent callback was delivered"),
    ("the receiver returned 410 Gone", "接收方返回 410", "The receiver returned 410"),
    ("every attempt in the last 5 days failed", "连续 5 天推送失败", "Failed for 5 days"),
];

/// The schema whose form labels the object's fields.
fn schema(entry: &AuditEntry) -> &'static str {
    match labels::split_object(entry).0 {
        "account" => "AccountDocument",
        "agent" => "AgentDocument",
        "application" => "ApplicationDocument",
        "caller_id" => "CallerIdDocument",
        "caller_id_pool" => "CallerIdPoolDocument",
        "flow" => "FlowDocument",
        "inbound_number" => "InboundNumberDocument",
        "media" => "MediaDocument",
        "message_template" => "MessageTemplateDocument",
        "pronunciation" => "PronunciationDocument",
        "queue" => "QueueDocument",
        "route" => "RouteDocument",
        "schedule" => "ScheduleDocument",
        "skill" => "SkillDocument",
        "pause_reason" => "PauseReasonDocument",
        "tariff" => "TariffDocument",
        "trunk" => "TrunkDocument",
        "user" => "UserDocument",
        "campaign" => "NewCampaign",
        _ => "",
    }
}

fn facts(entry: &AuditEntry) -> Vec<(&'static str, String)> {
    let facts = FACTS.iter().map(|&(key, zh, en)| match entry.detail[key].as_str() {
        Some(who) if key == "by" && entry.action != "session.begin" => {
            (t("链接创建人", "Link created by"), labels::actor(who, None))
        }
        Some(_) if key == "reason" && entry.action.ends_with(".resume") => {
            (t("此前暂停原因", "Had paused for"), fact(entry, key, &entry.detail[key]))
        }
        _ => (t(zh, en), fact(entry, key, &entry.detail[key])),
    });
    facts.filter(|(_, text)| !text.is_empty()).collect()
}

/// Empty if there is nothing to show.
fn fact(entry: &AuditEntry, key: &str, value: &Value) -> String {
    let text = value.as_str().unwrap_or_default();
    match (key, value) {
        (_, Value::Array(items)) => {
            let items: Vec<_> = items.iter().map(|item| fact(entry, key, item)).collect();
            items.join(t("、", ", "))
        }
        ("conditions", Value::Object(_)) => crate::pages::calls::describe_conditions(value),
        ("periods", Value::Object(_)) => period(value),
        (_, Value::Null | Value::Object(_)) => String::new(),
        (_, Value::Bool(true)) => t("是", "Yes").to_owned(),
        (_, Value::Bool(false)) => t("否", "No").to_owned(),
        ("from" | "to", _) => time::format_datetime(value.as_f64().unwrap_or_default() / 1000.0),
        (_, Value::Number(number)) => number.to_string(),
        ("changed" | "target", _) => field_label(schema(entry), text).to_owned(),
        ("role", _) => serde_json::from_value(value.clone())
            .map_or(text, |role| crate::labels::role(role))
            .to_owned(),
        ("scopes", _) => crate::labels::scope(text).to_owned(),
        ("sampleLabel" | "formerSampleLabel", _) => announcements::label_name(text).to_owned(),
        ("cron", _) => describe_cron(text),
        ("notifyApplication", _) => names::of(Kind::Application, text),
        ("set" | "owner", _) if text == "console" => String::new(),
        ("owner", _) => text.trim_start_matches("file:").to_owned(),
        ("by" | "format" | "reason" | "why", _) => {
            labels::find(VALUES, text).unwrap_or(text).to_owned()
        }
        _ => text.to_owned(),
    }
}

fn period(period: &Value) -> String {
    let [name, from, to] =
        ["name", "from", "to"].map(|key| period[key].as_str().unwrap_or_default());
    let kind = if period["kind"] == "holiday" {
        t("放假", "holiday")
    } else {
        t("调休上班", "workday")
    };
    let end = if to.is_empty() || to == from {
        String::new()
    } else {
        format!("{}{to}", t(" 至 ", " to "))
    };
    format!("{name} {from}{end} {kind}")
}

/// One line for the list: the changed settings, or else the other details.
pub(super) fn summary(entry: &AuditEntry) -> String {
    let changed = audit::changed_fields(&entry.detail);
    if changed.is_empty() || entry.action == "resource.create" {
        let facts =
            facts(entry).into_iter().map(|(label, text)| [label, &text].join(t("：", ": ")));
        return facts.collect::<Vec<_>>().join(t("；", "; "));
    }
    let changed: Vec<_> = changed.iter().map(|field| field_label(schema(entry), field)).collect();
    format!("{}{}", t("修改项：", "Changed: "), changed.join(t("、", ", ")))
}

/// Whether the console's pages and names are those of the entry's account.
fn is_in_current_account(entry: &AuditEntry) -> bool {
    entry.account_sid.is_none() || entry.account_sid == session::account()
}

/// The page of the call, batch or campaign.
fn link(entry: &AuditEntry) -> Option<AnyView> {
    let (page, id, label) =
        match (labels::split_object(entry), entry.detail["conversationId"].as_str()) {
            (("conversation", id), _) | (_, Some(id)) => {
                ("conversations", id, t("查看通话", "View call"))
            }
            (("campaign", id), _) => ("campaigns", id, t("查看外呼任务", "View campaign")),
            (("batch", id), _) => ("batches", id, t("查看批量通知", "View batch")),
            _ => return None,
        };
    let href = router::href(&format!("/{page}/{}", router::encode_component(id)));
    is_in_current_account(entry).then(|| view! { <p><a href=href>{label}</a></p> }.into_any())
}

fn changes(entry: &AuditEntry) -> Option<AnyView> {
    let [mut before, mut after] = audit::documents(&entry.detail);
    if let ("flow", key) = labels::split_object(entry)
        && is_in_current_account(entry)
        && let Some((_, flow)) = names::documents(Kind::Flow).iter().find(|(name, _)| name == key)
    {
        // An entry has only the changed fields, so steps take their names from today's flow.
        for (name, step) in flow["steps"].as_object().into_iter().flatten() {
            let (old, new) = (&before["steps"][name], &after["steps"][name]);
            if old.is_null() == new.is_null() && old["title"] == new["title"] {
                for side in [&mut before, &mut after] {
                    side["steps"][name]["title"] = step["title"].clone();
                }
            }
        }
    }
    if entry.action == "resource.create"
        && let Value::Object(fields) = &mut after
    {
        // These only identify the object, which is named above.
        fields.remove("email");
        fields.remove("sha256");
        if fields.contains_key("title") {
            fields.remove("name");
        }
    }
    let schema = schema(entry);
    (before != after).then(|| view! { <ChangeTable schema before after/> }.into_any())
}

#[component]
pub(super) fn EntryDetails(entry: AuditEntry) -> impl IntoView {
    move || {
        if let Some(account) = &entry.account_sid {
            provide_context(DocumentAccount(account.clone()));
        }
        let mut items = vec![
            (t("时间", "Time"), time::format_datetime(time::parse_ms(&entry.at))),
            (t("操作人", "Actor"), labels::actor(&entry.who, entry.who_name.as_deref())),
            (t("操作", "Action"), labels::action(&entry)),
            (t("对象", "Object"), labels::object(&entry)),
        ];
        items.extend(facts(&entry));
        let items = items.into_iter().map(|(label, text)| (label, text.into_any())).collect();
        view! { <div class="log-entry">{description_list(items)}{changes(&entry)}{link(&entry)}</div> }
    }
}
