//! `yunling doctor`: what is wrong with this node, and what to do.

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
        let report = super::runtime()?.block_on(doctor::examine(&self.config.path));
        if self.json {
            println!("{:#}", report.json());
        } else {
            print!("{}", report.text(self.lang.unwrap_or_else(of_locale)));
        }
        anyhow::ensure!(report.is_well(), "some checks failed: see FAIL above");
        Ok(())
    }
}

/// In the order of POSIX: the first that is set and not empty counts.
fn of_locale() -> Language {
    let set = |name| std::env::var(name).ok().filter(|value| !value.is_empty());
    let locale = ["LC_ALL", "LC_MESSAGES", "LANG"].into_iter().find_map(set);
    Language::of_locale(&locale.unwrap_or_default())
}
