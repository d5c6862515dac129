//! How long certificates hold: ours for SIP over TLS, and those that others showed when the doctor
//! spoke with them. On the day that one runs out no call or callback gets through any more, and
//! nothing else tells of it before.

use std::fs;

use yunling_app::config::settings::Settings;
use yunling_app::ports::Clock as _;

use super::Both;
use super::report::{Report, both};
use super::validity::{Validity, first_of_pem};
use crate::clock::SystemClock;

const DAY_S: i64 = 86_400;
/// Whoever has to renew a certificate should know so long before.
const SOON_S: i64 = 30 * DAY_S;

/// Whose a certificate is: what is to be done hangs on it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Whose {
    /// This node's.
    Ours,
    /// A peer's.
    Theirs,
    /// A trunk's that is known by its fingerprint: its dates do not matter, but the next one will
    /// have another fingerprint.
    Pinned,
}

/// Looks at our certificate, which trunks that ask for it get even where we listen on no socket for TLS.
pub(super) fn look(settings: &Settings, report: &mut Report) {
    let Some(files) = &settings.sip.tls else { return };
    let (name, file) = ("certificate sip.tls", files.certificate.display());
    let read = fs::read_to_string(&files.certificate).map_err(|error| error.to_string());
    let found = read.and_then(|pem| {
        first_of_pem(&pem).ok_or_else(|| "no PEM certificate (-----BEGIN CERTIFICATE-----)".into())
    });
    match found {
        Ok(der) => look_at(name, &der, Whose::Ours, report),
        Err(why) => report.fail(
            name,
            both!("{file}：{why}", "{file}: {why}"),
            both!(
                "修正 sip.tls.certificate；没有它节点无法启动",
                "fix sip.tls.certificate, or the node will not start"
            ),
        ),
    }
}

/// Checks the files of `http.tls` as a start would, then the certificate's expiry.
pub(super) fn look_https(settings: &Settings, report: &mut Report) {
    let Some(files) = &settings.http.tls else { return };
    let name = "certificate http.tls";
    if let Err(error) = crate::http::load_tls(files) {
        let advice =
            both!("修正 http.tls，否则节点无法启动", "fix http.tls, or the node will not start");
        report.fail(name, both!("{error:#}", "{error:#}"), advice);
        return;
    }
    let pem = fs::read_to_string(&files.certificate).unwrap_or_default();
    look_at(name, &first_of_pem(&pem).unwrap_or_default(), Whose::Ours, report);
}

/// Looks at a certificate in DER.
pub(super) fn look_at(name: impl Into<String>, der: &[u8], whose: Whose, report: &mut Report) {
    match Validity::of(der) {
        Some(validity) => judge(name, validity, whose, SystemClock.now().0 / 1_000_000, report),
        None => report.skip(name, both!("无法读出有效期", "cannot read the validity period")),
    }
}

fn judge(
    name: impl Into<String>,
    validity: Validity,
    whose: Whose,
    now_s: i64,
    report: &mut Report,
) {
    let (from, until) = (validity.from.date(), validity.until.date());
    let left_s = validity.until.and_utc().timestamp() - now_s;
    let left_days = left_s / DAY_S;
    let has_begun = validity.from.and_utc().timestamp() <= now_s;
    let (holds, found) = if left_s < 0 {
        (false, both!("已于 {until} 过期", "expired on {until}"))
    } else if !has_begun {
        (false, both!("{from} 起才有效", "not valid before {from}"))
    } else if left_s < SOON_S {
        (true, both!("{left_days} 天后过期（{until}）", "expires in {left_days} days, on {until}"))
    } else {
        return report.ok(name, both!("有效期至 {until}", "valid until {until}"));
    };
    if holds {
        report.warn(name, found, advice(whose));
    } else if whose == Whose::Pinned {
        report.ok(name, found);
    } else {
        report.fail(name, found, advice(whose));
    }
}

fn advice(whose: Whose) -> Both {
    match whose {
        Whose::Ours => both!(
            "换上新证书并重启节点（证书只在启动时读取）；若日期不对，检查本机时间",
            "renew it and restart the node; if the date is wrong, check this machine's clock"
        ),
        Whose::Theirs => both!(
            "请对方及时更换证书：过期后无法再建立连接",
            "ask its owner to renew it: connections fail once it expires"
        ),
        Whose::Pinned => both!(
            "向运营商索取新证书的指纹，更换当天写入线路的 tls.fingerprint",
            "ask the carrier for the new certificate's fingerprint, and update the trunk's tls.fingerprint when it changes"
        ),
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests may panic")]

    use chrono::NaiveDateTime;

    use super::*;
    use crate::doctor::report::Verdict;

    #[test]
    fn a_certificate_is_warned_about_a_month_before_it_runs_out() {
        let day = |text: &str| -> NaiveDateTime { format!("{text}T00:00:00").parse().unwrap() };
        let validity = Validity { from: day("2026-01-01"), until: day("2026-12-31") };
        for (today, whose, verdict, words) in [
            ("2026-11-30", Whose::Ours, Verdict::Ok, "valid until 2026-12-31"),
            ("2026-12-02", Whose::Ours, Verdict::Warn, "in 29 days, on 2026-12-31"),
            ("2026-12-31", Whose::Theirs, Verdict::Warn, "in 0 days"),
            ("2027-01-01", Whose::Theirs, Verdict::Fail, "expired on 2026-12-31"),
            ("2025-12-31", Whose::Ours, Verdict::Fail, "not valid before 2026-01-01"),
            ("2026-12-02", Whose::Pinned, Verdict::Warn, "in 29 days"),
            ("2027-01-01", Whose::Pinned, Verdict::Ok, "expired on 2026-12-31"),
        ] {
            let mut report = Report::default();
            let now = day(today).and_utc().timestamp();
            judge("certificate", validity, whose, now, &mut report);
            let check = &report.checks[0];
            assert_eq!(check.verdict, verdict, "{today} {whose:?}");
            assert!(check.found.en.contains(words), "{today} {whose:?}: {}", check.found.en);
        }
    }
}
