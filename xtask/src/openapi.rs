//! `cargo xtask openapi`: keeps the committed OpenAPI description in sync with the code, and the
//! SDKs' generated code in sync with the description.

use std::path::Path;
use std::process::{Command, Stdio};

use anyhow::{Context, Result, bail};
use serde_json::Value;

use crate::workspace::Workspace;
use crate::{json_drift, provision, sdk};

/// The path of the OpenAPI description.
pub(crate) const DESCRIPTION: &str = "openapi/openapi.json";

/// The committed files, each with the `yunling` arguments that print it.
const DOCUMENTS: &[(&str, &[&str])] =
    &[(DESCRIPTION, &["openapi"]), ("openapi/error-codes.json", &["openapi", "--error-codes"])];

/// The maximum number of differences printed per file.
const MAX_REPORTED_DRIFTS: usize = 40;

/// Write or compare the generated documents.
#[derive(clap::Args)]
pub(crate) struct Openapi {
    /// Write nothing; fail where a committed file differs from the code
    #[arg(long)]
    check: bool,
}

impl Openapi {
    pub(crate) fn run(self, workspace: &Workspace) -> Result<()> {
        provision::ensure(provision::BUILD)?;
        let binary = workspace.build_yunling()?;
        let mut drifted = Vec::new();
        let mut files = Vec::new();
        for (file, arguments) in DOCUMENTS {
            let text = generate(&binary, arguments)?;
            if *file == DESCRIPTION {
                files.extend(sdk::files(&text)?);
            }
            files.push((*file, text));
        }
        for (file, code) in files {
            let path = workspace.root().join(file);
            if !self.check {
                write(&path, &code)?;
                println!("wrote {file}");
            } else if is_current(file, &path, &code)? {
                println!("{file} is up to date");
            } else {
                drifted.push(file);
            }
        }
        if !drifted.is_empty() {
            bail!(
                "drift in {}: if the change is intended, run `cargo xtask openapi` and commit the result; the published surface must not change",
                drifted.join(" and ")
            );
        }
        Ok(())
    }
}

/// Parses the description for the SDK generators, which accept every type that the server does.
pub(crate) fn parse(description: &str) -> Result<Value> {
    let mut document =
        serde_json::from_str(description).with_context(|| format!("{DESCRIPTION} is not JSON"))?;
    add_accepted_types(&mut document);
    Ok(document)
}

/// Turns a field's published type and its `x-also-accepts` into one `anyOf`.
fn add_accepted_types(value: &mut Value) {
    match value {
        Value::Object(schema) => {
            if let Some(Value::Array(mut variants)) = schema.remove("x-also-accepts") {
                let published = ["type", "enum"].iter().filter_map(|key| schema.remove_entry(*key));
                variants.insert(0, Value::Object(published.collect()));
                schema.insert("anyOf".to_owned(), variants.into());
            }
            schema.values_mut().for_each(add_accepted_types);
        }
        Value::Array(values) => values.iter_mut().for_each(add_accepted_types),
        _ => {}
    }
}

/// Runs the binary and returns its JSON output, with one trailing newline.
fn generate(binary: &Path, arguments: &[&str]) -> Result<String> {
    let output = Command::new(binary)
        .args(arguments)
        .stdin(Stdio::null())
        .stderr(Stdio::inherit())
        .output()
        .with_context(|| format!("cannot start {}", binary.display()))?;
    let command_line = format!("`yunling {}`", arguments.join(" "));
    if !output.status.success() {
        bail!("{command_line} failed ({}): see its message above", output.status);
    }
    let text = String::from_utf8(output.stdout)
        .with_context(|| format!("{command_line} printed invalid UTF-8"))?;
    serde_json::from_str::<Value>(&text)
        .with_context(|| format!("{command_line} printed invalid JSON"))?;
    Ok(format!("{}\n", text.trim_end()))
}

fn write(path: &Path, text: &str) -> Result<()> {
    if let Some(folder) = path.parent() {
        std::fs::create_dir_all(folder)?;
    }
    std::fs::write(path, text).with_context(|| format!("cannot write {}", path.display()))
}

/// Compares the file with `code` byte for byte, and prints any differences as a JSON diff.
fn is_current(file: &str, path: &Path, code: &str) -> Result<bool> {
    let Ok(committed) = std::fs::read_to_string(path) else {
        println!("{file} is not committed yet");
        return Ok(false);
    };
    if committed == code {
        return Ok(true);
    }
    let (Ok(old), Ok(new)) =
        (serde_json::from_str::<Value>(&committed), serde_json::from_str::<Value>(code))
    else {
        println!("{file} differs");
        return Ok(false);
    };
    let drifts = json_drift::diff(&old, &new);
    if drifts.is_empty() {
        println!("{file}: only its layout or the order of its keys differs");
    }
    for drift in drifts.iter().take(MAX_REPORTED_DRIFTS) {
        println!("{file}: {drift}");
    }
    if drifts.len() > MAX_REPORTED_DRIFTS {
        println!("{file}: and {} more differences", drifts.len() - MAX_REPORTED_DRIFTS);
    }
    Ok(false)
}
