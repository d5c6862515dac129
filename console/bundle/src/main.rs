//! `yunling-console-bundle WASM CONSOLE OUT`: bundles the compiled console for the browser.
//!
//! Generates the JavaScript bindings, adds a content hash to each file name so that browsers can
//! cache it indefinitely, and precompresses each file at the highest level so that the server does
//! not have to.

use std::fs;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::io::Write as _;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail};
use wasm_bindgen_cli_support::Bindgen;

/// The URL path under which the files are served.
const ASSETS_PATH: &str = "/assets";

fn main() -> Result<()> {
    let arguments: Vec<PathBuf> = std::env::args_os().skip(1).map(PathBuf::from).collect();
    let [wasm, console, out] = arguments.as_slice() else {
        bail!("usage: yunling-console-bundle WASM CONSOLE OUT");
    };
    if out.exists() {
        fs::remove_dir_all(out).with_context(|| format!("cannot clear {}", out.display()))?;
    }
    fs::create_dir_all(out).with_context(|| format!("cannot create {}", out.display()))?;

    let (glue, wasm) = run_bindgen(wasm)?;
    let wasm = write_asset(out, "console.wasm", &wasm)?;
    let glue = write_asset(out, "console.js", glue.as_bytes())?;
    let style = write_asset(out, "console.css", &concat_styles(&console.join("style"))?)?;
    let icon = write_asset(out, "icon.svg", &read(&console.join("icon.svg"))?)?;
    let fill = |file: &str, names: &[(&str, &str)]| -> Result<String> {
        let mut text = String::from_utf8(read(&console.join(file))?)?;
        for (name, address) in names {
            text = text.replace(&format!("{{{{{name}}}}}"), address);
        }
        Ok(text)
    };
    let start = fill("start.js", &[("wasm", &wasm), ("glue", &glue)])?;
    let start = write_asset(out, "start.js", start.as_bytes())?;
    let names =
        [("wasm", &*wasm), ("glue", &glue), ("style", &style), ("icon", &icon), ("start", &start)];
    fs::write(out.join("index.html"), fill("index.html", &names)?)?;
    Ok(())
}

/// Runs wasm-bindgen and returns the JavaScript glue and the processed module.
fn run_bindgen(wasm: &Path) -> Result<(String, Vec<u8>)> {
    let mut output = Bindgen::new()
        .input_path(wasm)
        .out_name("console")
        .web(true)?
        .typescript(false)
        .remove_name_section(true)
        .remove_producers_section(true)
        .omit_default_module_path(true)
        .generate_output()
        .context("wasm-bindgen does not take the module")?;
    let js_file_count =
        output.snippets().values().map(Vec::len).sum::<usize>() + output.local_modules().len();
    if js_file_count > 0 {
        bail!("a library brings {js_file_count} JavaScript files, which the server does not serve");
    }
    Ok((output.js().to_owned(), output.wasm_mut().emit_wasm()))
}

/// Concatenates all stylesheets in file name order.
fn concat_styles(folder: &Path) -> Result<Vec<u8>> {
    let mut files = fs::read_dir(folder)
        .with_context(|| format!("cannot list {}", folder.display()))?
        .map(|entry| Ok(entry?.path()))
        .collect::<Result<Vec<_>>>()?;
    files.sort();
    files.iter().map(|file| read(file)).collect::<Result<Vec<_>>>().map(|texts| texts.concat())
}

/// Writes Brotli and gzip copies of a file under a content-hashed name and returns its URL path.
fn write_asset(out: &Path, name: &str, bytes: &[u8]) -> Result<String> {
    let mut hasher = DefaultHasher::new();
    bytes.hash(&mut hasher);
    let (stem, extension) = name.split_once('.').context("a name has an extension")?;
    let name = format!("{stem}-{:016x}.{extension}", hasher.finish());

    let mut compressed = Vec::new();
    let params = brotli::enc::BrotliEncoderParams { quality: 11, lgwin: 22, ..Default::default() };
    brotli::BrotliCompress(&mut &*bytes, &mut compressed, &params)?;
    fs::write(out.join(format!("{name}.br")), &compressed)?;
    let mut gzip = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::best());
    gzip.write_all(bytes)?;
    fs::write(out.join(format!("{name}.gz")), gzip.finish()?)?;
    println!("{:>9} → {:>8}  {name}", bytes.len(), compressed.len());
    Ok(format!("{ASSETS_PATH}/{name}"))
}

fn read(file: &Path) -> Result<Vec<u8>> {
    fs::read(file).with_context(|| format!("cannot read {}", file.display()))
}
