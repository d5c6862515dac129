//! Checks whether the clock is synchronised. Asking the kernel (`adjtimex`) needs unsafe code, so
//! this runs programs that report it.

use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use tokio::process::Command;
use tokio::time::timeout;

use super::report::{Report, bilingual};

/// Ample for a program that only queries this machine.
const TIMEOUT: Duration = Duration::from_secs(3);
/// The file that systemd-timesyncd creates once it has set the clock.
const SYSTEMD_SYNC_FILE: &str = "/run/systemd/timesync/synchronized";

/// A program that can report the synchronisation status.
struct SyncTool {
    program: &'static str,
    arguments: &'static [&'static str],
    /// Parses the output into whether the clock is synchronised, or `None` if unknown.
    parse: fn(&str) -> Option<bool>,
}

const TOOLS: [SyncTool; 2] = [
    SyncTool {
        program: "timedatectl",
        arguments: &["show", "--property=NTPSynchronized", "--value"],
        parse: parse_timedatectl,
    },
    SyncTool { program: "chronyc", arguments: &["-n", "tracking"], parse: parse_chronyc },
];

/// A source's name and its result.
type SyncStatus = (&'static str, Option<bool>);

pub(super) async fn check(report: &mut Report) {
    let mut statuses: Vec<SyncStatus> = Vec::new();
    for tool in &TOOLS {
        statuses.push((tool.program, query(tool).await));
    }
    // The file only shows a past synchronisation, so it is a last resort.
    if statuses.iter().all(|(_, is_synced)| is_synced.is_none())
        && Path::new(SYSTEMD_SYNC_FILE).exists()
    {
        statuses.push(("systemd-timesyncd", Some(true)));
    }
    evaluate(&statuses, report);
}

async fn query(tool: &SyncTool) -> Option<bool> {
    let mut command = Command::new(tool.program);
    command.args(tool.arguments).env("LC_ALL", "C").stdin(Stdio::null()).kill_on_drop(true);
    let output = timeout(TIMEOUT, command.output()).await.ok()?.ok()?;
    (tool.parse)(&String::from_utf8_lossy(&output.stdout))
}

fn parse_timedatectl(output: &str) -> Option<bool> {
    match output.trim() {
        "yes" => Some(true),
        "no" => Some(false),
        _ => None,
    }
}

fn parse_chronyc(output: &str) -> Option<bool> {
    let status = output.lines().find(|line| line.starts_with("Leap status"))?;
    Some(!status.contains("Not synchronised"))
}

/// Any positive result wins: chrony may synchronise the clock without informing the kernel, which
/// is timedatectl's only source.
fn evaluate(statuses: &[SyncStatus], report: &mut Report) {
    let source = |wanted: bool| {
        statuses.iter().find(|(_, is_synced)| *is_synced == Some(wanted)).map(|(source, _)| source)
    };
    match (source(true), source(false)) {
        (Some(source), _) => report.ok(
            "clock_sync",
            bilingual!("{source}：系统时间已与时间服务器同步", "synchronised with a time server ({source})"),
        ),
        (None, Some(source)) => report.warn(
            "clock_sync",
            bilingual!("{source}：系统时间未与时间服务器同步", "not synchronised with a time server ({source})"),
            bilingual!(
                "启用 NTP（chrony 或 systemd-timesyncd）；回调签名、证书和话单都以本机时间为准",
                "run an NTP client (chrony or systemd-timesyncd): callback signatures, certificates and call records depend on this clock"
            ),
        ),
        (None, None) => report.skip(
            "clock_sync",
            bilingual!(
                "timedatectl 和 chronyc 均无法回答；容器使用宿主机的时钟，请在宿主机上查看",
                "neither timedatectl nor chronyc is available; a container uses its host's clock, so check the host"
            ),
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::doctor::report::Verdict;

    #[test]
    fn warns_about_an_unsynchronised_clock() {
        let chronyc = |status: &str| format!("Stratum         : 3\nLeap status     : {status}\n");
        let (normal, unsynchronised) = (chronyc("Normal"), chronyc("Not synchronised"));
        for (timedatectl, chronyc, verdict) in [
            ("yes\n", "", Verdict::Ok),
            ("no\n", "", Verdict::Warn),
            ("no\n", normal.as_str(), Verdict::Ok),
            ("no\n", unsynchronised.as_str(), Verdict::Warn),
            ("", normal.as_str(), Verdict::Ok),
            ("", unsynchronised.as_str(), Verdict::Warn),
            ("", "506 Cannot talk to daemon\n", Verdict::Skip),
            ("", "", Verdict::Skip),
        ] {
            let mut report = Report::default();
            let statuses = [
                ("timedatectl", parse_timedatectl(timedatectl)),
                ("chronyc", parse_chronyc(chronyc)),
            ];
            evaluate(&statuses, &mut report);
            assert_eq!(report.checks[0].verdict, verdict, "{timedatectl:?} {chronyc:?}");
            assert!(report.is_healthy(), "an unsynchronised clock does not fail the check");
        }
    }
}
