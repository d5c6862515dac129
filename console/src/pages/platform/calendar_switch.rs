//! The note under a "Follow the national calendar" switch.

use leptos::prelude::*;

use crate::api::operations::get_calendar_coverage;
use crate::api::types::CalendarCoverage;
use crate::components::{Callout, Tone, load};
use crate::lang::t;
use crate::{router, session};

/// Says how far the calendar reaches. Sets `missing` while the switch must not be turned on.
#[component]
pub fn CalendarNote(#[prop(into)] on: Signal<bool>, missing: RwSignal<bool>) -> impl IntoView {
    // The operator may add the dates while this form is open.
    let coverage =
        load(get_calendar_coverage).poll_while(10, |coverage| coverage.state != "current");
    Effect::new(move |_| {
        missing.set(coverage.get().is_some_and(|coverage| coverage.state == "missing"))
    });
    move || {
        let coverage = coverage.get()?;
        let (is_current, on) = (coverage.state == "current", on.get());
        let consequence = match coverage.state.as_str() {
            "missing" if !on => t("暂时无法开启此项。", " This cannot be turned on yet. "),
            "current" => "",
            _ => t("该年的节假日将按平日处理。", " They count as ordinary days. "),
        };
        let advice = (!is_current).then(|| if session::is_operator() {
            view! { <a href=router::href("/calendar")>{t("设置法定节假日", "Set the national calendar")}</a> }.into_any()
        } else {
            t("请联系平台运营方补充。", "Ask the platform operator to add them.").into_any()
        });
        let text = format!("{}{}{consequence}", summary(&coverage), t("。", "."));
        Some(if on && !is_current {
            view! { <Callout tone=Tone::Warn><span class="calendar-note">{text}{advice}</span></Callout> }.into_any()
        } else {
            view! { <small class="soft calendar-note">{text}{advice}</small> }.into_any()
        })
    }
}

/// The last year that is covered, or the one that is needed.
pub(super) fn summary(coverage: &CalendarCoverage) -> String {
    let year = coverage.missing_year;
    if coverage.state == "current" {
        format!(
            "{}{}{}",
            t("法定节假日已设置到 ", "Holidays are set until the end of "),
            year - 1,
            t(" 年底", "")
        )
    } else {
        format!(
            "{}{year}{}",
            t("尚未设置 ", "The holidays of "),
            t(" 年的法定节假日", " are not set")
        )
    }
}
