//! The test suites, and which tests belong to each.

use crate::script::{SCRIPTS, Script};
use crate::tally::TestResult;
use anyhow::{Context, Result, bail};
use serde_json::Value;

/// Test binaries whose top-level modules are suites of their own.
const SPLIT_BY_MODULE: &[&str] = &["e2e", "engine"];

/// The suite that needs a browser.
pub(crate) const CONSOLE: &str = "console";

/// The suite that needs pipecat.
pub(crate) const PIPECAT: &str = "pipecat";

/// The name of the suite of all unit tests.
const UNIT: &str = "unit";

/// What the second run of a suite, on PostgreSQL, is called.
const ON_POSTGRES: &str = "_postgres";

/// Suites that are run on PostgreSQL as well, and those of their tests: all, or those whose names
/// hold one of these words. Their code names no database (yunling-store's `test_database`).
const BOTH_DATABASES: &[(&str, &[&str])] = &[
    (
        UNIT,
        &[
            "api::tests::",
            "calls::tests::",
            "notices::submit::tests::",
            "batches::submit::tests::",
            "finish::tests::",
            "campaigns::",
            "do_not_call::tests::",
            "exports::tests::",
            "jobs::tests::",
        ],
    ),
    ("store", &[]),
    ("deliveries", &[]),
    ("delivery_callbacks", &["crash", "sent_again", "gone_is_disabled"]),
    ("callback_urls", &[]),
    ("calls_notice", &[]),
    ("calls_batch", &[]),
    ("calls_campaign", &[]),
    ("crash_recovery", &[]),
    ("crash_click", &[]),
    ("crash_exports", &["push"]),
    ("crash_batch", &[]),
    ("crash_campaign", &[]),
    ("inbound", &["is_recorded", "voicemail", "same_agent", "crash"]),
    ("agents", &["wraps_up", "campaign", "own_time"]),
    ("streams", &["outbound"]),
    ("sip_phones", &["restart"]),
];

/// One line of the summary.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct Suite {
    /// `unit`, or the name of a test binary, test module or script; with `_postgres` for a rerun.
    pub(crate) name: String,
    /// Whether it needs the tests' PostgreSQL server.
    pub(crate) on_postgres: bool,
    /// What it runs, if it is not a Rust test.
    pub(crate) script: Option<&'static Script>,
    /// The integration test binary; `None` for unit tests.
    binary: Option<String>,
    /// What the names of its tests begin with.
    prefix: String,
    /// If not empty, only tests whose names contain one of these.
    pub(crate) filters: &'static [&'static str],
}

impl Suite {
    fn named(name: &str) -> Self {
        Self { name: name.to_owned(), ..Self::default() }
    }

    fn of_binary(binary: &str) -> Self {
        Self { binary: Some(binary.to_owned()), ..Self::named(binary) }
    }

    fn of_module(binary: &str, module: &str) -> Self {
        Self { name: module.to_owned(), prefix: format!("{module}::"), ..Self::of_binary(binary) }
    }

    fn of_script(script: &'static Script) -> Self {
        Self { script: Some(script), on_postgres: script.postgres, ..Self::named(script.name) }
    }

    /// Its rerun on PostgreSQL, if it is one of [`BOTH_DATABASES`].
    fn on_postgres(&self) -> Option<Self> {
        let (_, filters) = BOTH_DATABASES.iter().find(|(name, _)| *name == self.name)?;
        let name = format!("{}{ON_POSTGRES}", self.name);
        Some(Self { name, on_postgres: true, filters, ..self.clone() })
    }

    /// The cargo arguments that select its targets.
    pub(crate) fn targets(&self) -> Vec<String> {
        match &self.binary {
            Some(binary) => vec![format!("--test={binary}")],
            None => vec!["--lib".to_owned(), "--bins".to_owned()],
        }
    }

    /// The nextest expression that selects its tests.
    pub(crate) fn filterset(&self) -> String {
        let mut set = match &self.binary {
            Some(binary) => format!("binary(={binary}) & test(/^{}/)", self.prefix),
            None => "!kind(test)".to_owned(),
        };
        if !self.filters.is_empty() {
            set += &format!(" & test(/{}/)", self.filters.join("|"));
        }
        set
    }

    /// Whether a result of a run that included this suite is one of its own.
    pub(crate) fn contains(&self, test: &TestResult) -> bool {
        // Binary IDs: `CRATE`, `CRATE::bin/NAME`, or `CRATE::NAME` for an integration test.
        let binary = test.binary_id.split_once("::").map(|(_, name)| name);
        binary.filter(|name| !name.contains('/')) == self.binary.as_deref()
            && test.name.starts_with(&self.prefix)
    }
}

/// All suites, from the output of `cargo metadata`: unit tests, integration tests, then scripts.
pub(crate) fn all(metadata: &Value) -> Result<Vec<Suite>> {
    let packages = metadata["packages"].as_array().context("cargo's metadata lists no packages")?;
    let targets = packages.iter().filter_map(|package| package["targets"].as_array()).flatten();
    let mut suites = Vec::new();
    for target in targets.filter(|target| target["kind"][0] == "test") {
        let binary = target["name"].as_str().context("a test target has no name")?;
        if !SPLIT_BY_MODULE.contains(&binary) {
            suites.push(Suite::of_binary(binary));
            continue;
        }
        let path = target["src_path"].as_str().context("a test target has no source")?;
        let main = std::fs::read_to_string(path).with_context(|| format!("cannot read {path}"))?;
        let modules = main.lines().filter_map(|line| line.split_once("mod ")?.1.strip_suffix(';'));
        let modules = modules.filter(|module| *module != "support");
        suites.extend(modules.map(|module| Suite::of_module(binary, module)));
    }
    suites.sort_by(|a, b| a.name.cmp(&b.name));
    suites.insert(0, Suite::named(UNIT));
    let reruns: Vec<Suite> = suites.iter().filter_map(Suite::on_postgres).collect();
    Ok(suites.into_iter().chain(reruns).chain(SCRIPTS.iter().map(Suite::of_script)).collect())
}

/// The wanted ones among `all`, in `all`'s order; all of them where none is named.
pub(crate) fn select(all: Vec<Suite>, wanted: &[String]) -> Result<Vec<Suite>> {
    let unknown: Vec<&str> = wanted
        .iter()
        .map(String::as_str)
        .filter(|name| !all.iter().any(|suite| suite.name == *name))
        .collect();
    if !unknown.is_empty() {
        let known: Vec<&str> = all.iter().map(|suite| suite.name.as_str()).collect();
        bail!("there is no suite `{}`; there are: {}", unknown.join("`, `"), known.join(", "));
    }
    if wanted.is_empty() {
        return Ok(all);
    }
    Ok(all.into_iter().filter(|suite| wanted.contains(&suite.name)).collect())
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "a panic with its line is what a test is for")]

    use super::*;
    use serde_json::json;

    fn metadata() -> Value {
        let engine = concat!(env!("CARGO_MANIFEST_DIR"), "/../switch/tests/engine/main.rs");
        json!({ "packages": [
            { "targets": [{ "kind": ["test"], "name": "store" }] },
            { "targets": [{ "kind": ["lib"], "name": "yunling_switch" }, { "kind": ["test"], "name": "engine", "src_path": engine }] },
        ]})
    }

    #[test]
    fn unit_tests_come_first_and_scripts_last() {
        let suites = all(&metadata()).unwrap();
        let names: Vec<&str> = suites.iter().map(|suite| suite.name.as_str()).collect();
        let rust =
            ["unit", "hostile_survival", "ladders", "store", "unit_postgres", "store_postgres"];
        let scripts: Vec<&str> = SCRIPTS.iter().map(|script| script.name).collect();
        assert_eq!(names, [&rust[..], &scripts].concat());
    }

    #[test]
    fn a_suite_knows_how_it_is_run() {
        let (unit, ladders) = (Suite::named("unit"), Suite::of_module("engine", "ladders"));
        assert_eq!(unit.targets(), ["--lib", "--bins"]);
        assert_eq!(ladders.targets(), ["--test=engine"]);
        assert_eq!(ladders.filterset(), "binary(=engine) & test(/^ladders::/)");
        for (binary_id, name, expected) in [
            ("yunling-switch", "ladders::a", (true, false)),
            ("xtask::bin/xtask", "a", (true, false)),
            ("yunling-switch::engine", "ladders::a", (false, true)),
            ("yunling-switch::engine", "floods::a", (false, false)),
        ] {
            let test =
                TestResult { binary_id: binary_id.into(), name: name.into(), ..Default::default() };
            assert_eq!((unit.contains(&test), ladders.contains(&test)), expected, "{test:?}");
        }
    }

    #[test]
    fn a_suite_on_postgresql_is_the_same_with_its_own_name() {
        let here = Suite::of_module("e2e", "calls_notice");
        let there = here.on_postgres().unwrap();
        assert_eq!((there.name.as_str(), there.on_postgres), ("calls_notice_postgres", true));
        assert_eq!(there.filterset(), here.filterset());
        let unit = Suite::named("unit").on_postgres().unwrap();
        assert!(unit.filterset().starts_with("!kind(test) & test(/api::tests::|"), "{unit:?}");
        assert_eq!(Suite::named("ladders").on_postgres(), None);
    }

    #[test]
    fn a_wrong_name_is_refused_with_the_right_ones() {
        let error = select(all(&metadata()).unwrap(), &["stroe".into()]).unwrap_err().to_string();
        assert!(error.contains("`stroe`") && error.contains("store, unit_postgres"), "{error}");
        let chosen = select(all(&metadata()).unwrap(), &["store".into()]).unwrap();
        assert_eq!(chosen, [Suite::of_binary("store")]);
    }
}
