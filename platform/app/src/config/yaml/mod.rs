//! Typed parsing of YAML files that rejects unknown keys. Every error gives the file, line, column,
//! field and expected value.

mod lookalike;
mod outline;
mod path;
mod scalar;

use std::fmt;
use std::path::Path;

use encoding_rs::UTF_8;
use lookalike::{Stage, add_hint};
pub use outline::SourceMap;
pub use path::{FieldPath, Step};
pub use scalar::{Parsed, Text, Zone};
use serde::de::DeserializeOwned;

/// An error at a location in a file. Displays as `tenant.yaml:7:12
/// accounts[0].caller_ids[0].number: expected …`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FileError {
    /// The file name, as the user gave it.
    pub file: String,
    /// 1-based; `None` if the error has no location, as for an unreadable file.
    pub line: Option<usize>,
    /// 1-based.
    pub column: Option<usize>,
    /// The field, empty for the document itself.
    pub path: String,
    /// A description of the found and expected values.
    pub problem: String,
}

impl fmt::Display for FileError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.file)?;
        if let (Some(line), Some(column)) = (self.line, self.column) {
            write!(f, ":{line}:{column}")?;
        }
        if self.path.is_empty() {
            write!(f, ": {}", self.problem)
        } else {
            write!(f, " {}: {}", self.path, self.problem)
        }
    }
}

impl std::error::Error for FileError {}

impl FileError {
    /// Creates an error about the file as a whole.
    pub fn for_file(file: &str, problem: impl Into<String>) -> Self {
        Self {
            file: file.to_owned(),
            line: None,
            column: None,
            path: String::new(),
            problem: problem.into(),
        }
    }
}

/// All errors in one or more files, displayed one per line.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct FileErrors(Vec<FileError>);

impl FileErrors {
    pub fn one(error: FileError) -> Self {
        Self(vec![error])
    }

    pub fn push(&mut self, error: FileError) {
        self.0.push(error);
    }

    pub fn extend(&mut self, others: Self) {
        self.0.extend(others.0);
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn iter(&self) -> impl Iterator<Item = &FileError> {
        self.0.iter()
    }
}

impl fmt::Display for FileErrors {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, error) in self.0.iter().enumerate() {
            if index > 0 {
                f.write_str("\n")?;
            }
            error.fmt(f)?;
        }
        Ok(())
    }
}

impl std::error::Error for FileErrors {}

/// Reads a file in UTF-8, or in UTF-16 with a byte order mark, as Windows PowerShell writes it.
///
/// # Errors
/// The file cannot be read, or has another encoding.
pub fn read_file(path: &Path) -> Result<String, FileError> {
    let file = path.display().to_string();
    let bytes = std::fs::read(path)
        .map_err(|error| FileError::for_file(&file, format!("cannot be read: {error}")))?;
    let (text, _, is_malformed) = UTF_8.decode(&bytes);
    if !is_malformed && !text.contains('\0') {
        return Ok(text.into_owned());
    }
    let valid = text.split([char::REPLACEMENT_CHARACTER, '\0']).next().unwrap_or_default();
    Err(FileError {
        line: Some(valid.split('\n').count()),
        column: valid.rsplit('\n').next().map(|line| line.chars().count() + 1),
        ..FileError::for_file(&file, "the file is not UTF-8: save it as UTF-8, not GBK or ANSI")
    })
}

/// Parses one document, enforcing the limits on depth and alias expansion.
///
/// # Errors
/// [`FileError`] with the location and field.
pub fn parse<T: DeserializeOwned>(file: &str, text: &str) -> Result<(T, SourceMap), FileError> {
    let text = text.strip_prefix('\u{feff}').unwrap_or(text);
    let outline =
        SourceMap::scan(file, text).map_err(|error| add_hint(text, Stage::Syntax, error))?;
    let parsed = serde_yaml::from_str(text)
        .map_err(|error| add_hint(text, Stage::Fields, to_file_error(file, &error)))?;
    Ok((parsed, outline))
}

/// Converts a serde_yaml error by parsing its text, `path: message at line L column C`.
fn to_file_error(file: &str, error: &serde_yaml::Error) -> FileError {
    let printed = error.to_string();
    let location = error.location().map(|at| (at.line(), at.column()));
    let message = match location {
        Some((line, column)) => {
            printed.strip_suffix(&format!(" at line {line} column {column}")).unwrap_or(&printed)
        }
        None => &printed,
    };
    let (path, problem) = split_path(message);
    FileError {
        file: file.to_owned(),
        line: location.map(|(line, _)| line),
        column: location.map(|(_, column)| column),
        path: path.to_owned(),
        problem: problem.to_owned(),
    }
}

/// Splits `accounts[0].sid: problem` into path and problem. A path has no spaces, whereas a message
/// without a path has a space before its first colon.
fn split_path(message: &str) -> (&str, &str) {
    match message.split_once(": ") {
        Some((path, problem)) if looks_like_path(path) => (path, problem),
        _ => ("", message),
    }
}

fn looks_like_path(text: &str) -> bool {
    !text.is_empty()
        && text.bytes().all(|b| {
            b.is_ascii_alphanumeric() || matches!(b, b'_' | b'.' | b'[' | b']' | b'-' | b'\\')
        })
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use std::collections::BTreeMap;

    use serde::Deserialize;

    use super::*;

    #[derive(Debug, Deserialize)]
    #[serde(deny_unknown_fields)]
    struct Sample {
        #[expect(dead_code, reason = "only the schema is used")]
        items: Vec<Item>,
    }

    #[derive(Debug, Deserialize)]
    #[serde(deny_unknown_fields)]
    struct Item {
        #[expect(dead_code, reason = "only the schema is used")]
        address: Parsed<std::net::IpAddr>,
        #[expect(dead_code, reason = "only the schema is used")]
        size: Option<u32>,
    }

    #[test]
    fn errors_include_location_and_field() {
        let cases = [
            (
                "items:\n  - { address: 10.0.0.1, size: many }\n",
                "t.yaml:2:32 items[0].size: invalid type: string \"many\", expected u32",
            ),
            (
                "items:\n  - address: nowhere\n",
                "t.yaml:2:14 items[0].address: invalid IP address syntax",
            ),
            (
                "items:\n  - address: [1]\n",
                "t.yaml:2:14 items[0].address: invalid type: sequence, expected text",
            ),
            ("items: []\nothers: 1\n", "t.yaml:2:1: unknown field `others`, expected `items`"),
            ("item: []\n", "t.yaml:1:1: unknown field `item`, expected `items`"),
            ("{}", "t.yaml:1:1: missing field `items`"),
            ("items:\n  - size: 3\n", "t.yaml:2:5 items[0]: missing field `address`"),
        ];
        for (text, expected) in cases {
            let error = parse::<Sample>("t.yaml", text).unwrap_err();
            assert_eq!(error.to_string(), expected, "for {text:?}");
        }
        let broken = parse::<Sample>("t.yaml", "items: [\n").unwrap_err();
        assert!(broken.line.is_some(), "{broken}");
    }

    #[test]
    fn outline_locates_fields_after_parsing() {
        let text = "a:\n  - b: 1\n    c: two\n";
        let (_, outline) = parse::<BTreeMap<String, serde_json::Value>>("t.yaml", text).unwrap();
        let path = FieldPath::root().key("a").index(0).key("c");
        assert_eq!(outline.error_at(&path, "no").to_string(), "t.yaml:3:8 a[0].c: no");
        let absent = FieldPath::root().key("a").index(0).key("d");
        assert_eq!(outline.error_at(&absent, "no").to_string(), "t.yaml:2:5 a[0].d: no");
    }

    #[test]
    fn tenant_files_are_read_or_refused_with_the_cause() {
        let read = |text| crate::config::documents::read_submitted("t.yaml", text).map(drop);
        read(include_str!("../../../fixtures/tenant-bom.yaml")).unwrap();
        let cases = [
            (include_str!("../../../fixtures/tenant-duplicate-key.yaml"), 14, "duplicate key"),
            (include_str!("../../../fixtures/tenant-fullwidth-colon.yaml"), 4, "full-width colon"),
            (include_str!("../../../fixtures/tenant-nbsp.yaml"), 4, "no-break space"),
            (include_str!("../../../fixtures/queue-nested.yaml"), 1, "nested more than"),
            (include_str!("../../../fixtures/tenant-tab.yaml"), 3, "found a tab"),
            ("accounts:\n  - sid: a\n  \tname: b", 3, "found a tab"),
            ("accounts:\n  -\tsid: a", 2, "found a tab"),
            ("accounts:\n\u{3000}- sid: a", 2, "full-width space"),
            ("accounts:\n  – sid: a", 2, "dash or bullet"),
            ("accounts:\n  - { name: 售前，sid: a }", 2, "full-width comma"),
            ("accounts: 【】", 1, "full-width character"),
            ("set: “a”", 1, "curly quote"),
            ("set: a\u{a0}", 1, "no-break space"),
            ("set: a\n\u{200b}accounts: []", 2, "invisible character"),
            ("set:a\naccounts: []", 1, "space after the colon"),
            ("```yaml\nset: a\n```", 1, "code fence"),
            ("keys:\n  *: back", 2, "bare asterisk"),
            ("accounts: # <list>\n  \t- sid: a", 2, "found a tab"),
            ("{ set：a }", 1, "full-width colon"),
            ("set:\u{a0}a\naccounts: []", 1, "no-break space"),
        ];
        for (text, line, cause) in cases {
            let message = read(text).unwrap_err().to_string();
            assert!(
                message.starts_with(&format!("t.yaml:{line}:")) && message.contains(cause),
                "{message}"
            );
        }
        let aliases = read(include_str!("../../../fixtures/flow-aliases.yaml")).unwrap_err();
        assert!(aliases.to_string().contains("aliases expand"), "{aliases}");
    }

    #[test]
    fn chinese_punctuation_in_values_is_not_blamed() {
        let error = parse::<Sample>("t.yaml", "# 注意：\ntitle: A：售前，售后\n").unwrap_err();
        assert!(error.problem.starts_with("unknown field `title`"), "{error}");
        let error = parse::<Sample>("t.yaml", "title:\n  【春节】值班\n").unwrap_err();
        assert!(error.problem.starts_with("unknown field `title`"), "{error}");
        let error = parse::<Sample>("t.yaml", "title:\t|\n  \u{3000}“您好”\n").unwrap_err();
        assert!(error.problem.starts_with("unknown field `title`"), "{error}");
    }

    #[test]
    fn utf16_is_read_and_gbk_is_named() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let read = |bytes: &[u8]| {
            std::fs::write(&file, bytes).unwrap();
            read_file(file.path())
        };
        assert_eq!(read(b"\xff\xfea\0:\0").unwrap(), "a:");
        let error = read(b"a: 1\nb: \xb4\xba").unwrap_err().to_string();
        assert!(error.contains(":2:4: the file is not UTF-8"), "{error}");
    }
}
