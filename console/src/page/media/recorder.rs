//! The microphone: what it hears becomes a WAV, whatever the browser records in.

use js_sys::{Array, Promise};
use leptos::prelude::*;
use leptos::task::spawn_local;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast as _, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{
    AudioBuffer, AudioContext, Blob, BlobEvent, MediaRecorder, MediaStream, MediaStreamConstraints,
    MediaStreamTrack,
};
use yunling_console_pure::wav;

use crate::lang::t;
use crate::part::{icon, object_url};
use crate::time;

#[derive(Clone)]
enum Stage {
    Quiet,
    /// Since when, in milliseconds.
    Hearing(f64),
    /// Why the microphone says nothing.
    Refused,
}

/// A recorder; what was recorded is put into `taken`.
pub fn recorder(taken: RwSignal<Option<Vec<u8>>>) -> AnyView {
    let stage = RwSignal::new(Stage::Quiet);
    let running = StoredValue::new_local(None::<MediaRecorder>);
    let begin = move |_| {
        spawn_local(async move {
            match listen(stage, taken).await {
                Ok(recorder) => {
                    if running.try_update_value(|kept| *kept = Some(recorder)).is_some() {
                        stage.set(Stage::Hearing(time::now()));
                    }
                }
                Err(_) => drop(stage.try_set(Stage::Refused)),
            }
        });
    };
    let stop = move || {
        running.try_update_value(|kept| {
            if let Some(recorder) = kept.take() {
                let _ = recorder.stop();
                silence(&recorder.stream());
            }
        });
    };
    on_cleanup(stop);
    let now = RwSignal::new(0.0);
    time::every(1, move || now.set(time::now()));
    let inside = move || {
        match stage.get() {
        Stage::Quiet => view! { <button type="button" on:click=begin>{icon("record")}{t("用麦克风录音", "Record with the microphone")}</button> }.into_any(),
        Stage::Hearing(since) => {
            let length = move || time::length((now.get() - since).max(0.0) / 1_000.0);
            view! { <button type="button" class="danger" on:click=move |_| stop()>{icon("record")}{t("停止", "Stop")}" "<span class="num">{length}</span></button> }.into_any()
        }
        Stage::Refused => view! { <p class="soft">{t("浏览器未授权使用麦克风。", "The browser denied access to the microphone.")}</p> }.into_any(),
    }
    };
    let heard = move || {
        taken.get().map(|bytes| {
            let address = object_url(&bytes, "audio/wav");
            view! { <audio controls src=address></audio> }
        })
    };
    view! { <div class="recorder">{inside}{heard}</div> }.into_any()
}

async fn listen(
    stage: RwSignal<Stage>,
    taken: RwSignal<Option<Vec<u8>>>,
) -> Result<MediaRecorder, JsValue> {
    let wanted = MediaStreamConstraints::new();
    wanted.set_audio(&JsValue::TRUE);
    let asked = window().navigator().media_devices()?.get_user_media_with_constraints(&wanted)?;
    let stream: MediaStream = JsFuture::from(asked).await?.unchecked_into();
    let recorder = MediaRecorder::new_with_media_stream(&stream)?;
    // Without a time slice all of it comes at once, when it stops.
    let done = Closure::<dyn FnMut(BlobEvent)>::new(move |event: BlobEvent| {
        let Some(blob) = event.data() else { return };
        spawn_local(async move {
            let heard = decoded(&blob).await;
            let _ = stage.try_set(if heard.is_ok() { Stage::Quiet } else { Stage::Refused });
            let _ = taken.try_set(heard.ok());
        });
    });
    recorder.set_ondataavailable(Some(done.as_ref().unchecked_ref()));
    done.forget();
    recorder.start()?;
    Ok(recorder)
}

async fn decoded(blob: &Blob) -> Result<Vec<u8>, JsValue> {
    let bytes: js_sys::ArrayBuffer = JsFuture::from(blob.array_buffer()).await?.unchecked_into();
    let context = AudioContext::new()?;
    let sound: Promise = context.decode_audio_data(&bytes)?;
    let sound: AudioBuffer = JsFuture::from(sound).await?.unchecked_into();
    let samples = sound.get_channel_data(0)?;
    let _ = context.close();
    Ok(wav(&samples, sound.sample_rate() as u32))
}

/// Lets go of the microphone: the browser's sign for it goes out.
fn silence(stream: &MediaStream) {
    let tracks: Array = stream.get_tracks();
    for track in tracks.iter() {
        track.unchecked_into::<MediaStreamTrack>().stop();
    }
}
