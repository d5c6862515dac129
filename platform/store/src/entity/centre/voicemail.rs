//! Voicemail messages.
use sea_orm::entity::prelude::*;

/// One row of `voicemail`.
#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "voicemail")]
pub(crate) struct Model {
    pub(crate) account: String,
    /// The ID of the recording.
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) id: String,
    pub(crate) conversation_id: String,
    pub(crate) caller: String,
    pub(crate) called: String,
    pub(crate) flow: String,
    /// The flow step that recorded the message.
    pub(crate) step: String,
    /// 1 if the caller's number is masked.
    pub(crate) masked: i16,
    pub(crate) created_at: i64,
    pub(crate) heard_at: Option<i64>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
