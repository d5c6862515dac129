//! Renders a campaign's message as a callee would hear it.

use yunling_assets::preview_wav;
use yunling_domain::RequestId;
use yunling_domain::campaign::Variables;
use yunling_domain::error_code::{BAD_PARAMETER, UNKNOWN_APPLICATION};

use crate::auth::{Granted, SendNotices};
use crate::media::render::{Piece, render};
use crate::media::speech;
use crate::{App, AppError};

/// G.711 has one byte per sample, at 8 kHz.
const BYTES_PER_MS: usize = 8;
const MAX_BYTES: usize = 5 * 60 * 1_000 * BYTES_PER_MS;
const ALAW_SILENCE: u8 = 0xd5;

/// Returns a WAV file of one play, cut off after five minutes. `variables` represent a row of the
/// list.
///
/// # Errors
/// `NOT_FOUND`, also for another account's campaign; `BAD_PARAMETER` for a value that is missing or
/// cannot be spoken; `UNKNOWN_MEDIA`; text-to-speech errors.
pub async fn preview_message(
    app: &App,
    caller: &Granted<SendNotices>,
    id: &RequestId,
    variables: &Variables,
) -> Result<Vec<u8>, AppError> {
    let view = super::get::view(app, caller, id).await?;
    let directory = app.directory();
    let (account, application) = directory
        .account(caller.account())
        .zip(directory.application(caller.account(), &view.progress.campaign.application))
        .ok_or_else(|| AppError::new(UNKNOWN_APPLICATION))?;
    let spec = view
        .contents
        .fill(variables)
        .map_err(|error| AppError::field(BAD_PARAMETER, "variables", error.to_string()))?;
    let speech = speech::synthesise_now(app, account, &spec.contents).await?;
    let mut alaw = Vec::new();
    for piece in render(app, application, &spec, &speech).await?.contents {
        match piece {
            Piece::Audio(audio) => alaw.extend_from_slice(&audio.alaw),
            Piece::Silence { ms } => {
                alaw.resize(alaw.len() + ms as usize * BYTES_PER_MS, ALAW_SILENCE);
            }
            Piece::Mark(_) => {}
        }
        alaw.truncate(MAX_BYTES);
    }
    Ok(preview_wav(&alaw))
}
