//! The announcement matcher alone: its accuracy on recorded speech and music, and its CPU cost.

use std::hint::black_box;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use nix::time::ClockId;
use serde_json::{Value, json};
use yunling_carrier_sim::Line;
use yunling_carrier_sim::announcements::{RECORDINGS, progress_tone, silence};
use yunling_domain::announcement::{
    AnnouncementClass, Fingerprint, Matcher, Sample, SampleSet, extract_clip,
};

use crate::control::emit;

const SECOND: usize = 8_000;
const PACKET: usize = 160;
const SAMPLES: usize = 100;
/// Each case repeats its audio on different lines until it has this many calls.
const CALLS: usize = 400;

type Audio = Vec<i16>;

#[derive(clap::Args)]
pub(crate) struct Announcements {
    /// A folder of 8 kHz WAV prompts in one voice
    #[arg(long)]
    speech: PathBuf,
    /// A folder of 8 kHz WAV music
    #[arg(long)]
    music: PathBuf,
}

impl Announcements {
    pub(crate) fn run(self) -> Result<()> {
        let (prompts, music) = (read_folder(&self.speech)?, read_folder(&self.music)?.concat());
        let lasting = |from_ms: usize, to_ms: usize| -> Vec<Audio> {
            let fits = |audio: &&Audio| (from_ms..to_ms).contains(&(audio.len() * 1_000 / SECOND));
            prompts.iter().filter(fits).cloned().collect()
        };
        let (reasons, sentences) = (lasting(600, 2_200), lasting(2_200, 12_000));
        ensure!(reasons.len() > SAMPLES && sentences.len() > SAMPLES, "too few prompts");
        ensure!(music.len() >= 60 * SECOND, "less than a minute of music");

        let (opening, ending) = (&sentences[0][..2 * SECOND], &sentences[1][..2 * SECOND]);
        let composed: Vec<_> = reasons.iter().map(|it| [opening, it, ending].concat()).collect();
        let (known, unknown) = composed.split_at(SAMPLES);
        let tunes: Vec<_> = music.chunks_exact(7 * SECOND).map(<[i16]>::to_vec).collect();
        let after_music: Vec<_> = known
            .iter()
            .zip(tunes.iter().cycle())
            .map(|(it, tune)| [&tune[..], it].concat())
            .collect();
        let mandarin: Vec<_> = RECORDINGS.iter().map(|it| it.pcm()).collect();
        let ringback = progress_tone(&[450.0], 1_000, 4_000).repeat(12);
        let (samples, sentences) = (capture(known), &sentences[..SAMPLES]);
        // An operator labels a clip only if the announcement can be heard in it.
        let with_music = capture_if(&after_music, |clip| classify(&samples, clip).is_some());

        let concealing = Line { conceals_loss: true, ..Line::POOR };
        let worse = Line { snr_db: 15.0, loss_percent: 10.0, ..Line::POOR };
        let labelled = [
            score("Mandarin", &capture(&mandarin), &mandarin, Line::POOR, class_of),
            score("whole prompts", &capture(sentences), sentences, Line::POOR, class_of),
            score("shared opening", &samples, known, Line::POOR, class_of),
            score("after music", &samples, &after_music, Line::POOR, class_of),
            score("concealed loss", &samples, known, concealing, class_of),
        ];
        let harsh = [score("15 dB SNR, 10 % loss", &samples, known, worse, class_of)];
        let unlabelled = [
            score("unlabelled reason", &samples, unknown, Line::POOR, |_| None),
            score("opening only", &capture(&known[..1]), &[opening.to_vec()], Line::POOR, |_| None),
            score("music", &with_music, &tunes, Line::POOR, |_| None),
        ];
        let cpu = [
            cpu("ringback", &samples, &ringback.repeat(5))?,
            cpu("music", &samples, &music)?,
            cpu("speech", &samples, &sentences.concat())?,
            cpu("the opening of all samples, looped", &samples, &opening.repeat(90))?,
        ];
        emit(&json!({
            "at": "measured", "labelled": labelled, "harsh": harsh, "unlabelled": unlabelled, "cpu": cpu,
        }));
        Ok(())
    }
}

fn class_of(index: usize) -> Option<AnnouncementClass> {
    AnnouncementClass::ALL.into_iter().cycle().nth(index)
}

fn capture(calls: &[Audio]) -> Arc<SampleSet> {
    capture_if(calls, |_| true)
}

/// Labels the clips of degraded calls, as an operator would.
fn capture_if(calls: &[Audio], accepts: impl Fn(&[i16]) -> bool) -> Arc<SampleSet> {
    let samples = calls.iter().enumerate().filter_map(|(index, audio)| {
        let audio = [&audio[..], &silence(300)].concat();
        let clip = extract_clip(&Line::POOR.transmit(&audio, (CALLS + index) as u64))?;
        let fingerprint = Fingerprint::new(&clip)?;
        accepts(&clip).then(|| Sample { class: class_of(index), fingerprint })
    });
    Arc::new(SampleSet::new(samples.collect()))
}

fn classify(samples: &Arc<SampleSet>, audio: &[i16]) -> Option<AnnouncementClass> {
    let mut matcher = Matcher::new(Arc::clone(samples));
    for packet in audio.chunks(PACKET) {
        matcher.push(packet);
    }
    matcher.finish().class()
}

fn score(
    name: &str,
    samples: &Arc<SampleSet>,
    calls: &[Audio],
    line: Line,
    expected: fn(usize) -> Option<AnnouncementClass>,
) -> Value {
    let (mut right, mut wrong) = (0, 0);
    for (seed, (index, audio)) in (0..).zip(calls.iter().enumerate().cycle().take(CALLS)) {
        let found = classify(samples, &line.transmit(audio, seed));
        right += usize::from(found == expected(index));
        wrong += usize::from(found.is_some() && found != expected(index));
    }
    let right_percent = 100.0 * right as f64 / CALLS as f64;
    json!({ "name": name, "calls": CALLS, "right_percent": right_percent, "wrong": wrong })
}

/// Measures calls of 30 s, including their final verdict.
fn cpu(name: &str, samples: &Arc<SampleSet>, audio: &[i16]) -> Result<Value> {
    let audio = Line::POOR.transmit(audio, 0);
    let started = ClockId::CLOCK_THREAD_CPUTIME_ID.now()?;
    for call in audio.chunks(30 * SECOND) {
        ensure!(black_box(classify(samples, call)).is_none(), "{name}: a match ended the search");
    }
    let used = Duration::from(ClockId::CLOCK_THREAD_CPUTIME_ID.now()? - started);
    let percent = 100.0 * used.as_secs_f64() * SECOND as f64 / audio.len() as f64;
    Ok(json!({ "name": name, "samples": samples.len(), "core_percent": percent }))
}

/// Reads a folder's WAV files in the order of their names.
fn read_folder(folder: &Path) -> Result<Vec<Audio>> {
    let entries = folder.read_dir().with_context(|| format!("cannot read {}", folder.display()))?;
    let mut files = entries.map(|entry| Ok(entry?.path())).collect::<Result<Vec<_>>>()?;
    files.retain(|file| file.extension().is_some_and(|extension| extension == "wav"));
    files.sort();
    let read = |file: &PathBuf| {
        let reader = hound::WavReader::open(file)?;
        let spec = reader.spec();
        ensure!((spec.sample_rate, spec.channels) == (8_000, 1), "not 8 kHz mono");
        Ok(reader.into_samples().collect::<Result<_, _>>()?)
    };
    files.iter().map(|file| read(file).with_context(|| file.display().to_string())).collect()
}
