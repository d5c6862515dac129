//! Access to the console and PhoneKit files, which `main.rs` embeds and registers with [`embed`].
//! Unit tests register their own.

use std::borrow::Cow;
use std::sync::OnceLock;

/// Finds an embedded file by its name.
pub(crate) type AssetLookup = fn(&str) -> Option<Cow<'static, [u8]>>;

static EMBEDDED: OnceLock<AssetLookup> = OnceLock::new();

/// A console file in both content encodings.
#[derive(Debug, Clone)]
pub(crate) struct ConsoleFile {
    pub(crate) brotli: Cow<'static, [u8]>,
    /// For clients that do not accept Brotli.
    pub(crate) gzip: Cow<'static, [u8]>,
}

/// Registers the lookup function for embedded files. Only the first call has an effect.
pub(crate) fn embed(find: AssetLookup) {
    let _ = EMBEDDED.set(find);
}

/// Returns the console's page, or `None` if the binary was built without the console.
pub(crate) fn console_page() -> Option<Cow<'static, [u8]>> {
    EMBEDDED.get()?("index.html")
}

/// Returns a file that the page references. Its name changes with its contents.
pub(crate) fn console_file(name: &str) -> Option<ConsoleFile> {
    let find = EMBEDDED.get()?;
    let brotli = find(&format!("{name}.br"))?;
    let gzip = find(&format!("{name}.gz"))?;
    Some(ConsoleFile { brotli, gzip })
}

pub(crate) fn embedded_file(name: &str) -> Option<Cow<'static, [u8]>> {
    EMBEDDED.get()?(name)
}
