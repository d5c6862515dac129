//! Fuzzes SDP offers and answers.

use yunling_fuzz::Target;
use yunling_switch_contract::{Codec, SrtpMode};

use super::LIMITS;
use crate::sdp::{Session, accept_answer, answer_offer};

const DICTIONARY: &[&str] = &[
    "v=0\r\n",
    "o=- 1 1 IN IP4 10.0.0.1\r\n",
    "s=-\r\n",
    "t=0 0\r\n",
    "c=IN IP4 10.0.0.1\r\n",
    "c=IN IP6 ::1\r\n",
    "c=IN IP4 0.0.0.0\r\n",
    "m=audio 4000 RTP/AVP 8 0 101\r\n",
    "m=audio 0 RTP/AVP 8\r\n",
    "m=video 6000 RTP/AVP 31\r\n",
    "m=image 9 udptl t38\r\n",
    "RTP/SAVP",
    "a=rtpmap:101 telephone-event/8000\r\n",
    "a=rtpmap:8 PCMA/8000/1\r\n",
    "a=fmtp:101 0-15\r\n",
    "a=ptime:20\r\n",
    "a=maxptime:60\r\n",
    "a=sendonly\r\n",
    "a=recvonly\r\n",
    "a=inactive\r\n",
    "a=rtcp:53020 IN IP4 10.0.0.3\r\n",
    "a=rtcp-mux\r\n",
    "a=crypto:1 X inline:y\r\n",
    "\r\n",
    "/127/2",
];

fn session() -> Session {
    Session::new(7, "10.0.0.9:20000".parse().unwrap(), vec![Codec::Pcma, Codec::Pcmu])
        .with_srtp(SrtpMode::Optional)
}

#[test]
fn any_offer_is_refused_or_gets_a_valid_answer() {
    let head = "v=0\r\no=- 1 1 IN IP4 10.0.0.1\r\ns=-\r\nc=IN IP4 10.0.0.1\r\nt=0 0\r\n";
    let seeds = [
        "m=audio 4000 RTP/AVP 8\r\n",
        "m=audio 4000 RTP/SAVP 8\r\n\
         a=crypto:1 AES_CM_128_HMAC_SHA1_80 inline:AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA|2^20 WSH=64\r\n",
        "m=audio 4000 RTP/AVP 18 0 100\r\na=rtpmap:100 telephone-event/8000\r\na=sendonly\r\na=ptime:40\r\n",
        "m=video 6000 RTP/AVP 31 32\r\nm=audio 4000/1 RTP/AVP 97 8\r\na=rtpmap:97 PCMA/8000\r\n\
         c=IN IP6 2001:db8::1\r\na=rtcp:53020 IN IP4 10.0.0.3\r\na=maxptime:30\r\n",
    ];
    let target = Target {
        name: "sdp",
        cargo_args: "test -p yunling-switch --lib fuzzing::descriptions",
        seeds: seeds.iter().map(|seed| format!("{head}{seed}").into_bytes()).collect(),
        dictionary: DICTIONARY,
        max_len: 16_384,
        limits: LIMITS,
    };
    target.run(|input| {
        let text = String::from_utf8_lossy(input);
        let mut local_session = session();
        let _offered = local_session.offer();
        let as_answer = accept_answer(&text, &local_session);
        if let Ok(negotiated) = &as_answer {
            assert!(matches!(negotiated.ptime_ms, 10 | 20 | 30 | 40 | 50 | 60), "{negotiated:?}");
            assert!(
                negotiated.telephone_event.is_none_or(|payload_type| payload_type < 128),
                "{negotiated:?}"
            );
        }
        match answer_offer(&text, &mut local_session) {
            Ok((negotiated, answer)) => {
                assert!(answer.len() <= input.len() * 2 + 512, "{} bytes", answer.len());
                assert!(
                    !answer.contains('\0') && !answer.replace("\r\n", "").contains(['\r', '\n'])
                );
                // Our answer must be acceptable to the other side.
                let reparsed = accept_answer(&answer, &session());
                let reparsed = reparsed.unwrap_or_else(|error| panic!("{error:?}: {answer}"));
                assert_eq!(
                    (reparsed.codec, reparsed.remote),
                    (negotiated.codec, "10.0.0.9:20000".parse().unwrap())
                );
                let sections = |text: &str| text.lines().filter(|l| l.starts_with("m=")).count();
                assert_eq!(sections(&answer), sections(&text), "{answer}");
                (2, usize::from(negotiated.ptime_ms) + sections(&answer) * 100)
            }
            Err(error) => (usize::from(as_answer.is_ok()), error as usize),
        }
    });
}
