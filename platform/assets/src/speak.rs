//! Converts speech tokens to pieces to play.

use yunling_domain::Lang;
use yunling_domain::speech::Token;

use crate::encoded::EncodedAudio;
use crate::pack::{Pack, UnitPosition};

/// One segment of playback.
#[derive(Debug, Clone)]
pub enum Piece {
    Play(EncodedAudio),
    Silence {
        /// Never 0.
        ms: u32,
    },
}

/// The pack lacks a token, which means that the tokens are in another language.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("the {lang} pack has no unit {token}: the text is in another language")]
pub struct UnknownToken {
    /// The pack's language.
    pub lang: Lang,
    pub token: &'static str,
}

/// Joins the tokens' units with the pack's pauses between them, and none at either end.
///
/// # Errors
///
/// [`UnknownToken`] if the tokens are not in the pack's language, which is a bug in the calling
/// code.
pub fn speak(tokens: &[Token], pack: &Pack) -> Result<Vec<Piece>, UnknownToken> {
    let mut pieces = Vec::with_capacity(tokens.len() * 2);
    for (n, token) in tokens.iter().enumerate() {
        let position = if n + 1 == tokens.len() { UnitPosition::End } else { UnitPosition::Mid };
        let unit = pack
            .unit_at(token.name(), position)
            .ok_or(UnknownToken { lang: pack.lang(), token: token.name() })?;
        pieces.push(Piece::Play(unit.clone()));
        let ms = pack.gaps().duration_ms(token.gap());
        if position == UnitPosition::Mid && ms > 0 {
            pieces.push(Piece::Silence { ms });
        }
    }
    Ok(pieces)
}
