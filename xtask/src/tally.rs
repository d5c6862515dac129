//! Parses a test run's output into counts and a list of failures.

use std::time::Duration;

/// The summary truncates a failure's cause to this length.
const MAX_CAUSE_CHARS: usize = 240;

/// One test of a nextest run.
#[derive(Debug, Default, Clone, PartialEq, Eq)]
pub(crate) struct TestResult {
    pub(crate) binary_id: String,
    pub(crate) name: String,
    pub(crate) passed: bool,
    pub(crate) duration: Duration,
    /// Where a failed test panicked, and the start of its message.
    pub(crate) cause: String,
}

impl TestResult {
    /// Parses a status line: `PASS [   0.012s] ( 3/80) BINARY_ID NAME`.
    fn parse(line: &str) -> Option<Self> {
        let (status, rest) = line.split_once(" [")?;
        let (seconds, rest) = rest.split_once("s] (")?;
        let (binary_id, name) = rest.split_once(") ")?.1.split_once(' ')?;
        Some(Self {
            binary_id: binary_id.to_owned(),
            name: name.trim().to_owned(),
            passed: status.trim() == "PASS",
            duration: Duration::try_from_secs_f64(seconds.trim().parse().ok()?).ok()?,
            cause: String::new(),
        })
    }

    /// Reads a line of a failed test's output, which follows its status line.
    fn read_output(&mut self, line: &str) {
        if self.cause.is_empty() {
            let location = line.split_once(" panicked at ").map_or("", |(_, location)| location);
            self.cause = location.rsplit('/').next().unwrap_or(location).to_owned();
        } else if self.cause.ends_with(':') {
            self.cause = truncate(&format!("{} {}", self.cause, line.trim()));
        }
    }
}

/// The sum of one or more test runs.
#[derive(Debug, Default, Clone, PartialEq, Eq)]
pub(crate) struct Tally {
    pub(crate) passed: u64,
    pub(crate) failed: u64,
    pub(crate) ignored: u64,
    /// The names of failed tests, and other failures of the run.
    pub(crate) failures: Vec<String>,
    /// The individual Rust tests.
    pub(crate) tests: Vec<TestResult>,
    /// The last exception that a script printed.
    pub(crate) exception: Option<String>,
}

impl Tally {
    /// Counts one line of nextest's output.
    pub(crate) fn read_line(&mut self, line: &str) {
        if let Some(test) = TestResult::parse(line) {
            self.add_test(test);
        } else if let Some(test) = self.tests.last_mut().filter(|test| !test.passed) {
            test.read_output(line);
        }
    }

    /// Returns the cause of the named Rust test's failure, if it printed one.
    pub(crate) fn cause(&self, name: &str) -> Option<&str> {
        let test = self.tests.iter().find(|test| test.name == name && !test.cause.is_empty());
        test.map(|test| test.cause.as_str())
    }

    pub(crate) fn add_test(&mut self, test: TestResult) {
        if test.passed {
            self.passed += 1;
        } else {
            self.fail(&test.name);
        }
        self.tests.push(test);
    }

    /// Counts one line of a script's output, which reports `FAILED NAME` and ends with `3 passed, 1
    /// failed`.
    pub(crate) fn read_script_line(&mut self, line: &str) {
        if let Some(name) = line.strip_prefix("FAILED ") {
            let cause = self.exception.take().map(|exception| format!(": {exception}"));
            self.failures.push(format!("{name}{}", cause.unwrap_or_default()));
        } else if is_exception(line) {
            self.exception = Some(truncate(line));
        } else if is_summary_line(line) {
            self.passed += count_before(line, " passed");
            self.failed += count_before(line, " failed");
            self.ignored += count_before(line, " skipped");
        }
    }

    /// Counts one failure. Also used for a crash or hang outside any test.
    pub(crate) fn fail(&mut self, description: impl Into<String>) {
        self.failed += 1;
        self.failures.push(description.into());
    }

    /// Adds another run's counts and failures.
    pub(crate) fn add(&mut self, other: &Self) {
        self.passed += other.passed;
        self.failed += other.failed;
        self.ignored += other.ignored;
        self.failures.extend(other.failures.iter().cloned());
    }

    /// Returns the number of tests that passed or failed.
    pub(crate) fn ran(&self) -> u64 {
        self.passed + self.failed
    }
}

fn truncate(text: &str) -> String {
    text.chars().take(MAX_CAUSE_CHARS).collect()
}

/// Matches `AssertionError: …` from Python, or `AssertionError [ERR_ASSERTION]: …` from Node.js.
fn is_exception(line: &str) -> bool {
    line.split([' ', ':']).next().is_some_and(|word| word.ends_with("Error"))
}

/// Matches exactly `3 passed, 1 failed` or `3 passed, 1 failed, 2 skipped`.
fn is_summary_line(line: &str) -> bool {
    let mut parts = line.split(", ").map(|part| part.split_once(' '));
    let mut next_is = |word: &str| match parts.next() {
        Some(Some((number, found))) => found == word && number.parse::<u64>().is_ok(),
        _ => false,
    };
    next_is("passed")
        && next_is("failed")
        && (line.matches(", ").count() == 1 || next_is("skipped"))
}

/// Returns the number just before `word`, or 0.
fn count_before(text: &str, word: &str) -> u64 {
    let Some(end) = text.find(word) else { return 0 };
    let digits = text[..end].bytes().rev().take_while(u8::is_ascii_digit).count();
    text[end - digits..end].parse().unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counts_status_lines_and_names_failures() {
        let cases = [
            ("        PASS [   0.012s] (  3/800) yunling gate::allows", [1, 0, 0], None),
            (
                "        FAIL [  10.500s] (4/8) yunling::e2e gate::refuses",
                [0, 1, 0],
                Some("gate::refuses"),
            ),
            ("   LEAK-FAIL [   1.000s] (5/8) yunling leaks", [0, 1, 0], Some("leaks")),
            ("     SIGABRT [   1.000s] (6/8) yunling aborts", [0, 1, 0], Some("aborts")),
            ("        SLOW [> 60.000s] (───) yunling waits", [0, 0, 0], None),
            ("     Summary [  12.000s] 8 tests run: 5 passed (1 slow), 3 failed", [0, 0, 0], None),
            ("    test gate::refuses ... FAILED", [0, 0, 0], None),
        ];
        for (line, counts, failure) in cases {
            let mut tally = Tally::default();
            tally.read_line(line);
            assert_eq!([tally.passed, tally.failed, tally.ignored], counts, "{line}");
            assert_eq!(tally.failures.first().map(String::as_str), failure, "{line}");
        }
    }

    #[test]
    fn script_summary_must_be_a_whole_line() {
        let cases = [
            ("12 passed, 1 failed", [12, 1, 0]),
            ("12 passed, 0 failed, 3 skipped", [12, 0, 3]),
            ("so far 12 passed, 1 failed", [0, 0, 0]),
            ("12 passed", [0, 0, 0]),
            ("12 passed, 1 failed, 2 of them twice", [0, 0, 0]),
        ];
        for (line, counts) in cases {
            let mut tally = Tally::default();
            tally.read_script_line(line);
            assert_eq!([tally.passed, tally.failed, tally.ignored], counts, "{line}");
        }
        let mut tally = Tally::default();
        tally.read_script_line("FAILED a captcha: no answer");
        assert_eq!(tally.failures, ["a captcha: no answer"]);
    }

    #[test]
    fn a_failure_keeps_its_first_cause() {
        let mut tally = Tally::default();
        for line in [
            "        FAIL [  10.500s] (4/8) yunling::e2e gate::refuses",
            "    thread 'gate::refuses' (71) panicked at platform/tests/e2e/gate.rs:12:5:",
            "    expected 403",
            "    thread 'other' panicked at platform/tests/e2e/other.rs:1:1:",
            "        PASS [   0.012s] (5/8) yunling gate::allows",
        ] {
            tally.read_line(line);
        }
        assert_eq!(tally.cause("gate::refuses"), Some("gate.rs:12:5: expected 403"));
        assert_eq!(tally.cause("gate::allows"), None);

        let mut tally = Tally::default();
        for line in ["AssertionError: 1 != 2", "    at main.mjs:3", "FAILED one", "FAILED two"] {
            tally.read_script_line(line);
        }
        assert_eq!(tally.failures, ["one: AssertionError: 1 != 2", "two"]);
    }

    #[test]
    fn sums_keep_every_failure() {
        let mut sum = Tally { passed: 3, ..Tally::default() };
        let mut hung = Tally { passed: 1, ..Tally::default() };
        hung.fail("hung");
        sum.add(&hung);
        assert_eq!(
            sum,
            Tally { passed: 4, failed: 1, failures: vec!["hung".into()], ..Tally::default() }
        );
        assert_eq!(sum.ran(), 5);
    }
}
