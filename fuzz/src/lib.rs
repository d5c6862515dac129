//! Feeds mutated input to a function that must survive anything, and checks its resource use.
//!
//! A [`Target`] has seeds, a dictionary and limits; [`Target::run`] mutates the seeds until its
//! time is up. It needs no instrumentation or nightly compiler: instead of branch coverage, the
//! check returns an outcome, and an input with a new outcome joins the seeds. This explores parsers
//! whose outcomes differ, at the full speed of the code under test, inside ordinary `cargo test`.
//!
//! | variable | meaning |
//! |---|---|
//! | `YUNLING_FUZZ_SECONDS` | run time per target; default 2 s, or 10 min with `YUNLING_SOAK` |
//! | `YUNLING_FUZZ_SEED` | RNG seed; by default fixed, or from the clock in a soak run |
//! | `YUNLING_FUZZ_REPLAY` | an input file to run alone, in the target that its name starts with |
//!
//! A failing input is written to a file, and the panic message shows how to replay it. To reproduce
//! an input that hangs or kills the process, use the seed that is printed at the start.

mod measure;
mod mutate;
mod watchdog;

use std::collections::HashSet;
use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher, Hash};
use std::io::Write as _;
use std::path::PathBuf;
use std::time::{Duration, Instant, SystemTime};

pub use fastrand::Rng;
pub use measure::Limits;
pub use mutate::Mutator;

/// Default run time of a target.
const DEFAULT_DURATION: Duration = Duration::from_secs(2);

/// Run time of a target in a soak run.
const SOAK_DURATION: Duration = Duration::from_secs(600);

/// Limit on inputs retained for their new outcome. Beyond it, a new input replaces an old one.
const MAX_POOL_SIZE: usize = 512;

/// Limit on remembered outcomes. Beyond it, no outcome counts as new.
const MAX_OUTCOMES: usize = 65_536;

/// A fuzz target: code that handles untrusted bytes.
pub struct Target<'a> {
    /// Used in file names and log lines: lower case and underscores.
    pub name: &'a str,
    /// The arguments of `cargo` that run this target alone.
    pub cargo_args: &'a str,
    /// Valid inputs. Each is first tried unchanged.
    pub seeds: Vec<Vec<u8>>,
    /// Tokens of the input format, which mutations insert.
    pub dictionary: &'a [&'a str],
    /// Maximum input length in bytes.
    pub max_len: usize,
    /// Resource limits per input.
    pub limits: Limits,
}

impl Target<'_> {
    /// Runs until the time is up. `check` panics if a property does not hold, and returns a coarse
    /// outcome, such as a status and a few counts.
    ///
    /// # Panics
    /// If `check` panics or an input exceeds [`Target::limits`].
    pub fn run<O: Hash>(&self, mut check: impl FnMut(&[u8]) -> O) {
        if let Ok(file) = std::env::var("YUNLING_FUZZ_REPLAY") {
            return self.replay(&PathBuf::from(file), &mut check);
        }
        let (seed, duration) = (seed(self.name), run_duration());
        // Bypasses the test's output capture, so that the seed is shown even if the process dies.
        let _ignored = writeln!(std::io::stderr(), "fuzz {}: seed {seed}, {duration:?}", self.name);
        let mut rng = Rng::with_seed(seed);
        let mut pool = self.seeds.clone();
        let mut outcomes = HashSet::new();
        let watchdog = watchdog::Watchdog::start(self.name);
        for input in &self.seeds {
            outcomes.insert(self.try_one(input, &watchdog, &mut check));
        }
        let mutator = Mutator::new(self.dictionary, self.max_len);
        let (started, mut input_count) = (Instant::now(), 0u64);
        while started.elapsed() < duration {
            let input = mutator.mutate(&pool, &mut rng);
            let outcome = self.try_one(&input, &watchdog, &mut check);
            input_count += 1;
            if outcomes.len() < MAX_OUTCOMES && outcomes.insert(outcome) {
                if pool.len() < MAX_POOL_SIZE {
                    pool.push(input);
                } else {
                    // Seeds are never replaced.
                    let index = self.seeds.len()
                        + rng.usize(..MAX_POOL_SIZE - self.seeds.len().min(MAX_POOL_SIZE - 1));
                    if let Some(old) = pool.get_mut(index) {
                        *old = input;
                    }
                }
            }
        }
        let _ignored = writeln!(
            std::io::stderr(),
            "fuzz {}: {input_count} inputs, {} outcomes",
            self.name,
            outcomes.len()
        );
        assert!(input_count > 0, "no input was tried within {duration:?}");
    }

    fn replay<O: Hash>(&self, file: &PathBuf, check: &mut impl FnMut(&[u8]) -> O) {
        let name = file.file_name().unwrap_or_default().to_string_lossy();
        if name.strip_prefix(self.name).is_some_and(|rest| rest.starts_with('-')) {
            let input = std::fs::read(file)
                .unwrap_or_else(|error| panic!("{} cannot be read: {error}", file.display()));
            self.try_one(&input, &watchdog::Watchdog::start(self.name), check);
        }
    }

    fn try_one<O: Hash>(
        &self,
        input: &[u8],
        watchdog: &watchdog::Watchdog,
        check: &mut impl FnMut(&[u8]) -> O,
    ) -> u64 {
        watchdog.record_input(input);
        let (outcome, cost) = measure::measure(|| check(input));
        let problem = match outcome {
            Ok(outcome) => match self.limits.exceeded_by(cost, input.len()) {
                None => {
                    return BuildHasherDefault::<DefaultHasher>::default().hash_one(outcome);
                }
                Some(problem) => problem,
            },
            // The panic hook has printed the message.
            Err(()) => "the target panicked, see above".to_owned(),
        };
        let file = save_input(self.name, input);
        panic!(
            "{}: {problem}. The input of {} bytes is in {file}; replay it with\n    \
             YUNLING_FUZZ_REPLAY={file} cargo {}",
            self.name,
            input.len(),
            self.cargo_args,
            file = file.display()
        );
    }
}

/// Writes a failing input to a file and returns its path.
fn save_input(name: &str, input: &[u8]) -> PathBuf {
    let hash = BuildHasherDefault::<DefaultHasher>::default().hash_one(input);
    let folder = std::env::temp_dir().join("yunling-fuzz");
    let file = folder.join(format!("{name}-{hash:016x}"));
    let written = std::fs::create_dir_all(&folder).and_then(|()| std::fs::write(&file, input));
    if let Err(error) = written {
        let _ignored = writeln!(std::io::stderr(), "{} not written: {error}", file.display());
    }
    file
}

fn is_soak() -> bool {
    std::env::var_os("YUNLING_SOAK").is_some()
}

fn run_duration() -> Duration {
    match std::env::var("YUNLING_FUZZ_SECONDS") {
        Ok(text) => {
            Duration::from_secs(text.parse().expect("YUNLING_FUZZ_SECONDS is a whole number"))
        }
        Err(_) if is_soak() => SOAK_DURATION,
        Err(_) => DEFAULT_DURATION,
    }
}

fn seed(name: &str) -> u64 {
    match std::env::var("YUNLING_FUZZ_SEED") {
        Ok(text) => text.parse().expect("YUNLING_FUZZ_SEED is a whole number"),
        Err(_) if is_soak() => {
            #[expect(
                clippy::disallowed_methods,
                reason = "the seed is printed, so a run can be repeated"
            )]
            let now = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH);
            now.map_or(1, |now| now.as_secs())
        }
        Err(_) => BuildHasherDefault::<DefaultHasher>::default().hash_one(name),
    }
}

#[cfg(test)]
mod tests {
    use std::panic::{AssertUnwindSafe, catch_unwind};

    use super::*;

    fn target<'a>(seeds: &[&[u8]], dictionary: &'a [&'a str]) -> Target<'a> {
        Target {
            name: "selftest",
            cargo_args: "test -p yunling-fuzz --lib",
            seeds: seeds.iter().map(|seed| seed.to_vec()).collect(),
            dictionary,
            max_len: 256,
            limits: Limits { cpu_ms: 1_000, fixed_bytes: 1 << 20, bytes_per_byte: 16 },
        }
    }

    fn failure(target: &Target<'_>, check: impl FnMut(&[u8]) -> u8) -> String {
        let mut check = check;
        let failed = catch_unwind(AssertUnwindSafe(|| target.run(&mut check)));
        match failed {
            Ok(()) => panic!("the fault was not found"),
            Err(panic) => panic.downcast_ref::<String>().cloned().unwrap_or_default(),
        }
    }

    /// The fault needs three steps, each of which changes the outcome.
    #[test]
    fn finds_a_deep_fault_and_saves_the_input() {
        let target = target(&[b"a=1;b=2;c=3"], &["a=7", "b=9", "c=x"]);
        let message = failure(&target, |input| {
            let text = String::from_utf8_lossy(input);
            let steps = ["a=7", "b=9", "c=x"].map(|step| text.contains(step));
            assert!(steps != [true; 3], "this panic is part of a test");
            steps.iter().fold(0, |sum, step| sum << 1 | u8::from(*step))
        });
        assert!(message.contains("the target panicked"), "{message}");
        let file =
            message.split("YUNLING_FUZZ_REPLAY=").nth(1).and_then(|rest| rest.split(' ').next());
        let input = std::fs::read(file.unwrap_or_default()).unwrap_or_default();
        let text = String::from_utf8_lossy(&input).into_owned();
        assert!(["a=7", "b=9", "c=x"].iter().all(|step| text.contains(step)), "{text}");
    }

    #[test]
    fn exceeding_a_limit_fails() {
        let target = target(&[b"x"], &[]);
        let message = failure(&target, |_| {
            u8::try_from(vec![1u8; 3 << 20].iter().map(|byte| u32::from(*byte)).sum::<u32>() % 7)
                .unwrap_or(0)
        });
        assert!(message.contains("allocated"), "{message}");
        let message = failure(&target, |input| {
            let started = Instant::now();
            let mut sum = 0u8;
            while started.elapsed() < Duration::from_secs(3) {
                sum = sum.wrapping_add(std::hint::black_box(input.len() as u8));
            }
            sum
        });
        assert!(message.contains("of CPU time"), "{message}");
    }
}
