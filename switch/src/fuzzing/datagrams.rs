//! Fuzzes the repair, parsing and refusal of datagrams from unknown peers.

use yunling_fuzz::Target;

use super::{LIMITS, SIP_DICTIONARY, assert_well_formed, read};
use crate::engine::{PeerTrust, stateless_response};
use crate::sip::stack::{Message, StartLine};

/// Loads the torture test messages of RFC 4475.
fn torture_messages() -> Vec<Vec<u8>> {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/engine/hostile_survival/rfc4475");
    let mut files: Vec<_> = std::fs::read_dir(folder)
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .filter(|file| file.extension().is_some_and(|extension| extension == "sip"))
        .collect();
    files.sort();
    assert_eq!(files.len(), 49);
    files.iter().map(|file| std::fs::read(file).unwrap()).collect()
}

#[test]
fn any_datagram_gets_at_most_one_well_formed_response() {
    let target = Target {
        name: "sip_datagram",
        cargo_args: "test -p yunling-switch --lib fuzzing::datagrams",
        seeds: torture_messages(),
        dictionary: SIP_DICTIONARY,
        max_len: 16_384,
        limits: LIMITS,
    };
    target.run(|datagram| match read(datagram) {
        None => (0, 0),
        Some(Err(reply)) => {
            // Each bare line feed grows to CRLF.
            let lines = datagram.iter().filter(|byte| **byte == b'\n').count();
            let max_len = datagram.len() + lines + 80;
            assert!(reply.len() <= max_len, "{} of {max_len}", reply.len());
            assert!(reply.starts_with(b"SIP/2.0 50"));
            (1, 0)
        }
        Some(Ok(message)) => {
            let kind = match message.start_line() {
                StartLine::Request(method) => *method as usize,
                StartLine::Response { status, .. } => usize::from(*status),
            };
            for trust in [PeerTrust::Known, PeerTrust::Unknown] {
                if let Some(reply) = stateless_response(&message, trust, 7) {
                    check_reply(&message, &reply, datagram.len());
                }
            }
            let _session = message.sdp();
            let _target = message.contact();
            (2, kind)
        }
    });
}

/// Asserts that the reply is one message and matches the request's transaction.
fn check_reply(request: &Message, reply: &[u8], request_len: usize) {
    assert_well_formed(reply);
    // Compact names are expanded, and each header gains a space.
    assert!(reply.len() <= request_len * 8 + 256, "{} of {request_len}", reply.len());
    let Some(Ok(parsed)) = read(reply) else {
        panic!("our reply cannot be read: {}", String::from_utf8_lossy(reply))
    };
    assert_eq!(normalise_whitespace(parsed.call_id()), normalise_whitespace(request.call_id()));
    assert_eq!((parsed.cseq(), parsed.cseq_method()), (request.cseq(), request.cseq_method()));
    assert_eq!(
        parsed.branch().map(normalise_whitespace),
        request.branch().map(normalise_whitespace)
    );
    // An unclosed quote or bracket from the peer may swallow the tag that we append.
    let to = |message: &Message| normalise_whitespace(message.header("To").unwrap());
    assert!(to(&parsed).starts_with(&to(request)), "{}", String::from_utf8_lossy(reply));
    assert_eq!(
        parsed.from_tag().map(normalise_whitespace),
        request.from_tag().map(normalise_whitespace)
    );
}

/// All whitespace is equivalent (LWS, RFC 3261 §25.1), and we write tabs as spaces.
fn normalise_whitespace(text: &str) -> String {
    text.replace(char::is_control, " ").trim().to_owned()
}
