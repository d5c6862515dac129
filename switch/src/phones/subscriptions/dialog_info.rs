//! The body of a busy lamp's NOTIFY (RFC 4235).
//!
//! A lamp is one made-up dialog, because the colleague may be on any kind of phone, and their real
//! dialogs would reveal the other party.

use yunling_switch_contract::Lamp;

use crate::sip::fields::uri::escape_user;

pub(super) const CONTENT_TYPE: &str = "application/dialog-info+xml";

pub(super) struct DialogInfo<'a> {
    /// The colleague's URI as the phone wrote it, by which it finds the key.
    pub entity: &'a str,
    /// The dialog's ID and Call-ID.
    pub id: &'a str,
    pub version: u32,
    pub lamp: &'a Lamp,
}

impl DialogInfo<'_> {
    pub(super) fn to_xml(&self) -> String {
        let (entity, id, version) = (escape(self.entity), self.id, self.version);
        let dialog = match self.lamp {
            // An explicit end, for phones that only read the state of a listed dialog.
            Lamp::Idle => format!("<dialog id=\"{id}\">\n<state>terminated</state>"),
            Lamp::Busy => format!("<dialog id=\"{id}\">\n<state>confirmed</state>"),
            Lamp::Ringing { pickup } => {
                let host = self.entity.rsplit('@').next().unwrap_or_default();
                let target = escape(&format!("sip:{}@{host}", escape_user(pickup)));
                format!(
                    "<dialog id=\"{id}\" call-id=\"{id}\" local-tag=\"l\" remote-tag=\"r\" \
                     direction=\"recipient\">\n<state>early</state>\n\
                     <local><identity>{entity}</identity><target uri=\"{entity}\"/></local>\n\
                     <remote><identity>{target}</identity><target uri=\"{target}\"/></remote>"
                )
            }
        };
        format!(
            "<?xml version=\"1.0\"?>\n<dialog-info xmlns=\"urn:ietf:params:xml:ns:dialog-info\" \
             version=\"{version}\" state=\"full\" entity=\"{entity}\">\n{dialog}\n</dialog>\n\
             </dialog-info>\n"
        )
    }
}

fn escape(text: &str) -> String {
    let text = text.replace(char::is_control, "").replace('&', "&amp;");
    text.replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}
