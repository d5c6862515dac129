//! What an account has: applications and numbers.

use super::{How, Word, w};

const URL: How = How::Like("https://");
pub(super) const ROLES: How = How::Among(&[
    ("owner", "所有者", "Owner"),
    ("admin", "管理员", "Admin"),
    ("analyst", "分析员", "Analyst"),
    ("supervisor", "班长", "Supervisor"),
    ("agent", "坐席", "Agent"),
]);

pub(super) fn words(schema: &str) -> &'static [Word] {
    match schema {
        "ApplicationDocument" => {
            const {
                &[
                w("sid", "APPID", "APPID"),
                w("name", "名称", "Name"),
                w("notice_url", "通知结果回调", "Results of notices").how(URL),
                w("cdr_url", "点击呼叫话单回调", "Call records of clicks").how(URL),
                w("status_url", "点击呼叫状态回调", "States of clicks").how(URL),
                w("recording_url", "录音就绪回调", "Recordings").how(URL),
                w("inbound_url", "呼入路由地址", "Inbound routing URL").hint("呼入号码未设置去向时，由该地址决定。", "Routes calls to inbound numbers that have no destination.").how(URL),
                w("agent_url", "坐席事件回调", "Agent events URL").hint("接收坐席的状态和通话事件。", "Receives agents' status and call events.").how(URL),
                w("record_agent_calls", "坐席通话录音", "Record agent calls").hint("适用于呼叫转移和不经队列的坐席通话，默认录音。", "For forwarded calls and agent calls outside queues. Default: yes."),
                w("origins", "可以拨号的网页来源", "Web pages that may dial")
                    .hint("带着浏览器令牌拨号的页面，例如 https://crm.example.com。", "Origins of pages that dial with browser tokens, such as https://crm.example.com.")
                    .how(URL),
                w("destinations", "可以呼叫的号码", "May call").hint("不选则为手机和固话。", "None chosen: mobiles and landlines."),
                w("recording_keep_days", "录音保留天数", "Keep recordings, days").rare(),
                w("recording_link_s", "录音链接有效秒数", "Recording links, seconds").rare(),
                w("semantic_status", "失败时用相应的 HTTP 状态码", "HTTP status of failures").hint("默认与接口文档一致，总是 200。", "As usual: always 200, as published.").rare(),
                w("answerime", "回调里同时带 answerime", "Also answerime").hint("兼容文档示例中的拼写。", "As misprinted in the published sample.").rare(),
                w("webhook_secret", "签名密钥", "Signing secret").hint("不填则自动生成。以后用轮换来更换。", "Empty: one is made. Later it is rotated.").first(),
            ]
            }
        }
        "CallerIdDocument" => {
            const {
                &[
                    w("number", "号码", "Number"),
                    w("applications", "可以使用它的应用", "Applications that may show it")
                        .hint("不填则为全部应用。", "None: all of them.")
                        .how(How::Of("applications")),
                    w("position", "顺序", "Place").hint(
                        "从 0 开始；应用默认显示第一个。",
                        "From 0: the first one is what an application shows by itself.",
                    ),
                    w("trunks", "线路", "Trunks")
                        .hint("按顺序尝试。", "Tried in this order.")
                        .how(How::Of("trunk-documents")),
                ]
            }
        }
        "CallerIdPoolDocument" => {
            const {
                &[
                    w("name", "标识", "Name"),
                    w("title", "名称", "Title"),
                    w("numbers", "号码", "Numbers").how(How::Of("caller-ids")),
                    w("rotate", "轮换使用", "In turns"),
                    w("sticky", "同一被叫固定显示", "Always the same for a callee"),
                    w("local_presence", "优先用被叫本地的号码", "One of the callee's area"),
                    w("rest", "接听率过低时停用一段时间", "Rest when hardly anybody answers"),
                ]
            }
        }
        "RestDocument" => {
            const {
                &[
                    w("below_percent", "接听率低于（%）", "Below, percent"),
                    w("over_calls", "最近的通数", "Of the last calls"),
                    w("rest_min", "停用（分钟）", "Rest, minutes"),
                ]
            }
        }
        "InboundNumberDocument" => {
            const {
                &[
                    w("number", "号码", "Number"),
                    w("name", "名称", "Name"),
                    w("application", "应用", "Application")
                        .hint("来电的回调和话单归它。", "Its callbacks tell of the calls.")
                        .how(How::Of("applications")),
                    w("to", "来电转到", "Calls go to").hint(
                        "不设置则由应用的后台控制。",
                        "Not set: the application's own program steers them.",
                    ),
                    w("caller_id_pool", "外呼号码池", "Caller ID pool")
                        .hint(
                            "转接外线时使用，默认显示本号码。",
                            "For outgoing legs. Default: this number.",
                        )
                        .how(How::Of("caller-id-pools")),
                    w("mask_numbers", "主叫号码脱敏", "Mask caller numbers").hint(
                        "用于回调、事件和话单，默认不脱敏。",
                        "In callbacks, events and records. Default: no.",
                    ),
                    w("trunks", "线路", "Trunks").how(How::Of("trunk-documents")),
                ]
            }
        }
        "AccountDocument" => {
            const {
                &[
                    w("sid", "AccountSid", "AccountSid"),
                    w("name", "名称", "Name"),
                    w("zone", "时区", "Zone").how(How::Like("Asia/Shanghai")),
                    w("status", "状态", "Status"),
                    w("limits", "限额", "Limits"),
                    w("parent", "上级账号", "Parent account")
                        .hint("它的所有者也管理这个账号。", "Its owners manage this account, too.")
                        .how(How::Of("accounts"))
                        .rare(),
                    w("cdr_keep_days", "话单保留天数", "Call records are kept, days")
                        .hint("不填则一直保留。", "Empty: for ever."),
                    w("token", "AccountToken", "AccountToken")
                        .hint("不填则自动生成。", "Empty: one is made.")
                        .first(),
                ]
            }
        }
        "UserDocument" => {
            const {
                &[
                    w("email", "邮箱", "E-mail"),
                    w("name", "姓名", "Name"),
                    w("role", "角色", "Role").how(ROLES),
                    w("disabled", "已停用", "Disabled"),
                    w("password", "密码", "Password").first(),
                ]
            }
        }
        "MediaDocument" => {
            const {
                &[
                    w("name", "名称", "Name"),
                    w("normalise", "统一响度", "Bring to the usual loudness"),
                    w("sha256", "文件的 SHA-256", "SHA-256 of the file").rare(),
                ]
            }
        }
        "LimitsDocument" => {
            const {
                &[
                    w("max_calls", "并发通话", "Calls at once"),
                    w("max_cps", "每秒新呼叫", "New calls a second"),
                    w("queue_max_len", "排队的呼叫", "Calls that wait for a line"),
                    w("calls_per_callee_a_day", "每个被叫每天", "To one callee a day"),
                    w("calls_per_callee_a_week", "每个被叫每周", "To one callee a week"),
                ]
            }
        }
        _ => &[],
    }
}
