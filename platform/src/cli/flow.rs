//! `yunling flow test`: runs scenarios against IVR flows.

use std::path::PathBuf;

use anyhow::ensure;
use clap::Subcommand;
use yunling_app::centre::ivr::scenarios;
use yunling_app::config::{documents, yaml};

#[derive(Debug, Subcommand)]
pub(super) enum Flow {
    /// Run scenarios against the flows in resource files. Needs no server and no secrets.
    Test {
        /// Resource file, as for `apply`. Can be repeated.
        #[arg(short, long, value_name = "FILE", required = true)]
        file: Vec<PathBuf>,
        /// The YAML file of scenarios.
        scenarios: PathBuf,
    },
}

impl Flow {
    pub(super) fn run(self) -> anyhow::Result<()> {
        let Self::Test { file, scenarios: path } = self;
        let tenants = documents::load_without_secrets(&file)?;
        let name = path.display().to_string();
        let text = yaml::read_file(&path)?;
        let outcomes = scenarios::run_scenarios(&name, &text, &tenants)?;
        for outcome in &outcomes {
            println!(
                "{} {}",
                if outcome.failures.is_empty() { "PASS" } else { "FAIL" },
                outcome.name
            );
            for failure in &outcome.failures {
                println!("     {failure}");
            }
        }
        let failed = outcomes.iter().filter(|outcome| !outcome.failures.is_empty()).count();
        ensure!(failed == 0, "{failed} of {} scenarios failed", outcomes.len());
        println!("{} passed", outcomes.len());
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    fn example(name: &str) -> PathBuf {
        [env!("CARGO_MANIFEST_DIR"), "../examples/flows", name].iter().collect()
    }

    #[test]
    fn the_example_passes_without_its_secrets_and_fails_when_changed() {
        let run = |scenarios| Flow::Test { file: vec![example("hotline.yaml")], scenarios }.run();
        run(example("scenarios.yaml")).unwrap();

        let text = std::fs::read_to_string(example("scenarios.yaml")).unwrap();
        let changed = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&changed, text.replacen("target: support", "target: sales", 1)).unwrap();
        assert_eq!(run(changed.path().into()).unwrap_err().to_string(), "1 of 5 scenarios failed");
    }

    #[test]
    fn the_survey_example_passes() {
        let scenarios = example("survey-scenarios.yaml");
        Flow::Test { file: vec![example("survey.yaml")], scenarios }.run().unwrap();
    }

    #[test]
    fn a_failure_names_its_line_field_and_cause() {
        let tenants = documents::load_without_secrets(&[example("hotline.yaml")]).unwrap();
        for (rest, expected) in [
            ("expect: { state: ended }", r#"expect.state: expected "ended", found "keys""#),
            ("expect: {}", "expected at least one expectation"),
            (
                "inputs: [{ fail: full }], expect: { step: x }",
                "inputs[0]: expected keys or timeout",
            ),
        ] {
            let text = format!(
                "scenarios:\n- {{ name: n, flow: main, at: '2027-01-04T02:00:00Z', {rest} }}"
            );
            let failure = scenarios::run_scenarios("s.yaml", &text, &tenants).unwrap()[0].failures
                [0]
            .to_string();
            assert!(failure.starts_with("s.yaml:2:") && failure.contains(expected), "{failure}");
        }
    }
}
