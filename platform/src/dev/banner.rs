//! The banner that `yunling dev` prints when it is ready: URLs, credentials and sample commands.

use yunling_domain::Lang;

use super::demo::{
    ACCOUNT_SID, ACCOUNT_TOKEN, APPLICATION_SID, CALLER_ID, OPERATOR, OWNER, PASSWORD,
};

const LABEL_WIDTH: usize = 16;

/// Renders the banner for a server at `url`.
pub(crate) fn render(url: &str, lang: Lang) -> String {
    let inbox = format!("{url}/dev/inbox/");
    let credentials = format!("{ACCOUNT_SID}:{ACCOUNT_TOKEN}");
    let notice = |to: &str, rest: &str| {
        format!(
            "curl -s {url}/Accounts/{ACCOUNT_SID}/VoiceNotices -u {credentials} -d '{{\"appid\":\"{APPLICATION_SID}\",\"from\":\"{CALLER_ID}\",\"to\":\"{to}\",\"contents\":[{{\"type\":\"voice\",\"content\":\"prompt1.wav\"}},{{\"type\":\"digits\",\"content\":\"123\"}},{{\"type\":\"voice\",\"content\":\"prompt2.wav\"}}]{rest}}}'"
        )
    };
    let confirmed = notice(
        "13800100001",
        ",\"finishkey\":\"1\",\"repeatkey\":\"2\",\"finishvoice\":\"prompt3.wav\",\"userdata\":\"order-42\"",
    );
    let busy = notice("13800100010", "");
    let calls = format!("curl -s {url}/Accounts/{ACCOUNT_SID}/Calls -u {credentials}");
    let click = format!(
        "curl -s {url}/v1/Accounts/{ACCOUNT_SID}/Applications/{APPLICATION_SID}/ctc/Conversations -u {credentials} -d '{{\"action\":\"click2call\",\"caller\":\"13800100050\",\"callee\":\"13800100051\",\"record\":2,\"maxDuration\":20}}'"
    );
    let console = format!("{url}/");
    let (owner, operator) = (format!("{OWNER} / {PASSWORD}"), format!("{OPERATOR} / {PASSWORD}"));
    let (
        ready,
        sign_in,
        operator_label,
        account,
        application,
        callbacks,
        paste,
        notice_hint,
        busy_hint,
        click_to_call_hint,
        calls_hint,
        numbers,
        stop,
    ) = match lang {
        Lang::Zh => (
            "云铃已就绪",
            "登录",
            "平台运营",
            "账号",
            "应用",
            "回调收件箱",
            "粘贴试试：",
            "# 一个语音通知：接听，听完按 1 确认",
            "# 占线的号码：结果 1，原因 2",
            "# 点击呼叫：先后接通两部电话，录音，20 秒后结束",
            "# 话单",
            "被叫末两位决定结果：00 接听 · 01 按 1 · 02 按 2 · 10 占线 · 11 久叫不应 · 12 拒接 · 13 空号 · 14 线路故障 · 16 中途挂机 · 18 八秒后接听\n运营商提示音：13800140031 关机 · 13800140032 空号 · 13800140033 停机 · 13800140038 留给平台运营标注",
            "Ctrl-C 停止",
        ),
        Lang::En => (
            "Yunling is ready",
            "sign in as",
            "or operator",
            "account",
            "application",
            "webhook inbox",
            "Try one of these:",
            "# a voice notification: answered, played, confirmed with key 1",
            "# a busy callee: result 1, reason 2",
            "# click-to-call: two phones, connected and recorded, for 20 s",
            "# the call records",
            "The callee's last two digits select the outcome: 00 answers · 01 presses 1 · 02 presses 2 · 10 busy · 11 never answers · 12 rejects · 13 unknown · 14 carrier failure · 16 hangs up · 18 answers after 8 s\nCarrier announcements: 13800140031 switched off · 13800140032 nonexistent · 13800140033 out of credit · 13800140038 is left for the operator to label",
            "Press Ctrl-C to stop",
        ),
    };
    let (crm, hotline) = match lang {
        Lang::Zh => ("示例 CRM", "# 呼入：客户拨打热线，按 2 转坐席，15 秒后挂机"),
        Lang::En => (
            "sample CRM",
            "# an inbound call: a customer presses 2, reaches an agent, and hangs up after 15 s",
        ),
    };
    let call_in = format!("curl -s {url}/dev/call-in -d '{{\"keys\":\"2\",\"seconds\":15}}'");
    let details = [
        ("console", console.as_str()),
        (sign_in, &owner),
        (operator_label, &operator),
        ("API", format!("{url}/docs").as_str()),
        (account, ACCOUNT_SID),
        ("token", ACCOUNT_TOKEN),
        (application, APPLICATION_SID),
        (callbacks, &inbox),
        (crm, format!("{url}/dev/crm").as_str()),
    ]
    .map(|(name, value)| format!("  {}{value}", padded(name)))
    .join("\n");
    format!(
        "\n{ready}: {url}   ({stop})\n{details}\n\n{paste}\n\n{notice_hint}\n{confirmed}\n\n{busy_hint}\n{busy}\n\n{click_to_call_hint}\n{click}\n\n{hotline}\n{call_in}\n\n{calls_hint}\n{calls}\n\n{numbers}\n"
    )
}

/// Pads a label to the column width. A Chinese character takes two terminal cells.
fn padded(name: &str) -> String {
    let width: usize = name.chars().map(|char| if char.is_ascii() { 1 } else { 2 }).sum();
    format!("{name}{}", " ".repeat(LABEL_WIDTH.saturating_sub(width)))
}
