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
                w("name", "名称", "Name").needed(),
                w("notice_url", "通知结果回调地址", "Result callback URL").how(URL),
                w("cdr_url", "话单回调地址", "CDR callback URL").how(URL),
                w("status_url", "状态回调地址", "Status callback URL").how(URL),
                w("recording_url", "录音回调地址", "Recording callback URL").how(URL),
                w("inbound_url", "呼入路由地址", "Inbound routing URL").hint("呼入号码未设置去向时，由该地址决定。", "Routes calls to inbound numbers that have no destination.").how(URL),
                w("agent_url", "坐席事件回调地址", "Agent events URL").hint("接收坐席的状态和通话事件。", "Receives agents' status and call events.").how(URL),
                w("record_agent_calls", "坐席通话录音", "Record agent calls").hint("适用于呼叫转移和不经队列的坐席通话，默认录音。", "For forwarded calls and agent calls outside queues. Default: yes."),
                w("origins", "允许的网页来源", "Allowed origins")
                    .hint("使用浏览器令牌拨号的网页来源，例如 https://crm.example.com。", "Origins of pages that dial with browser tokens, such as https://crm.example.com.")
                    .how(URL),
                w("destinations", "允许呼叫的号码类型", "Allowed destinations").hint("默认为手机和固话。", "Default: mobile and landline numbers."),
                w("recording_keep_days", "录音保留天数", "Recording retention (days)").rare(),
                w("recording_link_s", "录音链接有效期（秒）", "Recording link expiry (seconds)").rare(),
                w("semantic_status", "失败时返回 HTTP 错误状态码", "Use HTTP error status codes").hint("默认与接口文档一致，始终返回 200。", "Default: always 200, as in the interface specification.").rare(),
                w("answerime", "回调中包含 answerime", "Include answerime in callbacks").hint("兼容文档示例中的拼写。", "For compatibility with the spelling in the specification's example.").rare(),
                w("webhook_secret", "签名密钥", "Signing secret").hint("留空则自动生成，之后可轮换。", "Leave empty to generate one. You can rotate it later.").first(),
            ]
            }
        }
        "CallerIdDocument" => {
            const {
                &[
                    w("number", "号码", "Number"),
                    w("applications", "可用的应用", "Allowed applications")
                        .hint("默认为全部应用。", "Default: all applications.")
                        .how(How::Of("applications")),
                    w("position", "优先级", "Priority").hint(
                        "从 0 开始，数值最小的是应用的默认显示号码。",
                        "Starts at 0. The lowest value is the application's default caller ID.",
                    ),
                    w("trunks", "线路", "Trunks")
                        .hint("按顺序尝试。", "Tried in this order.")
                        .needed()
                        .how(How::Of("trunk-documents")),
                ]
            }
        }
        "CallerIdPoolDocument" => {
            const {
                &[
                    w("name", "标识", "Name"),
                    w("title", "名称", "Display name"),
                    w("numbers", "号码", "Numbers").how(How::Of("caller-ids")),
                    w("rotate", "轮换使用", "Rotate numbers"),
                    w("sticky", "同一被叫固定显示", "Sticky caller ID"),
                    w("local_presence", "优先使用被叫归属地号码", "Local presence"),
                    w("rest", "接通率过低时暂停使用", "Pause on low answer rate"),
                ]
            }
        }
        "RestDocument" => {
            const {
                &[
                    w("below_percent", "接通率阈值（%）", "Answer rate threshold (%)"),
                    w("over_calls", "统计最近通话数", "Sample size (calls)"),
                    w("rest_min", "暂停时长（分钟）", "Pause duration (minutes)"),
                ]
            }
        }
        "InboundNumberDocument" => {
            const {
                &[
                    w("number", "号码", "Number"),
                    w("name", "名称", "Name"),
                    w("application", "应用", "Application")
                        .hint(
                            "来电的回调和话单归属该应用。",
                            "Receives the callbacks and call records of inbound calls.",
                        )
                        .how(How::Of("applications")),
                    w("to", "来电去向", "Destination").hint(
                        "未设置时，由应用的呼入路由地址决定。",
                        "If not set, the application's inbound routing URL decides.",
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
                    w("zone", "时区", "Time zone").how(How::Zone),
                    w("status", "状态", "Status"),
                    w("limits", "限额", "Limits"),
                    w("parent", "上级账号", "Parent account")
                        .hint(
                            "上级账号的所有者也可管理本账号。",
                            "Owners of the parent account can also manage this account.",
                        )
                        .how(How::Of("accounts"))
                        .rare(),
                    w("cdr_keep_days", "话单保留天数", "Call record retention (days)")
                        .hint("留空则永久保留。", "Leave empty to keep them indefinitely."),
                    w("token", "AccountToken", "AccountToken")
                        .hint("留空则自动生成。", "Leave empty to generate one.")
                        .first(),
                ]
            }
        }
        "UserDocument" => {
            const {
                &[
                    w("email", "邮箱", "Email"),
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
                    w("normalise", "响度标准化", "Normalise loudness"),
                    w("sha256", "文件的 SHA-256", "File SHA-256").rare(),
                ]
            }
        }
        "LimitsDocument" => {
            const {
                &[
                    w("max_calls", "最大并发数", "Max concurrent calls"),
                    w("max_cps", "每秒呼叫上限（CPS）", "CPS limit"),
                    w("queue_max_len", "最大排队数", "Max queued calls"),
                    w("calls_per_callee_a_day", "单个被叫每日上限", "Daily limit per callee"),
                    w("calls_per_callee_a_week", "单个被叫每周上限", "Weekly limit per callee"),
                    w("speech_chars_per_min", "每分钟合成字数", "Speech characters per minute"),
                ]
            }
        }
        _ => &[],
    }
}
