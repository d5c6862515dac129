//! The doctor's report, as Chinese or English text, or as JSON.

use std::fmt::Write as _;

use serde::Serialize;

/// A message in Chinese and English.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub(crate) struct Bilingual {
    pub(crate) zh: String,
    pub(crate) en: String,
}

/// Builds a [`Bilingual`] from two format strings, Chinese first.
macro_rules! bilingual {
    ($zh:literal, $en:literal) => {
        $crate::doctor::Bilingual { zh: format!($zh), en: format!($en) }
    };
}
pub(super) use bilingual;

/// The outcome of a check.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Verdict {
    Ok,
    /// Works now, but may soon fail.
    Warn,
    Fail,
    /// Could not be checked.
    Skip,
}

impl Verdict {
    const fn label(self, language: Language) -> &'static str {
        match (self, language) {
            (Self::Ok, Language::Zh) => "正常",
            (Self::Warn, Language::Zh) => "注意",
            (Self::Fail, Language::Zh) => "故障",
            (Self::Skip, Language::Zh) => "跳过",
            (Self::Ok, Language::En) => "ok  ",
            (Self::Warn, Language::En) => "warn",
            (Self::Fail, Language::En) => "FAIL",
            (Self::Skip, Language::En) => "skip",
        }
    }
}

/// The language of the report.
#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub(crate) enum Language {
    /// 中文
    Zh,
    /// English
    En,
}

impl Language {
    /// Chooses the language for a POSIX locale, such as `zh_CN.UTF-8`.
    pub(crate) fn from_locale(locale: &str) -> Self {
        if locale.starts_with("zh") { Self::Zh } else { Self::En }
    }
}

/// The result of one check.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub(crate) struct Check {
    /// A stable identifier.
    pub(crate) name: String,
    pub(crate) verdict: Verdict,
    pub(crate) found: Bilingual,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) advice: Option<Bilingual>,
}

/// All results, in order.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub(crate) struct Report {
    pub(crate) checks: Vec<Check>,
}

impl Report {
    pub(super) fn ok(&mut self, name: impl Into<String>, finding: Bilingual) {
        self.add(name, Verdict::Ok, finding, None);
    }

    pub(super) fn warn(&mut self, name: impl Into<String>, finding: Bilingual, advice: Bilingual) {
        self.add(name, Verdict::Warn, finding, Some(advice));
    }

    pub(super) fn fail(&mut self, name: impl Into<String>, finding: Bilingual, advice: Bilingual) {
        self.add(name, Verdict::Fail, finding, Some(advice));
    }

    /// Records a check that could not run.
    pub(super) fn skip(&mut self, name: impl Into<String>, reason: Bilingual) {
        self.add(name, Verdict::Skip, reason, None);
    }

    fn add(
        &mut self,
        name: impl Into<String>,
        verdict: Verdict,
        finding: Bilingual,
        advice: Option<Bilingual>,
    ) {
        self.checks.push(Check { name: name.into(), verdict, found: finding, advice });
    }

    /// Whether no check failed. Warnings do not count.
    pub(crate) fn is_healthy(&self) -> bool {
        self.count(Verdict::Fail) == 0
    }

    fn count(&self, verdict: Verdict) -> usize {
        self.checks.iter().filter(|check| check.verdict == verdict).count()
    }

    /// Renders one line per check, and another for its advice.
    pub(crate) fn to_text(&self, language: Language) -> String {
        let localise = |message: &Bilingual| match language {
            Language::Zh => message.zh.clone(),
            Language::En => message.en.clone(),
        };
        let mut text = String::new();
        for check in &self.checks {
            let (label, name, finding) =
                (check.verdict.label(language), &check.name, localise(&check.found));
            let _ = writeln!(text, "{label}  {name:<22} {finding}");
            if let Some(advice) = &check.advice {
                let _ = writeln!(text, "      → {}", localise(advice));
            }
        }
        let [fail, warn] = [Verdict::Fail, Verdict::Warn].map(|verdict| self.count(verdict));
        let total = self.checks.len();
        let _ = match language {
            Language::Zh => writeln!(text, "共 {total} 项，{fail} 项故障，{warn} 项需注意"),
            Language::En => writeln!(text, "{total} checks, {fail} failed, {warn} with warnings"),
        };
        text
    }

    pub(crate) fn to_json(&self) -> serde_json::Value {
        serde_json::json!({ "well": self.is_healthy(), "checks": self.checks })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn renders_both_languages_and_a_warning_is_not_a_failure() {
        let mut report = Report::default();
        report.ok("one", bilingual!("好", "good"));
        report.warn("two", bilingual!("慢", "slow"), bilingual!("换盘", "another disk"));
        assert!(report.is_healthy());
        report.fail("three", bilingual!("坏", "broken"), bilingual!("修", "fix it"));
        assert!(!report.is_healthy());
        let english = report.to_text(Language::En);
        assert!(english.contains("FAIL  three"), "{english}");
        assert!(english.contains("      → fix it"), "{english}");
        assert!(english.ends_with("3 checks, 1 failed, 1 with warnings\n"), "{english}");
        assert!(report.to_text(Language::Zh).contains("故障  three"));
        assert_eq!(report.to_json()["checks"][1]["verdict"], "warn");
        assert_eq!(Language::from_locale("zh_CN.UTF-8"), Language::Zh);
        assert_eq!(Language::from_locale("C"), Language::En);
    }
}
