//! Labels for the actions, objects and actors of the logs.

use yunling_console_pure::login;

use crate::api::types::AuditEntry;
use crate::lang::t;
use crate::pages::platform::announcements;
use crate::pages::platform::jobs::queue_label;

/// Stored values with their Chinese and English labels.
pub(super) type Labels = &'static [(&'static str, &'static str, &'static str)];

/// `{}` stands for the type of the object.
pub(super) const ACTIONS: Labels = &[
    ("resource.create", "新建{}", "Create {}"),
    ("resource.update", "修改{}", "Change {}"),
    ("resource.delete", "删除{}", "Delete {}"),
    ("resource.adopt", "{}改由文件管理", "Manage {} by file"),
    ("resource.detach", "{}改由控制台管理", "Manage {} in the console"),
    ("session.begin", "登录", "Sign in"),
    ("session.end", "退出登录", "Sign out"),
    ("session.refuse", "登录失败", "Failed sign-in"),
    ("identity.bind", "绑定单点登录", "Link single sign-on"),
    ("identity.refuse", "单点登录被拒绝", "Refused single sign-on"),
    ("second_factor.set", "开启两步验证", "Turn on 2FA"),
    ("second_factor.remove", "关闭两步验证", "Turn off 2FA"),
    ("user.invite", "邀请用户", "Invite user"),
    ("invitation.withdraw", "撤销邀请", "Revoke invitation"),
    ("user.accept", "接受邀请", "Accept invitation"),
    ("user.create", "新建运营人员", "Create operator"),
    ("user.change", "修改用户", "Change user"),
    ("user.password", "修改密码", "Change password"),
    ("user.password_reset", "生成密码重置链接", "Create password reset link"),
    ("user.remove", "移除用户", "Remove user"),
    ("agent.login", "签入坐席", "Sign agent in"),
    ("agent.logout", "签出坐席", "Sign agent out"),
    ("agent.forceLogout", "强制签出", "Force sign-out"),
    ("agent.extendWrapUp", "延长话后整理", "Extend wrap-up"),
    ("agent.endWrapUp", "结束话后整理", "End wrap-up"),
    ("agent.ready", "将坐席设为空闲", "Set agent to ready"),
    ("agent.pause", "暂停坐席", "Pause agent"),
    ("agent.monitor", "监听", "Monitor"),
    ("agent.whisper", "耳语", "Whisper"),
    ("agent.forceHangup", "强制挂断", "Force disconnect"),
    ("agent.barge", "强插", "Barge"),
    ("agent.supervision_refused", "监听、耳语或强插失败", "Failed supervision"),
    ("conversation.hang_up", "挂断通话", "Hang up call"),
    ("conversation.stream", "开启媒体流", "Start media stream"),
    ("voicemail.delete", "删除留言", "Delete voicemail"),
    ("campaign.create", "新建外呼任务", "Create campaign"),
    ("campaign.change", "修改外呼任务", "Change campaign"),
    ("campaign.start", "启动外呼任务", "Start campaign"),
    ("campaign.pause", "暂停外呼任务", "Pause campaign"),
    ("campaign.resume", "继续外呼任务", "Resume campaign"),
    ("campaign.cancel", "取消外呼任务", "Cancel campaign"),
    ("batch.pause", "暂停批量通知", "Pause batch"),
    ("batch.resume", "继续批量通知", "Resume batch"),
    ("batch.cancel", "取消批量通知", "Cancel batch"),
    ("do_not_call.add", "添加免打扰号码", "Add do-not-call number"),
    ("do_not_call.upload", "导入免打扰名单", "Import do-not-call list"),
    ("do_not_call.remove", "移除免打扰号码", "Remove do-not-call number"),
    ("blocked_caller.add", "加入黑名单", "Block caller"),
    ("blocked_caller.upload", "导入黑名单", "Import blocked callers"),
    ("blocked_caller.remove", "移出黑名单", "Unblock caller"),
    ("vip_caller.add", "设为 VIP", "Add VIP"),
    ("vip_caller.upload", "导入 VIP 名单", "Import VIPs"),
    ("vip_caller.remove", "取消 VIP", "Remove VIP"),
    ("cdr_export.create", "导出话单", "Export call records"),
    ("cdr_export_schedule.create", "新建定时导出", "Create export schedule"),
    ("cdr_export_schedule.delete", "删除定时导出", "Delete export schedule"),
    ("cdr.push", "重推话单", "Resend call records"),
    ("delivery.resend", "重推回调", "Resend callbacks"),
    ("delivery.test", "发送测试事件", "Send test event"),
    ("endpoint.disable", "停用回调地址", "Disable callback URL"),
    ("endpoint.enable", "恢复回调地址", "Enable callback URL"),
    ("api_key.mint", "新建 API 密钥", "Create API key"),
    ("api_key.revoke", "吊销 API 密钥", "Revoke API key"),
    ("account_token.rotate", "轮换账号令牌", "Rotate account token"),
    ("webhook_secret.rotate", "轮换签名密钥", "Rotate signing secret"),
    ("webhook_secret.retire", "停用旧签名密钥", "Retire old signing secret"),
    ("balance.top_up", "充值", "Top up"),
    ("balance.adjust", "调账", "Adjust balance"),
    ("content.approve", "内容审核通过", "Approve content"),
    ("content.reject", "驳回内容", "Reject content"),
    ("content.reopen", "退回待审核", "Reopen content review"),
    ("trunk.drain", "排空线路", "Drain trunk"),
    ("trunk.resume", "恢复线路", "Resume trunk"),
    ("job.run", "执行后台任务", "Run job"),
    ("job.forget", "删除死信", "Delete dead letter"),
    ("national_calendar.update", "修改法定节假日", "Change national calendar"),
    ("national_calendar.delete", "删除法定节假日", "Delete calendar year"),
    ("mobile_areas.import", "导入号段归属地", "Import mobile areas"),
    ("mobile_areas.update", "修改号段归属地", "Change mobile area"),
    ("mobile_areas.delete", "删除号段归属地", "Delete mobile area"),
    ("mobile_areas.clear", "清空号段归属地", "Clear mobile areas"),
    ("announcement_sample.add", "添加提示音样本", "Add announcement sample"),
    ("announcement_sample.label", "标注提示音样本", "Label announcement sample"),
    ("announcement_sample.play", "试听提示音样本", "Play announcement sample"),
    ("announcement_sample.delete", "删除提示音样本", "Delete announcement sample"),
    ("announcement_sample.import", "导入提示音样本", "Import announcement samples"),
    ("announcement_sample.export", "导出提示音样本", "Export announcement samples"),
];

/// The types of objects, by prefix.
pub(super) const OBJECTS: Labels = &[
    ("agent/", "坐席", "Agent"),
    ("queue/", "队列", "Queue"),
    ("skill/", "技能", "Skill"),
    ("pause_reason/", "暂停原因", "Pause reason"),
    ("flow/", "语音导航", "Flow"),
    ("schedule/", "工作时间", "Schedule"),
    ("inbound_number/", "呼入号码", "Inbound number"),
    ("caller_id/", "显示号码", "Caller ID"),
    ("caller_id_pool/", "号码池", "Caller ID pool"),
    ("media/", "语音文件", "Audio file"),
    ("message_template/", "播报模板", "Message template"),
    ("pronunciation/", "读音纠正", "Pronunciation"),
    ("campaign/", "外呼任务", "Campaign"),
    ("batch/", "批量通知", "Batch"),
    ("do_not_call", "免打扰名单", "Do-not-call list"),
    ("blocked_caller", "黑名单", "Blocked callers"),
    ("vip_caller", "VIP 名单", "VIP callers"),
    ("conversation/", "通话", "Call"),
    ("voicemail/", "留言", "Voicemail"),
    ("cdr/", "话单", "Call records"),
    ("cdr_export/", "话单导出", "Export"),
    ("cdr_export_schedule/", "定时导出", "Export schedule"),
    ("user/", "用户", "User"),
    ("invitation/", "邀请", "Invitation"),
    ("session/", "登录会话", "Session"),
    ("account/", "账号", "Account"),
    ("application/", "应用", "Application"),
    ("api_key/", "API 密钥", "API key"),
    ("delivery/", "回调", "Callback"),
    ("endpoint/", "回调地址", "Callback URL"),
    ("trunk/", "线路", "Trunk"),
    ("tariff/", "资费", "Tariff"),
    ("route/", "路由", "Route"),
    ("job/", "后台任务", "Job"),
    ("national_calendar", "法定节假日", "National calendar"),
    ("mobile_areas", "号段归属地", "Mobile areas"),
    ("announcement_sample", "提示音样本", "Announcement samples"),
];

/// Prefixes of the actions and objects that belong to no account.
pub(super) const PLATFORM_ONLY: [&str; 8] = [
    "trunk",
    "tariff",
    "route",
    "job",
    "national_calendar",
    "mobile_areas",
    "announcement",
    "user.create",
];

/// Actors without a name of their own, by prefix.
const ACTORS: Labels = &[
    ("credential tok_", "账号令牌", "Account token"),
    ("credential key_", "API 密钥", "API key"),
    ("operator token", "运营令牌", "Operator token"),
    ("command line", "命令行", "Command line"),
    ("start", "启动配置", "Start-up configuration"),
    ("platform", "系统", "System"),
    ("deliveries", "回调服务", "Callback service"),
    ("somebody at ", "未登录访客", "Visitor"),
];

pub(super) fn find(labels: Labels, value: &str) -> Option<&'static str> {
    labels.iter().find(|(name, ..)| *name == value).map(|(_, zh, en)| t(zh, en))
}

fn by_prefix(labels: Labels, value: &str) -> Option<&'static str> {
    labels.iter().find(|(prefix, ..)| value.starts_with(prefix)).map(|(_, zh, en)| t(zh, en))
}

pub(super) fn action(entry: &AuditEntry) -> String {
    let noun = by_prefix(OBJECTS, &entry.object).unwrap_or(t("配置", "settings"));
    let noun = noun.to_lowercase().replace(" id", " ID");
    find(ACTIONS, &entry.action).unwrap_or(&entry.action).replace("{}", &noun)
}

/// An object's type and key.
pub(super) fn split_object(entry: &AuditEntry) -> (&str, &str) {
    entry.object.split_once('/').unwrap_or((&entry.object, ""))
}

/// The object's name, or its type if it has only a generated ID.
pub(super) fn object(entry: &AuditEntry) -> String {
    let (name, (kind, key)) = (entry.object_name.as_deref(), split_object(entry));
    let unnamed = match kind {
        "user" | "agent" => return actor(&format!("{kind} {key}"), name),
        "inbound_number" | "caller_id" | "do_not_call" if !key.is_empty() => {
            return with_name(name, &yunling_console_pure::national(key));
        }
        "media" => key.split_once('/').map_or(key, |(_, file)| file),
        "announcement_sample" => announcements::short_id(key),
        "job" => queue_label(key),
        "endpoint" => entry.detail["url"].as_str().unwrap_or_default(),
        "api_key"
        | "batch"
        | "campaign"
        | "cdr"
        | "cdr_export"
        | "cdr_export_schedule"
        | "conversation"
        | "delivery"
        | "invitation"
        | "session"
        | "voicemail" => "",
        _ => key,
    };
    let name = name.or((!unnamed.is_empty()).then_some(unnamed));
    name.or_else(|| by_prefix(OBJECTS, &entry.object)).unwrap_or(kind).to_owned()
}

fn with_name(name: Option<&str>, detail: &str) -> String {
    match name {
        Some(name) => format!("{name}{}{detail}{}", t("（", " ("), t("）", ")")),
        None => detail.to_owned(),
    }
}

/// Describes an actor as the API reports it, such as `user a@b.cn` or `credential key_…`.
pub fn actor(who: &str, name: Option<&str>) -> String {
    let (label, agent) = (by_prefix(ACTORS, who), t("工号", "Agent"));
    if let Some((_, subject)) = who.split_once(", browser token of ") {
        return with_name(Some(t("浏览器令牌", "Browser token")), subject);
    }
    match who.split_once(' ') {
        Some(("user", email)) => with_name(name, &login::label(email, agent)),
        Some(("agent", number)) => with_name(name, &format!("{agent} {number}")),
        Some(("somebody", address)) => with_name(label, address.trim_start_matches("at ")),
        _ => with_name(name, label.unwrap_or(who)),
    }
}

pub(super) fn credential(id: &str, name: Option<&str>) -> String {
    actor(&format!("credential {id}"), name)
}

/// Turns a name as the page shows it into text that the server can search for.
pub(super) fn search_text(typed: &str) -> &str {
    let typed = typed.trim();
    let name = typed.split('（').next().and_then(|name| name.split(" (").next());
    let name = name.filter(|name| !name.is_empty()).unwrap_or(typed);
    let number = name.trim_start_matches(t("工号", "Agent")).trim();
    if number.parse::<u64>().is_ok() { number } else { name }
}

/// Like [`search_text`], and also finds actors by their label.
pub(super) fn actor_search_text(typed: &str) -> &str {
    let name = search_text(typed);
    let actor = ACTORS.iter().find(|(_, zh, en)| name == *zh || name.eq_ignore_ascii_case(en));
    actor.map_or(name, |(prefix, ..)| prefix)
}
