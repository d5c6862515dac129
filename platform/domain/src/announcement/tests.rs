//! Samples and calls both pass through a line with G.711, noise and 5 % loss.

use std::sync::Arc;

use yunling_carrier_sim::Line;
use yunling_carrier_sim::announcements::{RECORDINGS, music, progress_tone, silence};

use super::AnnouncementClass::{Busy, CallReminder, OutOfCredit, SwitchedOff, Voicemail};
use super::*;

const SECOND: usize = 8_000;
const PACKET: usize = 160;

fn parts(class: AnnouncementClass) -> [Vec<i16>; 3] {
    RECORDINGS.iter().find(|it| it.name == class.as_str()).expect("a recording").parts()
}

fn spoken(class: AnnouncementClass) -> Vec<i16> {
    [silence(300), parts(class).concat(), silence(500)].concat()
}

/// The waveform of 已关机, with 180 ms replaced by the 停 of 已停机.
fn one_syllable_changed() -> Vec<i16> {
    let [opening, mut reason, ending] = parts(SwitchedOff);
    let syllable = 1_440..2_880;
    reason[syllable.clone()].copy_from_slice(&parts(OutOfCredit)[1][syllable]);
    [silence(300), opening, reason, ending, silence(500)].concat()
}

/// Other speech, in place of a translation.
fn tail() -> Vec<i16> {
    [spoken(Voicemail), spoken(Busy)].concat().into_iter().rev().take(6 * SECOND).collect()
}

/// Puts the reason beyond the reach of the coarse search, so that only verification can reject it.
fn after_greeting(audio: &[i16]) -> Vec<i16> {
    [&parts(Voicemail)[1], audio].concat()
}

fn ringback() -> Vec<i16> {
    progress_tone(&[450.0], 1_000, 4_000)
}

fn degraded(audio: &[i16], seed: u64) -> Vec<i16> {
    Line { conceals_loss: seed % 4 == 3, ..Line::POOR }.transmit(audio, seed)
}

fn captured(audio: &[i16], seed: u64) -> Fingerprint {
    let Verdict::Unrecognised(clip) = verdict(&Arc::default(), audio, seed) else {
        panic!("no clip with seed {seed}");
    };
    assert!(clip.len() <= MAX_CLIP_SAMPLES);
    Fingerprint::new(&clip).expect("every clip has a fingerprint")
}

fn labelled<C: Into<Option<AnnouncementClass>>>(
    calls: impl IntoIterator<Item = (C, Vec<i16>)>,
) -> Arc<SampleSet> {
    let samples = calls.into_iter().zip(1_000..).map(|((class, audio), seed)| Sample {
        class: class.into(),
        fingerprint: captured(&audio, seed),
    });
    Arc::new(SampleSet::new(samples.collect()))
}

fn all_classes() -> Arc<SampleSet> {
    labelled(AnnouncementClass::ALL.map(|class| (class, spoken(class))))
}

fn verdict(samples: &Arc<SampleSet>, audio: &[i16], seed: u64) -> Verdict {
    let mut matcher = Matcher::new(Arc::clone(samples));
    for packet in degraded(audio, seed).chunks(PACKET) {
        matcher.push(packet);
    }
    matcher.finish()
}

#[track_caller]
fn assert_class(samples: &Arc<SampleSet>, audio: &[i16], expected: Option<AnnouncementClass>) {
    for seed in 0..3 {
        assert_eq!(verdict(samples, audio, seed).class(), expected, "seed {seed}");
    }
}

#[test]
fn degraded_announcements_with_a_shared_opening_get_the_right_class() {
    let samples = all_classes();
    let mut right = 0;
    for (seed, class) in (0..).zip(AnnouncementClass::ALL.iter().flat_map(|&class| [class; 25])) {
        if let Some(found) = verdict(&samples, &spoken(class), seed).class() {
            assert_eq!(found, class, "seed {seed}");
            right += 1;
        }
    }
    assert!(right >= 190, "{right} of 200");
}

#[test]
fn an_unlabelled_announcement_gets_no_class() {
    for unlabelled in AnnouncementClass::ALL {
        let others = AnnouncementClass::ALL.into_iter().filter(|&class| class != unlabelled);
        let samples = labelled(others.map(|class| (class, spoken(class))));
        assert_class(&samples, &spoken(unlabelled).repeat(2), None);
    }
}

#[test]
fn one_different_syllable_gives_no_class_and_a_separate_group() {
    let samples = labelled([(SwitchedOff, after_greeting(&spoken(SwitchedOff)))]);
    let (original, changed) = (
        captured(&after_greeting(&spoken(SwitchedOff)), 100),
        after_greeting(&one_syllable_changed()),
    );
    for seed in 0..30 {
        assert_eq!(verdict(&samples, &changed, seed).class(), None, "seed {seed}");
        assert!(!captured(&changed, seed).is_same(&original), "seed {seed}");
    }
    assert!(captured(&changed, 0).is_same(&captured(&changed, 1)));
}

#[test]
fn noise_or_loss_that_hides_the_reason_gives_no_class() {
    let samples = labelled([(SwitchedOff, after_greeting(&spoken(SwitchedOff)))]);
    let mut lost = parts(SwitchedOff);
    lost[1][1_440..2_880].fill(0);
    let noisy = [10.0, 5.0, 0.0].map(|snr_db| {
        Line { snr_db, ..Line::POOR }.transmit(&after_greeting(&one_syllable_changed()), 0)
    });
    for audio in noisy.into_iter().chain([after_greeting(&[silence(300), lost.concat()].concat())])
    {
        let mut matcher = Matcher::new(Arc::clone(&samples));
        matcher.push(&audio);
        assert_eq!(matcher.finish().class(), None);
    }
}

#[test]
fn shared_parts_alone_give_no_class() {
    let [opening, _, ending] = parts(SwitchedOff);
    let whole = [parts(SwitchedOff).concat(), tail()].concat();
    for samples in [all_classes(), labelled([(SwitchedOff, whole.clone())])] {
        for end in [SECOND, opening.len(), opening.len() + 1_400] {
            assert_class(&samples, &whole[..end], None);
        }
        assert_class(&samples, &[ending.clone(), tail(), opening.clone()].concat(), None);
        assert_class(&samples, &[one_syllable_changed(), tail()].concat(), None);
    }
}

#[test]
fn an_announcement_that_is_cut_off_after_its_reason_counts() {
    let short = parts(Busy).concat();
    assert_class(&all_classes(), &short[..short.len() - SECOND], Some(Busy));
    let long = [short, tail()].concat();
    let samples = labelled([(Busy, long[..5 * SECOND].to_vec())]);
    assert_class(&samples, &long[..6 * SECOND], Some(Busy));
}

#[test]
fn advertising_at_the_start_of_a_sample_gives_no_class() {
    let advertising = [tail(), parts(Voicemail)[1].clone()].concat();
    let whole = [advertising.clone(), spoken(Busy)].concat();
    assert_class(&labelled([(Busy, whole), (Voicemail, spoken(Voicemail))]), &advertising, None);
}

#[test]
fn a_late_start_and_a_dropped_packet_are_tolerated() {
    let (samples, audio) = (all_classes(), parts(Busy).concat());
    assert_class(&samples, &audio[SECOND / 4..], Some(Busy));
    assert_class(
        &samples,
        &[&audio[..2 * SECOND], &audio[2 * SECOND + PACKET..]].concat(),
        Some(Busy),
    );
    assert_class(&samples, &spoken(Busy).repeat(2)[2 * SECOND..], Some(Busy));
}

#[test]
fn the_class_is_certain_after_one_repetition_of_a_looped_sample() {
    let mut matcher = Matcher::new(labelled([(Busy, spoken(Busy).repeat(4))]));
    let audio = degraded(&spoken(Busy), 0);
    assert_eq!(matcher.push(&audio[..2 * SECOND]), None);
    assert_eq!(matcher.push(&audio[2 * SECOND..]), Some(Busy));
    assert_eq!(matcher.push(&spoken(Voicemail)), Some(Busy));
}

#[test]
fn surroundings_change_neither_the_class_nor_the_group() {
    let (samples, group) = (all_classes(), captured(&spoken(Busy), 100));
    let busy_tone = progress_tone(&[450.0], 350, 350).repeat(5);
    let calls = [
        [ringback().repeat(10), spoken(Busy)].concat(),
        [music().repeat(9), spoken(Busy)].concat(),
        [music().repeat(2), silence(100), parts(Busy).concat()].concat(),
        [spoken(Busy), busy_tone.clone()].concat(),
        [spoken(Busy), ringback(), music()].concat(),
        [&spoken(Busy), &busy_tone, &spoken(Busy)[..3 * SECOND]].concat(),
        spoken(Busy).repeat(5),
    ];
    for (seed, audio) in (0..).zip(calls) {
        assert_eq!(verdict(&samples, &audio, seed).class(), Some(Busy), "call {seed}");
        assert!(captured(&audio, seed).is_same(&group), "call {seed}");
    }
}

#[test]
fn a_clip_of_the_opening_joins_no_group_and_hides_no_announcement() {
    let opening = spoken(SwitchedOff)[..2 * SECOND].to_vec();
    let (short, whole) = (captured(&opening, 0), captured(&spoken(SwitchedOff), 1));
    assert!(!short.is_same(&whole) && !whole.is_same(&short));
    let found = verdict(&labelled([(None, opening)]), &spoken(SwitchedOff), 2);
    assert!(matches!(found, Verdict::Unrecognised(_)));
}

#[test]
fn only_samples_of_different_classes_are_rivals() {
    let audio = spoken(Busy);
    assert_class(&labelled([(Busy, audio.clone()), (Busy, audio.clone())]), &audio, Some(Busy));
    assert_class(&labelled([(Busy, audio.clone()), (Voicemail, audio.clone())]), &audio, None);
}

#[test]
fn a_sample_that_continues_another_is_waited_for() {
    let (short, long) = (spoken(SwitchedOff), [spoken(SwitchedOff), tail()].concat());
    let samples = labelled([(SwitchedOff, short.clone()), (CallReminder, long.clone())]);
    assert_class(&samples, &long, Some(CallReminder));
    assert_class(&samples, &short, None);
    assert_class(&samples, &[short, silence(2_000)].concat(), Some(SwitchedOff));
}

#[test]
fn tones_and_silence_give_nothing() {
    let samples = all_classes();
    let calls = [
        ringback().repeat(3),
        progress_tone(&[425.0], 350, 350).repeat(12),
        progress_tone(&[475.0], 700, 700).repeat(6),
        progress_tone(&[450.0], 100, 100).repeat(40),
        progress_tone(&[440.0, 480.0], 2_000, 4_000).repeat(2),
        progress_tone(&[480.0, 620.0], 500, 500).repeat(8),
        [i16::MIN, i16::MAX].repeat(2 * SECOND),
        silence(5_000),
        Vec::new(),
    ];
    for (index, audio) in calls.iter().enumerate() {
        assert!(Fingerprint::new(audio).is_none() && extract_clip(audio).is_none(), "call {index}");
        for seed in 0..4 {
            assert!(
                verdict(&samples, audio, seed) == Verdict::Nothing,
                "call {index}, seed {seed}"
            );
        }
    }
}

#[test]
fn music_gets_no_class_and_no_clip_once_it_is_labelled() {
    let after_music = |class| [music(), spoken(class)].concat();
    assert_class(&all_classes(), &music().repeat(2), None);
    let samples = labelled([(None, music().repeat(3)), (Some(Busy), after_music(Busy))]);
    for seconds in [3, 7, 24] {
        let found = verdict(&samples, &music().repeat(4)[..seconds * SECOND], 0);
        assert!(found == Verdict::NotAnnouncement, "{seconds} s");
    }
    assert_class(&samples, &after_music(Busy), Some(Busy));
    assert!(matches!(verdict(&samples, &after_music(Voicemail), 0), Verdict::Unrecognised(_)));
}

#[test]
fn fluent_speech_is_not_cut_like_music() {
    for (seed, class) in (1_000..1_024).zip(AnnouncementClass::ALL.map(|class| [class; 3]).concat())
    {
        let clip = extract_clip(&degraded(&spoken(class), seed)).expect("a clip");
        assert!(clip.len() >= parts(class).concat().len(), "{class:?}, seed {seed}");
    }
}
