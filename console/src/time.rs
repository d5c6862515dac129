//! Instants as people read them, in the zone of the account: the same in which the published
//! interface writes its stamps.

use std::cell::RefCell;
use std::sync::OnceLock;
use std::time::Duration;

use js_sys::{Array, Date, Function, Object, Reflect};
use leptos::prelude::*;
use wasm_bindgen::{JsCast as _, JsValue};

thread_local! {
    static FORMAT: RefCell<Option<Function>> = const { RefCell::new(None) };
}

/// Shows all instants in this zone from now on; in the browser's where there is none, or one that the
/// browser has never heard of.
pub fn set_zone(zone: Option<&str>) {
    FORMAT.set(format_in(zone).or_else(|_| format_in(None)).ok());
}

/// A zone that is unknown makes the browser throw.
fn format_in(zone: Option<&str>) -> Result<Function, JsValue> {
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
    // Sweden writes 2026-11-24 14:00:06, as we do.
    let format = Reflect::construct(&class, &Array::of2(&"sv-SE".into(), &options))?;
    Reflect::get(&format, &"format".into())?.dyn_into()
}

/// The time zones that the browser knows.
pub fn zones() -> Vec<String> {
    let known = || {
        let intl = Reflect::get(&js_sys::global(), &"Intl".into())?;
        let list: Function = Reflect::get(&intl, &"supportedValuesOf".into())?.dyn_into()?;
        list.call1(&intl, &"timeZone".into())?.dyn_into::<Array>()
    };
    known().unwrap_or_default().iter().filter_map(|zone| zone.as_string()).collect()
}

/// `2026-11-24 14:00:06`.
pub fn full(ms: f64) -> String {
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

/// Milliseconds of an instant of the admin API (RFC 3339).
pub fn ms(instant: &str) -> f64 {
    Date::parse(instant)
}

/// Now, in milliseconds.
pub fn now() -> f64 {
    Date::now()
}

/// An instant for the admin API.
pub fn instant(ms: f64) -> String {
    Date::new(&ms.into()).to_iso_string().into()
}

/// What a field for date and time holds (`2026-11-24T14:00`), read in the account's zone.
pub fn of_field(text: &str) -> Option<String> {
    let wanted = Date::parse(&format!("{text}Z"));
    if wanted.is_nan() {
        return None;
    }
    // The zone's distance to UTC is what the same instant is shown off by.
    let shown = Date::parse(&format!("{}Z", full(wanted).replace(' ', "T")));
    Some(instant(wanted - (shown - wanted)))
}

/// The start of the day that was so many days ago in the account's zone.
pub fn day_start(days_ago: u32) -> Option<String> {
    let today = Date::parse(full(now()).get(..10)?);
    let day = instant(today - f64::from(days_ago) * 86_400_000.0);
    of_field(day.get(..16)?)
}

/// An instant in a table or a sentence: today by its time, else with its day.
pub fn when(at: &str) -> AnyView {
    let at_ms = ms(at);
    if at_ms.is_nan() {
        return view! { <span class="faint">"—"</span> }.into_any();
    }
    let text = full(at_ms);
    let today = full(now());
    let short = if text.get(..10) == today.get(..10) { text.get(11..) } else { text.get(5..) };
    let short = short.unwrap_or(&text).to_owned();
    view! { <time class="num" datetime=at.to_owned() title=text>{short}</time> }.into_any()
}

/// The same for an instant that may not be there.
pub fn when_some(at: Option<&String>) -> AnyView {
    when(at.map_or("", String::as_str))
}

/// A stamp of the published interface, `20261124140006`, as `11-24 14:00:06`.
pub fn stamp(digits: &str) -> String {
    if digits.len() != 14 || !digits.is_ascii() {
        return digits.to_owned();
    }
    let at = |from: usize, to: usize| &digits[from..to];
    format!("{}-{} {}:{}:{}", at(4, 6), at(6, 8), at(8, 10), at(10, 12), at(12, 14))
}

/// Seconds as `0:14`, `1:02:03`.
pub fn length(seconds: f64) -> String {
    let seconds = seconds.round().max(0.0) as u64;
    let (hours, minutes, rest) = (seconds / 3600, seconds / 60 % 60, seconds % 60);
    if hours > 0 {
        format!("{hours}:{minutes:02}:{rest:02}")
    } else {
        format!("{minutes}:{rest:02}")
    }
}

/// How long ago something was, while the seconds pass.
pub fn since(at: &str) -> AnyView {
    static SECONDS: OnceLock<ArcRwSignal<u32>> = OnceLock::new();
    let seconds = SECONDS.get_or_init(|| {
        let seconds = ArcRwSignal::new(0);
        let passing = seconds.clone();
        set_interval(move || passing.update(|seconds| *seconds += 1), Duration::from_secs(1));
        seconds
    });
    let at = ms(at);
    (move || {
        seconds.track();
        length((now() - at) / 1_000.0)
    })
    .into_any()
}

/// Calls `then` every so many seconds while the reader looks at the page, until what called is gone.
pub fn every(seconds: u32, then: impl Fn() + 'static) {
    let look = move || {
        if !document().hidden() {
            then();
        }
    };
    let period = Duration::from_secs(seconds.into());
    if let Ok(ticking) = set_interval_with_handle(look, period) {
        on_cleanup(move || ticking.clear());
    }
}

/// Waits.
pub async fn pause(ms: i32) {
    let waited = js_sys::Promise::new(&mut |done, _| {
        let _ = window().set_timeout_with_callback_and_timeout_and_arguments_0(&done, ms);
    });
    let _ = wasm_bindgen_futures::JsFuture::from(waited).await;
}
