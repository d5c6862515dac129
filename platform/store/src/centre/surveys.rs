//! Satisfaction surveys, written and deleted with their conversations' CDRs.

use std::collections::HashMap;
use std::ops::Range;

use sea_orm::{ConnectionTrait, EntityTrait, FromQueryResult, QueryFilter};
use serde::{Deserialize, Serialize};
use yunling_domain::centre::Name;
use yunling_domain::records::survey::{Rating, Survey};
use yunling_domain::{AccountId, ConversationId, Micros};

use crate::StoreError;
use crate::db::backend::values;
use crate::db::{backend, compare};
use crate::entity::centre::call_survey::{ActiveModel, Column, Entity, Model};

#[derive(Debug, Clone)]
pub struct CallSurvey {
    /// The start of the conversation.
    pub started_at: Micros,
    /// The seconds that do not count as talk time.
    pub excluded_s: i64,
    pub survey: Survey,
}

/// The surveys that a search of call records asks for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SurveyFilter {
    NotOffered,
    Offered,
    NoInput,
    Rated,
    Satisfied,
    Neutral,
    Dissatisfied,
}

impl SurveyFilter {
    /// The SQL condition on `call_survey AS s`.
    pub(crate) const fn condition(self) -> &'static str {
        match self {
            Self::NotOffered => "s.offered_at IS NULL",
            Self::Offered => "s.offered_at IS NOT NULL",
            Self::NoInput => "s.offered_at IS NOT NULL AND s.score IS NULL",
            Self::Rated => "s.score IS NOT NULL",
            Self::Satisfied => "s.score > 3",
            Self::Neutral => "s.score = 3",
            Self::Dissatisfied => "s.score < 3",
        }
    }
}

pub async fn insert(
    tx: &impl ConnectionTrait,
    account: &AccountId,
    conversation: &ConversationId,
    CallSurvey { started_at, excluded_s, survey }: &CallSurvey,
) -> Result<(), StoreError> {
    let row = Model {
        conversation_id: conversation.to_string(),
        account: account.to_string(),
        started_at: started_at.0,
        agent: survey.agent.as_deref().map(str::to_owned),
        queue: survey.queue.as_deref().map(str::to_owned),
        offered_at: survey.offered_at.map(|at| at.0),
        reconnected_at: survey.reconnected_at.map(|at| at.0),
        excluded_s: *excluded_s,
        score: survey.rating.as_ref().map(|rating| rating.score.into()),
        label: survey.rating.as_ref().and_then(|rating| rating.label.clone()),
    };
    Entity::insert(ActiveModel::from(row)).exec_without_returning(tx).await?;
    Ok(())
}

pub async fn for_conversations(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    conversations: &[&ConversationId],
) -> Result<HashMap<ConversationId, Survey>, StoreError> {
    if conversations.is_empty() {
        return Ok(HashMap::new());
    }
    let ids = conversations.iter().map(|id| id.as_str());
    let keys =
        compare::keys_in_account(Column::ConversationId, ids, Column::Account, account.as_str());
    let rows = Entity::find().filter(keys).all(connection).await?;
    let surveys = rows.into_iter().map(|row| {
        let score = row.score.and_then(|score| u8::try_from(score).ok());
        let survey = Survey {
            agent: row.agent.map(Name::from),
            queue: row.queue.map(Name::from),
            offered_at: row.offered_at.map(Micros),
            reconnected_at: row.reconnected_at.map(Micros),
            rating: score.map(|score| Rating { score, label: row.label }),
        };
        (ConversationId::new(row.conversation_id), survey)
    });
    Ok(surveys.collect())
}

/// The surveys with the same queue, agent and score.
#[derive(Debug, FromQueryResult)]
pub struct SurveyGroup {
    pub queue: Option<String>,
    pub agent: Option<String>,
    pub score: Option<i16>,
    pub calls: i64,
    pub offered: i64,
}

/// Groups the surveys of the conversations that began in `range`.
pub async fn groups(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    range: &Range<Micros>,
) -> Result<Vec<SurveyGroup>, StoreError> {
    let sql = "SELECT queue, agent, score, COUNT(*) AS calls, COUNT(offered_at) AS offered \
        FROM call_survey WHERE account = ? AND started_at >= ? AND started_at < ? \
        GROUP BY queue, agent, score";
    let values = values![account.as_str(), range.start.0, range.end.0];
    let statement = backend::statement(connection.get_database_backend(), sql, values);
    Ok(SurveyGroup::find_by_statement(statement).all(connection).await?)
}
