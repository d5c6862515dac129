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
                    w("max_calls", "最大并发数", "Max concurrent calls"),
                    w("max_cps", "每秒呼叫上限（CPS）", "CPS limit"),
                    w("number_format", "号码格式", "Number format"),
                    w("caller_format", "主叫号码格式", "Caller ID format").rare(),
                    w("home_area", "本地区号", "Local area code")
                        .hint(
                            "呼叫外地手机时加拨 0。",
                            "Adds a leading 0 to out-of-area mobile numbers.",
                        )
                        .how(How::Like("010"))
                        .rare(),
                    w("username", "用户名", "Username"),
                    w("password", "密码", "Password"),
                    w("register", "SIP 注册", "SIP registration"),
                    w("register_user", "注册用户名", "Registration user").rare(),
                    w("register_expires_s", "注册有效期（秒）", "Registration expiry (seconds)")
                        .rare(),
                    w("probe_s", "OPTIONS 探测间隔（秒）", "OPTIONS interval (seconds)").rare(),
                    w("accept_from", "呼入来源白名单", "Accept inbound calls from")
                        .hint(
                            "线路地址以外的 IP 或 CIDR 网段。",
                            "IP addresses or CIDR ranges besides the trunk's address.",
                        )
                        .how(How::Like("198.51.100.0/24"))
                        .rare(),
                    w("codecs", "编解码", "Codecs").rare(),
                    w("identity", "主叫号码头域", "Caller ID header").rare(),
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
                    w("session_timer", "会话定时器", "Session timer").rare(),
                    w("reliable", "可靠临时响应", "Reliable provisional responses").rare(),
                    w("tls", "受信任的证书", "Trusted certificates").rare(),
                ]
            }
        }
        "DialPrefix" => const { &[w("prefix", "拨号前缀", "Dial prefix").how(How::Like("9"))] },
        "SessionIntervalsDocument" => {
            const {
                &[
                    w("interval_s", "会话间隔（秒）", "Session interval (seconds)"),
                    w("min_s", "最小会话间隔（秒）", "Min interval (seconds)"),
                    w("refresher", "刷新方", "Refresher"),
                ]
            }
        }
        "TlsDocument" => {
            const {
                &[
                    w("ca", "CA 证书（PEM）", "CA certificates (PEM)").how(How::Long),
                    w("fingerprint", "证书指纹（SHA-256）", "Fingerprint (SHA-256)"),
                ]
            }
        }
        "RouteDocument" => {
            const {
                &[
                    w("prefix", "号码前缀", "Prefix").how(How::Like("+86139")),
                    w("trunks", "线路", "Trunks")
                        .hint("按顺序尝试。", "Tried in this order.")
                        .how(How::Of("trunk-documents")),
                ]
            }
        }
        _ => &[],
    }
}
