//! The control channel to the parent process: command lines in, JSON out.

use std::io::{BufRead as _, Write as _};
use std::sync::mpsc::{Receiver, channel};

use serde_json::Value;

/// Reads the lines of standard input on a separate thread. The channel closes at end of input,
/// which signals that the parent process has exited.
pub(crate) fn stdin_lines() -> Receiver<String> {
    let (sender, receiver) = channel();
    std::thread::spawn(move || {
        for line in std::io::stdin().lock().lines().map_while(Result::ok) {
            if sender.send(line).is_err() {
                break;
            }
        }
    });
    receiver
}

/// Prints one line of JSON. A closed pipe is ignored.
pub(crate) fn emit(value: &Value) {
    let mut out = std::io::stdout().lock();
    let _ = writeln!(out, "{value}").and_then(|()| out.flush());
}
