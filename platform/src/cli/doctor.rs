//! `yunling doctor`: diagnoses this node and suggests fixes.

use clap::Args;

use crate::doctor::{self, Language};

/// Check the configuration and environment, and suggest fixes.
#[derive(Debug, Args)]
pub(super) struct Doctor {
    #[command(flatten)]
    config: super::ConfigFile,
    /// Print the report as JSON, in both languages.
    #[arg(long)]
    json: bool,
    /// Report language. Default: from LC_ALL, LC_MESSAGES or LANG.
    #[arg(long, value_enum, value_name = "LANGUAGE")]
    lang: Option<Language>,
}

impl Doctor {
    pub(super) fn run(self) -> anyhow::Result<()> {
        let report = super::runtime()?.block_on(doctor::run_checks(&self.config.path));
        if self.json {
            println!("{:#}", report.to_json());
        } else {
            print!("{}", report.to_text(self.lang.unwrap_or_else(locale_language)));
        }
        anyhow::ensure!(report.is_healthy(), "some checks failed: see FAIL above");
        Ok(())
    }
}

/// Uses the first non-empty locale variable, in POSIX order.
fn locale_language() -> Language {
    let non_empty_var = |name| std::env::var(name).ok().filter(|value| !value.is_empty());
    let locale = ["LC_ALL", "LC_MESSAGES", "LANG"].into_iter().find_map(non_empty_var);
    Language::from_locale(&locale.unwrap_or_default())
}
