//! Server-sent events, read from an ordinary response because `EventSource` cannot send
//! `Authorization`.

use js_sys::{Reflect, Uint8Array};
use leptos::prelude::*;
use leptos::task::spawn_local;
use wasm_bindgen::JsCast as _;
use wasm_bindgen_futures::JsFuture;
use web_sys::ReadableStreamDefaultReader;
use yunling_console_pure::parse_sse_event;

use super::Failure;
use super::request::{Request, execute};

/// Calls `on_event` with each event's name and data, then `on_end` when the stream ends. Stops
/// without calling `on_end` once `alive`, which the page owns, is disposed.
pub fn subscribe<T: 'static>(
    alive: StoredValue<()>,
    request: Request<T>,
    on_event: impl Fn(&str, &str) + 'static,
    on_end: impl FnOnce(Result<(), Failure>) + 'static,
) {
    spawn_local(async move {
        let response =
            match execute(request.header("Accept", "text/event-stream").into_parts()).await {
                Ok(response) => response,
                Err(failure) => return on_end(Err(failure)),
            };
        let Some(body) = response.body() else { return on_end(Ok(())) };
        let reader: ReadableStreamDefaultReader = body.get_reader().unchecked_into();
        let (mut bytes, mut result) = (Vec::new(), Ok(()));
        while alive.try_get_value().is_some() {
            let Ok(chunk) = JsFuture::from(reader.read()).await else {
                result = Err(Failure::unreachable());
                break;
            };
            if Reflect::get(&chunk, &"done".into()).is_ok_and(|done| done.is_truthy()) {
                break;
            }
            let chunk = Reflect::get(&chunk, &"value".into()).unwrap_or_default();
            bytes.extend(Uint8Array::new(&chunk).to_vec());
            while let Some(at) = bytes.windows(2).position(|pair| pair == b"\n\n") {
                let block: Vec<u8> = bytes.drain(..at + 2).collect();
                if let Some((name, data)) = parse_sse_event(&String::from_utf8_lossy(&block)) {
                    on_event(&name, &data);
                }
            }
        }
        let _ = reader.cancel();
        if alive.try_get_value().is_some() {
            on_end(result);
        }
    });
}
