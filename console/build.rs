//! Generates the API client that `src/api/mod.rs` includes.

mod codegen;

use std::error::Error;
use std::path::PathBuf;
use std::{env, fs};

/// Relative to this package, because clones share a target directory and thus this output.
const DESCRIPTION: &str = "../openapi/openapi.json";

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed={DESCRIPTION}");
    let out = PathBuf::from(env::var_os("OUT_DIR").ok_or("OUT_DIR is not set")?);
    let description = fs::read_to_string(DESCRIPTION)
        .map_err(|error| format!("cannot read {DESCRIPTION}: {error}"))?;
    for (name, code) in codegen::files(&description)? {
        fs::write(out.join(name), code)?;
    }
    Ok(())
}
