//! Runs a test command, echoes its output, counts its results, and kills it if it hangs.

use std::io::{BufRead, BufReader, Read, Write};
use std::process::{Command, Stdio};
use std::sync::{Arc, Mutex, PoisonError, mpsc};
use std::time::{Duration, Instant};

use anyhow::{Context, Result};

use crate::process_tree;
use crate::tally::Tally;
use crate::workspace::format_command;

const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// If the output stays open longer after the child exits, the child has left a process behind.
const OUTPUT_CLOSE_TIMEOUT: Duration = Duration::from_secs(5);

/// Adds a line of output to the tally.
pub(crate) type LineParser = fn(&mut Tally, &str);

/// Runs the command for at most `timeout`, passing each line of output to `parse_line` and `echo`.
/// A crash, a hang or a leftover process also counts as a failure.
pub(crate) fn run(
    command: &mut Command,
    timeout: Duration,
    parse_line: LineParser,
    echo: impl Write + Send + 'static,
) -> Result<Tally> {
    let command_line = format_command(command);
    // nextest reports on standard error, scripts on standard output.
    let (output, writer) = std::io::pipe()?;
    let mut child = command
        .stdin(Stdio::null())
        .stdout(writer.try_clone()?)
        .stderr(writer)
        .spawn()
        .with_context(|| format!("cannot start `{command_line}`"))?;
    // Close our write ends of the pipe, so that it reaches EOF when the child exits.
    command.stdout(Stdio::null()).stderr(Stdio::null());
    let tally = Arc::new(Mutex::new(Tally::default()));
    let closed = read_in_background(output, echo, parse_line, Arc::clone(&tally));

    let started = Instant::now();
    let mut hung = false;
    let status = loop {
        if let Some(status) = child.try_wait()? {
            break status;
        }
        if !hung && started.elapsed() > timeout {
            hung = true;
            process_tree::kill(child.id());
        }
        std::thread::sleep(POLL_INTERVAL);
    };
    let output_closed = closed.recv_timeout(OUTPUT_CLOSE_TIMEOUT).is_ok();

    let mut tally = tally.lock().unwrap_or_else(PoisonError::into_inner).clone();
    if hung {
        tally.fail(format!("did not finish within {} min and was killed", timeout.as_secs() / 60));
    } else if !status.success() && tally.failed == 0 {
        tally.fail(format!("exited with {status} but no test failed: it crashed or did not build"));
    }
    if !output_closed {
        tally.fail("leaked a process that still holds its output open");
    }
    Ok(tally)
}

/// Echoes and parses each line. The returned channel signals the end of the output.
fn read_in_background(
    output: impl Read + Send + 'static,
    mut echo: impl Write + Send + 'static,
    parse_line: LineParser,
    tally: Arc<Mutex<Tally>>,
) -> mpsc::Receiver<()> {
    let (closed, receiver) = mpsc::channel();
    std::thread::spawn(move || {
        let mut output = BufReader::new(output);
        let mut line = Vec::new();
        while output.read_until(b'\n', &mut line).is_ok_and(|length| length > 0) {
            // Echo the raw bytes, because a test may print invalid UTF-8.
            if echo.write_all(&line).and_then(|()| echo.flush()).is_err() {
                break; // stdout is closed; the tests then see a closed pipe too
            }
            let text = String::from_utf8_lossy(&line);
            parse_line(&mut tally.lock().unwrap_or_else(PoisonError::into_inner), text.trim_end());
            line.clear();
        }
        let _ = closed.send(()); // the receiver may have stopped waiting
    });
    receiver
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    fn shell(script: &str, timeout: Duration) -> Tally {
        // Do not echo to stdout: an xtask that runs these tests would count the results there.
        let mut command = Command::new("sh");
        command.args(["-c", script]);
        run(&mut command, timeout, Tally::read_script_line, std::io::sink()).unwrap()
    }

    const LONG_TIMEOUT: Duration = Duration::from_secs(60);

    #[test]
    fn counts_results() {
        let tally = shell("echo '2 passed, 0 failed, 1 skipped'", LONG_TIMEOUT);
        assert_eq!(tally, Tally { passed: 2, ignored: 1, ..Tally::default() });
    }

    #[test]
    fn crash_without_results_is_a_failure() {
        let tally = shell("exit 101", LONG_TIMEOUT);
        assert_eq!(tally.failed, 1);
    }

    #[test]
    fn failed_tests_are_not_counted_twice() {
        let tally = shell("echo '0 passed, 1 failed'; exit 101", LONG_TIMEOUT);
        assert_eq!(tally.failed, 1);
    }

    #[test]
    fn a_hung_command_is_ended_with_its_children() {
        let started = Instant::now();
        let tally = shell("sleep 600 & wait", Duration::from_millis(200));
        assert!(started.elapsed() < Duration::from_secs(30));
        assert_eq!(tally.failed, 1, "{:?}", tally.failures); // a surviving child would add a failure
    }
}
