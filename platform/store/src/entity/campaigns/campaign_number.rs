//! The numbers of campaigns and their progress.
use sea_orm::entity::prelude::*;

/// One row of `campaign_number`.
#[derive(Clone, Debug, PartialEq, DeriveEntityModel)]
#[sea_orm(table_name = "campaign_number")]
pub(crate) struct Model {
    /// The campaign's ID.
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) request_id: String,
    /// The position in the list.
    #[sea_orm(primary_key, auto_increment = false)]
    pub(crate) n: i32,
    /// In the form of `attempt.to_number`.
    pub(crate) to_number: String,
    /// The callee's number as entered.
    pub(crate) to_shown: String,
    /// The row's values for the `{name}` placeholders in the campaign's message.
    pub(crate) variables: Json,
    #[sea_orm(column_type = "Text", nullable)]
    pub(crate) userdata: Option<String>,
    /// The callee's area code.
    pub(crate) area: Option<String>,
    /// The values of `campaign.list_columns`.
    #[sea_orm(column_type = "Text", nullable)]
    pub(crate) cells: Option<String>,
    /// 0 is waiting, 1 is dispatched, 2 is done.
    pub(crate) state: i16,
    pub(crate) due_at: i64,
    /// The rule that deferred or closed the number.
    pub(crate) rule: Option<String>,
    /// A `NumberResult`.
    pub(crate) result: Option<i16>,
    /// This and the next three fields count the number's calls by result.
    pub(crate) busy: i16,
    pub(crate) no_answer: i16,
    pub(crate) failed: i16,
    pub(crate) unconfirmed: i16,
    /// The number of calls dialled.
    pub(crate) calls: i16,
    /// The caller ID that the next call must not use.
    pub(crate) avoid: Option<String>,
    /// The `AnnouncementClass` of the last call.
    pub(crate) announcement: Option<String>,
    /// A JSON object that counts the calls under each announcement's retry rule.
    #[sea_orm(column_type = "Text", nullable)]
    pub(crate) announcement_counts: Option<String>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub(crate) enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
