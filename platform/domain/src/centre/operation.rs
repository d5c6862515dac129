//! Agent operations. CTI and the REST API share these names and parameters.
//!
//! `Bridge` accepts a queue's call on a SIP phone that has auto-answered. A supervisor can monitor
//! (listen only), whisper (be heard only by the agent) or barge (be heard by all).

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use crate::centre::caller_list::CallerList;
use crate::centre::{Destination, Name, PhoneType};
use crate::records::note;
use crate::{ConversationId, Number, error_code};

const MAX_NAME_BYTES: usize = 64;
const MAX_TEXT_BYTES: usize = 256;
const MAX_CAUSE_CHARS: usize = 64;
const MAX_DIGITS: usize = 32;
const DEFAULT_EXTENSION_S: u32 = 30;
const MAX_EXTENSION_S: u32 = 600;

/// An operation and its target call.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Action {
    pub operation: Operation,
    /// If given, the operation applies to no other call.
    pub conversation: Option<ConversationId>,
    /// Refuses to call a colleague who is paused or cannot be rung.
    pub if_available: bool,
}

impl Action {
    pub const fn new(operation: Operation) -> Self {
        Self { operation, conversation: None, if_available: false }
    }

    /// Parses an operation by its name in the public API, with its `conversationSid`.
    pub fn parse(name: &str, params: Params<'_>) -> Result<Self, BadParam> {
        let operation = Operation::parse(name, params)?;
        let conversation = match operation {
            Operation::Status(_) | Operation::CallOut { .. } => None,
            _ => params.text("conversationSid", MAX_NAME_BYTES)?,
        };
        let conversation = conversation.map(|id| ConversationId::new(id.trim()));
        Ok(Self { operation, conversation, if_available: params.flag("ifAvailable")? })
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Operation {
    Status(StatusChange),
    /// `number` may be a token from `encryptNumber`.
    CallOut {
        number: String,
        user_data: Option<String>,
    },
    /// Signs out another agent or, without one, the agent that a REST request addresses.
    ForceLogout(Option<Name>),
    Answer,
    /// Takes the call that rings this colleague, or else one that rings in the agent's queues.
    Pickup(Option<Name>),
    Call(CallControl),
    /// A supervisor disconnects this agent or, if `None`, the one that the request addresses.
    ForceHangUp(Option<Name>),
    Supervise {
        mode: Supervision,
        agent: Name,
    },
    Disposition(String),
    /// An empty note removes the agent's earlier one.
    Note(String),
    /// Puts the call's customer on a list.
    ListCaller {
        list: CallerList,
        remark: Option<String>,
    },
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum StatusChange {
    Login { phone: Option<PhoneType>, is_ready: bool },
    Logout,
    Ready,
    Pause(String),
    ExtendWrapUp(u32),
    EndWrapUp,
    ForceLogout,
}

/// An operation on the agent's current call.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CallControl {
    HangUp,
    Bridge,
    Hold(bool),
    Mute(bool),
    Transfer(Destination),
    Consult(Destination),
    ConsultCancel,
    ConsultComplete,
    Conference,
    SendDtmf(String),
    /// Changes between the customer and the consulted party.
    Swap,
    TransferCancel,
    /// [`Operation::ForceHangUp`], as the disconnected agent's call receives it.
    ForcedHangUp,
}

impl CallControl {
    /// The operation's name in the public API.
    pub const fn name(&self) -> &'static str {
        match self {
            Self::HangUp => "hangup",
            Self::Bridge => "bridge",
            Self::Hold(true) => "holdCall",
            Self::Hold(false) => "retrieveCall",
            Self::Mute(true) => "mute",
            Self::Mute(false) => "unmute",
            Self::Transfer(_) => "transfer",
            Self::Consult(_) => "consult",
            Self::ConsultCancel => "consultCancel",
            Self::ConsultComplete => "consultComplete",
            Self::Conference => "conference",
            Self::SendDtmf(_) => "sendDtmf",
            Self::Swap => "swap",
            Self::TransferCancel => "transferCancel",
            Self::ForcedHangUp => "forceHangup",
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Supervision {
    Monitor,
    Whisper,
    Barge,
}

impl Supervision {
    pub const fn name(self) -> &'static str {
        match self {
            Self::Monitor => "monitor",
            Self::Whisper => "whisper",
            Self::Barge => "barge",
        }
    }
}

/// The reason that a valid operation was refused without effect.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Refused {
    SignedOff,
    InCall,
    NoCall,
    /// The call's state does not allow the operation.
    CallState,
    NoPhone,
    TargetUnavailable,
}

/// A missing or invalid parameter.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{field}: {problem}")]
pub struct BadParam {
    pub field: String,
    pub problem: String,
}

fn bad_param(field: &str, problem: impl Into<String>) -> BadParam {
    BadParam { field: field.to_owned(), problem: problem.into() }
}

/// JSON parameters. Numbers and booleans count as text; `null` and `""` as absent.
#[derive(Debug, Clone, Copy)]
pub struct Params<'a>(pub &'a Map<String, Value>);

impl Params<'_> {
    pub fn text(self, field: &str, max_bytes: usize) -> Result<Option<String>, BadParam> {
        let text = match self.0.get(field) {
            None | Some(Value::Null) => return Ok(None),
            Some(Value::String(text)) => text.clone(),
            Some(Value::Array(_) | Value::Object(_)) => {
                return Err(bad_param(field, "expected a string"));
            }
            Some(scalar) => scalar.to_string(),
        };
        if text.len() > max_bytes {
            return Err(bad_param(field, format!("expected at most {max_bytes} bytes")));
        }
        if text.contains('\0') {
            return Err(bad_param(field, "must not contain NUL"));
        }
        Ok(Some(text).filter(|text| !text.is_empty()))
    }

    pub fn required(self, field: &str, max_bytes: usize) -> Result<String, BadParam> {
        self.text(field, max_bytes)?.ok_or_else(|| bad_param(field, "is required"))
    }

    fn note(self) -> Result<String, BadParam> {
        if self.0.get("note").is_none_or(Value::is_null) {
            return Err(bad_param("note", "is required"));
        }
        let text = self.text("note", usize::MAX)?.unwrap_or_default().trim().replace("\r\n", "\n");
        if text.encode_utf16().count() > note::MAX_LENGTH {
            let limit = note::MAX_LENGTH;
            return Err(bad_param("note", format!("expected at most {limit} characters")));
        }
        Ok(text)
    }

    pub fn flag(self, field: &str) -> Result<bool, BadParam> {
        let values = [("true", true), ("1", true), ("false", false), ("0", false)];
        Ok(self.one_of(field, &values)?.unwrap_or(false))
    }

    pub fn integer(self, field: &str, min: u32, max: u32) -> Result<Option<u32>, BadParam> {
        let Some(text) = self.text(field, MAX_NAME_BYTES)? else { return Ok(None) };
        match text.trim().parse() {
            Ok(value) if (min..=max).contains(&value) => Ok(Some(value)),
            _ => Err(bad_param(field, format!("expected a whole number from {min} to {max}"))),
        }
    }

    pub fn one_of<T: Copy>(self, field: &str, values: &[(&str, T)]) -> Result<Option<T>, BadParam> {
        let Some(text) = self.text(field, MAX_NAME_BYTES)? else { return Ok(None) };
        let found = values.iter().find(|(name, _)| *name == text.trim());
        let names: Vec<&str> = values.iter().map(|(name, _)| *name).collect();
        found
            .map(|(_, value)| Some(*value))
            .ok_or_else(|| bad_param(field, format!("expected one of {}", names.join(", "))))
    }

    pub(super) fn destination(self, agent_field: &str) -> Result<Option<Destination>, BadParam> {
        let mut destination = None;
        for field in [agent_field, "number", "queue", "flow"] {
            let Some(text) = self.text(field, MAX_NAME_BYTES)? else { continue };
            let to = match field {
                "queue" => Destination::Queue(text.trim().into()),
                "flow" => Destination::Flow(text.trim().into()),
                "number" => Destination::Number(
                    Number::parse_dialable(&text)
                        .map_err(|error| bad_param(field, error.to_string()))?,
                ),
                _ => Destination::Agent(text.trim().into()),
            };
            if destination.replace(to).is_some() {
                return Err(bad_param(
                    field,
                    format!("expected only one of {agent_field}, number, queue and flow"),
                ));
            }
        }
        Ok(destination)
    }
}

impl Operation {
    /// Parses an operation by its name in the public API.
    pub fn parse(name: &str, params: Params<'_>) -> Result<Self, BadParam> {
        use CallControl::{Bridge, Conference, ConsultCancel, ConsultComplete, HangUp, Hold, Mute};
        let parameterless = [
            HangUp,
            Bridge,
            Hold(true),
            Hold(false),
            Mute(true),
            Mute(false),
            ConsultCancel,
            ConsultComplete,
            Conference,
            CallControl::Swap,
            CallControl::TransferCancel,
        ];
        if let Some(control) = parameterless.into_iter().find(|control| control.name() == name) {
            return Ok(Self::Call(control));
        }
        let modes = [Supervision::Monitor, Supervision::Whisper, Supervision::Barge];
        if let Some(mode) = modes.into_iter().find(|mode| mode.name() == name) {
            return Ok(Self::Supervise {
                mode,
                agent: params.required("agentNo", MAX_NAME_BYTES)?.trim().into(),
            });
        }
        Ok(match name {
            "login" => {
                let phones = [PhoneType::Sip, PhoneType::Pstn, PhoneType::Browser]
                    .map(|phone| (phone.code(), phone));
                Self::Status(StatusChange::Login {
                    phone: params.one_of("phoneType", &phones)?,
                    is_ready: params
                        .one_of("workStatus", &[("1", true), ("2", false)])?
                        .unwrap_or(true),
                })
            }
            "logout" => Self::Status(StatusChange::Logout),
            "forceLogout" => Self::ForceLogout(
                params.text("agentNo", MAX_NAME_BYTES)?.map(|agent| agent.trim().into()),
            ),
            "extendWrapUp" => Self::Status(StatusChange::ExtendWrapUp(
                params.integer("seconds", 1, MAX_EXTENSION_S)?.unwrap_or(DEFAULT_EXTENSION_S),
            )),
            "endWrapUp" => Self::Status(StatusChange::EndWrapUp),
            "ready" => Self::Status(StatusChange::Ready),
            "pause" => {
                let cause = params
                    .text("pauseCause", MAX_TEXT_BYTES)?
                    .or(params.text("description", MAX_TEXT_BYTES)?)
                    .unwrap_or_default();
                if cause.chars().count() > MAX_CAUSE_CHARS {
                    return Err(bad_param(
                        "pauseCause",
                        format!("expected at most {MAX_CAUSE_CHARS} characters"),
                    ));
                }
                Self::Status(StatusChange::Pause(cause))
            }
            "callOut" => Self::CallOut {
                number: params.required("userNumber", MAX_TEXT_BYTES)?,
                user_data: params.text("userData", MAX_TEXT_BYTES)?,
            },
            "answer" => Self::Answer,
            "pickup" => {
                Self::Pickup(params.text("agentNo", MAX_NAME_BYTES)?.map(|text| text.trim().into()))
            }
            "listCaller" => Self::ListCaller {
                list: params
                    .one_of("list", &CallerList::ALL.map(|list| (list.name(), list)))?
                    .ok_or_else(|| bad_param("list", "is required"))?,
                remark: params.text("remark", usize::MAX)?,
            },
            "transfer" => match params.destination("agentNo")? {
                Some(to) => Self::Call(CallControl::Transfer(to)),
                None => {
                    return Err(bad_param(
                        "agentNo",
                        "expected one of agentNo, number, queue and flow",
                    ));
                }
            },
            "consult" => match params.destination("agentNo")? {
                Some(to @ (Destination::Agent(_) | Destination::Number(_))) => {
                    Self::Call(CallControl::Consult(to))
                }
                _ => return Err(bad_param("agentNo", "expected agentNo or number")),
            },
            "forceHangup" => Self::ForceHangUp(
                params.text("agentNo", MAX_NAME_BYTES)?.map(|agent| agent.trim().into()),
            ),
            "sendDtmf" => {
                let digits = params.required("digits", MAX_DIGITS)?;
                if !digits.chars().all(|key| matches!(key, '0'..='9' | '*' | '#')) {
                    return Err(bad_param("digits", "expected only 0-9, * and #"));
                }
                Self::Call(CallControl::SendDtmf(digits))
            }
            "note" => Self::Note(params.note()?),
            "disposition" => Self::Disposition(params.required("disposition", MAX_TEXT_BYTES)?),
            _ => return Err(bad_param("op", "unknown operation")),
        })
    }
}

impl Refused {
    pub const fn code(self) -> crate::ErrorCode {
        match self {
            Self::SignedOff => error_code::AGENT_SIGNED_OFF,
            Self::InCall => error_code::AGENT_IN_CALL,
            Self::NoCall => error_code::NO_CALL,
            Self::CallState => error_code::INVALID_CALL_STATE,
            Self::NoPhone => error_code::PHONE_UNAVAILABLE,
            Self::TargetUnavailable => error_code::TARGET_UNAVAILABLE,
        }
    }
}
