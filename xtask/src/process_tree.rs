//! Kills a process tree.

use std::process::{Command, Stdio};

/// Kills a process and its descendants. The descendants are read from `/proc` first, because they
/// cannot be identified once their parent is gone.
pub fn kill(root_pid: u32) {
    let mut pids = descendants(root_pid, &parents());
    pids.insert(0, root_pid);
    let outcome = Command::new("kill")
        .arg("-KILL")
        .args(pids.iter().map(u32::to_string))
        .stderr(Stdio::null()) // some may have exited already
        .status();
    if let Err(error) = outcome {
        eprintln!("xtask: cannot run `kill` for {pids:?}: {error}");
    }
}

/// Returns the PID and parent PID of every process.
fn parents() -> Vec<(u32, u32)> {
    let Ok(entries) = std::fs::read_dir("/proc") else {
        return Vec::new();
    };
    entries
        .flatten()
        .filter_map(|entry| {
            let pid: u32 = entry.file_name().to_str()?.parse().ok()?;
            let stat = std::fs::read_to_string(entry.path().join("stat")).ok()?;
            Some((pid, parent_in_stat(&stat)?))
        })
        .collect()
}

/// Parses the parent PID from `/proc/PID/stat`: `PID (NAME) STATE PARENT …`. NAME may contain
/// spaces and parentheses (proc_pid_stat(5)).
fn parent_in_stat(stat: &str) -> Option<u32> {
    let (_, after_name) = stat.rsplit_once(')')?;
    after_name.split_ascii_whitespace().nth(1)?.parse().ok()
}

fn descendants(root: u32, parents: &[(u32, u32)]) -> Vec<u32> {
    let mut found = Vec::new();
    let mut unvisited = vec![root];
    while let Some(parent) = unvisited.pop() {
        for (pid, _) in parents.iter().filter(|(_, ppid)| *ppid == parent) {
            found.push(*pid);
            unvisited.push(*pid);
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_with_parentheses_does_not_hide_the_parent() {
        assert_eq!(parent_in_stat("42 (a (b) c) S 7 42 42 0"), Some(7));
        assert_eq!(parent_in_stat("42 (cut"), None);
    }

    #[test]
    fn finds_all_descendants_and_no_others() {
        let parents = [(2, 1), (3, 2), (4, 2), (5, 4), (9, 1)];
        let mut found = descendants(2, &parents);
        found.sort_unstable();
        assert_eq!(found, [3, 4, 5]);
    }
}
