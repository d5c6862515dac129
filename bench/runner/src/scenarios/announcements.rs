//! `cargo xtask bench announcements`: the accuracy and CPU cost of recognising early media.

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use xtask::provision;
use xtask::workspace::Workspace;

use crate::harness::child::ChildProcess;
use crate::harness::table::{Row, Target};
use crate::harness::{Profile, Tools, finish, log_progress};

const TIMEOUT: Duration = Duration::from_secs(1_800);

/// Options of `bench announcements`.
#[derive(clap::Args)]
pub(super) struct Announcements {
    /// A folder of several hundred 8 kHz WAV prompts in one voice
    #[arg(long, default_value = "/usr/share/asterisk/sounds/en_US_f_Allison")]
    speech: PathBuf,
    /// A folder of 8 kHz WAV music
    #[arg(long, default_value = "/usr/share/asterisk/moh")]
    music: PathBuf,
    /// The Cargo profile of the measured binary
    #[arg(long, value_enum, default_value_t = Profile::Release)]
    profile: Profile,
    /// Use the existing build
    #[arg(long)]
    no_build: bool,
}

impl Announcements {
    pub(super) fn run(&self, workspace: &Workspace) -> Result<()> {
        for (folder, package) in [
            (&self.speech, "asterisk-core-sounds-en-wav"),
            (&self.music, "asterisk-moh-opsound-wav"),
        ] {
            ensure!(folder.is_dir(), "{} is missing: install {package}", folder.display());
        }
        provision::ensure(provision::BUILD)?;
        let targets: &[&str] = if self.no_build { &[] } else { &["--bin", "yunling-bench"] };
        let tools = Tools::build_in(workspace, self.profile, targets)?;
        log_progress("matching calls against 100 samples");
        let arguments: [&Path; 5] = [
            "announcements".as_ref(),
            "--speech".as_ref(),
            &self.speech,
            "--music".as_ref(),
            &self.music,
        ];
        let log = tools.out_dir.join("announcements.log");
        let program = ChildProcess::start("the matcher", &tools.bench, arguments, &log)?;
        let report = program.wait_for("measured", TIMEOUT)?;

        let none_wrong = Some(Target::AtMost(0.0));
        let mut rows = Vec::new();
        for (part, group, field, unit, target) in [
            ('a', "labelled", "right_percent", "% right", Some(Target::AtLeast(95.0))),
            ('a', "harsh", "right_percent", "% right", None),
            ('b', "labelled", "wrong", "wrong classes", none_wrong),
            ('b', "harsh", "wrong", "wrong classes", none_wrong),
            ('b', "unlabelled", "wrong", "wrong classes", none_wrong),
            ('c', "cpu", "core_percent", "% of a core per call", Some(Target::AtMost(1.0))),
        ] {
            for case in report[group].as_array().with_context(|| format!("{group} is missing"))? {
                let label = format!("{}: {unit}", case["name"].as_str().unwrap_or_default());
                let value = case[field].as_f64().with_context(|| format!("{field} is missing"))?;
                let row = Row::new(part, label, value, case.clone());
                rows.push(match target {
                    Some(target) => row.target(target),
                    None => row,
                });
            }
        }
        finish(&tools, "announcements", rows)
    }
}
