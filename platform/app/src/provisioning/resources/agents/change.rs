//! Makes the same change to several agents.

use std::collections::BTreeMap;

use super::roster::{Roster, levels, set_levels};
use crate::auth::{Granted, WriteSettings};
use crate::config::documents::ResourceKind;
use crate::requests::fields::bad_field;
use crate::{App, AppError};

/// The most queues, and the most skills, in one change or one imported row.
pub(super) const MAX_LEVELS: usize = 50;

/// What to change. Everything else stays as it is.
#[derive(Debug, Clone)]
pub struct AgentChange {
    pub numbers: Vec<String>,
    /// Tiers by queue; 0 leaves the queue.
    pub queues: BTreeMap<String, u32>,
    /// Levels by skill; 0 removes the skill.
    pub skills: BTreeMap<String, u32>,
    pub phone: Option<String>,
    pub auto_answer: Option<bool>,
}

/// Changes all of the agents or none, and returns how many differ from before.
///
/// # Errors
/// `UNKNOWN_REFERENCE`; `BAD_PARAMETER`, naming the first agent that would become invalid.
pub async fn change(
    app: &App,
    principal: &Granted<WriteSettings>,
    change: AgentChange,
) -> Result<u32, AppError> {
    for (field, wanted) in [("queues", &change.queues), ("skills", &change.skills)] {
        if wanted.len() > MAX_LEVELS {
            return Err(bad_field(field, too_many_levels()));
        }
    }
    let edit = move |roster: &mut Roster| {
        let mut changed = 0;
        for (number, mut agent) in roster.select(&change.numbers)? {
            for (field, wanted) in [("queues", &change.queues), ("skills", &change.skills)] {
                let mut levels = levels(&agent, field);
                levels.extend(wanted.iter().map(|(name, level)| (name.clone(), (*level).into())));
                levels.retain(|_, level| *level != 0);
                set_levels(&mut agent, field, levels);
            }
            agent.extend(change.phone.clone().map(|phone| ("phone".to_owned(), phone.into())));
            agent.extend(change.auto_answer.map(|on| ("auto_answer".to_owned(), on.into())));
            let staged = roster.stage(ResourceKind::Agent, &number, agent).map_err(|error| {
                let cause = match (error.field.as_deref(), change.phone.as_deref()) {
                    (Some("phone"), Some("pstn")) => "a PSTN phone needs a phone number",
                    (Some("phone"), Some("sip")) => "a SIP phone needs a password",
                    _ => &error.detail,
                };
                let detail = format!("cannot change agent {number}: {cause}");
                error.with_detail(detail)
            });
            changed += u32::from(staged?);
        }
        Ok(changed)
    };
    Roster::update(app, &principal.into(), edit).await
}

pub(super) fn too_many_levels() -> String {
    format!("expected at most {MAX_LEVELS} queues or skills")
}
