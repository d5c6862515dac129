//! Aborts the process if an input hangs, which would otherwise go unreported.

use std::io::Write as _;
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;
use std::time::Duration;

/// Wall-clock limit per input, long enough for a very busy machine.
const TIMEOUT: Duration = Duration::from_secs(60);

/// Watches one target's thread until dropped.
pub(crate) struct Watchdog {
    state: Arc<Mutex<State>>,
}

#[derive(Default)]
struct State {
    input_count: u64,
    input: Vec<u8>,
    finished: bool,
}

impl Watchdog {
    pub(crate) fn start(target: &str) -> Self {
        let state = Arc::new(Mutex::new(State::default()));
        let (watched, target) = (Arc::clone(&state), target.to_owned());
        thread::spawn(move || {
            let mut last_input_count = None;
            loop {
                thread::sleep(TIMEOUT);
                let state = watched.lock().unwrap_or_else(PoisonError::into_inner);
                if state.finished {
                    return;
                }
                if last_input_count == Some(state.input_count) {
                    let file = crate::save_input(&target, &state.input);
                    let _ignored = writeln!(
                        std::io::stderr(),
                        "fuzz {target}: an input takes longer than {TIMEOUT:?}; it is in {}",
                        file.display()
                    );
                    std::process::abort();
                }
                last_input_count = Some(state.input_count);
            }
        });
        Self { state }
    }

    /// Records the input that is about to be tried.
    pub(crate) fn record_input(&self, input: &[u8]) {
        let mut state = self.state.lock().unwrap_or_else(PoisonError::into_inner);
        state.input_count += 1;
        state.input.clear();
        state.input.extend_from_slice(input);
    }
}

impl Drop for Watchdog {
    fn drop(&mut self) {
        self.state.lock().unwrap_or_else(PoisonError::into_inner).finished = true;
    }
}
