//! Checks the addresses advertised in Via, Contact and SDP against the trunks' networks.

use std::net::IpAddr;
use std::sync::Arc;

use yunling_app::config::settings::Settings;
use yunling_app::config::snapshot::Trunk;

use super::callbacks::resolve;
use super::report::{Report, bilingual};

/// The scope from which an address is reachable.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Reach {
    Loopback,
    Private,
    Public,
}

impl Reach {
    fn from_ip(ip: IpAddr) -> Self {
        let private = match ip.to_canonical() {
            IpAddr::V4(v4) => {
                let is_carrier_grade_nat = v4.octets()[0] == 100 && v4.octets()[1] & 0xC0 == 64;
                v4.is_private() || v4.is_link_local() || is_carrier_grade_nat
            }
            IpAddr::V6(v6) => v6.is_unique_local() || v6.is_unicast_link_local(),
        };
        if ip.to_canonical().is_loopback() {
            Self::Loopback
        } else if private {
            Self::Private
        } else {
            Self::Public
        }
    }
}

pub(super) async fn check(settings: &Settings, trunks: &[Arc<Trunk>], report: &mut Report) {
    let farthest = farthest_trunk(trunks).await;
    let mut advertised = Vec::new();
    for listen in &settings.sip.listen {
        let ip = settings.sip.public_address.unwrap_or(listen.0.address.ip());
        advertised.push(("sip", "sip.public_address", ip));
    }
    let ip = settings.rtp.public_address.unwrap_or(settings.rtp.address);
    advertised.push(("rtp", "rtp.public_address", ip));
    advertised.dedup();
    for &(protocol, key, ip) in &advertised {
        let name = format!("address {protocol}");
        if ip.is_unspecified() {
            report.fail(
                name,
                bilingual!(
                    "通告地址 {ip} 对端无法访问",
                    "the advertised address {ip} is not reachable by peers"
                ),
                bilingual!(
                    "在 {key} 写明对端可达的地址",
                    "set {key} to the address at which peers reach this machine"
                ),
            );
            continue;
        }
        let reach = Reach::from_ip(ip);
        match &farthest {
            Some((trunk, trunk_reach)) if reach < *trunk_reach => {
                let finding = bilingual!(
                    "通告地址为 {ip}，但线路 {trunk} 在其网络之外",
                    "the advertised address is {ip}, but the trunk {trunk} is outside its network"
                );
                let advice = bilingual!(
                    "经 NAT 时在 {key} 写公网地址；若有 SIP/RTP 网关或 VPN 可忽略",
                    "behind NAT, set {key} to the public address; ignore this if a gateway or VPN is in between"
                );
                if reach == Reach::Loopback {
                    report.fail(name, finding, advice);
                } else {
                    report.warn(name, finding, advice);
                }
            }
            _ => report.ok(name, bilingual!("通告地址为 {ip}", "the advertised address is {ip}")),
        }
    }
    let sip = advertised.first().map(|(_, _, ip)| *ip);
    let rtp = advertised.last().map(|(_, _, ip)| *ip);
    if let (Some(sip), Some(rtp)) = (sip, rtp)
        && !sip.is_unspecified()
        && !rtp.is_unspecified()
        && Reach::from_ip(sip) != Reach::from_ip(rtp)
    {
        report.warn(
            "address match",
            bilingual!(
                "信令地址 {sip} 与媒体地址 {rtp} 不在同类网络",
                "signalling advertises {sip} and media {rtp}, which are in different kinds of network"
            ),
            bilingual!(
                "通常两者相同；检查 sip.public_address 与 rtp.public_address",
                "they are usually the same; check sip.public_address and rtp.public_address"
            ),
        );
    }
}

/// Returns the trunk with the widest address scope, among those whose host resolves.
async fn farthest_trunk(trunks: &[Arc<Trunk>]) -> Option<(Arc<str>, Reach)> {
    let mut farthest: Option<(Arc<str>, Reach)> = None;
    for trunk in trunks {
        let port = trunk.port.unwrap_or(5060);
        let Ok(mut found) = resolve(&trunk.host, port).await else {
            continue;
        };
        let reach = found.next().map(|address| Reach::from_ip(address.ip()));
        if let Some(reach) = reach
            .filter(|reach| farthest.as_ref().is_none_or(|(_, trunk_reach)| trunk_reach < reach))
        {
            farthest = Some((Arc::clone(&trunk.name), reach));
        }
    }
    farthest
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn classifies_addresses_by_reach() {
        for (ip, reach) in [
            ("127.0.0.1", Reach::Loopback),
            ("::1", Reach::Loopback),
            ("::ffff:127.0.0.1", Reach::Loopback),
            ("10.1.2.3", Reach::Private),
            ("192.168.0.9", Reach::Private),
            ("100.64.0.1", Reach::Private),
            ("100.128.0.1", Reach::Public),
            ("fd00::1", Reach::Private),
            ("203.0.113.7", Reach::Public),
            ("2400:3200::1", Reach::Public),
        ] {
            assert_eq!(Reach::from_ip(ip.parse().unwrap()), reach, "{ip}");
        }
    }
}
