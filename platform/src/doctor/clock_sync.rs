//! Whether something keeps the machine's clock right. The kernel knows it, and whoever asks it
//! (`adjtimex`) needs unsafe code: so programs are asked that ask it.

use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use tokio::process::Command;
use tokio::time::timeout;

use super::report::{Report, both};

/// Longer than a program takes that asks only this machine.
const PATIENCE: Duration = Duration::from_secs(3);
/// What systemd's time service leaves once it has set the clock.
const SET_BY_SYSTEMD: &str = "/run/systemd/timesync/synchronized";

/// A program that may know.
struct Witness {
    program: &'static str,
    arguments: &'static [&'static str],
    /// Whether the clock is kept right, by what the program prints; nothing where it cannot tell.
    read: fn(&str) -> Option<bool>,
}

const WITNESSES: [Witness; 2] = [
    Witness {
        program: "timedatectl",
        arguments: &["show", "--property=NTPSynchronized", "--value"],
        read: of_timedatectl,
    },
    Witness { program: "chronyc", arguments: &["-n", "tracking"], read: of_chronyc },
];

/// Who was asked, and what came of it.
type Answer = (&'static str, Option<bool>);

pub(super) async fn look(report: &mut Report) {
    let mut answers: Vec<Answer> = Vec::new();
    for witness in &WITNESSES {
        answers.push((witness.program, ask(witness).await));
    }
    // The file tells of the past, so it counts only where nobody knows better.
    if answers.iter().all(|(_, said)| said.is_none()) && Path::new(SET_BY_SYSTEMD).exists() {
        answers.push(("systemd-timesyncd", Some(true)));
    }
    judge(&answers, report);
}

async fn ask(witness: &Witness) -> Option<bool> {
    let mut command = Command::new(witness.program);
    command.args(witness.arguments).env("LC_ALL", "C").stdin(Stdio::null()).kill_on_drop(true);
    let output = timeout(PATIENCE, command.output()).await.ok()?.ok()?;
    (witness.read)(&String::from_utf8_lossy(&output.stdout))
}

fn of_timedatectl(said: &str) -> Option<bool> {
    match said.trim() {
        "yes" => Some(true),
        "no" => Some(false),
        _ => None,
    }
}

fn of_chronyc(said: &str) -> Option<bool> {
    let status = said.lines().find(|line| line.starts_with("Leap status"))?;
    Some(!status.contains("Not synchronised"))
}

/// One that says yes is right: chrony may keep the clock without telling the kernel, whose word is
/// all that timedatectl has.
fn judge(answers: &[Answer], report: &mut Report) {
    let who =
        |wanted: bool| answers.iter().find(|(_, said)| *said == Some(wanted)).map(|(who, _)| who);
    match (who(true), who(false)) {
        (Some(who), _) => report.ok(
            "clock_sync",
            both!("{who}：系统时间已与时间服务器同步", "synchronised with a time server ({who})"),
        ),
        (None, Some(who)) => report.warn(
            "clock_sync",
            both!("{who}：系统时间未与时间服务器同步", "not synchronised with a time server ({who})"),
            both!(
                "启用 NTP（chrony 或 systemd-timesyncd）；回调签名、证书和话单都以本机时间为准",
                "run an NTP client (chrony or systemd-timesyncd): callback signatures, certificates and call records depend on this clock"
            ),
        ),
        (None, None) => report.skip(
            "clock_sync",
            both!(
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
    fn a_clock_that_nothing_keeps_right_is_warned_about() {
        let chronyc = |status: &str| format!("Stratum         : 3\nLeap status     : {status}\n");
        let (normal, lost) = (chronyc("Normal"), chronyc("Not synchronised"));
        for (timedatectl, chronyc, verdict) in [
            ("yes\n", "", Verdict::Ok),
            ("no\n", "", Verdict::Warn),
            ("no\n", normal.as_str(), Verdict::Ok),
            ("no\n", lost.as_str(), Verdict::Warn),
            ("", normal.as_str(), Verdict::Ok),
            ("", lost.as_str(), Verdict::Warn),
            ("", "506 Cannot talk to daemon\n", Verdict::Skip),
            ("", "", Verdict::Skip),
        ] {
            let mut report = Report::default();
            let answers =
                [("timedatectl", of_timedatectl(timedatectl)), ("chronyc", of_chronyc(chronyc))];
            judge(&answers, &mut report);
            assert_eq!(report.checks[0].verdict, verdict, "{timedatectl:?} {chronyc:?}");
            assert!(report.is_well(), "a clock may be right by itself");
        }
    }
}
