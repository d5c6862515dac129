//! Translates English messages into Chinese by matching them against templates.
//!
//! Messages are created, stored and logged in English, and translated when they are shown. The
//! format of the catalogue is described at the top of `zh.txt`.

mod template;
#[cfg(test)]
mod tests;

use std::collections::HashMap;
use std::sync::LazyLock;

use self::template::{Piece, Template};
use crate::{Lang, error_code, policy};

/// The earlier of two equal matches wins, so the fragments come first.
const FILES: [&str; 2] = [include_str!("zh-fragments.txt"), include_str!("zh.txt")];
/// Longer lines stay in English. With `MAX_LOOKUPS`, this bounds the work that input can cause.
const MAX_LINE_BYTES: usize = 2048;
/// The maximum number of lookups for the parts of one line. Further parts stay in English.
const MAX_LOOKUPS: usize = 200;

static CATALOGUE: LazyLock<Catalogue> = LazyLock::new(Catalogue::load);

/// Returns an English message in `lang`. Values inside it, and unknown text, are unchanged.
pub fn translate(message: &str, lang: Lang) -> String {
    match lang {
        Lang::En => message.to_owned(),
        Lang::Zh => message.split('\n').map(translate_line).collect::<Vec<_>>().join("\n"),
    }
}

fn translate_line(line: &str) -> String {
    if line.len() > MAX_LINE_BYTES {
        return line.to_owned();
    }
    CATALOGUE.best_translation(line, &mut HashMap::new()).text
}

/// The English and Chinese text of each entry.
fn entries() -> impl Iterator<Item = (&'static str, &'static str)> {
    let lines = FILES.into_iter().flat_map(str::lines).filter(|line| !line.starts_with('#'));
    lines.filter_map(|line| line.split_once(" => "))
}

#[derive(Clone)]
struct Translation {
    text: String,
    /// The number of English letters that were translated.
    score: usize,
}

struct Catalogue {
    fixed: HashMap<&'static str, &'static str>,
    templates: Vec<Template>,
}

impl Catalogue {
    fn load() -> Self {
        let (templates, fixed): (Vec<_>, Vec<_>) = entries().partition(|(en, _)| en.contains('{'));
        let titles = error_code::ALL.iter().map(|code| (code.en, code.zh));
        let rules = policy::Rule::ALL.iter().map(|rule| (rule.en(), rule.zh()));
        Self {
            fixed: titles.chain(rules).chain(fixed).collect(),
            templates: templates.into_iter().map(|(en, zh)| Template::parse(en, zh)).collect(),
        }
    }

    /// Translates `text`. If several templates match, the one that translates the most text wins.
    fn best_translation<'a>(
        &self,
        text: &'a str,
        memo: &mut HashMap<&'a str, Translation>,
    ) -> Translation {
        if let Some(zh) = self.fixed.get(text) {
            return Translation { text: (*zh).to_owned(), score: count_letters(text) };
        }
        if let Some(cached) = memo.get(text) {
            return cached.clone();
        }
        let mut best = Translation { text: text.to_owned(), score: 0 };
        if memo.len() >= MAX_LOOKUPS {
            return best;
        }
        memo.insert(text, best.clone());
        for template in &self.templates {
            let Some(values) = template.values(text) else { continue };
            let mut candidate = Translation { text: String::new(), score: template.letter_count };
            for piece in &template.chinese {
                match *piece {
                    Piece::Text(literal) => candidate.text.push_str(literal),
                    Piece::Value(index) => candidate.text.push_str(values[index]),
                    Piece::Message(index) => {
                        let inner = self.best_translation(values[index], memo);
                        candidate.text.push_str(&inner.text);
                        candidate.score += inner.score;
                    }
                }
            }
            if candidate.score > best.score {
                best = candidate;
            }
        }
        memo.insert(text, best.clone());
        best
    }
}

fn count_letters(text: &str) -> usize {
    text.bytes().filter(u8::is_ascii_alphabetic).count()
}
