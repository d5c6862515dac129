//! SIP traces of conversations.

pub(crate) mod recordings;
pub(crate) mod timelines;

use poem::web::Data;
use poem_openapi::param::{Path, Query};
use poem_openapi::payload::{Binary, Json, PlainText};
use poem_openapi::{ApiResponse, Enum, Object, OpenApi, ResponseContent};
use yunling_app::auth::ReadCalls;
use yunling_app::conversations::get_sip::Viewer;
use yunling_app::{App, conversations};
use yunling_domain::sip_trace::{self, Direction, SipTrace, StartLine, ladder, pcap};
use yunling_domain::{AccountId, ConversationId};

use super::Problem;
use super::conventions::principal::{OperatorPrincipal, ScopedPrincipal};
use super::conventions::query::format_time;
use crate::api::tags::Tags;

/// Returns the API path of a conversation's SIP trace.
pub(super) fn sip_path(id: &ConversationId) -> String {
    format!("/api/v1/conversations/{id}/sip")
}

/// The output format of a SIP trace.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Enum)]
#[oai(rename = "SipFormat", rename_all = "lowercase")]
enum Format {
    /// JSON objects.
    #[default]
    Json,
    /// A ladder diagram between the platform and the carrier.
    Ladder,
    /// The raw messages, each under a line with its time and addresses.
    Text,
    /// A packet capture for Wireshark or tcpdump. Every message is framed as a UDP datagram.
    Pcap,
}

/// The SIP messages of a conversation.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct ConversationSip {
    conversation_id: String,
    /// The calls and attempts that the messages belong to.
    legs: Vec<SipLeg>,
    /// In chronological order.
    messages: Vec<SipMessage>,
    /// The number of messages dropped at the size limit.
    dropped: u32,
}

/// A call in a SIP trace.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct SipLeg {
    call_id: String,
    /// The attempt numbers, from 0, with one per trunk tried.
    attempts: Vec<u8>,
}

/// One SIP message. Its credentials are removed.
#[derive(Debug, Object)]
#[oai(rename = "SipMessage", rename_all = "camelCase", skip_serializing_if_is_none)]
struct SipMessage {
    at: String,
    /// The call ID.
    leg: String,
    /// The attempt number, from 0.
    attempt: u8,
    direction: MessageDirection,
    /// `udp`, `tcp` or `tls`.
    transport: String,
    /// The platform's address.
    local: String,
    /// The carrier's address.
    remote: String,
    start_line: String,
    /// The method, for a request.
    method: Option<String>,
    /// The status code, for a response.
    status: Option<u16>,
    cseq: String,
    /// Whether the message is a retransmission.
    repeated: bool,
    /// The full message.
    text: String,
}

/// The direction of a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enum)]
#[oai(rename_all = "lowercase")]
pub(super) enum MessageDirection {
    /// From the platform to the carrier.
    Sent,
    /// From the carrier to the platform.
    Received,
}

impl From<Direction> for MessageDirection {
    fn from(direction: Direction) -> Self {
        match direction {
            Direction::Sent => Self::Sent,
            Direction::Received => Self::Received,
        }
    }
}

/// The messages in the requested format.
#[derive(ResponseContent)]
enum Content {
    Json(Json<ConversationSip>),
    Text(PlainText<String>),
    #[oai(content_type = "application/vnd.tcpdump.pcap")]
    Pcap(Binary<Vec<u8>>),
}

#[derive(ApiResponse)]
enum SipTraceResponse {
    /// The messages.
    #[oai(status = 200)]
    Ok(Content),
}

impl SipTraceResponse {
    fn new(trace: &SipTrace, format: Format) -> Self {
        Self::Ok(match format {
            Format::Json => Content::Json(Json(trace.into())),
            Format::Ladder => Content::Text(PlainText(ladder::draw(trace))),
            Format::Text => Content::Text(PlainText(trace.to_text())),
            Format::Pcap => Content::Pcap(Binary(pcap::write(trace))),
        })
    }
}

impl From<&SipTrace> for ConversationSip {
    fn from(trace: &SipTrace) -> Self {
        let mut legs: Vec<SipLeg> = Vec::new();
        for message in &trace.messages {
            let existing_leg = legs.iter_mut().find(|leg| leg.call_id == message.leg.as_str());
            match existing_leg {
                Some(leg) if leg.attempts.contains(&message.attempt) => {}
                Some(leg) => leg.attempts.push(message.attempt),
                None => legs.push(SipLeg {
                    call_id: message.leg.to_string(),
                    attempts: vec![message.attempt],
                }),
            }
        }
        let messages = trace.messages.iter().zip(trace.retransmissions());
        Self {
            conversation_id: trace.conversation.to_string(),
            legs,
            messages: messages
                .map(|(message, repeated)| SipMessage::new(message, repeated))
                .collect(),
            dropped: trace.dropped,
        }
    }
}

impl SipMessage {
    fn new(message: &sip_trace::SipMessage, repeated: bool) -> Self {
        let (method, status) = match message.parse_start_line() {
            StartLine::Request { method } => (Some(method.to_owned()), None),
            StartLine::Response { status, phrase: _ } => (None, Some(status)),
        };
        Self {
            at: format_time(message.at),
            leg: message.leg.to_string(),
            attempt: message.attempt,
            direction: message.direction.into(),
            transport: message.transport.as_str().to_owned(),
            local: message.local.to_string(),
            remote: message.remote.to_string(),
            start_line: message.start_line().to_owned(),
            method,
            status,
            cseq: message.cseq().to_owned(),
            repeated,
            text: message.text.to_string(),
        }
    }
}

pub(super) struct ConversationsApi;

#[OpenApi]
impl ConversationsApi {
    /// Get a conversation's SIP trace
    ///
    /// Returns the SIP messages exchanged with the carrier. They are available during the conversation,
    /// and afterwards if they were stored, usually for failed calls. Credentials are removed and the
    /// carrier is hidden: hosts, addresses and other values not known to be safe appear as `…` or as
    /// addresses reserved for documentation. Requires the `calls:read` scope.
    ///
    /// If the trace was not stored, a 404 with the code `sip_trace_not_kept` names the setting that
    /// controls this.
    #[oai(
        path = "/api/v1/conversations/:conversationId/sip",
        method = "get",
        operation_id = "getConversationSip",
        tag = "Tags::CallRecords"
    )]
    async fn get_conversation_sip(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The conversation ID.
        #[oai(name = "conversationId")]
        conversation_id: Path<String>,
        /// The output format. Default: `json`.
        format: Query<Option<Format>>,
    ) -> Result<SipTraceResponse, Problem> {
        let id = ConversationId::new(conversation_id.0);
        let trace = conversations::get_sip(&app, &principal.0, &id, Viewer::Tenant).await?;
        Ok(SipTraceResponse::new(&trace, format.0.unwrap_or_default()))
    }

    /// Get a conversation's SIP trace as the operator
    ///
    /// Returns the SIP messages with all hosts, addresses and headers. Only credentials are removed.
    /// For platform operators only.
    #[oai(
        path = "/api/v1/accounts/:accountSid/conversations/:conversationId/sip",
        method = "get",
        operation_id = "getAccountConversationSip",
        tag = "Tags::CallRecords"
    )]
    async fn get_account_conversation_sip(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// The account.
        #[oai(name = "accountSid")]
        account_sid: Path<String>,
        /// The conversation ID.
        #[oai(name = "conversationId")]
        conversation_id: Path<String>,
        /// The output format. Default: `json`.
        format: Query<Option<Format>>,
    ) -> Result<SipTraceResponse, Problem> {
        let id = ConversationId::new(conversation_id.0);
        let principal = operator.0.in_account::<ReadCalls>(AccountId::new(account_sid.0));
        let trace = conversations::get_sip(&app, &principal, &id, Viewer::Operator).await?;
        Ok(SipTraceResponse::new(&trace, format.0.unwrap_or_default()))
    }
}
