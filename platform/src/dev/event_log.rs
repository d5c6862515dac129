//! Prints call events in the terminal of `yunling dev`, one per line, in Chinese or English
//! according to the locale.

use std::collections::HashMap;

use tokio::sync::broadcast::error::RecvError;
use yunling_domain::event::EventBody;
use yunling_domain::{ConversationId, Lang, Micros, conversation, i18n};

use crate::ports::EventBroadcaster;

/// Returns the terminal's language from the locale variables.
pub(crate) fn language() -> Lang {
    let locale = ["LC_ALL", "LC_MESSAGES", "LANG"]
        .into_iter()
        .find_map(|name| std::env::var(name).ok().filter(|value| !value.is_empty()));
    if locale.is_some_and(|value| value.starts_with("zh")) { Lang::Zh } else { Lang::En }
}

/// Prints events until the process ends.
pub(crate) async fn print_events(watchers: EventBroadcaster, lang: Lang, zone: chrono_tz::Tz) {
    let mut events = watchers.subscribe();
    let mut callees: HashMap<ConversationId, String> = HashMap::new();
    loop {
        match events.recv().await {
            Ok((conversation, event)) => {
                if let EventBody::Accepted { to } | EventBody::Received { to } = &event.body {
                    callees.insert(conversation.clone(), to.clone());
                }
                let callee = callees.get(&conversation).map_or("?", String::as_str);
                let at = format_time(event.at, zone);
                let label = party_label(event.party, lang);
                let (symbol, title) = (
                    i18n::event_symbol(&event.body),
                    i18n::event_title(&event.body, &Default::default()),
                );
                println!("{at} {callee:<12} {label}{symbol} {}", title.into_lang(lang));
                if matches!(
                    event.body,
                    EventBody::Finished { .. } | EventBody::ConversationFinished { .. }
                ) {
                    callees.remove(&conversation);
                }
            }
            Err(RecvError::Lagged(lost)) => println!("… {lost} events not shown"),
            Err(RecvError::Closed) => return,
        }
    }
}

/// Labels the leg of an event in a multi-leg conversation.
fn party_label(party: Option<conversation::Party>, lang: Lang) -> String {
    let Some(party) = party else { return String::new() };
    match (party, lang) {
        (conversation::Party::CALLER, Lang::Zh) => "主叫 ".to_owned(),
        (conversation::Party::CALLEE, Lang::Zh) => "被叫 ".to_owned(),
        (_, Lang::Zh) => "第三方 ".to_owned(),
        (conversation::Party::CALLER, Lang::En) => "caller ".to_owned(),
        (conversation::Party::CALLEE, Lang::En) => "callee ".to_owned(),
        (_, Lang::En) => "third ".to_owned(),
    }
}

/// Formats a time as `HH:MM:SS.mmm`.
pub(crate) fn format_time(at: Micros, zone: chrono_tz::Tz) -> String {
    let stamp = at.compact_timestamp(zone);
    let (hours, minutes, seconds) = (&stamp[8..10], &stamp[10..12], &stamp[12..14]);
    format!("{hours}:{minutes}:{seconds}.{:03}", at.micros_of_second() / 1_000)
}
