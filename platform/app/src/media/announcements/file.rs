//! The file that carries labelled samples between installations. It holds audio, not features, so
//! it does not depend on the matcher's version.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};
use yunling_domain::error_code::BAD_PARAMETER;

use super::clip::{Clip, Label};
use super::in_background;
use super::library::{self, Sample};
use super::manage::{ImportReport, MAX_SAMPLES, audit_entry, audit_read, store_samples};
use crate::requests::{json_body, multipart};
use crate::{App, AppError, Operator};

/// Enough for [`MAX_SAMPLES`] of the greatest length.
pub const MAX_BYTES: usize = 32 << 20;
const FORMAT: &str = "yunling-announcement-samples";
const VERSION: u32 = 1;

/// Writes the labelled samples as a file.
///
/// # Errors
/// A database error.
pub async fn export(app: &App, operator: &Operator) -> Result<Vec<u8>, AppError> {
    let library = library::reload(app).await?;
    audit_read(app, audit_entry(app, operator, "announcement_sample.export", "")).await?;
    in_background(move || {
        let entry = |Sample { label, clip }: &Sample| {
            json!({ "label": label.name(), "alaw": STANDARD.encode(&clip.alaw) })
        };
        let samples: Vec<Value> = library.samples.iter().map(entry).collect();
        let file = json!({ "format": FORMAT, "version": VERSION, "samples": samples });
        Ok(format!("{file:#}\n").into_bytes())
    })
    .await
}

/// Adds a file's samples in one transaction.
///
/// # Errors
/// `BAD_PARAMETER` or `MALFORMED_JSON` for an invalid file, `CONFLICT` if the samples do not fit,
/// `OVERLOADED`, or a database error.
pub async fn import(
    app: &App,
    operator: &Operator,
    body: Vec<u8>,
) -> Result<ImportReport, AppError> {
    let _permit = app.import_limiter().try_acquire()?;
    let samples = in_background(move || read(multipart::extract_file(&body)?)).await?;
    store_samples(app, samples, audit_entry(app, operator, "announcement_sample.import", "")).await
}

fn invalid(field: &str, problem: impl Into<String>) -> AppError {
    AppError::field(BAD_PARAMETER, field, problem)
}

fn read(bytes: &[u8]) -> Result<Vec<Sample>, AppError> {
    // Honours a byte order mark: Windows PowerShell saves redirected output as UTF-16.
    let (text, ..) = encoding_rs::UTF_8.decode(bytes);
    let file = if text.contains(FORMAT) { json_body::parse(text.as_bytes())? } else { Value::Null };
    if file["format"] != FORMAT {
        return Err(invalid("body", "expected a JSON file of exported announcement samples"));
    }
    // Other tools rewrite 1 as 1.0 or "1".
    if file["version"].to_string().trim_matches('"').parse() != Ok(f64::from(VERSION)) {
        let problem = format!("expected version {VERSION}: a newer file needs a newer release");
        return Err(invalid("version", problem));
    }
    let entries = file["samples"].as_array().filter(|entries| entries.len() <= MAX_SAMPLES);
    let entries = entries.ok_or_else(|| {
        invalid("samples", format!("expected a list of at most {MAX_SAMPLES} samples"))
    })?;
    let mut samples = Vec::<Sample>::new();
    for (index, entry) in entries.iter().enumerate() {
        let field = format!("samples[{index}]");
        let sample = read_sample(&field, entry)?;
        let contradicts =
            |other: &Sample| other.clip.id == sample.clip.id && other.label != sample.label;
        if let Some(other) = samples.iter().position(contradicts) {
            return Err(invalid(
                &field,
                format!("samples[{other}] has the same audio with another label"),
            ));
        }
        samples.push(sample);
    }
    Ok(samples)
}

fn read_sample(field: &str, entry: &Value) -> Result<Sample, AppError> {
    let label =
        Label::parse(&format!("{field}.label"), entry["label"].as_str().unwrap_or_default())?;
    let field = format!("{field}.alaw");
    // Many encoders wrap their lines.
    let base64 = entry["alaw"].as_str().map(|text| text.split_whitespace().collect::<String>());
    let alaw = base64
        .and_then(|text| STANDARD.decode(text).ok())
        .filter(|alaw| !alaw.starts_with(b"RIFF"));
    let alaw = alaw
        .ok_or_else(|| invalid(&field, "expected 8 kHz A-law audio without a header, in Base64"))?;
    Ok(Sample { label, clip: Clip::from_alaw(alaw).map_err(|problem| invalid(&field, problem))? })
}
