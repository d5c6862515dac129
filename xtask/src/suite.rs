//! The test suites, and which tests belong to each.

use anyhow::{Context, Result, bail};
use serde_json::Value;

use crate::script::{SCRIPTS, Script};
use crate::tally::TestResult;

/// Test binaries whose top-level modules are suites of their own.
const SPLIT_BY_MODULE: &[&str] = &["e2e", "engine"];

/// The suite that needs a browser.
pub(crate) const CONSOLE: &str = "console";

/// The suite that needs pipecat.
pub(crate) const PIPECAT: &str = "pipecat";

/// The name of the suite of all unit tests.
const UNIT: &str = "unit";

/// Appended to a suite's name for its rerun on PostgreSQL.
const POSTGRES_SUFFIX: &str = "_postgres";

/// Suites that also run on PostgreSQL, each with substrings that select its tests (empty selects
/// all). Their code is independent of the database (yunling-store's `test_database`).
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

/// A group of tests with one line in the summary.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct Suite {
    /// `unit`, or the name of a test binary, test module or script; with `_postgres` for a rerun.
    pub(crate) name: String,
    /// Whether it needs the tests' PostgreSQL server.
    pub(crate) on_postgres: bool,
    /// The script to run; `None` for Rust tests.
    pub(crate) script: Option<&'static Script>,
    /// The integration test binary; `None` for unit tests.
    binary: Option<String>,
    /// The prefix of its test names.
    prefix: String,
    /// If not empty, only tests whose names contain one of these.
    pub(crate) filters: &'static [&'static str],
}

impl Suite {
    fn named(name: &str) -> Self {
        Self { name: name.to_owned(), ..Self::default() }
    }

    fn from_binary(binary: &str) -> Self {
        Self { binary: Some(binary.to_owned()), ..Self::named(binary) }
    }

    fn from_module(binary: &str, module: &str) -> Self {
        Self { name: module.to_owned(), prefix: format!("{module}::"), ..Self::from_binary(binary) }
    }

    fn from_script(script: &'static Script) -> Self {
        Self { script: Some(script), on_postgres: script.postgres, ..Self::named(script.name) }
    }

    /// Returns the suite's rerun on PostgreSQL, if it is listed in [`BOTH_DATABASES`].
    fn postgres_rerun(&self) -> Option<Self> {
        let (_, filters) = BOTH_DATABASES.iter().find(|(name, _)| *name == self.name)?;
        let name = format!("{}{POSTGRES_SUFFIX}", self.name);
        Some(Self { name, on_postgres: true, filters, ..self.clone() })
    }

    /// Returns the cargo arguments that select the suite's targets.
    pub(crate) fn targets(&self) -> Vec<String> {
        match &self.binary {
            Some(binary) => vec![format!("--test={binary}")],
            None => vec!["--lib".to_owned(), "--bins".to_owned()],
        }
    }

    /// Returns the nextest expression that selects the suite's tests.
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

    /// Returns whether a test belongs to this suite, given a run that included the suite.
    pub(crate) fn contains(&self, test: &TestResult) -> bool {
        // Binary IDs: `CRATE`, `CRATE::bin/NAME`, or `CRATE::NAME` for an integration test.
        let binary = test.binary_id.split_once("::").map(|(_, name)| name);
        binary.filter(|name| !name.contains('/')) == self.binary.as_deref()
            && test.name.starts_with(&self.prefix)
    }
}

/// Lists all suites from the output of `cargo metadata`: unit tests, integration tests, then
/// scripts.
pub(crate) fn all(metadata: &Value) -> Result<Vec<Suite>> {
    let packages = metadata["packages"].as_array().context("cargo's metadata lists no packages")?;
    let targets = packages.iter().filter_map(|package| package["targets"].as_array()).flatten();
    let mut suites = Vec::new();
    for target in targets.filter(|target| target["kind"][0] == "test") {
        let binary = target["name"].as_str().context("a test target has no name")?;
        if !SPLIT_BY_MODULE.contains(&binary) {
            suites.push(Suite::from_binary(binary));
            continue;
        }
        let path = target["src_path"].as_str().context("a test target has no source")?;
        let main = std::fs::read_to_string(path).with_context(|| format!("cannot read {path}"))?;
        let modules = main.lines().filter_map(|line| line.split_once("mod ")?.1.strip_suffix(';'));
        let modules = modules.filter(|module| *module != "support");
        suites.extend(modules.map(|module| Suite::from_module(binary, module)));
    }
    suites.sort_by(|a, b| a.name.cmp(&b.name));
    suites.insert(0, Suite::named(UNIT));
    let reruns: Vec<Suite> = suites.iter().filter_map(Suite::postgres_rerun).collect();
    Ok(suites.into_iter().chain(reruns).chain(SCRIPTS.iter().map(Suite::from_script)).collect())
}

/// Returns the `wanted` suites in the order of `all`, or every suite if `wanted` is empty.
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
    #![expect(clippy::unwrap_used, reason = "tests")]

    use serde_json::json;

    use super::*;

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
    fn suite_selects_its_targets_and_tests() {
        let (unit, ladders) = (Suite::named("unit"), Suite::from_module("engine", "ladders"));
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
    fn postgres_rerun_has_same_tests_and_own_name() {
        let original = Suite::from_module("e2e", "calls_notice");
        let rerun = original.postgres_rerun().unwrap();
        assert_eq!((rerun.name.as_str(), rerun.on_postgres), ("calls_notice_postgres", true));
        assert_eq!(rerun.filterset(), original.filterset());
        let unit = Suite::named("unit").postgres_rerun().unwrap();
        assert!(unit.filterset().starts_with("!kind(test) & test(/api::tests::|"), "{unit:?}");
        assert_eq!(Suite::named("ladders").postgres_rerun(), None);
    }

    #[test]
    fn unknown_suite_error_lists_known_suites() {
        let error = select(all(&metadata()).unwrap(), &["stroe".into()]).unwrap_err().to_string();
        assert!(error.contains("`stroe`") && error.contains("store, unit_postgres"), "{error}");
        let chosen = select(all(&metadata()).unwrap(), &["store".into()]).unwrap();
        assert_eq!(chosen, [Suite::from_binary("store")]);
    }
}
