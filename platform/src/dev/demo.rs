//! The demo tenant: the sample account, application and numbers of the API specification. They
//! are written as ordinary configuration files that a developer can edit.

use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use anyhow::Context;
use yunling_app::App;
use yunling_app::media::announcements;
use yunling_assets::{EncodedAudio, PromptPacks, phrase};
use yunling_carrier_sim::announcements::RECORDINGS;
use yunling_domain::Lang;
use yunling_domain::announcement::AnnouncementClass;

/// The sample account of the published document.
pub(crate) const ACCOUNT_SID: &str = "abcdefghijklmnopqrstuvwxyz012345";
/// The sample account's token. The document specifies none.
pub(crate) const ACCOUNT_TOKEN: &str = "0123456789abcdef0123456789abcdef";
/// The sample application of the published document.
pub(crate) const APPLICATION_SID: &str = "11111111111111111111111111111111";
/// The sample caller ID of the published document.
pub(crate) const CALLER_ID: &str = "01080001001";
/// The signing secret of the demo application's callbacks.
pub(crate) const WEBHOOK_SECRET: &str = "whsec_MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3";

/// The console logins of the demo account's owner and the platform operator. Both use [`PASSWORD`].
pub(crate) const OWNER: &str = "admin@example.com";
pub(crate) const OPERATOR: &str = "operator@example.com";
/// The initial password of both users.
pub(crate) const PASSWORD: &str = "change-me";

/// The user with which the demo trunk registers at the simulated carrier.
pub(crate) const TRUNK_USER: &str = "demo";
/// The password of [`TRUNK_USER`].
pub(crate) const TRUNK_PASSWORD: &str = "demo-password";

/// The document's sample prompts, each mapped to a phrase of the Chinese pack.
const PROMPTS: [(&str, &str); 6] = [
    ("prompt1.wav", phrase::CODE_IS),
    ("prompt2.wav", phrase::CONFIRM),
    ("prompt3.wav", phrase::GOODBYE),
    ("menu.wav", phrase::DEMO_MENU),
    ("position.wav", phrase::QUEUE_POSITION),
    ("message.wav", phrase::LEAVE_MESSAGE),
];

/// Writes any missing demo files under `dir`, and returns the resource documents in order.
///
/// Always rewrites the trunk's address, because the simulated carrier's port may change, and
/// updates the inbox URL if the server's address has changed.
pub(crate) fn write(
    dir: &Path,
    packs: &PromptPacks,
    network: SocketAddr,
    inbox_url: &str,
) -> anyhow::Result<Vec<PathBuf>> {
    let media = dir.join("media");
    fs::create_dir_all(&media).with_context(|| format!("cannot create {}", media.display()))?;
    for (name, phrase) in PROMPTS {
        let path = media.join(name);
        if !path.exists() {
            let encoded = packs
                .get(Lang::Zh)
                .phrase(phrase)
                .with_context(|| format!("the Chinese pack has no phrase {phrase:?}"))?;
            fs::write(&path, wav(encoded)).with_context(|| format!("cannot write {name}"))?;
        }
    }
    let trunks = dir.join("trunks.yaml");
    fs::write(&trunks, trunks_yaml(network)).context("cannot write the demo trunk")?;
    let tenant = dir.join("tenant.yaml");
    let mut text = match fs::read_to_string(&tenant) {
        Ok(text) => with_inbox(&text, inbox_url),
        Err(_) => tenant_yaml(inbox_url),
    };
    // An edited file is left as it is.
    if text == tenant_yaml(inbox_url) {
        text += &include_str!("hotline.yaml")
            .replace("$NUMBER", CALLER_ID)
            .replace("$APP", APPLICATION_SID)
            .replace("$OWNER", OWNER)
            .replace("$PASSWORD", PASSWORD);
    }
    fs::write(&tenant, text).context("cannot write the demo tenant")?;
    Ok(vec![trunks, tenant])
}

fn trunks_yaml(network: SocketAddr) -> String {
    format!(
        "# Regenerated at each start of `yunling dev` with the simulated carrier's address.\ntrunks:\n\x20 - {{ name: carrier-a, uri: \"sip:{network};transport=udp\", max_calls: 500, max_cps: 50, number_format: national,\n\x20     username: {TRUNK_USER}, password: {TRUNK_PASSWORD}, register: true }}\n"
    )
}

fn tenant_yaml(inbox_url: &str) -> String {
    format!(
        r#"# The demo tenant of `yunling dev`. Edit it, then: yunling apply -f tenant.yaml --plan
operators: [{{ email: {OPERATOR}, password: "{PASSWORD}" }}]
accounts:
  - sid: {ACCOUNT_SID}
    token: "{ACCOUNT_TOKEN}"
    name: Demo
    users: [{{ email: {OWNER}, password: "{PASSWORD}", role: owner }}]
    caller_ids: [{{ number: "{CALLER_ID}", trunks: [carrier-a] }}]
    applications:
      - sid: "{APPLICATION_SID}"
        name: demo
        webhook_secret: "{WEBHOOK_SECRET}"
        origins: ["http://127.0.0.1:3000", "http://localhost:3000"] # pages that may dial: examples/
        notice_url: "{inbox_url}/notice"
        status_url: "{inbox_url}/status"
        cdr_url: "{inbox_url}/cdr"
        media:
          - {{ name: prompt1.wav, file: ./media/prompt1.wav }}
          - {{ name: prompt2.wav, file: ./media/prompt2.wav }}
          - {{ name: prompt3.wav, file: ./media/prompt3.wav }}
"#
    )
}

/// Replaces the inbox URL in the tenant file, preserving all other edits.
fn with_inbox(text: &str, inbox_url: &str) -> String {
    let lines = text.lines().map(|line| match line.split_once("\"http://") {
        Some((before, rest)) => match rest.split_once("/dev/inbox") {
            Some((_, after)) => format!("{before}\"{inbox_url}{after}"),
            None => line.to_owned(),
        },
        None => line.to_owned(),
    });
    lines.map(|line| line + "\n").collect()
}

/// Builds an A-law WAV file (format 6 of RFC 2361), which any player can open.
fn wav(encoded: &EncodedAudio) -> Vec<u8> {
    let data = &encoded.alaw;
    let length = u32::try_from(data.len()).expect("a phrase is seconds long");
    let mut file = Vec::with_capacity(data.len() + 58);
    file.extend_from_slice(b"RIFF");
    file.extend_from_slice(&(length + length % 2 + 50).to_le_bytes());
    file.extend_from_slice(b"WAVEfmt ");
    file.extend_from_slice(&18u32.to_le_bytes());
    for half in [6u16, 1] {
        file.extend_from_slice(&half.to_le_bytes());
    }
    for word in [8_000u32, 8_000] {
        file.extend_from_slice(&word.to_le_bytes());
    }
    for half in [1u16, 8, 0] {
        file.extend_from_slice(&half.to_le_bytes());
    }
    file.extend_from_slice(b"fact");
    file.extend_from_slice(&4u32.to_le_bytes());
    file.extend_from_slice(&length.to_le_bytes());
    file.extend_from_slice(b"data");
    file.extend_from_slice(&length.to_le_bytes());
    file.extend_from_slice(data);
    if data.len() % 2 == 1 {
        file.push(0);
    }
    file
}

/// Labels the simulated carrier's announcements, except one that is left for the user to label.
pub(crate) async fn seed_announcements(app: App) {
    let recordings = RECORDINGS
        .iter()
        .map(|recording| (AnnouncementClass::parse(recording.name), recording.pcm()))
        .filter(|(class, _)| *class != Some(AnnouncementClass::Voicemail))
        .collect();
    if let Err(error) = announcements::seed(&app, recordings).await {
        tracing::warn!(%error, "failed to add the demo's announcement samples");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn updates_the_inbox_url_and_preserves_edits() {
        let before = tenant_yaml("http://127.0.0.1:8080/dev/inbox")
            .replace("name: demo", "name: my own")
            + "# http://elsewhere/x\n";
        let after = with_inbox(&before, "http://127.0.0.1:9999/dev/inbox");
        assert!(
            after.contains("notice_url: \"http://127.0.0.1:9999/dev/inbox/notice\""),
            "{after}"
        );
        assert!(after.contains("name: my own") && after.contains("# http://elsewhere/x"));
        assert!(!after.contains("8080"));
        assert_eq!(with_inbox(&after, "http://127.0.0.1:9999/dev/inbox"), after);
    }
}
