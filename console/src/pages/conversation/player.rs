//! The recording player: a waveform with one channel per party, and the browser's audio controls.

use leptos::html;
use leptos::prelude::*;
use web_sys::MouseEvent;
use yunling_console_pure::waveform_peaks;

use crate::api::operations::get_recording_audio;
use crate::api::types::Recording;
use crate::components::{Mutation, Tone, badge, icon, object_url, revoke_object_url, save_file};
use crate::lang::t;
use crate::time;

const BINS: usize = 480;
/// Larger recordings, over about ten minutes, are fetched only on request.
const MAX_AUTOLOAD_BYTES: u64 = 20_000_000;
/// Half the height of a channel.
const HALF_HEIGHT: f32 = 20.0;

/// A fetched recording: its object URL, its bytes and an SVG path per channel.
#[derive(Clone)]
struct LoadedAudio {
    url: String,
    bytes: Vec<u8>,
    paths: Vec<String>,
}

/// Names a recording's file after its customer and time.
pub fn file_name(recording: &Recording) -> String {
    let digits = |text: &str| text.chars().filter(char::is_ascii_digit).collect::<String>();
    let at = digits(&time::format_datetime(time::parse_ms(&recording.created_at)));
    let customer = recording.summary.as_ref().map(|call| call.customer.replace('*', "x"));
    format!(
        "{}_{at}.wav",
        customer.filter(|number| !number.is_empty()).as_ref().unwrap_or(&recording.recording_id)
    )
}

#[component]
pub fn Player(recording: Recording, #[prop(optional)] autoplay: bool) -> impl IntoView {
    if recording.state != "ready" {
        let reason = recording.failure.unwrap_or_default();
        return view! { <p class="panel recording">{icon("record")}{t("录音", "Recording")}{state(&recording.state)}<span class="soft">{reason}</span></p> }
            .into_any();
    }
    let (mutation, sound) = (Mutation::new(), RwSignal::new(None::<LoadedAudio>));
    let name = file_name(&recording);
    let recording_id = recording.recording_id.clone();
    let fetch = move || {
        let request = get_recording_audio(&recording_id);
        mutation.run(async move { request.bytes().await }, move |bytes| {
            let url = object_url(&bytes, "audio/wav");
            let paths = waveform_peaks(&bytes, BINS).unwrap_or_default();
            let paths = paths.iter().map(|channel| waveform_path(channel)).collect();
            let _ = sound.try_set(Some(LoadedAudio { url, bytes, paths }));
        });
    };
    let is_large = recording.octets > MAX_AUTOLOAD_BYTES;
    if autoplay || !is_large {
        fetch();
    }
    let size = format!(" · {} MB", recording.octets / 1_000_000);
    let load_button = move || {
        let (fetch, size) = (fetch.clone(), size.clone());
        ((is_large || mutation.failure().is_some()) && sound.read().is_none()).then(|| view! {
            <button type="button" disabled=move || mutation.is_busy() aria-busy=move || mutation.is_busy().to_string() on:click=move |_| fetch()>
                {icon("try")}{t("加载录音", "Load recording")}{size}
            </button>
        })
    };
    on_cleanup(move || {
        if let Some(sound) = sound.get_untracked() {
            revoke_object_url(sound.url);
        }
    });
    let length = time::format_duration(recording.duration_ms as f64 / 1_000.0);
    let player =
        move || sound.get().map(|sound| view! { <Waveform sound name=name.clone() autoplay/> });
    view! {
        <div class="panel recording">
            <header>{icon("record")}<strong>{t("录音", "Recording")}</strong><span class="num soft">{length}</span></header>
            {mutation.error_view()}
            {load_button}{player}
        </div>
    }
    .into_any()
}

/// The badge for a recording that cannot be played.
pub fn state(state: &str) -> AnyView {
    match state {
        "writing" => badge(Tone::Busy, t("录音中", "Recording")),
        "deleted" => badge(Tone::Neutral, t("已删除", "Deleted")),
        _ => badge(Tone::Bad, t("录音失败", "Recording failed")),
    }
}

#[component]
fn Waveform(sound: LoadedAudio, name: String, autoplay: bool) -> impl IntoView {
    let audio = NodeRef::<html::Audio>::new();
    let playhead_x = RwSignal::new(0.0);
    let height = HALF_HEIGHT * 2.0 * sound.paths.len() as f32;
    let width = BINS as f64;
    let seek = move |click: MouseEvent| {
        let Some(audio) = audio.get_untracked() else { return };
        let Some(wave) =
            click.current_target().map(wasm_bindgen::JsCast::unchecked_into::<web_sys::Element>)
        else {
            return;
        };
        let frame = wave.get_bounding_client_rect();
        let share = (f64::from(click.client_x()) - frame.left()) / frame.width();
        audio.set_current_time(share * audio.duration());
        let _ = audio.play();
    };
    let on_time_update = move |_| {
        if let Some(audio) = audio.get_untracked().filter(|audio| audio.duration() > 0.0) {
            playhead_x.set(audio.current_time() / audio.duration() * width);
        }
    };
    let channels = sound.paths.into_iter().enumerate().map(|(at, path)| {
        let shift = format!("translate(0 {})", HALF_HEIGHT * (2 * at + 1) as f32);
        view! { <path d=path transform=shift/> }.into_any()
    });
    let set_speed = move |event| {
        if let Some(audio) = audio.get_untracked() {
            audio.set_playback_rate(event_target_value(&event).parse().unwrap_or(1.0));
        }
    };
    let speeds =
        ["1", "1.25", "1.5", "2"].map(|speed| view! { <option value=speed>{speed}"×"</option> });
    let bytes = sound.bytes;
    view! {
        <svg class="wave" viewBox=format!("0 0 {width} {height}") preserveAspectRatio="none" aria-hidden="true" on:click=seek>
            {channels.collect_view()}
            <line x1=move || playhead_x.get() x2=move || playhead_x.get() y1="0" y2=height/>
        </svg>
        <div class="controls">
            <audio node_ref=audio controls autoplay=autoplay src=sound.url on:timeupdate=on_time_update></audio>
            <label>{t("倍速", "Speed")}<select on:change=set_speed>{speeds}</select></label>
            <button type="button" on:click=move |_| save_file(&name, &bytes, "audio/wav")>{icon("export")}{t("下载", "Download")}</button>
        </div>
    }
    .into_any()
}

/// An SVG path with one vertical stroke per bin, centred on the axis.
fn waveform_path(channel: &[f32]) -> String {
    // Speech is far below full scale; the square root makes it visible.
    let path_segments = channel.iter().enumerate().map(|(at, peak)| {
        let extent = (peak.sqrt() * HALF_HEIGHT * 0.92).max(0.4);
        format!("M{at}.5 {:.1}V{:.1}", -extent, extent)
    });
    path_segments.collect()
}
