//! What the operator sets up: carriers and routes.

use super::{How, Word, w};

pub(super) fn words(schema: &str) -> &'static [Word] {
    match schema {
        "TrunkDocument" => {
            const {
                &[
                    w("name", "标识", "Name"),
                    w("uri", "地址", "Address")
                        .how(How::Like("sip:198.51.100.7:5060;transport=udp")),
                    w("enabled", "启用", "Enabled"),
                    w("max_calls", "并发通话", "Calls at once"),
                    w("max_cps", "每秒新呼叫", "New calls a second"),
                    w("number_format", "号码格式", "Numbers are written")
                        .hint(
                            "national、e164 或 {\"prefix\": \"9\"}。",
                            "national, e164 or {\"prefix\": \"9\"}.",
                        )
                        .how(How::Like("national")),
                    w("caller_format", "主叫号码格式", "Caller ID format")
                        .hint("取值同号码格式。", "Takes the same values as the number format.")
                        .how(How::Like("national"))
                        .rare(),
                    w("home_area", "本地区号", "Home area")
                        .hint("区外手机前加 0。", "Mobiles of elsewhere get a 0 in front.")
                        .how(How::Like("010"))
                        .rare(),
                    w("username", "用户名", "User name"),
                    w("password", "密码", "Password"),
                    w("register", "向它注册", "We register"),
                    w("register_user", "注册的用户", "Registered user").rare(),
                    w("register_expires_s", "注册有效秒数", "A registration holds, seconds").rare(),
                    w("probe_s", "探活间隔秒数", "Asked for life every, seconds").rare(),
                    w("accept_from", "呼入来源白名单", "Accept inbound calls from")
                        .hint(
                            "线路地址以外的 IP 或 CIDR 网段。",
                            "IP addresses or CIDR ranges besides the trunk's address.",
                        )
                        .how(How::Like("198.51.100.0/24"))
                        .rare(),
                    w("codecs", "编码", "Codecs").rare(),
                    w("identity", "主叫号码头域", "Header with the caller's number").rare(),
                    w("domain", "SIP 域", "SIP domain")
                        .hint(
                            "IMS 线路的域名，不做 DNS 解析。",
                            "The domain of an IMS line. It is never resolved.",
                        )
                        .how(How::Like("ims.carrier.example"))
                        .rare(),
                    w("from_domain", "From 域名", "From domain").rare(),
                    w("from_user", "From 用户名", "From user").rare(),
                    w("user_phone", "添加 user=phone", "Add user=phone").rare(),
                    w("media_from", "媒体来源白名单", "Accept media from")
                        .how(How::Like("198.51.100.0/24"))
                        .rare(),
                    w("relatch", "跟随媒体源地址变化", "Follow a changed media source").rare(),
                    w("srtp", "媒体加密（SRTP）", "Media encryption (SRTP)").rare(),
                    w("session_timer", "会话定时", "Session timer")
                        .hint("off 或 {\"interval_s\": 1800}。", "off or {\"interval_s\": 1800}.")
                        .rare(),
                    w("reliable", "可靠临时响应", "Reliable provisional responses").rare(),
                    w("tls", "信任的证书", "Certificates believed").rare(),
                ]
            }
        }
        "TlsDocument" => {
            const {
                &[
                    w("ca", "颁发机构证书（PEM）", "Authorities (PEM)").how(How::Long),
                    w("fingerprint", "证书指纹（SHA-256）", "Fingerprint (SHA-256)"),
                ]
            }
        }
        "RouteDocument" => {
            const {
                &[
                    w("prefix", "号码开头", "Prefix").how(How::Like("+86139")),
                    w("trunks", "线路", "Trunks")
                        .hint("按顺序尝试。", "Tried in this order.")
                        .how(How::Of("trunk-documents")),
                ]
            }
        }
        _ => &[],
    }
}
