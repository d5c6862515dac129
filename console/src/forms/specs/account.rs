//! Field specs for accounts, users, applications and numbers.

use super::{FieldSpec, GENERAL, IDENTIFIER, TITLE, Widget, field, section};

const URL: Widget = Widget::Example("https://");
pub(super) const ROLES: Widget = Widget::Choice(&[
    ("owner", "所有者", "Owner"),
    ("admin", "管理员", "Admin"),
    ("analyst", "分析员", "Analyst"),
    ("supervisor", "班长", "Supervisor"),
    ("agent", "坐席", "Agent"),
]);

pub(super) fn fields(schema: &str) -> &'static [FieldSpec] {
    match schema {
        "ApplicationDocument" => {
            const {
                &[
                GENERAL,
                field("sid", "APPID", "APPID"),
                field("name", "名称", "Name").required(),
                section("回调", "Callbacks").hint("不对接业务系统时可留空。", "Leave empty unless you integrate your own system."),
                field("notice_url", "通知结果回调地址", "Result callback URL").widget(URL),
                field("cdr_url", "话单回调地址", "CDR callback URL").widget(URL),
                field("cdr_batch_s", "话单合并推送间隔（秒）", "CDR batch interval (seconds)").hint("每次最多合并 500 条话单。留空则逐条推送。", "Sends up to 500 CDRs per callback. Leave empty to send each at once.").advanced(),
                field("status_url", "状态回调地址", "Status callback URL").widget(URL),
                field("recording_url", "录音回调地址", "Recording callback URL").widget(URL),
                field("inbound_url", "呼入路由地址", "Inbound routing URL").hint("呼入号码未设置去向时，由该地址决定。", "Routes calls to inbound numbers that have no destination.").widget(URL),
                field("agent_url", "坐席事件回调地址", "Agent events URL").hint("接收坐席的状态和通话事件。", "Receives agents' status and call events.").widget(URL),
                field("note_url", "小结与备注回调地址", "Notes callback URL").hint("坐席每次修改通话小结或备注时推送。", "Receives each change to a call's disposition or note.").widget(URL),
                field("balance_url", "余额预警回调地址", "Low-balance callback URL").hint("开启计费后，余额降至预警值时推送。", "Notified when a billed account's balance falls to its alert threshold.").widget(URL).advanced(),
                section("通话", "Calls"),
                field("dispositions", "通话小结选项", "Dispositions").hint("用于外呼、直线来电，以及未设置小结选项的队列。", "For outbound and direct calls, and for queues that have none."),
                field("record_agent_calls", "坐席通话录音", "Record agent calls").hint("适用于呼叫转移和不经队列的坐席通话。", "For forwarded calls and agent calls outside queues."),
                field("origins", "允许的网页来源", "Allowed origins")
                    .hint("使用浏览器令牌拨号的网页来源，例如 https://crm.example.com。", "Origins of pages that dial with browser tokens, such as https://crm.example.com.")
                    .widget(URL),
                field("destinations", "允许呼叫的号码类型", "Allowed destinations").hint("默认为手机和固话。", "Default: mobile and landline numbers."),
                section("录音", "Recordings"),
                field("recording_keep_days", "录音保留天数", "Recording retention (days)").advanced(),
                field("recording_link_s", "录音链接有效期（秒）", "Recording link expiry (seconds)").advanced(),
                section("接口", "API"),
                field("semantic_status", "失败时返回 HTTP 错误状态码", "Use HTTP error status codes").hint("默认与接口文档一致，始终返回 200。", "Default: always 200, as in the interface specification.").advanced(),
                field("answerime", "回调中包含 answerime", "Include answerime in callbacks").hint("兼容文档示例中的拼写。", "For compatibility with the spelling in the specification's example.").advanced(),
                field("webhook_secret", "签名密钥", "Signing secret").hint("留空则自动生成，之后可轮换。", "Leave empty to generate one. You can rotate it later.").create_only().advanced(),
            ]
            }
        }
        "CallerIdDocument" => {
            const {
                &[
                    GENERAL,
                    field("number", "号码", "Number")
                        .hint("固话请带区号。", "Include a landline's area code."),
                    field("position", "优先级", "Priority").hint(
                        "从 0 开始，数值最小的是应用的默认显示号码。",
                        "Starts at 0. The lowest value is the application's default caller ID.",
                    ),
                    section("使用范围", "Where it is used"),
                    field("trunks", "线路", "Trunks")
                        .hint("外呼时按顺序尝试。", "Outbound calls try them in this order.")
                        .required()
                        .widget(Widget::Reference("trunk-documents")),
                    field("applications", "可用的应用", "Allowed applications")
                        .hint("默认为全部应用。", "Default: all applications.")
                        .widget(Widget::Reference("applications")),
                ]
            }
        }
        "CallerIdPoolDocument" => {
            const {
                &[
                    GENERAL,
                    TITLE,
                    IDENTIFIER,
                    field("numbers", "号码", "Numbers")
                        .widget(Widget::Reference("caller-ids"))
                        .required(),
                    section("选号规则", "Selection"),
                    field("rotate", "轮换使用", "Rotate numbers"),
                    field("sticky", "同一被叫固定显示", "Sticky caller ID")
                        .hint("客户每次看到同一个号码。", "A callee always sees the same number."),
                    field("local_presence", "优先使用被叫归属地号码", "Local presence"),
                    field("rest", "接通率过低时暂停使用", "Pause on low answer rate"),
                ]
            }
        }
        "RestDocument" => {
            const {
                &[
                    field("below_percent", "接通率阈值（%）", "Answer rate threshold (%)"),
                    field("over_calls", "统计最近通话数", "Sample size (calls)"),
                    field("rest_min", "暂停时长（分钟）", "Pause duration (minutes)"),
                ]
            }
        }
        "InboundNumberDocument" => {
            const {
                &[
                    GENERAL,
                    field("number", "号码", "Number")
                        .hint("固话请带区号。", "Include a landline's area code."),
                    field("name", "名称", "Name"),
                    field("application", "应用", "Application")
                        .hint(
                            "来电的回调和话单归属该应用。",
                            "Receives the callbacks and call records of inbound calls.",
                        )
                        .widget(Widget::Reference("applications")),
                    section("来电处理", "Incoming calls"),
                    field("to", "来电去向", "Destination").hint(
                        "未选择时，询问应用的呼入路由地址。",
                        "If not set, the application's inbound routing URL is asked.",
                    ),
                    field("trunks", "线路", "Trunks")
                        .hint(
                            "只接受这些线路的来电，默认为全部线路。",
                            "Accepts calls only from these trunks. Default: all.",
                        )
                        .widget(Widget::Reference("trunk-documents")),
                    section("号码显示", "Number display"),
                    field("caller_id_pool", "外呼号码池", "Caller ID pool")
                        .hint(
                            "转接外线时使用，默认显示本号码。",
                            "For transfers to outside numbers. Default: this number.",
                        )
                        .widget(Widget::Reference("caller-id-pools")),
                    field("mask_numbers", "主叫号码脱敏", "Mask caller numbers")
                        .hint("用于回调、事件和话单。", "In callbacks, events and call records."),
                    field("block_withheld", "拒接隐藏号码的来电", "Reject withheld numbers"),
                    field("admit_blocked", "放行黑名单来电", "Let blocked callers through")
                        .hint("例如投诉热线。", "For a complaints line, for example."),
                ]
            }
        }
        "AccountDocument" => {
            const {
                &[
                    GENERAL,
                    field("sid", "AccountSid", "AccountSid"),
                    field("name", "名称", "Name").required(),
                    field("zone", "时区", "Time zone").widget(Widget::TimeZone),
                    field("status", "状态", "Status"),
                    section("用量与数据", "Usage and data"),
                    field("cdr_keep_days", "话单保留天数", "Call record retention (days)")
                        .hint("留空则永久保留。", "Leave empty to keep them indefinitely."),
                    field("limits", "限额", "Limits"),
                    section("计费与审核", "Billing and review").hint("只有平台运营方可以修改。", "Only the operator can change these."),
                    field("billing", "计费", "Billing").hint(
                        "添加后，通话需要余额或授信额度。未添加的子账号使用上级账号的资费和余额。",
                        "Calls then need a balance or credit. Without it, a sub-account uses its parent's.",
                    ),
                    field("content_review", "内容审核", "Content review").hint(
                        "本账号及子账号只能播放已通过的内容，现有内容也需审核。",
                        "The account and its sub-accounts play only approved content. This includes what they already have.",
                    ),
                    section("访问权限", "Access"),
                    field("parent", "上级账号", "Parent account")
                        .hint(
                            "上级账号的所有者也可管理本账号。",
                            "Owners of the parent account can also manage this account.",
                        )
                        .widget(Widget::Reference("accounts"))
                        .advanced(),
                    field("token", "账号令牌（AccountToken）", "AccountToken")
                        .hint("留空则自动生成。", "Leave empty to generate one.")
                        .create_only()
                        .advanced(),
                ]
            }
        }
        "UserDocument" => {
            const {
                &[
                    field("email", "邮箱", "Email"),
                    field("name", "姓名", "Name"),
                    field("role", "角色", "Role").widget(ROLES),
                    field("disabled", "已停用", "Disabled"),
                    field("password", "密码", "Password").create_only(),
                ]
            }
        }
        "MediaDocument" => {
            const {
                &[
                    field("name", "名称", "Name"),
                    field("normalise", "响度标准化", "Normalise loudness"),
                    field("sha256", "文件的 SHA-256", "File SHA-256").advanced(),
                ]
            }
        }
        "LimitsDocument" => {
            const {
                &[
                    field("max_calls", "最大并发数", "Max concurrent calls"),
                    field("max_cps", "每秒呼叫上限（CPS）", "CPS limit"),
                    field("queue_max_len", "最大排队数", "Max queued calls"),
                    field("calls_per_callee_a_day", "单个被叫每日上限", "Daily limit per callee"),
                    field("calls_per_callee_a_week", "单个被叫每周上限", "Weekly limit per callee"),
                    field("speech_chars_per_min", "每分钟合成字数", "Speech characters per minute"),
                ]
            }
        }
        _ => &[],
    }
}
