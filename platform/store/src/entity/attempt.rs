//! The rows that drive dialling, each with a callee, a due time and a dial priority (the `lane`
//! column).
use sea_orm::entity::prelude::*;

/// One row of `attempt`.
#[derive(Clone, Debug, PartialEq, DeriveEntityModel)]
#[sea_orm(table_name = "attempt")]
pub(crate) struct Model {
    #[sea_orm(primary_key)]
    pub(crate) id: i64,
    #[sea_orm(unique)]
    pub(crate) call_id: String,
    pub(crate) conversation_id: String,
    pub(crate) request_id: String,
    pub(crate) account: String,
    pub(crate) application: String,
    /// A `DialPriority`.
    pub(crate) lane: i16,
    /// The callee, in E.164 form if it has one, and otherwise in national form.
    pub(crate) to_number: String,
    /// The callee's number as entered.
    pub(crate) to_shown: String,
    /// An `AttemptState`.
    pub(crate) state: i16,
    pub(crate) due_at: i64,
    /// From this time on, the attempt fails instead of being dialled.
    pub(crate) deadline_at: i64,
    /// The node that claimed the attempt.
    pub(crate) node: Option<String>,
    pub(crate) lease_until: Option<i64>,
    /// Committed just before the INVITE is sent. Once it is set, recovery never dials the attempt.
    pub(crate) invited_at: Option<i64>,
    pub(crate) trunk: Option<String>,
    /// The number of trunks tried.
    pub(crate) try_no: i16,
    pub(crate) from_number: Option<String>,
    pub(crate) ring_at: Option<i64>,
    pub(crate) answered_at: Option<i64>,
    pub(crate) ended_at: Option<i64>,
    /// The SIP dialog state needed to end an answered leg after a crash.
    pub(crate) dialog: Option<Json>,
    /// The DTMF key that the callee pressed to confirm.
    pub(crate) input_key: Option<String>,
    /// The name of the outbound policy rule that decided the call.
    pub(crate) rule: Option<String>,
    pub(crate) created_at: i64,
    /// The result of a leg that ended before its conversation did.
    pub(crate) left_as: Option<Json>,
    pub(crate) cancelled_at: Option<i64>,
    /// The `LegInfo` of a contact-centre leg.
    pub(crate) info: Option<Json>,
    /// The `Reservation` of a billed leg, as JSON.
    #[sea_orm(column_type = "Text", nullable)]
    pub(crate) reservation: Option<String>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
