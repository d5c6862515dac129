//! Generates the API client that `src/api/mod.rs` includes.

mod codegen;

use std::error::Error;
use std::path::PathBuf;
use std::{env, fs};

/// Relative to this package, because clones share a target directory and thus this output.
const OPENAPI_PATH: &str = "../openapi/openapi.json";

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed={OPENAPI_PATH}");
    let out = PathBuf::from(env::var_os("OUT_DIR").ok_or("OUT_DIR is not set")?);
    let openapi = fs::read_to_string(OPENAPI_PATH)
        .map_err(|error| format!("cannot read {OPENAPI_PATH}: {error}"))?;
    for (name, code) in codegen::files(&openapi)? {
        fs::write(out.join(name), code)?;
    }
    Ok(())
}
