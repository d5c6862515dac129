//! Checks the SIP and RTP ports.

use std::io;
use std::net::{TcpListener, UdpSocket};
use std::sync::Arc;
use std::time::Duration;

use yunling_app::config::settings::{Http, Settings};
use yunling_app::config::snapshot::Trunk;

use super::report::{Report, bilingual};

/// The number of RTP ports to try.
const SAMPLE_PORTS: u32 = 16;
const HEALTH_TIMEOUT: Duration = Duration::from_secs(3);
const EPHEMERAL_RANGE_FILE: &str = "/proc/sys/net/ipv4/ip_local_port_range";

/// Whether the configured node is running on this machine.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Running {
    Yes,
    No,
}

pub(super) async fn check_sip(settings: &Settings, report: &mut Report) -> Running {
    let health = health_status(&settings.http).await;
    let running = if health.is_some() { Running::Yes } else { Running::No };
    match health {
        Some(200) => {
            report.ok("node", bilingual!("正在运行，/healthz 正常", "running and healthy"))
        }
        Some(status) => report.fail(
            "node",
            bilingual!(
                "正在运行，但 /healthz 返回 {status}",
                "running, but /healthz returns {status}"
            ),
            bilingual!(
                "查看 /healthz 的内容和节点日志",
                "check the /healthz response and the node's log"
            ),
        ),
        None => report.ok("node", bilingual!("未在运行", "not running")),
    }
    for listen in &settings.sip.listen {
        let listen = listen.0;
        let name = format!("sip {listen}");
        let bound = match listen.transport.as_str() {
            "udp" => UdpSocket::bind(listen.address).map(drop),
            _ => TcpListener::bind(listen.address).map(drop),
        };
        match (bound, running) {
            (Ok(()), Running::No) => report.ok(name, bilingual!("空闲，可绑定", "available")),
            (Ok(()), Running::Yes) => report.fail(
                name,
                bilingual!("运行中的节点没有占用它", "not bound by the running node"),
                bilingual!(
                    "节点可能使用另一份设置启动；重启节点",
                    "the node may have been started with other settings; restart it"
                ),
            ),
            (Err(error), Running::Yes) if error.kind() == io::ErrorKind::AddrInUse => {
                report.ok(name, bilingual!("由运行中的节点占用", "bound by the running node"));
            }
            (Err(error), Running::No) if error.kind() == io::ErrorKind::AddrInUse => report.fail(
                name,
                bilingual!("被其他程序占用", "in use by another program"),
                bilingual!(
                    "用 ss -lunpt 找出并停止该程序，或修改 sip.listen",
                    "find it with ss -lunpt and stop it, or change sip.listen"
                ),
            ),
            (Err(error), _) => report.fail(
                name,
                bilingual!("无法绑定：{error}", "cannot be bound: {error}"),
                bilingual!(
                    "sip.listen 须是本机地址，1024 以下端口需要权限",
                    "sip.listen must be an address of this machine; ports below 1024 require privileges"
                ),
            ),
        }
    }
    running
}

/// Returns the status of the node's `/healthz`, or `None` if there is no response.
async fn health_status(http: &Http) -> Option<u16> {
    // The certificate names the public host, not this address. The request carries no secret.
    let client =
        reqwest::Client::builder().no_proxy().tls_danger_accept_invalid_certs(http.tls.is_some());
    let client = client.timeout(HEALTH_TIMEOUT).build().ok()?;
    let url = format!("{}://{}/healthz", http.scheme(), http.local_address());
    Some(client.get(url).send().await.ok()?.status().as_u16())
}

pub(super) fn check_rtp(settings: &Settings, trunks: &[Arc<Trunk>], report: &mut Report) {
    let range = settings.rtp.ports.0;
    let pairs = range.pairs();
    let trunk_capacity: u32 = trunks.iter().filter_map(|trunk| trunk.limits.max_calls).sum();
    let finding = bilingual!(
        "{range}：可容纳 {pairs} 路，线路并发合计 {trunk_capacity}",
        "{range}: capacity for {pairs} calls, the trunks allow {trunk_capacity}"
    );
    if trunk_capacity > pairs {
        let advice = bilingual!(
            "扩大 rtp.ports 到至少 {trunk_capacity} 对端口",
            "widen rtp.ports to at least {trunk_capacity} port pairs"
        );
        report.fail("rtp_ports", finding, advice);
    } else {
        report.ok("rtp_ports", finding);
    }

    let step = (u32::from(range.last - range.first) / SAMPLE_PORTS).max(2) & !1;
    let ports = (u32::from(range.first)..=u32::from(range.last)).step_by(step as usize);
    let ports: Vec<u16> = ports.filter_map(|port| u16::try_from(port).ok()).collect();
    let tried = ports.len();
    let bind = |port: u16| UdpSocket::bind((settings.rtp.address, port));
    let failed: Vec<io::Error> = ports.into_iter().filter_map(|port| bind(port).err()).collect();
    let taken = failed.len();
    if let Some(error) = failed.iter().find(|error| error.kind() != io::ErrorKind::AddrInUse) {
        let address = settings.rtp.address;
        report.fail(
            "rtp_address",
            bilingual!("{address} 无法绑定：{error}", "{address} cannot be bound: {error}"),
            bilingual!("rtp.address 须是本机地址；经 NAT 时对外地址写在 rtp.public_address", "rtp.address must be an address of this machine; behind NAT, put the public address in rtp.public_address"),
        );
    } else if taken * 2 > tried {
        report.warn(
            "rtp_address",
            bilingual!(
                "抽查 {tried} 个端口，{taken} 个已被占用",
                "{taken} of {tried} sampled ports are in use"
            ),
            bilingual!(
                "改用空闲的端口段，或确认占用者就是运行中的通话",
                "choose a free range, or confirm that active calls are using these ports"
            ),
        );
    } else {
        report.ok(
            "rtp_address",
            bilingual!(
                "抽查 {tried} 个端口，{taken} 个使用中",
                "{taken} of {tried} sampled ports in use"
            ),
        );
    }
    check_overlap(settings, report);
}

fn check_overlap(settings: &Settings, report: &mut Report) {
    let range = settings.rtp.ports.0;
    let Some((first, last)) = ephemeral_range() else {
        report.skip(
            "rtp_overlap",
            bilingual!("{EPHEMERAL_RANGE_FILE} 无法读取", "{EPHEMERAL_RANGE_FILE} cannot be read"),
        );
        return;
    };
    if range.first <= last && first <= range.last {
        let reserved = format!("net.ipv4.ip_local_reserved_ports={range}");
        report.warn(
            "rtp_overlap",
            bilingual!(
                "与系统临时端口 {first}-{last} 重叠",
                "overlaps the ephemeral port range {first}-{last}"
            ),
            bilingual!(
                "执行 sysctl -w {reserved} 并写入 /etc/sysctl.d",
                "run sysctl -w {reserved}, and persist it in /etc/sysctl.d"
            ),
        );
    } else {
        report.ok(
            "rtp_overlap",
            bilingual!(
                "不与系统临时端口 {first}-{last} 重叠",
                "outside the ephemeral port range {first}-{last}"
            ),
        );
    }
}

fn ephemeral_range() -> Option<(u16, u16)> {
    let text = std::fs::read_to_string(EPHEMERAL_RANGE_FILE).ok()?;
    let mut ports = text.split_whitespace().map(str::parse);
    Some((ports.next()?.ok()?, ports.next()?.ok()?))
}
