//! The labelled samples, which all calls share.

use super::{AnnouncementClass, Fingerprint};

/// A clip that an operator has labelled.
#[derive(Debug, Clone)]
pub struct Sample {
    /// `None` means that it is not an announcement, but music or advertising.
    pub class: Option<AnnouncementClass>,
    pub fingerprint: Fingerprint,
}

/// An immutable set of samples.
#[derive(Debug, Default)]
pub struct SampleSet {
    pub(super) announcements: Vec<(AnnouncementClass, Fingerprint)>,
    /// These only suppress clips, so they are not searched for while a call rings.
    not_announcements: Vec<Fingerprint>,
}

impl SampleSet {
    pub fn new(samples: Vec<Sample>) -> Self {
        let mut set = Self::default();
        for Sample { class, fingerprint } in samples {
            match class {
                Some(class) => set.announcements.push((class, fingerprint)),
                None => set.not_announcements.push(fingerprint),
            }
        }
        set
    }

    pub fn len(&self) -> usize {
        self.announcements.len() + self.not_announcements.len()
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    pub(super) fn is_not_announcement(&self, clip: &Fingerprint) -> bool {
        (self.not_announcements.iter())
            .any(|sample| sample.contains(&clip.pattern) || sample.is_same(clip))
    }

    pub(super) fn of_other_classes(
        &self,
        class: AnnouncementClass,
    ) -> impl Iterator<Item = &Fingerprint> {
        self.announcements
            .iter()
            .filter(move |(other, _)| *other != class)
            .map(|(_, sample)| sample)
    }
}
