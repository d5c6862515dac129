#![expect(clippy::unwrap_used, reason = "tests")]

use serde_json::{Value, json};
use yunling_fuzz::{Limits, Target};

use super::*;
use crate::centre::Destination;

fn parse(message: &Value) -> Result<ServerMessage, String> {
    ServerMessage::parse(message.to_string().as_bytes())
}

fn due_markers(playback: &mut Playback) -> Vec<Marker> {
    std::iter::from_fn(|| playback.pop_due_marker()).collect()
}

fn mark(name: &str) -> Marker {
    Marker::Mark(name.to_owned())
}

#[test]
fn messages_match_the_twilio_format() {
    let (mut encoder, opening) = Encoder::open(StartInfo {
        stream: "MZ1".to_owned(),
        account: "AC1".to_owned(),
        call: "CA1".to_owned(),
        listen_only: false,
        parameters: [("name".to_owned(), "云\"铃".to_owned())].into(),
    });
    encoder.media(Track::Inbound, &[0xff; 160]);
    let rest = [
        encoder.media(Track::Inbound, &[0, 1, 2]),
        encoder.dtmf('#'),
        encoder.mark("m"),
        encoder.stop(),
    ];
    let sent: Vec<Value> =
        opening.iter().chain(&rest).map(|text| serde_json::from_str(text).unwrap()).collect();
    let message = |event: &str, sequence: &str, body: Value| json!({ "event": event, "sequenceNumber": sequence, "streamSid": "MZ1", event: body });
    let start = json!({
        "streamSid": "MZ1", "accountSid": "AC1", "callSid": "CA1", "tracks": ["inbound"],
        "customParameters": { "name": "云\"铃" },
        "mediaFormat": { "encoding": "audio/x-mulaw", "sampleRate": 8000, "channels": 1 },
    });
    let media = json!({ "track": "inbound", "chunk": "2", "timestamp": "20", "payload": "AAEC" });
    let expected = [
        json!({ "event": "connected", "protocol": "Call", "version": "1.0.0" }),
        message("start", "1", start),
        message("media", "3", media),
        message("dtmf", "4", json!({ "track": "inbound_track", "digit": "#" })),
        message("mark", "5", json!({ "name": "m" })),
        message("stop", "6", json!({ "accountSid": "AC1", "callSid": "CA1" })),
    ];
    assert_eq!(sent, expected);
}

#[test]
fn a_handover_names_a_destination_and_data() {
    let body = json!({ "to": { "queue": "support" }, "keep": { "order": 42 } });
    let Ok(ServerMessage::Handover(reply)) =
        parse(&json!({ "event": "handover", "handover": body }))
    else {
        panic!("not a handover");
    };
    assert_eq!(reply.to, Some(Destination::Queue("support".into())));
    assert_eq!(reply.keep["order"], "42");
}

#[test]
fn bad_messages_name_the_field_and_unknown_ones_are_ignored() {
    let cases = [
        (json!("hello"), "expected a JSON object in UTF-8"),
        (json!({ "event": "media" }), "media.payload: expected base64 text"),
        (
            json!({ "event": "media", "media": { "payload": "?" } }),
            "media.payload: expected base64 text",
        ),
        (json!({ "event": "mark", "mark": 1 }), "mark.name: expected text of at most 256 bytes"),
        (
            json!({ "event": "handover", "handover": { "to": 1 } }),
            "handover.to: expected an object",
        ),
    ];
    for (message, reason) in cases {
        let is_fatal = message["event"] == "handover";
        let expected =
            if is_fatal { Err(reason.into()) } else { Ok(ServerMessage::Invalid(reason.into())) };
        assert_eq!(parse(&message), expected);
    }
    for message in [json!({ "event": "ping" }), json!({ "label": "rtvi-ai", "type": "bot-ready" })]
    {
        assert_eq!(parse(&message), Ok(ServerMessage::Other));
    }
}

#[test]
fn a_mark_is_due_after_its_audio_or_a_clear() {
    let (mut playback, mut frame) = (Playback::default(), [0; 160]);
    playback.push_marker(mark("at once")).unwrap();
    for name in ["first", "second"] {
        playback.push(&[1; 320]).unwrap();
        playback.push_marker(mark(name)).unwrap();
    }
    assert_eq!(due_markers(&mut playback), [mark("at once")]);
    assert_eq!((playback.fill(&mut frame), due_markers(&mut playback)), (160, vec![]));
    assert_eq!((playback.fill(&mut frame), due_markers(&mut playback)), (160, vec![mark("first")]));
    playback.clear();
    assert_eq!((playback.fill(&mut frame), due_markers(&mut playback)), (0, vec![mark("second")]));
}

#[test]
fn a_partial_frame_is_deferred_once() {
    let (mut playback, mut frame) = (Playback::default(), [0; 160]);
    playback.push(&[1; 100]).unwrap();
    assert_eq!(playback.fill(&mut frame), 0);
    playback.push(&[2; 100]).unwrap();
    assert_eq!([(); 4].map(|()| playback.fill(&mut frame)), [160, 0, 40, 0]);
}

#[test]
fn audio_and_marks_are_bounded() {
    let mut playback = Playback::default();
    playback.push(&vec![1; 120 * 8_000]).unwrap();
    assert_eq!(playback.push(&[1]).unwrap_err(), "media: more than 120 s of audio are queued");
    assert_eq!((0..2_000).take_while(|_| playback.push_marker(mark("m")).is_ok()).count(), 1_024);
    playback.push_marker(Marker::End).unwrap();
}

#[test]
fn fuzzing_any_message_is_read_or_refused() {
    let seeds = [
        r#"{"event":"media","streamSid":"MZ1","media":{"payload":"AAECAwQF"}}"#,
        r#"{"event":"mark","mark":{"name":"云"}}"#,
        r#"{"event":"clear"}"#,
        r#"{"event":"handover","handover":{"to":{"queue":"support"},"keep":{"a":"b"}}}"#,
    ];
    let target = Target {
        name: "stream_message",
        cargo_args: "test -p yunling-domain --lib fuzzing",
        seeds: seeds.iter().map(|seed| seed.as_bytes().to_vec()).collect(),
        dictionary: &["\\u0000", "\\ud800", "1e400", "null", "[]", "{}", "\"\"", "==", "\"next\":"],
        max_len: 8_192,
        limits: Limits { cpu_ms: 500, fixed_bytes: 1 << 20, bytes_per_byte: 512 },
    };
    target.run(|input| match ServerMessage::parse(input) {
        Ok(ServerMessage::Media(audio)) => {
            assert!(audio.len() < input.len());
            Ok(0)
        }
        Ok(ServerMessage::Mark(name)) => {
            assert!(name.len() <= 256);
            Ok(1)
        }
        Ok(ServerMessage::Handover(reply)) => Ok(2 + reply.keep.len()),
        Ok(ServerMessage::Clear | ServerMessage::Other) => Ok(usize::MAX),
        Ok(ServerMessage::Invalid(reason)) | Err(reason) => {
            assert!((1..1_024).contains(&reason.len()), "{reason}");
            Err(reason.len())
        }
    });
}
