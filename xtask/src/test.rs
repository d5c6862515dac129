//! `cargo xtask test`: provisions, builds once, runs the suites and prints a summary.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use anyhow::{Result, bail};

use crate::dev_server::DevServer;
use crate::postgres::{self, Server};
use crate::script::Script;
use crate::suite::{self, Suite};
use crate::tally::Tally;
use crate::workspace::{Workspace, run};
use crate::{console, nextest, packages, phonekit, provision, scratch, test_runner};

/// A run that takes longer is killed.
const RUN_TIMEOUT: Duration = Duration::from_secs(30 * 60);
const SOAK_TIMEOUT: Duration = Duration::from_secs(24 * 60 * 60);

/// Build and run tests.
#[derive(clap::Args)]
pub(crate) struct Test {
    /// Run the long forms of the tests that have one (sets YUNLING_SOAK=1)
    #[arg(long)]
    soak: bool,
    /// Print the names of the suites and stop
    #[arg(long)]
    list: bool,
    /// Only the Rust tests whose names contain this text
    #[arg(long, short, value_name = "TEXT")]
    filter: Option<String>,
    /// Only these suites: `unit`, the name of an integration test, or a script's
    #[arg(value_name = "SUITE")]
    suites: Vec<String>,
}

#[derive(Default)]
struct SuiteResult {
    suite: Suite,
    tally: Tally,
    duration: Duration,
}

impl Test {
    pub(crate) fn run(self, workspace: &Workspace) -> Result<()> {
        let all = suite::all(&workspace.metadata(&["--no-deps"])?)?;
        let mut suites = suite::select(all, &self.suites)?;
        suites.retain(|suite| self.filter.is_none() || suite.script.is_none());
        if self.list {
            suites.iter().for_each(|suite| println!("{}", suite.name));
            return Ok(());
        }
        provision::ensure(provision::BUILD)?;
        for script in suites.iter().filter_map(|suite| suite.script) {
            script.provision(workspace)?;
        }
        console::build(workspace)?;
        phonekit::build(workspace)?;
        if suites.iter().any(|suite| suite.name == suite::PIPECAT) {
            provision::ensure(&[provision::PYTHON])?;
        }
        if suites.iter().any(|suite| suite.name == suite::CONSOLE) {
            console::provision_browser_tests(workspace)?;
        }
        workspace.claim_target_dir()?;

        provision::ensure(provision::TESTS)?;
        let rust: Vec<&Suite> = suites.iter().filter(|suite| suite.script.is_none()).collect();
        if !rust.is_empty() {
            nextest::provision(workspace)?;
            let started = Instant::now();
            run(nextest::command(workspace, &rust, "all()")?.arg("--no-run"))?;
            println!("\nbuilt the tests in {}", format_minutes(started.elapsed()));
        }

        let started = Instant::now();
        let wants_postgres = suites.iter().any(|suite| suite.on_postgres);
        let server =
            wants_postgres.then(|| Server::start_in(&scratch::postgres_folder())).transpose()?;
        let mut ran = self.run_suites(workspace, &suites, server.as_ref())?;
        println!("\nran the tests in {}", format_minutes(started.elapsed()));
        if let Some(filter) = &self.filter {
            ran.retain(|ran| ran.tally.ran() > 0);
            if ran.is_empty() {
                bail!("no test name contains `{filter}`");
            }
        } else {
            ran.iter_mut().for_each(SuiteResult::fail_if_empty);
        }
        if self.filter.is_none() && self.suites.is_empty() {
            check_nextest_config(workspace, &mut ran)?;
        }
        print_summary(&ran)
    }

    /// Runs the timed Rust tests beside the background scripts, then the other Rust tests, then
    /// the other scripts.
    fn run_suites(
        &self,
        workspace: &Workspace,
        suites: &[Suite],
        postgres: Option<&Server>,
    ) -> Result<Vec<SuiteResult>> {
        let (background, foreground): (Vec<_>, Vec<_>) = suites
            .iter()
            .filter_map(|suite| Some((suite, suite.script?)))
            .partition(|(_, script)| script.is_background());
        if !background.is_empty() || !foreground.is_empty() {
            workspace.build_yunling()?;
        }
        let (mut on_postgres, mut on_sqlite): (Vec<_>, Vec<_>) = suites
            .iter()
            .filter(|suite| suite.script.is_none())
            .map(|suite| SuiteResult { suite: suite.clone(), ..SuiteResult::default() })
            .partition(|result| result.suite.on_postgres);
        let mut run_rust = |subset: &str| {
            self.run_rust(workspace, &mut on_sqlite, subset, None)?;
            self.run_rust(workspace, &mut on_postgres, subset, postgres)
        };
        // Wait for the background scripts, because the other tests would starve them.
        let background = std::thread::scope(|scope| {
            let scripts = scope.spawn(|| self.run_scripts(workspace, background, postgres));
            run_rust(nextest::TIMED)?;
            scripts.join().expect("no panic")
        })?;
        run_rust(nextest::UNTIMED)?;
        let foreground = self.run_scripts(workspace, foreground, postgres)?;
        Ok([on_sqlite, on_postgres, background, foreground].into_iter().flatten().collect())
    }

    /// Runs `subset` of the suites in `results` together, and adds each test to its suite.
    fn run_rust(
        &self,
        workspace: &Workspace,
        results: &mut [SuiteResult],
        subset: &str,
        server: Option<&Server>,
    ) -> Result<()> {
        if results.is_empty() {
            return Ok(());
        }
        let suites: Vec<&Suite> = results.iter().map(|result| &result.suite).collect();
        let mut command = nextest::command(workspace, &suites, subset)?;
        command.arg("--no-tests=pass").args(&self.filter);
        command.env_remove(postgres::URL_ENV_VAR).envs(self.env(server));
        if suites.iter().any(|suite| suite.name == suite::PIPECAT) {
            let requirements = workspace.root().join("examples/pipecat/requirements.txt");
            let environment = packages::python(workspace, &requirements)?;
            command.env("YUNLING_PIPECAT", environment.join("bin/python"));
        }
        if server.is_some() {
            // PostgreSQL-only tests are ignored on SQLite.
            command.arg("--run-ignored=all");
        }
        if self.soak {
            command.arg("--profile=soak");
        }
        let combined =
            test_runner::run(&mut command, self.timeout(), Tally::read_line, std::io::stdout())?;
        for SuiteResult { suite, tally, duration } in &mut *results {
            for test in combined.tests.iter().filter(|test| suite.contains(test)) {
                tally.add_test(test.clone());
                *duration += test.duration;
            }
        }
        // A failure of the run itself, such as a timeout, belongs to no test.
        for failure in &combined.failures {
            if !results.iter().any(|result| result.tally.failures.contains(failure)) {
                results[0].tally.fail(format!("nextest: {failure}"));
            }
        }
        Ok(())
    }

    /// Runs script suites: first the groups, side by side, then the others.
    fn run_scripts(
        &self,
        workspace: &Workspace,
        scripts: Vec<(&Suite, &Script)>,
        postgres: Option<&Server>,
    ) -> Result<Vec<SuiteResult>> {
        let (grouped, alone): (Vec<_>, Vec<_>) =
            scripts.into_iter().partition(|(_, script)| script.group.is_some());
        let start_server = |script: &Script| {
            DevServer::start(script.command(workspace.binary("debug")), script.name)
        };
        let run_suite = |(suite, script, server): (&Suite, &Script, DevServer)| {
            let started = Instant::now();
            let env = self.env(postgres.filter(|_| suite.on_postgres));
            let tally = script.run(workspace, server, &env, self.timeout())?;
            Ok(SuiteResult { suite: suite.clone(), tally, duration: started.elapsed() })
        };
        // Start the servers one by one, because two that start at once would choose the same ports.
        let mut groups = BTreeMap::<_, Vec<_>>::new();
        for (suite, script) in grouped {
            let server = start_server(script)?;
            groups.entry(script.group).or_default().push((suite, script, server));
        }
        let mut results: Vec<Result<SuiteResult>> = std::thread::scope(|scope| {
            let threads: Vec<_> = groups
                .into_values()
                .map(|group| scope.spawn(|| group.into_iter().map(run_suite).collect::<Vec<_>>()))
                .collect();
            threads.into_iter().flat_map(|thread| thread.join().expect("no panic")).collect()
        });
        for (suite, script) in alone {
            results.push(run_suite((suite, script, start_server(script)?)));
        }
        results.into_iter().collect()
    }

    fn env(&self, server: Option<&Server>) -> Vec<(&'static str, String)> {
        let database = server.map(|server| (postgres::URL_ENV_VAR, server.url()));
        let soak = self.soak.then(|| ("YUNLING_SOAK", "1".to_owned()));
        let scratch = ("TMPDIR", scratch::folder().display().to_string());
        database.into_iter().chain(soak).chain([scratch]).collect()
    }

    fn timeout(&self) -> Duration {
        if self.soak { SOAK_TIMEOUT } else { RUN_TIMEOUT }
    }
}

impl SuiteResult {
    /// Catches a suite or filter that a renamed module has left without tests.
    fn fail_if_empty(&mut self) {
        if self.tally.ran() == 0 {
            self.tally.fail("ran no test at all");
        }
        for filter in self.suite.filters {
            if !self.tally.tests.iter().any(|test| test.name.contains(filter)) {
                self.tally.fail(format!("no test name contains `{filter}`"));
            }
        }
    }
}

/// Fails a full run if a pattern in nextest's configuration matches no test.
fn check_nextest_config(workspace: &Workspace, ran: &mut [SuiteResult]) -> Result<()> {
    let config = std::fs::read_to_string(workspace.root().join(nextest::CONFIG))?;
    let names: Vec<&str> =
        ran.iter().flat_map(|ran| &ran.tally.tests).map(|test| test.name.as_str()).collect();
    for pattern in nextest::unmatched_patterns(&config, &names) {
        ran[0].tally.fail(format!("{}: no test matches {pattern}", nextest::CONFIG));
    }
    Ok(())
}

/// Prints the table of suites and the machine-readable total. Fails if any test failed.
fn print_summary(ran: &[SuiteResult]) -> Result<()> {
    let width = ran.iter().map(|ran| ran.suite.name.len()).max().unwrap_or(0).max("suite".len());
    let mut sum = Tally::default();
    println!(
        "\n{:width$}  {:>7}  {:>7}  {:>7}  {:>8}",
        "suite", "passed", "failed", "ignored", "time"
    );
    for SuiteResult { suite, tally, duration } in ran {
        println!(
            "{:width$}  {:>7}  {:>7}  {:>7}  {:>8}",
            suite.name,
            tally.passed,
            tally.failed,
            tally.ignored,
            format_minutes(*duration)
        );
        sum.add(tally);
    }
    for SuiteResult { suite, tally, .. } in ran {
        for failure in &tally.failures {
            let cause = tally.cause(failure).map(|cause| format!(": {cause}"));
            println!("failed: {}: {failure}{}", suite.name, cause.unwrap_or_default());
        }
    }
    let skipped =
        if sum.ignored > 0 { format!(", {} skipped", sum.ignored) } else { String::new() };
    println!("\n{} passed, {} failed{skipped}", sum.passed, sum.failed);
    if sum.failed > 0 {
        let failed_suites: Vec<&str> = ran
            .iter()
            .filter(|ran| ran.tally.failed > 0)
            .map(|ran| ran.suite.name.as_str())
            .collect();
        bail!(
            "tests failed; run only the suites concerned by `cargo xtask test {}`",
            failed_suites.join(" ")
        );
    }
    Ok(())
}

fn format_minutes(time: Duration) -> String {
    format!("{}:{:02} min", time.as_secs() / 60, time.as_secs() % 60)
}
