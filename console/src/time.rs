//! Formats times in the account's zone, which the public API also uses for its timestamps.

use std::cell::RefCell;
use std::sync::OnceLock;
use std::time::Duration;

use js_sys::{Array, Date, Function, Object, Reflect};
use leptos::prelude::*;
use wasm_bindgen::{JsCast as _, JsValue};

thread_local! {
    static FORMAT: RefCell<Option<Function>> = const { RefCell::new(None) };
}

/// Sets the display zone. Falls back to the browser's zone if `zone` is `None` or unknown to it.
pub fn set_zone(zone: Option<&str>) {
    FORMAT.set(formatter(zone).or_else(|_| formatter(None)).ok());
}

/// Fails if the browser does not know the zone.
fn formatter(zone: Option<&str>) -> Result<Function, JsValue> {
    let options = Object::new();
    let set = |name: &str, value: &str| Reflect::set(&options, &name.into(), &value.into());
    if let Some(zone) = zone {
        set("timeZone", zone)?;
    }
    for part in ["month", "day", "hour", "minute", "second"] {
        set(part, "2-digit")?;
    }
    set("year", "numeric")?;
    set("hourCycle", "h23")?;
    let intl = Reflect::get(&js_sys::global(), &"Intl".into())?;
    let class: Function = Reflect::get(&intl, &"DateTimeFormat".into())?.dyn_into()?;
    // The Swedish locale gives the format 2026-11-24 14:00:06.
    let format = Reflect::construct(&class, &Array::of2(&"sv-SE".into(), &options))?;
    Reflect::get(&format, &"format".into())?.dyn_into()
}

/// The time zones that the browser knows.
pub fn zones() -> Vec<String> {
    let supported = || {
        let intl = Reflect::get(&js_sys::global(), &"Intl".into())?;
        let list: Function = Reflect::get(&intl, &"supportedValuesOf".into())?.dyn_into()?;
        list.call1(&intl, &"timeZone".into())?.dyn_into::<Array>()
    };
    supported().unwrap_or_default().iter().filter_map(|zone| zone.as_string()).collect()
}

/// Formats as `2026-11-24 14:00:06`.
pub fn format_datetime(ms: f64) -> String {
    if FORMAT.with_borrow(Option::is_none) {
        set_zone(None);
    }
    FORMAT
        .with_borrow(|format| {
            let text = format.as_ref()?.call1(&JsValue::NULL, &Date::new(&ms.into())).ok()?;
            text.as_string()
        })
        .unwrap_or_default()
}

/// Parses an RFC 3339 timestamp of the admin API into Unix milliseconds.
pub fn parse_ms(instant: &str) -> f64 {
    Date::parse(instant)
}

/// The current time in Unix milliseconds.
pub fn now() -> f64 {
    Date::now()
}

/// Formats Unix milliseconds for the admin API.
pub fn to_rfc3339(ms: f64) -> String {
    Date::new(&ms.into()).to_iso_string().into()
}

/// Converts a `datetime-local` value (`2026-11-24T14:00`) in the account's zone to RFC 3339.
pub fn from_input(text: &str) -> Option<String> {
    let as_utc = Date::parse(&format!("{text}Z"));
    if as_utc.is_nan() {
        return None;
    }
    // Formatting the value in the zone shifts it by the zone's UTC offset.
    let in_zone = Date::parse(&format!("{}Z", format_datetime(as_utc).replace(' ', "T")));
    Some(to_rfc3339(as_utc - (in_zone - as_utc)))
}

/// The start of the day `days_ago` days ago, in the account's zone.
pub fn day_start(days_ago: u32) -> Option<String> {
    let today = Date::parse(format_datetime(now()).get(..10)?);
    let day = to_rfc3339(today - f64::from(days_ago) * 86_400_000.0);
    from_input(day.get(..16)?)
}

/// Renders a timestamp, omitting the date if it is today.
pub fn timestamp(at: &str) -> AnyView {
    let at_ms = parse_ms(at);
    if at_ms.is_nan() {
        return view! { <span class="faint">"—"</span> }.into_any();
    }
    let text = format_datetime(at_ms);
    let today = format_datetime(now());
    let short = if text.get(..10) == today.get(..10) { text.get(11..) } else { text.get(5..) };
    let short = short.unwrap_or(&text).to_owned();
    view! { <time class="num" datetime=at.to_owned() title=text>{short}</time> }.into_any()
}

/// Renders a timestamp, or a dash for `None`.
pub fn timestamp_opt(at: Option<&String>) -> AnyView {
    timestamp(at.map_or("", String::as_str))
}

/// Formats a timestamp of the public API, `20261124140006`, as `11-24 14:00:06`.
pub fn format_stamp(digits: &str) -> String {
    if digits.len() != 14 || !digits.is_ascii() {
        return digits.to_owned();
    }
    let at = |from: usize, to: usize| &digits[from..to];
    format!("{}-{} {}:{}:{}", at(4, 6), at(6, 8), at(8, 10), at(10, 12), at(12, 14))
}

/// Formats seconds as `0:14` or `1:02:03`.
pub fn format_duration(seconds: f64) -> String {
    let seconds = seconds.round().max(0.0) as u64;
    let (hours, minutes, rest) = (seconds / 3600, seconds / 60 % 60, seconds % 60);
    if hours > 0 {
        format!("{hours}:{minutes:02}:{rest:02}")
    } else {
        format!("{minutes}:{rest:02}")
    }
}

/// Renders the time elapsed since `at`, updated every second.
pub fn elapsed(at: &str) -> AnyView {
    static SECONDS: OnceLock<ArcRwSignal<u32>> = OnceLock::new();
    let seconds = SECONDS.get_or_init(|| {
        let seconds = ArcRwSignal::new(0);
        let ticker = seconds.clone();
        set_interval(move || ticker.update(|seconds| *seconds += 1), Duration::from_secs(1));
        seconds
    });
    let at = parse_ms(at);
    (move || {
        seconds.track();
        format_duration((now() - at) / 1_000.0)
    })
    .into_any()
}

/// Calls `callback` every `seconds` while the page is visible, until the calling view is disposed.
pub fn on_interval(seconds: u32, callback: impl Fn() + 'static) {
    let tick = move || {
        if !document().hidden() {
            callback();
        }
    };
    let period = Duration::from_secs(seconds.into());
    if let Ok(handle) = set_interval_with_handle(tick, period) {
        on_cleanup(move || handle.clear());
    }
}

pub async fn sleep(ms: i32) {
    let timer = js_sys::Promise::new(&mut |resolve, _| {
        let _ = window().set_timeout_with_callback_and_timeout_and_arguments_0(&resolve, ms);
    });
    let _ = wasm_bindgen_futures::JsFuture::from(timer).await;
}
