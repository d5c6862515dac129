//! The console as `cargo xtask console` built it. The program's own `main.rs` embeds it, so that another
//! console compiles that one file again and nothing of the platform. A program without it has none.

use std::borrow::Cow;
use std::sync::OnceLock;

/// Finds an embedded file by its name.
pub type Find = fn(&str) -> Option<Cow<'static, [u8]>>;

static EMBEDDED: OnceLock<Find> = OnceLock::new();

/// A file of the console, in both codings in which it travels.
#[derive(Debug, Clone)]
pub(crate) struct ConsoleFile {
    /// Compressed with Brotli.
    pub(crate) brotli: Cow<'static, [u8]>,
    /// Compressed with gzip, for who takes nothing better.
    pub(crate) gzip: Cow<'static, [u8]>,
}

/// Says where the console's files are found; the first word counts.
pub fn embed(find: Find) {
    // A process has one console.
    let _ = EMBEDDED.set(find);
}

/// The console's page; none where this program was built without the console.
pub(crate) fn console_page() -> Option<Cow<'static, [u8]>> {
    EMBEDDED.get()?("index.html")
}

/// A file that the page names. Its name changes with its contents.
pub(crate) fn console_file(name: &str) -> Option<ConsoleFile> {
    let find = EMBEDDED.get()?;
    let brotli = find(&format!("{name}.br"))?;
    let gzip = find(&format!("{name}.gz"))?;
    Some(ConsoleFile { brotli, gzip })
}

/// Any embedded file.
pub(crate) fn embedded(name: &str) -> Option<Cow<'static, [u8]>> {
    EMBEDDED.get()?(name)
}
