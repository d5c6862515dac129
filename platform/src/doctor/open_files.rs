//! Checks the open-file limit against the call capacity.

use std::sync::Arc;

use yunling_app::config::settings::Settings;
use yunling_app::config::snapshot::Trunk;

use super::report::{Report, bilingual};

/// RTP and RTCP.
const FILES_PER_CALL: u64 = 2;
/// Database, HTTP connections, SIP over TCP, the log.
const OTHER_FILES: u64 = 2_000;

pub(super) fn check(settings: &Settings, trunks: &[Arc<Trunk>], report: &mut Report) {
    let Some(limit) = hard_limit() else {
        report.skip(
            "open_files",
            bilingual!("/proc/self/limits 无法读取", "/proc/self/limits cannot be read"),
        );
        return;
    };
    let trunk_capacity: u64 =
        trunks.iter().filter_map(|trunk| trunk.limits.max_calls).map(u64::from).sum();
    let calls =
        if trunk_capacity == 0 { settings.rtp.ports.0.pairs().into() } else { trunk_capacity };
    let needed = calls * FILES_PER_CALL + OTHER_FILES;
    let finding = bilingual!(
        "本会话上限 {limit}，{calls} 路呼叫需 {needed}",
        "the limit of this session is {limit}, {calls} calls need {needed}"
    );
    if limit < needed {
        let advice = bilingual!(
            "systemd 单元设置 LimitNOFILE={needed}（deploy/yunling.service 已设置）；本检查看到的是当前会话的上限",
            "set LimitNOFILE={needed} in the systemd unit (deploy/yunling.service does); this check sees only the current session's limit"
        );
        report.warn("open_files", finding, advice);
    } else {
        report.ok("open_files", finding);
    }
}

/// Returns the hard limit, up to which a process may raise its own.
fn hard_limit() -> Option<u64> {
    parse(&std::fs::read_to_string("/proc/self/limits").ok()?)
}

fn parse(limits: &str) -> Option<u64> {
    let line = limits.lines().find(|line| line.starts_with("Max open files"))?;
    match line.split_whitespace().nth(4)? {
        "unlimited" => Some(u64::MAX),
        number => number.parse().ok(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_hard_limit_is_read() {
        let text = "Limit                     Soft Limit           Hard Limit           Units     \n\
                    Max open files            1024                 524288               files     \n";
        assert_eq!(parse(text), Some(524_288));
        assert_eq!(parse("Max open files unlimited unlimited files"), Some(u64::MAX));
        assert_eq!(parse("nothing"), None);
    }
}
