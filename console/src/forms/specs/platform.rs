//! Field specs for trunks and routes.

use super::billing::TARIFF;
use super::{FieldSpec, GENERAL, IDENTIFIER, TITLE, Widget, field, section};

pub(super) fn fields(schema: &str) -> &'static [FieldSpec] {
    match schema {
        "TrunkDocument" => {
            const {
                &[
                    GENERAL,
                    TITLE,
                    field("enabled", "启用", "Enabled"),
                    field("uri", "地址", "Address").hint("运营商提供的 IP 或域名，可带端口。默认使用 UDP；如需 TCP 或 TLS，在末尾加 ;transport=tcp 或 ;transport=tls。", "The carrier's IP address or host name, with an optional port. For TCP or TLS instead of UDP, add ;transport=tcp or ;transport=tls.").widget(Widget::SipUri),
                    section("认证", "Authentication").hint("运营商按 IP 认证时无需填写。", "Leave empty if the carrier trusts your IP address."),
                    field("username", "用户名", "Username"),
                    field("password", "密码", "Password"),
                    field("register", "SIP 注册", "SIP registration").hint("运营商要求注册时开启。", "Turn on if the carrier requires it."),
                    section("容量", "Capacity").hint("按与运营商的约定填写。", "As agreed with the carrier."),
                    field("max_calls", "最大并发数", "Max concurrent calls"),
                    field("max_cps", "每秒呼叫上限（CPS）", "CPS limit"),
                    section("拨号规则", "Dialling"),
                    field("number_format", "号码格式", "Number format").hint("运营商要求的被叫号码写法。", "How the carrier expects called numbers."),
                    field("caller_format", "主叫号码格式", "Caller ID format"),
                    field("home_area", "本地区号", "Local area code").hint("呼叫外地手机时加拨 0。","Adds a leading 0 to out-of-area mobile numbers.",).widget(Widget::Example("010")),
                    field("hang_up_on_announcement", "识别到提示音后立即挂机", "Hang up on a carrier announcement").hint("识别出空号、关机等提示音后不再等待，尽早释放线路。", "Frees the channel as soon as an announcement such as “switched off” is recognised.").on_new_line(),
                    section("成本", "Cost"),
                    field("cost_tariff", "成本资费", "Cost tariff").hint("运营商的收费标准，客户不可见。", "What the carrier charges. Customers cannot see it.").widget(TARIFF),
                    section("注册与探测", "Registration and probes"),
                    field("register_user", "注册用户名", "Registration user").advanced(),
                    field("register_expires_s","注册有效期（秒）","Registration expiry (seconds)",).advanced(),
                    field("probe_s", "OPTIONS 探测间隔（秒）", "OPTIONS interval (seconds)").advanced(),
                    section("SIP 信令", "SIP signalling"),
                    field("identity", "主叫号码头域", "Caller ID header").advanced(),
                    field("domain", "SIP 域", "SIP domain").hint("IMS 线路的域名，不做 DNS 解析。","The domain of an IMS line. It is never resolved.",).widget(Widget::Example("ims.carrier.example")).advanced(),
                    field("from_domain", "From 域名", "From domain").advanced(),
                    field("from_user", "From 用户名", "From user").advanced(),
                    field("user_phone", "添加 user=phone", "Add user=phone").advanced(),
                    field("reliable", "可靠临时响应", "Reliable provisional responses").advanced(),
                    field("session_timer", "会话定时器", "Session timer").advanced().on_new_line(),
                    field("rescue_calls", "节点故障后恢复通话", "Rescue calls after a node failure").hint("运营商不能正确处理 re-INVITE，或不支持通话中更换 SRTP 密钥时，请关闭。", "Turn off if the carrier mishandles re-INVITEs, or ignores a new SRTP key.").advanced().on_new_line(),
                    section("媒体", "Media"),
                    field("codecs", "编解码", "Codecs").advanced(),
                    field("srtp", "媒体加密（SRTP）", "Media encryption (SRTP)").advanced(),
                    field("relatch", "跟随媒体源地址变化", "Follow a changed media source").advanced(),
                    section("安全", "Security"),
                    field("accept_from", "呼入来源白名单", "Accept inbound calls from").hint("线路地址以外的 IP 或 CIDR 网段。","IP addresses or CIDR ranges besides the trunk's address.",).widget(Widget::Example("198.51.100.0/24")).advanced(),
                    field("media_from", "媒体来源白名单", "Accept media from").widget(Widget::Example("198.51.100.0/24")).advanced(),
                    field("tls", "受信任的证书", "Trusted certificates").advanced(),
                    section("业务系统集成", "Integration"),
                    IDENTIFIER,
                ]
            }
        }
        "DialPrefix" => {
            const { &[field("prefix", "拨号前缀", "Dial prefix").widget(Widget::Example("9"))] }
        }
        "SessionIntervalsDocument" => {
            const {
                &[
                    field("interval_s", "会话间隔（秒）", "Session interval (seconds)"),
                    field("min_s", "最小会话间隔（秒）", "Min interval (seconds)"),
                    field("refresher", "刷新方", "Refresher"),
                ]
            }
        }
        "TlsDocument" => {
            const {
                &[
                    field("ca", "CA 证书（PEM）", "CA certificates (PEM)").widget(Widget::TextArea),
                    field("fingerprint", "证书指纹（SHA-256）", "Fingerprint (SHA-256)"),
                ]
            }
        }
        "RouteDocument" => {
            const {
                &[
                    field("prefix", "号码前缀", "Prefix").widget(Widget::Example("+86139")),
                    field("trunks", "线路", "Trunks")
                        .hint("按顺序尝试。", "Tried in this order.")
                        .widget(Widget::Reference("trunk-documents")),
                ]
            }
        }
        _ => &[],
    }
}
