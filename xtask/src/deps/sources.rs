//! Rules checked on the source text: where the SIP stack may be used, which APIs pure code must not
//! call, and the sizes of files and folders.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use anyhow::{Context, Result};

/// A longer file needs a line that starts with [`LONG_BECAUSE`] in its first `HEAD_LINES` lines.
const MAX_LINES: usize = 500;
const LONG_BECAUSE: &str = "//! Long because";
const HEAD_LINES: usize = 40;

/// The limit on a folder's Rust files and source subfolders.
const MAX_FOLDER_ENTRIES: usize = 25;
/// Exempt from that limit, because it is one ordered list and released files never move.
const MIGRATIONS_DIR: &str = "platform/store/src/migration";

/// The only directory that may use the SIP stack, so that the stack can be replaced.
const SIP_STACK_DIR: &str = "switch/src/sip/stack";

/// Crates that must not use a clock, randomness or I/O.
const PURE_DIRS: &[&str] = &["platform/domain/src/", "switch/contract/src/"];
const IMPURE_APIS: &[&str] = &[
    "Instant::now",
    "SystemTime",
    "Utc::now",
    "std::fs",
    "std::net",
    "std::env",
    "std::process",
    "std::thread",
];

/// Directories without project sources.
const SKIPPED_DIRS: &[&str] = &["target", "node_modules"];

/// A source file. Its path is relative to the repository root and uses `/`.
pub(crate) struct Source {
    pub(super) path: String,
    pub(super) text: String,
}

/// Reads all Rust files of the repository.
pub(crate) fn read(root: &Path) -> Result<Vec<Source>> {
    let mut sources = Vec::new();
    let mut folders = vec![root.to_path_buf()];
    while let Some(folder) = folders.pop() {
        let entries = std::fs::read_dir(&folder)
            .with_context(|| format!("cannot list {}", folder.display()))?;
        for entry in entries {
            let path = entry?.path();
            let name = path.file_name().unwrap_or_default().to_string_lossy();
            if path.is_dir() {
                if !name.starts_with('.') && !SKIPPED_DIRS.contains(&name.as_ref()) {
                    folders.push(path);
                }
            } else if name.ends_with(".rs") {
                let text = std::fs::read_to_string(&path)
                    .with_context(|| format!("cannot read {} as UTF-8", path.display()))?;
                let relative = path.strip_prefix(root).unwrap_or(&path);
                sources.push(Source { path: relative.to_string_lossy().replace('\\', "/"), text });
            }
        }
    }
    sources.sort_by(|left, right| left.path.cmp(&right.path));
    Ok(sources)
}

/// Returns a message with the file and line for each violation.
pub(crate) fn violations(sources: &[Source]) -> Vec<String> {
    sources
        .iter()
        .flat_map(|source| {
            [check_length(source), check_sip_stack(source), check_purity(source)].concat()
        })
        .collect()
}

/// Returns a message for each folder with too many entries.
pub(crate) fn oversized_folders(sources: &[Source]) -> Vec<String> {
    let mut folders = BTreeMap::<&str, BTreeSet<&str>>::new();
    for source in sources {
        let mut path = source.path.as_str();
        while let Some((folder, entry)) = path.rsplit_once('/') {
            folders.entry(folder).or_default().insert(entry);
            path = folder;
        }
    }
    folders.remove(MIGRATIONS_DIR);
    folders.retain(|_, entries| entries.len() > MAX_FOLDER_ENTRIES);
    let message = |folder| format!("{folder}: over {MAX_FOLDER_ENTRIES} entries; group by feature");
    folders.into_keys().map(message).collect()
}

fn check_length(source: &Source) -> Vec<String> {
    let lines = source.text.lines().count();
    let explained = source.text.lines().take(HEAD_LINES).any(|line| line.starts_with(LONG_BECAUSE));
    if lines <= MAX_LINES || explained {
        return Vec::new();
    }
    vec![format!(
        "{}: {lines} lines; over {MAX_LINES}, split it or add `{LONG_BECAUSE} …` to its header",
        source.path
    )]
}

fn check_sip_stack(source: &Source) -> Vec<String> {
    if source.path.starts_with(SIP_STACK_DIR) {
        return Vec::new();
    }
    code_lines(&source.text)
        .filter(|(_, line)| {
            line.contains(concat!("rsipstack", "::")) || line.contains(concat!("use ", "rsipstack"))
        })
        .map(|(number, _)| {
            format!("{}:{number}: only {SIP_STACK_DIR}/ may name rsipstack", source.path)
        })
        .collect()
}

/// Checks a file up to `#[cfg(test)]`. Tests come last by convention, and may read fixtures.
fn check_purity(source: &Source) -> Vec<String> {
    if !PURE_DIRS.iter().any(|dir| source.path.starts_with(dir)) {
        return Vec::new();
    }
    code_lines(&source.text)
        .take_while(|(_, line)| !line.trim_start().starts_with("#[cfg(test)]"))
        .filter_map(|(number, line)| {
            let found = IMPURE_APIS.iter().find(|impure| line.contains(**impure))?;
            Some(format!(
                "{}:{number}: {found} in pure code; pass the value as an argument",
                source.path
            ))
        })
        .collect()
}

/// Returns the non-comment lines, numbered from 1.
fn code_lines(text: &str) -> impl Iterator<Item = (usize, &str)> {
    text.lines()
        .enumerate()
        .map(|(index, line)| (index + 1, line))
        .filter(|(_, line)| !line.trim_start().starts_with("//"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn violations_of(path: &str, text: &str) -> Vec<String> {
        violations(&[Source { path: path.into(), text: text.into() }])
    }

    #[test]
    fn a_long_file_must_give_its_reason() {
        let long = "fn f() {}\n".repeat(501);
        assert_eq!(violations_of("a.rs", &long).len(), 1);
        assert_eq!(violations_of("a.rs", &"fn f() {}\n".repeat(500)), [""; 0]);
        assert_eq!(
            violations_of("a.rs", &format!("//! Long because it is a table.\n{long}")),
            [""; 0]
        );
    }

    #[test]
    fn a_subfolder_counts_as_one_entry() {
        let source = |path: String| Source { path, text: String::new() };
        let mut sources: Vec<_> = (0..25).map(|n| source(format!("a/b/{n}.rs"))).collect();
        sources.push(source("a/c.rs".into()));
        assert_eq!(oversized_folders(&sources), [""; 0]);
        sources.push(source("a/b/d/e.rs".into()));
        assert_eq!(oversized_folders(&sources), ["a/b: over 25 entries; group by feature"]);
    }

    #[test]
    fn only_the_stack_module_may_use_rsipstack() {
        let text = concat!("use ", "rsipstack", "::sip::Uri;\n");
        assert_eq!(violations_of("switch/src/sip/stack/uri.rs", text), [""; 0]);
        assert_eq!(violations_of("switch/src/sip/dialog.rs", text).len(), 1);
        assert_eq!(
            violations_of("platform/src/log.rs", "let filter = \"rsipstack=warn\";\n"),
            [""; 0]
        );
    }

    #[test]
    fn pure_crates_read_no_clock_outside_tests() {
        let clock = "let now = std::time::Instant::now();\n";
        assert_eq!(violations_of("platform/domain/src/gate.rs", clock).len(), 1);
        assert_eq!(
            violations_of("platform/domain/src/gate.rs", &format!("#[cfg(test)]\n{clock}")),
            [""; 0]
        );
        assert_eq!(violations_of("platform/domain/src/gate.rs", &format!("// {clock}")), [""; 0]);
        assert_eq!(violations_of("platform/src/clock.rs", clock), [""; 0]);
    }
}
