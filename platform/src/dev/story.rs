//! Each call's story in the terminal of `yunling dev`: a line an event, in Chinese where the
//! terminal's language is Chinese, else in English.

use std::collections::HashMap;

use tokio::sync::broadcast::error::RecvError;
use yunling_domain::conversation;
use yunling_domain::event::EventBody;
use yunling_domain::{ConversationId, Lang, Micros, words};

use crate::ports::Watchers;

/// The terminal's language, by the usual variables.
pub(crate) fn language() -> Lang {
    let named = ["LC_ALL", "LC_MESSAGES", "LANG"]
        .into_iter()
        .find_map(|name| std::env::var(name).ok().filter(|value| !value.is_empty()));
    if named.is_some_and(|value| value.starts_with("zh")) { Lang::Zh } else { Lang::En }
}

/// Tells until the process ends.
pub(crate) async fn tell(watchers: Watchers, lang: Lang, zone: chrono_tz::Tz) {
    let mut events = watchers.watch();
    let mut callees: HashMap<ConversationId, String> = HashMap::new();
    loop {
        match events.recv().await {
            Ok((conversation, event)) => {
                if let EventBody::Accepted { to } | EventBody::Received { to } = &event.body {
                    callees.insert(conversation.clone(), to.clone());
                }
                let callee = callees.get(&conversation).map_or("?", String::as_str);
                let at = clock(event.at, zone);
                let whose = whose(event.party, lang);
                let (sign, title) = (words::sign(&event.body), words::title(&event.body));
                println!("{at} {callee:<12} {whose}{sign} {}", title.into_lang(lang));
                if matches!(event.body, EventBody::Finished { .. } | EventBody::TalkFinished { .. })
                {
                    callees.remove(&conversation);
                }
            }
            Err(RecvError::Lagged(lost)) => println!("… {lost} events not shown"),
            Err(RecvError::Closed) => return,
        }
    }
}

/// Whose leg it is about, of a conversation with several.
fn whose(party: Option<conversation::Party>, lang: Lang) -> String {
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

/// Hours, minutes, seconds and milliseconds.
pub(crate) fn clock(at: Micros, zone: chrono_tz::Tz) -> String {
    let stamp = at.stamp14(zone);
    let (hours, minutes, seconds) = (&stamp[8..10], &stamp[10..12], &stamp[12..14]);
    format!("{hours}:{minutes}:{seconds}.{:03}", at.micros_of_second() / 1_000)
}
