//! Passes the paths of the console and PhoneKit to `src/main.rs`. For `cargo install` and other
//! release builds, it first builds them if `cargo xtask` has not.

use std::error::Error;
use std::path::{Path, PathBuf};
use std::{env, fs};

use yunling_web_build::install::{Assets, SKIP_ENV_VAR, is_for_deployment};
use yunling_web_build::{console, phonekit, sources};

fn main() {
    if let Err(error) = run() {
        for line in format!("{error:#}").lines() {
            println!("cargo::error={line}");
        }
        std::process::exit(1);
    }
}

fn run() -> Result<(), Box<dyn Error>> {
    let out = PathBuf::from(env::var_os("OUT_DIR").ok_or("OUT_DIR is not set")?);
    // Relative to this package, because checkouts share a target directory and thus this output.
    let root = Path::new("..");
    let mut assets = Assets::in_checkout(root);

    // Every rerun recompiles the whole package, so development builds watch nothing else.
    println!("cargo::rerun-if-changed=build.rs");
    if is_for_deployment(root, &env::var("PROFILE")?) {
        println!("cargo::rerun-if-env-changed={SKIP_ENV_VAR}");
        if env::var_os(SKIP_ENV_VAR).is_none_or(|skip| skip != "1") {
            let phonekit_inputs = sources::files(&root.join(phonekit::SOURCES))?;
            for file in console::inputs(root)?.into_iter().chain(phonekit_inputs) {
                println!("cargo::rerun-if-changed={}", file.display());
            }
            assets = Assets::build(&root.canonicalize()?, &out)?;
        }
    }
    let call = format!("embed_web_assets!({:?}, {:?});\n", assets.console, assets.phonekit);
    Ok(fs::write(out.join("web_assets.rs"), call)?)
}
