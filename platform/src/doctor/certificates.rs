//! Checks the validity period of our certificates and of those that peers presented during other
//! checks. An expired certificate stops calls or callbacks, and nothing else warns of it.

use std::fs;

use yunling_app::config::settings::Settings;
use yunling_app::ports::Clock as _;

use super::Bilingual;
use super::report::{Report, bilingual};
use super::validity::{Validity, first_pem_certificate};
use crate::clock::SystemClock;

const DAY_S: i64 = 86_400;
const EXPIRY_WARNING_S: i64 = 30 * DAY_S;

/// The owner of a certificate, which determines the advice.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum CertificateOwner {
    /// This node's.
    Ours,
    /// A peer's.
    Theirs,
    /// A trunk's, pinned by fingerprint. Its dates do not matter, but its replacement will have a
    /// different fingerprint.
    Pinned,
}

/// Checks our SIP certificate. Trunks that request it receive it even if we have no TLS listener.
pub(super) fn check_sip(settings: &Settings, report: &mut Report) {
    let Some(files) = &settings.sip.tls else { return };
    let (name, file) = ("certificate sip.tls", files.certificate.display());
    let read = fs::read_to_string(&files.certificate).map_err(|error| error.to_string());
    let certificate = read.and_then(|pem| {
        first_pem_certificate(&pem)
            .ok_or_else(|| "no PEM certificate (-----BEGIN CERTIFICATE-----)".into())
    });
    match certificate {
        Ok(der) => check_der(name, &der, CertificateOwner::Ours, report),
        Err(reason) => report.fail(
            name,
            bilingual!("{file}：{reason}", "{file}: {reason}"),
            bilingual!(
                "修正 sip.tls.certificate；没有它节点无法启动",
                "fix sip.tls.certificate, or the node will not start"
            ),
        ),
    }
}

/// Loads the `http.tls` files as start-up would, then checks the certificate's expiry.
pub(super) fn check_https(settings: &Settings, report: &mut Report) {
    let Some(files) = &settings.http.tls else { return };
    let name = "certificate http.tls";
    if let Err(error) = crate::server::load_tls(files) {
        let advice = bilingual!(
            "修正 http.tls，否则节点无法启动",
            "fix http.tls, or the node will not start"
        );
        report.fail(name, bilingual!("{error:#}", "{error:#}"), advice);
        return;
    }
    let pem = fs::read_to_string(&files.certificate).unwrap_or_default();
    check_der(
        name,
        &first_pem_certificate(&pem).unwrap_or_default(),
        CertificateOwner::Ours,
        report,
    );
}

/// Checks a DER-encoded certificate.
pub(super) fn check_der(
    name: impl Into<String>,
    der: &[u8],
    owner: CertificateOwner,
    report: &mut Report,
) {
    match Validity::from_der(der) {
        Some(validity) => evaluate(name, validity, owner, SystemClock.now().0 / 1_000_000, report),
        None => report.skip(name, bilingual!("无法读出有效期", "cannot read the validity period")),
    }
}

fn evaluate(
    name: impl Into<String>,
    validity: Validity,
    owner: CertificateOwner,
    now_s: i64,
    report: &mut Report,
) {
    let (from, until) = (validity.from.date(), validity.until.date());
    let left_s = validity.until.and_utc().timestamp() - now_s;
    let left_days = left_s / DAY_S;
    let has_started = validity.from.and_utc().timestamp() <= now_s;
    let (is_valid, finding) = if left_s < 0 {
        (false, bilingual!("已于 {until} 过期", "expired on {until}"))
    } else if !has_started {
        (false, bilingual!("{from} 起才有效", "not valid before {from}"))
    } else if left_s < EXPIRY_WARNING_S {
        (
            true,
            bilingual!(
                "{left_days} 天后过期（{until}）",
                "expires in {left_days} days, on {until}"
            ),
        )
    } else {
        return report.ok(name, bilingual!("有效期至 {until}", "valid until {until}"));
    };
    if is_valid {
        report.warn(name, finding, advice(owner));
    } else if owner == CertificateOwner::Pinned {
        report.ok(name, finding);
    } else {
        report.fail(name, finding, advice(owner));
    }
}

fn advice(owner: CertificateOwner) -> Bilingual {
    match owner {
        CertificateOwner::Ours => bilingual!(
            "换上新证书并重启节点（证书只在启动时读取）；若日期不对，检查本机时间",
            "renew it and restart the node; if the date is wrong, check this machine's clock"
        ),
        CertificateOwner::Theirs => bilingual!(
            "请对方及时更换证书：过期后无法再建立连接",
            "ask its owner to renew it: connections fail once it expires"
        ),
        CertificateOwner::Pinned => bilingual!(
            "向运营商索取新证书的指纹，更换当天写入线路的 tls.fingerprint",
            "ask the carrier for the new certificate's fingerprint, and update the trunk's tls.fingerprint when it changes"
        ),
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use chrono::NaiveDateTime;

    use super::*;
    use crate::doctor::report::Verdict;

    #[test]
    fn warns_a_month_before_expiry() {
        let day = |text: &str| -> NaiveDateTime { format!("{text}T00:00:00").parse().unwrap() };
        let validity = Validity { from: day("2026-01-01"), until: day("2026-12-31") };
        for (today, owner, verdict, expected) in [
            ("2026-11-30", CertificateOwner::Ours, Verdict::Ok, "valid until 2026-12-31"),
            ("2026-12-02", CertificateOwner::Ours, Verdict::Warn, "in 29 days, on 2026-12-31"),
            ("2026-12-31", CertificateOwner::Theirs, Verdict::Warn, "in 0 days"),
            ("2027-01-01", CertificateOwner::Theirs, Verdict::Fail, "expired on 2026-12-31"),
            ("2025-12-31", CertificateOwner::Ours, Verdict::Fail, "not valid before 2026-01-01"),
            ("2026-12-02", CertificateOwner::Pinned, Verdict::Warn, "in 29 days"),
            ("2027-01-01", CertificateOwner::Pinned, Verdict::Ok, "expired on 2026-12-31"),
        ] {
            let mut report = Report::default();
            let now = day(today).and_utc().timestamp();
            evaluate("certificate", validity, owner, now, &mut report);
            let check = &report.checks[0];
            assert_eq!(check.verdict, verdict, "{today} {owner:?}");
            assert!(check.found.en.contains(expected), "{today} {owner:?}: {}", check.found.en);
        }
    }
}
