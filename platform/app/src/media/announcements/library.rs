//! The labelled samples in this node's memory.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use yunling_assets::decode_alaw;
use yunling_domain::announcement::{self, SampleSet, Verdict};
use yunling_store::config::announcement_samples as store;

use super::clip::{Clip, Label, recognise};
use super::in_background;
use crate::{App, AppError};

const RETRY_DELAY: Duration = Duration::from_secs(2);

#[derive(Debug, Clone)]
pub(super) struct Sample {
    pub(super) label: Label,
    pub(super) clip: Clip,
}

impl PartialEq for Sample {
    fn eq(&self, other: &Self) -> bool {
        self.label == other.label && self.clip.id == other.clip.id
    }
}

#[derive(Debug, Default)]
pub(super) struct Library {
    pub(super) samples: Vec<Sample>,
    pub(super) set: Arc<SampleSet>,
}

impl Library {
    fn new(samples: Vec<Sample>) -> Self {
        let prepared = samples.iter().map(|Sample { label, clip }| announcement::Sample {
            class: label.0,
            fingerprint: clip.fingerprint.clone(),
        });
        Self { set: Arc::new(SampleSet::new(prepared.collect())), samples }
    }

    fn get(&self, id: &str) -> Option<&Sample> {
        self.samples.iter().find(|sample| sample.clip.id == id)
    }

    /// Whether a call would now recognise the clip. The cheaper test comes first.
    pub(super) fn covers(&self, clip: &Clip) -> bool {
        let verdict = || recognise(Arc::clone(&self.set), &decode_alaw(&clip.alaw));
        self.samples.iter().any(|sample| sample.clip.sounds_like(clip))
            && !matches!(verdict(), Verdict::Unrecognised(_))
    }
}

/// Reloads at each new configuration version, which every change of a label causes.
pub(super) async fn follow(app: &App) {
    let mut versions = app.watch_config();
    loop {
        if let Err(error) = reload(app).await {
            tracing::warn!(%error, "failed to load the announcement samples");
            tokio::time::sleep(RETRY_DELAY).await;
        } else if versions.changed().await.is_err() {
            return;
        }
    }
}

/// Brings the library up to date. Only the audio of new samples is read.
pub(super) async fn reload(app: &App) -> Result<Arc<Library>, AppError> {
    let state = app.announcements();
    let _guard = state.reloading.lock().await;
    let (current, mut samples) = (state.library.load_full(), Vec::new());
    for row in store::list(app.store().reader()).await? {
        let Some(Ok(label)) = row.label.map(|name| Label::parse("label", &name)) else { continue };
        let clip = match current.get(&row.id) {
            Some(sample) => Some(sample.clip.clone()),
            None => Clip::load(app, &row.id).await?,
        };
        samples.extend(clip.map(|clip| Sample { label, clip }));
    }
    if samples != current.samples {
        state.library.store(Arc::new(in_background(|| Ok(Library::new(samples))).await?));
    }
    Ok(state.library.load_full())
}

/// For each sample, the IDs of the samples before it that sound the same. Comparing every pair
/// takes seconds, so each is compared once.
#[derive(Default)]
pub(super) struct SimilarPairs(BTreeMap<String, Vec<String>>);

impl SimilarPairs {
    fn update(&mut self, library: &Library) {
        self.0.retain(|id, similar| {
            similar.retain(|other| library.get(other).is_some());
            library.get(id).is_some()
        });
        let clips = library.samples.iter().map(|sample| &sample.clip);
        for clip in clips.clone() {
            if !self.0.contains_key(&clip.id) {
                let earlier = clips.clone().filter(|other| self.0.contains_key(&other.id));
                let similar = earlier.filter(|other| other.sounds_like(clip));
                self.0.insert(clip.id.clone(), similar.map(|other| other.id.clone()).collect());
            }
        }
    }
}

/// Returns, by sample ID, the samples that sound the same but have another label.
pub(super) async fn conflicts(app: &App) -> Result<BTreeMap<String, Vec<String>>, AppError> {
    let library = reload(app).await?;
    let mut pairs = Arc::clone(&app.announcements().similar_pairs).lock_owned().await;
    in_background(move || {
        pairs.update(&library);
        let label = |id: &str| library.get(id).map(|sample| sample.label);
        let mut conflicts = BTreeMap::<_, Vec<_>>::new();
        for (id, similar) in &pairs.0 {
            for other in similar.iter().filter(|other| label(other) != label(id)) {
                conflicts.entry(id.clone()).or_default().push(other.clone());
                conflicts.entry(other.clone()).or_default().push(id.clone());
            }
        }
        Ok(conflicts)
    })
    .await
}
