//! Loads `yunling.yaml`, resolves its paths and validates its values.

use std::path::{Path, PathBuf};

use super::{Mail, OidcProvider, Settings, SipListen, SipTransport, exports, recordings};
use crate::config::yaml;
use crate::config::yaml::{FieldPath, FileError, Parsed};

impl Settings {
    /// Loads a settings file. Relative paths are resolved against the file's directory.
    ///
    /// # Errors
    /// [`FileError`] if the file cannot be read or a field is invalid.
    pub fn load(file: &Path) -> Result<Self, FileError> {
        let name = file.display().to_string();
        let text = yaml::read_file(file)?;
        let dir = file.parent().filter(|dir| !dir.as_os_str().is_empty()).unwrap_or(Path::new("."));
        Self::from_text(&name, &text, dir)
    }

    /// Parses `text` as the contents of the file `name` in `dir`.
    ///
    /// # Errors
    /// [`FileError`] with the location and field.
    pub fn from_text(name: &str, text: &str, dir: &Path) -> Result<Self, FileError> {
        let (mut settings, outline) = yaml::parse::<Self>(name, text)?;
        settings.data_dir = resolve_path(dir, &settings.data_dir);
        for file in &mut settings.resources {
            *file = resolve_path(dir, file);
        }
        settings.speech.resolve_paths(dir);
        let recordings = settings.recordings.folder.take();
        settings.recordings.folder = Some(match recordings {
            Some(given) => resolve_path(dir, &given),
            None => settings.data_dir.join(recordings::DEFAULT_FOLDER),
        });
        settings.recordings.resolve_paths(dir);
        let given = settings.exports.folder.take();
        settings.exports.folder = Some(match given {
            Some(given) => resolve_path(dir, &given),
            None => settings.data_dir.join(exports::DEFAULT_FOLDER),
        });
        if let Some(tls) = &mut settings.sip.tls {
            for file in [&mut tls.certificate, &mut tls.key] {
                *file = resolve_path(dir, file);
            }
        }
        if let Some(tls) = &mut settings.http.tls {
            for file in [&mut tls.certificate, &mut tls.key] {
                *file = resolve_path(dir, file);
            }
        }
        for provider in &mut settings.oidc {
            provider.resolve_paths(dir);
        }
        if let Some(mail) = &mut settings.mail {
            mail.resolve_paths(dir);
        }
        settings.database.url = database_url(dir, &settings.database.url);
        match settings.first_problem() {
            Some((path, problem)) => Err(outline.error_at(&path, problem)),
            None => Ok(settings),
        }
    }

    /// Returns the first invalid field and what was expected.
    fn first_problem(&self) -> Option<(FieldPath, String)> {
        let field = |section: &str, setting: &str| FieldPath::root().key(section).key(setting);
        if !(self.database.url.starts_with("sqlite:") || self.database.url.starts_with("postgres"))
        {
            return Some((
                field("database", "url"),
                "expected sqlite://… or postgres://…".to_owned(),
            ));
        }
        if self.sip.listen.is_empty() {
            return Some((field("sip", "listen"), "expected at least one listener".to_owned()));
        }
        let over_tls = |listen: &Parsed<SipListen>| listen.0.transport == SipTransport::Tls;
        if self.sip.tls.is_none() && self.sip.listen.iter().any(over_tls) {
            let problem = "expected sip.tls with certificate and key for the tls: listener";
            return Some((field("sip", "listen"), problem.to_owned()));
        }
        if self.sip.dns.as_ref().is_some_and(Vec::is_empty) {
            let problem = "expected at least one name server, or omit the key";
            return Some((field("sip", "dns"), problem.to_owned()));
        }
        if let Some(problem) = self.telemetry.first_problem() {
            let (key, problem) = problem;
            return Some((field("telemetry", key), problem));
        }
        if let Some(found) = self.phones.first_problem().or_else(|| self.safeguards.first_problem())
        {
            return Some(found);
        }
        if let Some((key, problem)) = self.speech.first_problem() {
            return Some((field("speech", key), problem));
        }
        if let Some((key, problem)) = self.recordings.first_problem() {
            return Some((field("recordings", key), problem));
        }
        if let Some((key, problem)) = self.mail.as_ref().and_then(Mail::first_problem) {
            return Some((field("mail", key), problem));
        }
        for (index, provider) in self.oidc.iter().enumerate() {
            let at = FieldPath::root().key("oidc").index(index);
            if let Some((key, problem)) = provider.first_problem() {
                return Some((at.key(key), problem));
            }
            let has_same_name =
                |other: &OidcProvider| other.name.as_str() == provider.name.as_str();
            if self.oidc[..index].iter().any(has_same_name) {
                return Some((at.key("name"), "another provider has this name".to_owned()));
            }
        }
        let hours = [
            ("campaign_hours", Some(self.calls.campaign_hours)),
            ("batch_hours", self.calls.batch_hours),
        ];
        for (key, hours) in hours {
            if let Some(hours) = hours.filter(|hours| hours.from >= hours.to) {
                let problem =
                    format!("expected from before to, found {} to {}", hours.from, hours.to);
                return Some((field("calls", key), problem));
            }
        }
        if let Some((key, problem)) = self.calls.national_calendar.problem() {
            return Some((field("calls", "national_calendar").key(key), problem));
        }
        let flood = self.sip.flood;
        let limits = [("per_source_per_s", flood.per_source_per_s), ("burst", flood.burst)];
        if let Some((key, found)) =
            limits.into_iter().find(|(_, value)| !(1..=1_000_000).contains(value))
        {
            let problem = format!("expected 1 to 1000000, found {found}");
            return Some((field("sip", "flood").key(key), problem));
        }
        let ranges: [(&str, &str, u64, u64, u64); 32] = [
            ("rtp", "silence_s", self.rtp.silence_s.into(), 2, 3_600),
            ("callbacks", "max_in_flight", self.callbacks.max_in_flight.into(), 1, 100_000),
            (
                "callbacks",
                "max_in_flight_per_endpoint",
                self.callbacks.max_in_flight_per_endpoint.into(),
                1,
                10_000,
            ),
            ("callbacks", "timeout_ms", self.callbacks.timeout_ms.into(), 100, 120_000),
            ("calls", "ring_ms", self.calls.ring_ms.into(), 1_000, 300_000),
            ("calls", "no_reply_ms", self.calls.no_reply_ms.into(), 500, 32_000),
            ("calls", "max_duration_ms", self.calls.max_duration_ms.into(), 1_000, 86_400_000),
            ("calls", "key_window_ms", self.calls.key_window_ms.into(), 0, 60_000),
            ("calls", "max_plays", self.calls.max_plays.into(), 3, 100),
            ("calls", "captcha_times", self.calls.captcha_times.into(), 1, 10),
            ("calls", "queue_max_len", self.calls.queue_max_len.into(), 0, 10_000_000),
            ("calls", "live_share_percent", self.calls.live_share_percent.into(), 0, 90),
            ("calls", "batch_max_numbers", self.calls.batch_max_numbers.into(), 1, 300_000),
            ("calls", "batch_max_waiting", self.calls.batch_max_waiting.into(), 1, 100_000_000),
            ("calls", "drain_s", self.calls.drain_s.into(), 0, 3_600),
            ("calls", "outage_hold_s", self.calls.outage_hold_s.into(), 0, 600),
            ("speech", "gap_ms", self.speech.gap_ms.into(), 0, 5_000),
            ("speech", "replay_gap_ms", self.speech.replay_gap_ms.into(), 0, 10_000),
            ("speech", "lead_in_ms", self.speech.lead_in_ms.into(), 0, 5_000),
            ("speech", "lead_out_ms", self.speech.lead_out_ms.into(), 0, 5_000),
            ("speech", "media_cache_mib", self.speech.media_cache_mib.into(), 1, 1 << 20),
            ("media", "max_upload_mib", self.media.max_upload_mib.into(), 1, 1_024),
            ("media", "max_length_s", self.media.max_length_s.into(), 1, 3_600),
            ("recordings", "keep_days", self.recordings.keep_days.into(), 1, 36_500),
            ("recordings", "link_s", self.recordings.link_s.into(), 60, 315_360_000),
            ("recordings", "min_free_mib", self.recordings.min_free_mib.into(), 0, 1 << 30),
            ("exports", "keep_days", self.exports.keep_days.into(), 1, 36_500),
            ("exports", "link_s", self.exports.link_s.into(), 60, 315_360_000),
            ("announcements", "keep_days", self.announcements.keep_days.into(), 1, 365),
            ("sip_trace", "ring_mib", self.sip_trace.ring_mib.into(), 0, 1 << 16),
            ("sip_trace", "sample_percent", self.sip_trace.sample_percent.into(), 0, 100),
            ("sip_trace", "keep_days", self.sip_trace.keep_days.into(), 1, 3_650),
        ];
        ranges.into_iter().find(|(_, _, value, min, max)| !(min..=max).contains(&value)).map(
            |(section, setting, value, min, max)| {
                (field(section, setting), format!("expected {min} to {max}, found {value}"))
            },
        )
    }
}

fn resolve_path(dir: &Path, path: &Path) -> PathBuf {
    if path.is_absolute() { path.to_owned() } else { dir.join(path) }
}

/// Resolves a relative SQLite path, as in `sqlite://./data/x.db`, against the file's directory.
fn database_url(dir: &Path, url: &str) -> String {
    let Some(rest) = url.strip_prefix("sqlite://").or_else(|| url.strip_prefix("sqlite:")) else {
        return url.to_owned();
    };
    let (path, query) = match rest.split_once('?') {
        Some((path, query)) => (path, Some(query)),
        None => (rest, None),
    };
    if path.is_empty() || path == ":memory:" {
        return url.to_owned();
    }
    let resolved = resolve_path(dir, Path::new(path));
    match query {
        Some(query) => format!("sqlite://{}?{query}", resolved.display()),
        None => format!("sqlite://{}", resolved.display()),
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    const SAMPLE: &str = r#"
node: "10000"
data_dir: ./data
database: { url: "sqlite://./data/yunling.db" }
http: { listen: "127.0.0.1:8080", public_url: "http://127.0.0.1:8080" }
sip: { listen: ["udp:127.0.0.1:5060", "tcp:127.0.0.1:5060"] }
rtp: { address: "127.0.0.1", ports: "20000-29999" }
callbacks: { allow: ["127.0.0.0/8"] }
resources: ["./tenant.yaml", "/etc/yunling/more.yaml"]
"#;

    fn read(text: &str) -> Result<Settings, FileError> {
        Settings::from_text("yunling.yaml", text, Path::new("/srv/yunling"))
    }

    #[test]
    fn parses_sample_and_resolves_paths_against_the_file() {
        let settings = read(SAMPLE).unwrap();
        assert_eq!(settings.data_dir, Path::new("/srv/yunling/./data"));
        assert_eq!(settings.database.url, "sqlite:///srv/yunling/./data/yunling.db");
        assert_eq!(
            settings.resources,
            [Path::new("/srv/yunling/./tenant.yaml"), Path::new("/etc/yunling/more.yaml")]
        );
        assert_eq!(settings.sip.listen.len(), 2);
        assert_eq!(settings.public_url(), "http://127.0.0.1:8080");
        assert_eq!(settings.calls.ring_ms, 60_000);
        assert_eq!(settings.calls.queue_max_wait.captchas_s, 5);
        assert_eq!(settings.callbacks.timeout_ms, 15_000);
        assert_eq!(settings.zone.0, chrono_tz::Asia::Shanghai);
    }

    #[test]
    fn errors_name_location_field_and_expectation() {
        let swaps = [
            ("node: \"10000\"", "node: \"123\""),
            ("http: {", "htpp: {"),
            ("127.0.0.1:8080\",", "localhost\","),
            ("udp:127.0.0.1:5060", "sctp:127.0.0.1:5060"),
            ("20000-29999", "20001-29999"),
            ("address: \"127.0.0.1\"", "address: \"eth0\""),
            ("127.0.0.0/8", "127.0.0.0/64"),
            ("[\"udp:127.0.0.1:5060\", \"tcp:127.0.0.1:5060\"]", "[]"),
            ("sqlite://./data/yunling.db", "mysql://x"),
            ("\"tcp:127.0.0.1:5060\"] }", "\"tls:127.0.0.1:5061\"] }"),
            ("\"tcp:127.0.0.1:5060\"] }", "\"tcp:127.0.0.1:5060\"], dns: [] }"),
            ("\"tcp:127.0.0.1:5060\"] }", "\"tcp:127.0.0.1:5060\"], dns: [\"dns.example\"] }"),
            ("callbacks: {", "calls: { ring_ms: 10 }\ncallbacks: {"),
            ("callbacks: {", "zone: Asia/Peking\ncallbacks: {"),
            ("callbacks: {", "log: { format: xml }\ncallbacks: {"),
            ("callbacks: {", "sip_trace: { keep: some }\ncallbacks: {"),
            ("callbacks: {", "sip_trace: { sample_percent: 101 }\ncallbacks: {"),
            ("callbacks: {", "telemetry: { otlp: \"grpc://c:4317\" }\ncallbacks: {"),
            ("callbacks: {", "telemetry: { sample_ratio: 1.5 }\ncallbacks: {"),
        ];
        let messages: Vec<String> = swaps
            .iter()
            .map(|(from, to)| {
                let text = SAMPLE.replace(from, to);
                assert_ne!(text, SAMPLE, "{from:?} must occur in the sample");
                format!("{to}\n    {}", read(&text).unwrap_err())
            })
            .collect();
        insta::assert_snapshot!(messages.join("\n"));
    }

    #[test]
    fn a_byte_order_mark_is_ignored() {
        let first = include_str!("../../../fixtures/node-bom.yaml");
        assert_eq!(read(&format!("{first}{SAMPLE}")).unwrap().media.max_length_s, 600);
    }

    #[test]
    fn a_national_calendar_is_read_and_checked() {
        let with = |to: &str, workday: &str| {
            let holidays = format!("holidays: [{{ from: 2026-10-01, to: {to} }}]");
            read(&format!(
                "{SAMPLE}calls:\n  national_calendar:\n    {holidays}\n    workdays: [{workday}]"
            ))
        };
        let calendar = with("2026-10-07", "2026-10-10").unwrap().calls.national_calendar;
        assert!(calendar.is_holiday("2026-10-07".parse().unwrap()));
        assert!(calendar.is_make_up_day("2026-10-10".parse().unwrap()));
        let error_path = |to, workday| with(to, workday).unwrap_err().path;
        assert_eq!(error_path("2026-09-07", "2026-10-10"), "calls.national_calendar.holidays");
        assert_eq!(error_path("2026-10-07", "2026-10-03"), "calls.national_calendar.workdays");
    }

    #[test]
    fn invalid_safeguards_are_named() {
        for (section, expected) in [
            ("number_limits: { per_hour: 0 }", "per_hour: expected 1 to 1000, found 0"),
            ("number_limits: { per_week: 1 }", "per_week"),
            ("min_keep_days: 0", "min_keep_days: expected 1 to 36500"),
            ("speech_label: { style: rhythm }", "producer"),
            ("speech_label: { producer: ' ' }", "producer: expected 1 to 100 characters"),
        ] {
            let error = read(&format!("{SAMPLE}safeguards: {{ {section} }}")).unwrap_err();
            assert!(error.to_string().contains(expected), "{error}");
        }
    }
}
