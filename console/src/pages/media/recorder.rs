//! Records from the microphone and converts the browser's format to WAV.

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
use yunling_console_pure::encode_wav;

use crate::components::{icon, object_url};
use crate::lang::t;
use crate::time;

#[derive(Clone)]
enum Stage {
    Idle,
    /// With the start time in milliseconds.
    Recording(f64),
    /// The microphone is unavailable, or its audio could not be decoded.
    Failed,
}

/// The recorder. It stores the finished WAV in `recorded`.
#[component]
pub fn Recorder(recorded: RwSignal<Option<Vec<u8>>>) -> impl IntoView {
    let stage = RwSignal::new(Stage::Idle);
    let active_recorder = StoredValue::new_local(None::<MediaRecorder>);
    let start = move |_| {
        spawn_local(async move {
            match start_recording(stage, recorded).await {
                Ok(recorder) => {
                    if active_recorder.try_update_value(|slot| *slot = Some(recorder)).is_some() {
                        stage.set(Stage::Recording(time::now()));
                    }
                }
                Err(_) => drop(stage.try_set(Stage::Failed)),
            }
        });
    };
    let stop = move || {
        active_recorder.try_update_value(|slot| {
            if let Some(recorder) = slot.take() {
                let _ = recorder.stop();
                release_microphone(&recorder.stream());
            }
        });
    };
    on_cleanup(stop);
    let now = RwSignal::new(0.0);
    time::on_interval(1, move || now.set(time::now()));
    let content = move || {
        match stage.get() {
        Stage::Idle => view! { <button type="button" on:click=start>{icon("record")}{t("用麦克风录音", "Record with the microphone")}</button> }.into_any(),
        Stage::Recording(since) => {
            let length = move || time::format_duration((now.get() - since).max(0.0) / 1_000.0);
            view! { <button type="button" class="danger" on:click=move |_| stop()>{icon("record")}{t("停止", "Stop")}" "<span class="num">{length}</span></button> }.into_any()
        }
        Stage::Failed => view! { <p class="soft">{t("浏览器未授权使用麦克风。", "The browser denied access to the microphone.")}</p> }.into_any(),
    }
    };
    let player = move || {
        recorded.get().map(|bytes| {
            let address = object_url(&bytes, "audio/wav");
            view! { <audio controls src=address></audio> }
        })
    };
    view! { <div class="recorder">{content}{player}</div> }.into_any()
}

async fn start_recording(
    stage: RwSignal<Stage>,
    recorded: RwSignal<Option<Vec<u8>>>,
) -> Result<MediaRecorder, JsValue> {
    let constraints = MediaStreamConstraints::new();
    constraints.set_audio(&JsValue::TRUE);
    let promise =
        window().navigator().media_devices()?.get_user_media_with_constraints(&constraints)?;
    let stream: MediaStream = JsFuture::from(promise).await?.unchecked_into();
    let recorder = MediaRecorder::new_with_media_stream(&stream)?;
    // Without a time slice, all data arrives in one event when recording stops.
    let on_data = Closure::<dyn FnMut(BlobEvent)>::new(move |event: BlobEvent| {
        let Some(blob) = event.data() else { return };
        spawn_local(async move {
            let result = to_wav(&blob).await;
            let _ = stage.try_set(if result.is_ok() { Stage::Idle } else { Stage::Failed });
            let _ = recorded.try_set(result.ok());
        });
    });
    recorder.set_ondataavailable(Some(on_data.as_ref().unchecked_ref()));
    on_data.forget();
    recorder.start()?;
    Ok(recorder)
}

async fn to_wav(blob: &Blob) -> Result<Vec<u8>, JsValue> {
    let bytes: js_sys::ArrayBuffer = JsFuture::from(blob.array_buffer()).await?.unchecked_into();
    let context = AudioContext::new()?;
    let sound: Promise = context.decode_audio_data(&bytes)?;
    let sound: AudioBuffer = JsFuture::from(sound).await?.unchecked_into();
    let samples = sound.get_channel_data(0)?;
    let _ = context.close();
    Ok(encode_wav(&samples, sound.sample_rate() as u32))
}

/// Stops the tracks, which turns off the browser's recording indicator.
fn release_microphone(stream: &MediaStream) {
    let tracks: Array = stream.get_tracks();
    for track in tracks.iter() {
        track.unchecked_into::<MediaStreamTrack>().stop();
    }
}
