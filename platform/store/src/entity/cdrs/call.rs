//! Call detail records, one for each leg.
use sea_orm::entity::prelude::*;
use serde::{Deserialize, Deserializer};

/// One row of `call`. It deserialises from an array of `cdrs::columns::COLUMNS`.
#[derive(Clone, Debug, PartialEq, DeriveEntityModel, Deserialize)]
#[sea_orm(table_name = "call")]
pub(crate) struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) call_id: String,
    pub(crate) conversation_id: String,
    pub(crate) request_id: String,
    #[serde(skip)]
    pub(crate) account: String,
    pub(crate) application: String,
    pub(crate) kind: String,
    pub(crate) from_number: String,
    pub(crate) to_number: String,
    pub(crate) trunk: Option<String>,
    pub(crate) started_at: i64,
    pub(crate) ring_at: Option<i64>,
    pub(crate) answered_at: Option<i64>,
    pub(crate) ended_at: i64,
    pub(crate) duration_s: i64,
    /// 0 if and only if the callee answered.
    pub(crate) result: i16,
    /// For an unanswered notice or captcha: 1 for a ring timeout, otherwise 2.
    pub(crate) reason: Option<i16>,
    /// The `callCause` of the public API.
    pub(crate) cause: String,
    /// The party at fault (a `Fault`).
    pub(crate) fault: Option<String>,
    pub(crate) sip_code: Option<i16>,
    /// The ITU-T Q.850 cause.
    pub(crate) q850: Option<i16>,
    /// The DTMF key that the callee pressed to confirm.
    pub(crate) input_key: Option<String>,
    /// The media statistics.
    #[serde(skip)]
    pub(crate) figures: Option<Json>,
    /// The name of the outbound policy rule that decided the call.
    pub(crate) rule: Option<String>,
    /// The leg's position in the conversation, published as `callSeq`.
    pub(crate) leg: i16,
    /// How a multi-leg conversation ended (a `ByeType`).
    pub(crate) bye_type: Option<i16>,
    pub(crate) hangup_reason: Option<String>,
    pub(crate) agent: Option<String>,
    pub(crate) queue: Option<String>,
    /// The `LegRole` of a contact-centre leg.
    pub(crate) role: Option<String>,
    /// Whether the call was answered but no media arrived.
    #[serde(deserialize_with = "sqlite_boolean")]
    pub(crate) no_media: Option<bool>,
    /// The estimated mean opinion score, in hundredths.
    pub(crate) mos: Option<i16>,
    /// An `AnnouncementClass`.
    pub(crate) announcement: Option<String>,
    /// What the tenant pays, in millionths of a yuan.
    pub(crate) charge: Option<i64>,
    /// The charge's billed seconds and rate; see `cdrs::rating`.
    pub(crate) rating: Option<String>,
    /// What the operator pays the carrier.
    #[serde(skip)]
    pub(crate) cost: Option<i64>,
}

fn sqlite_boolean<'de, D: Deserializer<'de>>(value: D) -> Result<Option<bool>, D::Error> {
    Ok(Option::<i64>::deserialize(value)?.map(|number| number != 0))
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
