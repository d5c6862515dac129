//! Validates and simulates flows against an account's configuration, without saving.

use std::sync::Arc;

use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use yunling_domain::error_code::{BAD_PARAMETER, UNKNOWN_REFERENCE};

use super::simulator::{self, Call, Simulation};
use crate::auth::{ReadSettings, Scope};
use crate::compliance::caller_lists;
use crate::config::documents::{Document, FlowDoc, StepDoc, fields};
use crate::config::snapshot::{compile, current_rows};
use crate::config::yaml;
use crate::provisioning::apply;
use crate::{App, AppError, Granted};

/// An invalid field.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Problem {
    /// The field's path; empty for the whole document.
    pub field: String,
    pub message: String,
}

impl From<Problem> for AppError {
    fn from(problem: Problem) -> Self {
        Self::field(BAD_PARAMETER, problem.field, problem.message)
    }
}

/// Returns the problems that would prevent a flow from being saved.
pub async fn validate(
    app: &App,
    principal: &Granted<ReadSettings>,
    document: Value,
) -> Result<Vec<Problem>, AppError> {
    let flow: FlowDoc = match parse("", &document) {
        Ok(flow) => flow,
        Err(first) => return Ok(type_errors(document, first)),
    };
    let (_, mut stored) = current_rows(app).await?;
    let account = principal.account().as_str();
    stored.retain(|doc| doc.account == account);
    let document_problems =
        flow.problems().into_iter().map(|(field, message)| (field.to_string(), message));
    let texts = apply::check_texts(app, &crate::config::documents::fields(&flow));
    let all = document_problems.chain(apply::check_flow(&stored, account, &flow)).chain(texts);
    Ok(all.map(|(field, message)| Problem { field, message }).collect())
}

/// Runs a call through a stored flow, or through a draft that replaces the flow of its name.
pub async fn simulate(
    app: &App,
    principal: &Granted<ReadSettings>,
    flow: Option<String>,
    draft: Option<Value>,
    mut call: Call<'_>,
) -> Result<Simulation, AppError> {
    let mut routing = app.config().routing_of(principal.account());
    let name = match (flow, draft) {
        (Some(name), None) if routing.flows.contains_key(name.as_str()) => name,
        (Some(_), None) => {
            return Err(AppError::field(UNKNOWN_REFERENCE, "flow", "flow not found"));
        }
        (None, Some(draft)) => {
            let flow: FlowDoc = parse("document", &draft)?;
            if let Some(first) = validate(app, principal, draft).await?.into_iter().next() {
                return Err(Problem { field: format!("document.{}", first.field), ..first }.into());
            }
            let compiled = compile(&fields(&flow))
                .map_err(|error| AppError::field(BAD_PARAMETER, "document", error.to_string()))?;
            Arc::make_mut(&mut routing).flows.insert(flow.name().into(), compiled);
            flow.name()
        }
        _ => {
            return Err(AppError::field(
                BAD_PARAMETER,
                "flow",
                "expected exactly one of flow and document",
            ));
        }
    };
    if call.caller_list.is_none() && principal.scopes().includes(Scope::ReadNumbers) {
        call.caller_list =
            caller_lists::list_of(app, principal.account(), call.caller, call.called).await;
    }
    Ok(simulator::simulate(routing, &name, call)?)
}

/// Uses the YAML reader, as saving does, because it reports field paths.
fn parse<T: DeserializeOwned>(path: &str, value: &Value) -> Result<T, Problem> {
    yaml::parse("document", &value.to_string()).map(|(parsed, _)| parsed).map_err(|error| Problem {
        field: format!("{path}.{}", error.path).trim_matches('.').to_owned(),
        message: error.problem,
    })
}

/// The reader stops at its first error, so each step is parsed separately.
fn type_errors(mut document: Value, first: Problem) -> Vec<Problem> {
    let steps = document.get_mut("steps").map(|steps| std::mem::replace(steps, json!({})));
    let steps = steps.iter().filter_map(Value::as_object).flatten();
    let step_problems =
        steps.filter_map(|(name, step)| parse::<StepDoc>(&format!("steps.{name}"), step).err());
    let problems: Vec<_> =
        parse::<FlowDoc>("", &document).err().into_iter().chain(step_problems).collect();
    if problems.is_empty() { vec![first] } else { problems }
}
