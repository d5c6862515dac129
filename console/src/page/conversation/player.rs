//! A recording that can be listened to: its outline, one channel a party, and the browser's own player.

use js_sys::{Array, Uint8Array};
use leptos::html;
use leptos::prelude::*;
use web_sys::{Blob, BlobPropertyBag, MouseEvent, Url};
use yunling_console_pure::outline;

use crate::api::operations::get_recording_audio;
use crate::api::types::Recording;
use crate::lang::t;
use crate::part::{Tone, Work, badge, icon, save};
use crate::time;

const BINS: usize = 480;
/// What is larger is fetched only for somebody who asks for it: some ten minutes.
const LARGE: u64 = 20_000_000;
/// Half the height of a channel.
const HALF: f32 = 20.0;

/// What was fetched: the sound's address within the browser, and its outline as a path.
#[derive(Clone)]
struct Sound {
    address: String,
    bytes: Vec<u8>,
    paths: Vec<String>,
}

pub fn view(recording: Recording) -> AnyView {
    if recording.state != "ready" {
        let why = recording.failure.unwrap_or_default();
        return view! { <p class="panel recording">{icon("record")}{t("录音", "Recording")}{state(&recording.state)}<span class="soft">{why}</span></p> }
            .into_any();
    }
    let (work, sound) = (Work::new(), RwSignal::new(None::<Sound>));
    let name = format!("{}.wav", recording.recording_id);
    let wanted = recording.recording_id.clone();
    let fetch = move || {
        let request = get_recording_audio(&wanted);
        work.run(async move { request.bytes().await }, move |bytes| {
            let address = address_of(&bytes);
            let paths = outline(&bytes, BINS).unwrap_or_default();
            let paths = paths.iter().map(|channel| path(channel)).collect();
            let _ = sound.try_set(Some(Sound { address, bytes, paths }));
        });
    };
    let is_large = recording.octets > LARGE;
    if !is_large {
        fetch();
    }
    let size = format!(" · {} MB", recording.octets / 1_000_000);
    let ask = move || {
        let (fetch, size) = (fetch.clone(), size.clone());
        (is_large && sound.read().is_none()).then(|| view! {
            <button type="button" disabled=move || work.is_busy() aria-busy=move || work.is_busy().to_string() on:click=move |_| fetch()>
                {icon("try")}{t("加载录音", "Load recording")}{size}
            </button>
        })
    };
    on_cleanup(move || {
        if let Some(sound) = sound.get_untracked() {
            let _ = Url::revoke_object_url(&sound.address);
        }
    });
    let length = time::length(recording.duration_ms as f64 / 1_000.0);
    let player = move || sound.get().map(|sound| draw(sound, name.clone()));
    view! {
        <section class="panel recording" aria-label=t("录音", "Recording")>
            <header>{icon("record")}<h3>{t("录音", "Recording")}</h3><span class="num soft">{length}</span></header>
            {work.trouble()}
            {ask}{player}
        </section>
    }
    .into_any()
}

/// Why there is nothing to listen to.
fn state(state: &str) -> AnyView {
    match state {
        "writing" => badge(Tone::Busy, t("录音中", "Recording")),
        "deleted" => badge(Tone::Plain, t("已删除", "Deleted")),
        _ => badge(Tone::Bad, t("录音失败", "Recording failed")),
    }
}

fn draw(sound: Sound, name: String) -> AnyView {
    let audio = NodeRef::<html::Audio>::new();
    let played = RwSignal::new(0.0);
    let height = HALF * 2.0 * sound.paths.len() as f32;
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
    let follow = move |_| {
        if let Some(audio) = audio.get_untracked().filter(|audio| audio.duration() > 0.0) {
            played.set(audio.current_time() / audio.duration() * width);
        }
    };
    let channels = sound.paths.into_iter().enumerate().map(|(at, path)| {
        let shift = format!("translate(0 {})", HALF * (2 * at + 1) as f32);
        view! { <path d=path transform=shift/> }.into_any()
    });
    let bytes = sound.bytes;
    view! {
        <svg class="wave" viewBox=format!("0 0 {width} {height}") preserveAspectRatio="none" aria-hidden="true" on:click=seek>
            {channels.collect_view()}
            <line x1=move || played.get() x2=move || played.get() y1="0" y2=height/>
        </svg>
        <div class="controls">
            <audio node_ref=audio controls src=sound.address on:timeupdate=follow></audio>
            <button type="button" on:click=move |_| save(&name, &bytes, "audio/wav")>{icon("export")}{t("下载", "Download")}</button>
        </div>
    }
    .into_any()
}

/// A stroke for each piece, up and down from the middle.
fn path(channel: &[f32]) -> String {
    // Speech is far below the loudest; a root lets one see it.
    let strokes = channel.iter().enumerate().map(|(at, loud)| {
        let reach = (loud.sqrt() * HALF * 0.92).max(0.4);
        format!("M{at}.5 {:.1}V{:.1}", -reach, reach)
    });
    strokes.collect()
}

fn address_of(bytes: &[u8]) -> String {
    let options = BlobPropertyBag::new();
    options.set_type("audio/wav");
    let parts = Array::of1(&Uint8Array::from(bytes));
    let blob = Blob::new_with_u8_array_sequence_and_options(&parts, &options);
    blob.and_then(|blob| Url::create_object_url_with_blob(&blob)).unwrap_or_default()
}
