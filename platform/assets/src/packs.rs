//! The active packs: the operator's if present, otherwise the default.

use std::path::{Path, PathBuf};

use yunling_domain::Lang;

use crate::pack::Pack;
use crate::source::Source;

/// A pack is unusable, and its author must fix it.
#[derive(Debug, thiserror::Error)]
pub enum PackError {
    #[error("cannot read the prompt pack folder {folder}: {reason}")]
    Folder { folder: PathBuf, reason: String },
    /// The manifest is missing or invalid.
    #[error("manifest.json of {pack}: {reason}")]
    Manifest {
        pack: String,
        /// The error and its position.
        reason: String,
    },
    /// The pack has missing or invalid recordings, all of which are listed.
    #[error("prompt pack {pack} is not usable{}{}", format_list("missing", .missing), format_list("faulty", .faults))]
    Unusable {
        pack: String,
        /// The tokens and phrases without a recording.
        missing: Vec<String>,
        /// The rejected recordings, each with its reason.
        faults: Vec<String>,
    },
}

fn format_list(label: &str, items: &[String]) -> String {
    match items.len() {
        0 => String::new(),
        count => format!("; {count} {label}: {}", items.join(", ")),
    }
}

/// One pack for each language.
#[derive(Debug, Clone)]
pub struct PromptPacks {
    zh: Pack,
    en: Pack,
}

impl Default for PromptPacks {
    fn default() -> Self {
        Self::load(None).expect("the default packs are valid")
    }
}

impl PromptPacks {
    /// Loads the packs. `operator_dir` may hold a folder for each language, `zh` and `en`, with a
    /// `manifest.json`. Such a folder replaces that language's whole default pack, except for
    /// phrases that it lacks.
    ///
    /// # Errors
    ///
    /// [`PackError`] if a folder exists but is unusable. An invalid pack is never silently ignored.
    pub fn load(operator_dir: Option<&Path>) -> Result<PromptPacks, PackError> {
        Ok(PromptPacks {
            zh: load_effective(Lang::Zh, operator_dir)?,
            en: load_effective(Lang::En, operator_dir)?,
        })
    }

    pub fn get(&self, lang: Lang) -> &Pack {
        match lang {
            Lang::Zh => &self.zh,
            Lang::En => &self.en,
        }
    }
}

fn load_effective(lang: Lang, operator_dir: Option<&Path>) -> Result<Pack, PackError> {
    let default = Pack::load(&Source::Embedded(lang), lang, None)?;
    let Some(operator_dir) = operator_dir else {
        return Ok(default);
    };
    let folder = operator_dir.join(lang.code());
    let exists = folder
        .try_exists()
        .map_err(|error| PackError::Folder { folder: folder.clone(), reason: error.to_string() })?;
    if exists { Pack::load(&Source::Folder(folder), lang, Some(&default)) } else { Ok(default) }
}
