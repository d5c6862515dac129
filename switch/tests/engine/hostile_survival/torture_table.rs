//! The RFC 4475 torture messages and how the engine handles each. A test keeps the table in
//! docs/development/security.md in sync with this one.

/// The engine's reaction to a message that belongs to no call.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Outcome {
    /// A response with this status.
    Status(u16),
    /// Dropped silently, and counted in `switch_sip_dropped_total` under this label. `torn` is a
    /// framing error on a stream, and `nobody` is a response that matches no request of ours.
    Dropped(&'static str),
    /// The engine waits for the rest of the message until the stream ends or is idle for too long.
    Incomplete,
}

use Outcome::{Dropped, Incomplete, Status};

pub(crate) struct Row {
    pub section: &'static str,
    /// The message's name in the RFC, and its file name.
    pub name: &'static str,
    /// The unusual feature of the message.
    pub description: &'static str,
    pub udp: Outcome,
    pub tcp: Outcome,
    /// The reason for the outcome, if it is not obvious.
    pub rationale: &'static str,
}

const fn row(
    section: &'static str,
    name: &'static str,
    description: &'static str,
    outcomes: [Outcome; 2],
    rationale: &'static str,
) -> Row {
    Row { section, name, description, udp: outcomes[0], tcp: outcomes[1], rationale }
}

pub(crate) const ROWS: [Row; 49] = [
    row(
        "3.1.1.1",
        "wsinv",
        "white space and line folding wherever the grammar allows",
        [Status(481); 2],
        "Its To tag matches no dialog",
    ),
    row(
        "3.1.1.2",
        "intmeth",
        "every character that a method and a URI may have",
        [Status(501); 2],
        "The method is well formed but not implemented",
    ),
    row("3.1.1.3", "esc01", "escapes in URIs", [Status(403); 2], ""),
    row("3.1.1.4", "escnull", "escaped NULs in URIs", [Status(403); 2], ""),
    row(
        "3.1.1.5",
        "esc02",
        "a literal percent sign in a method",
        [Status(501); 2],
        "The method is `RE%47IST%45R`, which is not REGISTER",
    ),
    row("3.1.1.6", "lwsdisp", "no space between a display name and <", [Status(200); 2], ""),
    row("3.1.1.7", "longreq", "long values in every header", [Status(403); 2], ""),
    row(
        "3.1.1.8",
        "dblreq",
        "a second request after the first",
        [Status(403), Dropped("torn")],
        "Over UDP the second is ignored; on a stream it ends five bytes early, and those bytes are a framing error",
    ),
    row("3.1.1.9", "semiuri", "semicolons in a URI's user part", [Status(200); 2], ""),
    row("3.1.1.10", "transports", "unknown transports in Via", [Status(200); 2], ""),
    row("3.1.1.11", "mpart01", "a binary part in a multipart body", [Status(403); 2], ""),
    row(
        "3.1.1.12",
        "unreason",
        "a reason phrase that is not ASCII",
        [Dropped("nobody"); 2],
        "A response to a request that we never sent",
    ),
    row(
        "3.1.1.13",
        "noreason",
        "an empty reason phrase",
        [Dropped("nobody"); 2],
        "A response to a request that we never sent",
    ),
    row(
        "3.1.2.1",
        "badinv01",
        "repeated separators",
        [Status(403); 2],
        "Enough can be parsed to refuse it",
    ),
    row(
        "3.1.2.2",
        "clerr",
        "Content-Length larger than the message",
        [Status(403), Incomplete],
        "Over UDP a message ends with its datagram; on a stream the rest may still arrive",
    ),
    row(
        "3.1.2.3",
        "ncl",
        "a negative Content-Length",
        [Status(403), Dropped("torn")],
        "Tolerated over UDP, where a message ends with its datagram",
    ),
    row(
        "3.1.2.4",
        "scalar02",
        "request scalars out of range",
        [Dropped("incomplete"); 2],
        "A CSeq beyond 32 bits belongs to no transaction",
    ),
    row(
        "3.1.2.5",
        "scalarlg",
        "response scalars out of range",
        [Dropped("incomplete"); 2],
        "A CSeq beyond 32 bits belongs to no transaction",
    ),
    row(
        "3.1.2.6",
        "quotbal",
        "an unterminated quoted string",
        [Status(403); 2],
        "Refused before that field is parsed",
    ),
    row(
        "3.1.2.7",
        "ltgtruri",
        "a Request-URI in <>",
        [Status(403); 2],
        "Refused before that field is parsed",
    ),
    row("3.1.2.8", "lwsruri", "white space in the Request-URI", [Dropped("malformed"); 2], ""),
    row("3.1.2.9", "lwsstart", "two spaces in the start line", [Dropped("malformed"); 2], ""),
    row("3.1.2.10", "trws", "spaces at the end of the start line", [Status(200); 2], ""),
    row(
        "3.1.2.11",
        "escruri",
        "escaped headers in the Request-URI",
        [Status(403); 2],
        "Refused before that field is parsed",
    ),
    row("3.1.2.12", "baddate", "a Date that is not in GMT", [Status(403); 2], "Date is ignored"),
    row("3.1.2.13", "regbadct", "an unbracketed Contact URI with headers", [Status(403); 2], ""),
    row(
        "3.1.2.14",
        "badaspec",
        "spaces within an addr-spec",
        [Status(200); 2],
        "Harmless, so it is tolerated",
    ),
    row(
        "3.1.2.15",
        "baddn",
        "an unquoted display name that needs quotes",
        [Status(200); 2],
        "Harmless, so it is tolerated",
    ),
    row("3.1.2.16", "badvers", "an unknown version of SIP", [Status(505); 2], ""),
    row(
        "3.1.2.17",
        "mismatch01",
        "a different method in CSeq",
        [Dropped("cseq"); 2],
        "SIP elements could interpret it differently",
    ),
    row(
        "3.1.2.18",
        "mismatch02",
        "an unknown method, and a different one in CSeq",
        [Status(501); 2],
        "",
    ),
    row("3.1.2.19", "bigcode", "a status of ten digits", [Dropped("malformed"); 2], ""),
    row(
        "3.2.1",
        "badbranch",
        "a branch with only the magic cookie",
        [Status(200); 2],
        "Stateless responses do not use the branch",
    ),
    row(
        "3.3.1",
        "insuf",
        "no Call-ID, From, To",
        [Dropped("incomplete"); 2],
        "A response needs these headers",
    ),
    row(
        "3.3.2",
        "unkscm",
        "a Request-URI of an unknown scheme",
        [Status(200); 2],
        "An out-of-dialog OPTIONS is answered regardless of its Request-URI",
    ),
    row(
        "3.3.3",
        "novelsc",
        "a Request-URI with a known scheme other than SIP",
        [Status(200); 2],
        "An out-of-dialog OPTIONS is answered regardless of its Request-URI",
    ),
    row("3.3.4", "unksm2", "unknown schemes in To, From and Contact", [Status(403); 2], ""),
    row(
        "3.3.5",
        "bext01",
        "unknown required extensions",
        [Status(420); 2],
        "`Unsupported` names them",
    ),
    row("3.3.6", "invut", "a body of an unknown type", [Status(403); 2], ""),
    row("3.3.7", "regaut01", "an unknown scheme of authorization", [Status(403); 2], ""),
    row(
        "3.3.8",
        "multi01",
        "several values in single-value headers",
        [Dropped("repeated"), Incomplete],
        "SIP elements could interpret it differently; its Content-Length is two bytes too large",
    ),
    row(
        "3.3.9",
        "mcl01",
        "two Content-Lengths",
        [Dropped("repeated"), Dropped("torn")],
        "SIP elements could frame it differently",
    ),
    row(
        "3.3.10",
        "bcast",
        "a response with a broadcast address in Via",
        [Dropped("nobody"); 2],
        "A response to a request that we never sent",
    ),
    row(
        "3.3.11",
        "zeromf",
        "Max-Forwards of 0",
        [Status(200); 2],
        "The engine is the final recipient",
    ),
    row("3.3.12", "cparam01", "an unknown parameter of a Contact", [Status(403); 2], ""),
    row("3.3.13", "cparam02", "an unknown parameter of a Contact's URI", [Status(403); 2], ""),
    row("3.3.14", "regescrt", "an escaped Route in a Contact's URI", [Status(403); 2], ""),
    row("3.3.15", "sdp01", "an Accept header with only an unknown type", [Status(403); 2], ""),
    row(
        "3.4.1",
        "inv2543",
        "an RFC 2543 INVITE",
        [Status(403), Dropped("torn")],
        "Parsed by RFC 3261's compatibility rules; a stream needs a Content-Length",
    ),
];
