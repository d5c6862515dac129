//! A clip of early media, and the label that the operator gives it.

use std::sync::Arc;

use aws_lc_rs::digest::{SHA256, digest};
use yunling_assets::{TELEPHONE_RATE_HZ, decode_alaw, encode_alaw};
use yunling_domain::Micros;
use yunling_domain::announcement::{
    AnnouncementClass, Fingerprint, MAX_CLIP_SAMPLES, Matcher, SampleSet, Verdict, extract_clip,
};
use yunling_domain::error_code::BAD_PARAMETER;
use yunling_store::config::announcement_samples::{self as store, Heard, SampleRow};

use super::in_background;
use crate::{App, AppError};

const NO_SPEECH: &str = "expected at least 1.5 seconds of speech or music, not silence or tones";
const MAX_LENGTH_S: usize = MAX_CLIP_SAMPLES / TELEPHONE_RATE_HZ as usize;

/// A class, or `None` for audio that is not an announcement.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Label(pub(super) Option<AnnouncementClass>);

impl Label {
    pub(super) fn name(self) -> &'static str {
        self.0.map_or("not_an_announcement", AnnouncementClass::as_str)
    }

    pub(super) fn parse(field: &str, name: &str) -> Result<Self, AppError> {
        let all = AnnouncementClass::ALL.into_iter().map(Some).chain([None]).map(Self);
        all.clone().find(|label| label.name() == name.trim()).ok_or_else(|| {
            let names = all.map(Self::name).collect::<Vec<_>>().join(", ");
            AppError::field(BAD_PARAMETER, field, format!("expected one of {names}"))
        })
    }
}

/// Cheap to clone.
#[derive(Debug, Clone)]
pub(super) struct Clip {
    /// A hash of the audio, so that adding it again changes nothing.
    pub(super) id: String,
    pub(super) alaw: Arc<[u8]>,
    pub(super) fingerprint: Fingerprint,
}

impl Clip {
    pub(super) fn from_alaw(alaw: Vec<u8>) -> Result<Self, String> {
        if alaw.len() > MAX_CLIP_SAMPLES {
            return Err(format!("expected at most {MAX_LENGTH_S} seconds of audio"));
        }
        Ok(Self {
            id: hex::encode(&digest(&SHA256, &alaw).as_ref()[..12]),
            fingerprint: Fingerprint::new(&decode_alaw(&alaw)).ok_or(NO_SPEECH)?,
            alaw: alaw.into(),
        })
    }

    /// Cuts a clip from a recording of any length, as a call would.
    pub(super) fn from_recording(audio: &[i16]) -> Result<Self, String> {
        Self::from_alaw(encode_alaw(&extract_clip(audio).ok_or(NO_SPEECH)?))
    }

    /// Returns `None` if the clip has been deleted or is unusable.
    pub(super) async fn load(app: &App, id: &str) -> Result<Option<Self>, AppError> {
        let Some(alaw) = store::audio(app.store().reader(), id).await? else { return Ok(None) };
        let clip = in_background(|| Ok(Self::from_alaw(alaw))).await?;
        Ok(clip.inspect_err(|problem| tracing::warn!(id, problem, "skipped a stored clip")).ok())
    }

    pub(super) fn sounds_like(&self, other: &Self) -> bool {
        self.id == other.id || self.fingerprint.is_same(&other.fingerprint)
    }

    /// A new, unlabelled row for this clip.
    pub(super) fn row(&self, created_at: Micros) -> SampleRow {
        let length_ms = self.alaw.len() as i64 * 1000 / i64::from(TELEPHONE_RATE_HZ);
        SampleRow {
            id: self.id.clone(),
            label: None,
            length_ms,
            created_at,
            heard: Heard::default(),
        }
    }
}

pub(super) fn recognise(samples: Arc<SampleSet>, audio: &[i16]) -> Verdict {
    let mut matcher = Matcher::new(samples);
    matcher.push(audio);
    matcher.finish()
}
