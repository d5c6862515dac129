//! The settings of each kind of flow step.

use std::collections::BTreeMap;

use super::queue::DtmfKey;
use crate::config::documents::schema::document;
use crate::config::documents::{CallbackUrl, DestinationDoc, Name, SayDoc, StreamUrl, Within};
use crate::config::yaml::{Parsed, Text};

document! {
    /// Plays a message.
    pub struct PlayStep {
        /// The message to play.
        pub say: Vec<SayDoc>,
        /// The next step.
        pub next: Parsed<Name>,
    }
}

document! {
    /// Lets the caller choose an option by key. Keys are accepted during the prompt.
    pub struct MenuStep {
        /// The message to play.
        pub say: Vec<SayDoc>,
        /// The step for each key: `0` to `9`, `*` or `#`.
        pub keys: BTreeMap<Parsed<DtmfKey>, Parsed<Name>>,
        /// Seconds to wait for a key after the prompt. Default: 5.
        pub wait_s: Option<Within<1, 60>>,
        /// How many times to play the prompt if no valid key is pressed. Default: 2.
        pub times: Option<Within<1, 10>>,
        /// The message played after an invalid key.
        pub wrong_key: Option<Vec<SayDoc>>,
        /// The next step if no option is chosen.
        pub otherwise: Parsed<Name>,
    }
}

document! {
    /// Collects digits from the caller.
    pub struct CollectStep {
        /// The message to play.
        pub say: Vec<SayDoc>,
        /// The variable that stores the digits, for later steps and your backend.
        pub keep_as: Parsed<Name>,
        /// Minimum number of digits. Default: 1.
        pub min_digits: Option<Within<1, 32>>,
        /// Maximum number of digits, at which collection ends. Default: 32.
        pub max_digits: Option<Within<1, 32>>,
        /// The key that ends input. Default: `#`.
        pub end_key: Option<Parsed<DtmfKey>>,
        /// Seconds to wait for the next digit. Default: 5.
        pub wait_s: Option<Within<1, 60>>,
        /// How many times to prompt. Default: 2.
        pub times: Option<Within<1, 10>>,
        /// The next step.
        pub next: Parsed<Name>,
        /// The next step if too few digits are entered.
        pub otherwise: Parsed<Name>,
    }
}

document! {
    /// Branches on business hours.
    pub struct HoursStep {
        /// The schedule.
        pub schedule: Parsed<Name>,
        /// The next step during business hours.
        pub open: Parsed<Name>,
        /// The next step outside business hours.
        pub closed: Parsed<Name>,
        /// The next step on special days without hours. Default: the same as `closed`.
        pub holiday: Option<Parsed<Name>>,
    }
}

document! {
    /// Branches on a call variable.
    pub struct ChooseStep {
        /// The value to test: `caller`, `called`, `caller_list` (`vip`, `blocked` or empty) or a
        /// variable stored by a step.
        pub by: Parsed<Name>,
        /// The next step for each value. A value ending in `*` matches by prefix. The longest match
        /// wins.
        pub cases: BTreeMap<String, Parsed<Name>>,
        /// The next step if nothing matches.
        pub otherwise: Parsed<Name>,
    }
}

document! {
    /// Sends the call's variables to your backend in a signed POST. The expected response is
    /// `{"next": "step", "keep": {"name": "text"}}`.
    pub struct AskStep {
        /// The request URL.
        pub url: Parsed<CallbackUrl>,
        /// The response timeout, in seconds. Default: 5.
        pub wait_s: Option<Within<1, 15>>,
        /// The steps that the response may choose. The first is the default.
        pub next: Vec<Parsed<Name>>,
        /// The next step if there is no response, or it names an unlisted step.
        pub otherwise: Parsed<Name>,
    }
}

document! {
    /// Connects the call to a WebSocket server that speaks the Twilio Media Streams protocol.
    pub struct StreamStep {
        /// The server's `ws://` or `wss://` URL.
        pub url: Parsed<StreamUrl>,
        /// Whether the flow continues at once, while the server listens until the call ends.
        /// Default: false.
        pub listen_only: Option<bool>,
        /// Sent in `customParameters`, with the call's variables. At most 64.
        pub parameters: Option<BTreeMap<Parsed<Name>, Parsed<Text<256>>>>,
        /// The connection timeout, in seconds. Default: 5.
        pub wait_s: Option<Within<1, 15>>,
        /// The maximum duration of a two-way stream, in seconds. Default: 1800.
        pub max_s: Option<Within<5, 14400>>,
        /// The steps that the server may choose. The first is the default.
        pub next: Vec<Parsed<Name>>,
        /// The next step if the stream fails, breaks or reaches `max_s`.
        pub otherwise: Parsed<Name>,
    }
}

document! {
    /// Puts the caller in a queue.
    pub struct QueueStep {
        /// The queue.
        pub queue: Parsed<Name>,
        /// The call's priority in the queue; higher goes first. Default: 5.
        pub priority: Option<Within<1, 10>>,
        /// Required skills and minimum levels, in addition to the queue's.
        pub skills: Option<BTreeMap<Parsed<Name>, Within<1, 10>>>,
        /// The next step on queue overflow. Overrides the queue's own destinations.
        pub otherwise: Option<Parsed<Name>>,
    }
}

document! {
    /// Transfers the call.
    pub struct TransferStep {
        /// The destination.
        pub to: DestinationDoc,
        /// The ring timeout, in seconds. Default: 30.
        pub ring_s: Option<Within<5, 120>>,
        /// The next step if there is no answer. Default: hang up.
        pub otherwise: Option<Parsed<Name>>,
    }
}

document! {
    /// Records a voicemail after a tone. It is stored and reported as a recording.
    pub struct VoicemailStep {
        /// The message played before the tone.
        pub say: Vec<SayDoc>,
        /// Maximum message length, in seconds. Default: 120.
        pub max_s: Option<Within<5, 600>>,
        /// The next step. Default: hang up.
        pub next: Option<Parsed<Name>>,
    }
}

document! {
    /// Ends the call.
    pub struct HangUpStep {
        /// The message played first. Default: none.
        pub say: Option<Vec<SayDoc>>,
    }
}

document! {
    /// Stores the customer's satisfaction score.
    pub struct RateStep {
        /// From 1 (worst) to 5 (best).
        pub score: Within<1, 5>,
        /// The score's wording, for call records.
        pub label: Option<Parsed<Text<64>>>,
        /// The next step.
        pub next: Parsed<Name>,
    }
}
