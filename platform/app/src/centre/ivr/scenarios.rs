//! Runs a file of scenarios against tenant files, for `yunling flow test`.

use std::collections::BTreeSet;
use std::sync::Arc;

use serde::Deserialize;
use serde_json::{Value, json};
use yunling_domain::campaign::Variables;
use yunling_domain::centre::Routing;
use yunling_domain::centre::caller_list::CallerList;
use yunling_domain::time::parse_instant;

use super::simulator::{self, Call, Input, Simulation};
use crate::config::documents::{DocumentFile, Resource, ResourceKind, references};
use crate::config::snapshot::compile;
use crate::config::yaml::{self, FieldPath, FileError};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct ScenarioFile {
    account: Option<String>,
    scenarios: Vec<Scenario>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Scenario {
    name: String,
    flow: String,
    at: String,
    #[serde(default)]
    caller: String,
    #[serde(default)]
    called: String,
    caller_list: Option<CallerList>,
    #[serde(default)]
    inputs: Vec<Input>,
    expect: Expectation,
}

#[derive(Deserialize, Default, PartialEq)]
#[serde(default, deny_unknown_fields)]
struct Expectation {
    state: Option<String>,
    target: Option<String>,
    flow: Option<String>,
    step: Option<String>,
    steps: Option<Vec<String>>,
    said: Option<Vec<String>>,
    variables: Variables,
}

/// The result of one scenario.
#[derive(Debug)]
pub struct ScenarioResult {
    pub name: String,
    /// Empty if it passed.
    pub failures: Vec<FileError>,
}

/// Runs the scenarios in `text`, the contents of `file`.
pub fn run_scenarios(
    file: &str,
    text: &str,
    tenants: &[DocumentFile],
) -> Result<Vec<ScenarioResult>, FileError> {
    let (parsed, outline) = yaml::parse::<ScenarioFile>(file, text)?;
    let list = FieldPath::root().key("scenarios");
    if parsed.scenarios.is_empty() {
        return Err(outline.error_at(&list, "expected at least one scenario"));
    }
    let routing = build_routing(tenants, parsed.account.as_deref())
        .map_err(|problem| FileError::for_file(file, problem))?;
    let outcomes = parsed.scenarios.into_iter().enumerate().map(|(index, scenario)| {
        let failures = scenario.failures(&routing, &list.index(index)).into_iter();
        ScenarioResult {
            name: scenario.name,
            failures: failures.map(|(at, problem)| outline.error_at(&at, problem)).collect(),
        }
    });
    Ok(outcomes.collect())
}

fn build_routing(tenants: &[DocumentFile], account: Option<&str>) -> Result<Arc<Routing>, String> {
    use ResourceKind::{Account, Flow, Queue, Schedule};

    let all = tenants.iter().flat_map(|file| &file.resources);
    let mut accounts: BTreeSet<_> = all
        .clone()
        .filter(|resource| resource.kind == Flow)
        .map(|resource| resource.account.as_str())
        .collect();
    accounts.retain(|found| account.is_none_or(|wanted| wanted == *found));
    match accounts.len() {
        0 => return Err("the tenant files have no flow for this account".to_owned()),
        1 => {}
        _ => return Err(format!("account: expected one of {accounts:?}")),
    }
    let account_resources: Vec<&Resource> =
        all.filter(|resource| accounts.contains(resource.account.as_str())).collect();
    let mut routing = Routing { zone: chrono_tz::Asia::Shanghai, ..Routing::default() };
    for Resource { kind, key, doc, origin, .. } in &account_resources {
        let (name, invalid) = (key.as_str().into(), |error| format!("{origin}: {error}"));
        match kind {
            Flow => drop(routing.flows.insert(name, compile(doc).map_err(invalid)?)),
            Queue => drop(routing.queues.insert(name, compile(doc).map_err(invalid)?)),
            Schedule => drop(routing.schedules.insert(name, compile(doc).map_err(invalid)?)),
            // Only `when_unanswered` affects the path.
            ResourceKind::Agent => {
                routing.agents.insert(name, compile(doc).map_err(invalid)?);
                continue;
            }
            Account => {
                routing.zone = doc
                    .get("zone")
                    .and_then(|zone| zone.as_str()?.parse().ok())
                    .unwrap_or(routing.zone)
            }
            _ => continue,
        }
        // Media and agents may be managed in the console.
        for (kind, key) in references(*kind, doc) {
            if matches!(kind, Flow | Queue | Schedule)
                && !account_resources
                    .iter()
                    .any(|resource| resource.kind == kind && resource.key == key)
            {
                return Err(format!("{origin}: the tenant files have no {kind} {key:?}"));
            }
        }
    }
    Ok(Arc::new(routing))
}

impl Scenario {
    fn failures(&self, routing: &Arc<Routing>, path: &FieldPath) -> Vec<(FieldPath, String)> {
        let invalid = |field, problem: &str| vec![(path.key(field), problem.to_owned())];
        let Some(at) = parse_instant(&self.at) else {
            return invalid(
                "at",
                "expected a time with an offset, such as 2027-01-04T10:00:00+08:00",
            );
        };
        if !routing.flows.contains_key(self.flow.as_str()) {
            return invalid("flow", &format!("the tenant files have no flow {:?}", self.flow));
        }
        if self.expect == Expectation::default() {
            return invalid("expect", "expected at least one expectation");
        }
        let call = Call {
            at,
            caller: &self.caller,
            called: &self.called,
            caller_list: self.caller_list,
            inputs: &self.inputs,
        };
        match simulator::simulate(Arc::clone(routing), &self.flow, call) {
            Ok(simulation) => self.expect.mismatches(&simulation, &path.key("expect")),
            Err(problem) => vec![(path.clone(), format!("{}: {}", problem.field, problem.message))],
        }
    }
}

impl Expectation {
    fn mismatches(&self, simulation: &Simulation, path: &FieldPath) -> Vec<(FieldPath, String)> {
        let steps: Vec<&str> = simulation
            .events
            .iter()
            .filter(|event| event.kind == "step")
            .map(|event| &*event.step)
            .collect();
        let prompts = simulation.events.iter().filter_map(|event| event.say.as_ref());
        let prompt_texts: Vec<&str> = prompts
            .flat_map(|prompt| &prompt.contents)
            .map(|(content, _)| content.text())
            .collect();
        let mut mismatches = Vec::new();
        let mut check = |at: FieldPath, expected: Value, actual: Value| {
            if !expected.is_null() && expected != actual {
                mismatches.push((at, format!("expected {expected}, found {actual}")));
            }
        };
        check(path.key("state"), json!(self.state), json!(simulation.state));
        check(path.key("target"), json!(self.target), json!(simulation.target));
        check(path.key("flow"), json!(self.flow), json!(simulation.flow));
        check(path.key("step"), json!(self.step), json!(simulation.step));
        check(path.key("steps"), json!(self.steps), json!(steps));
        check(path.key("said"), json!(self.said), json!(prompt_texts));
        for (name, value) in &self.variables {
            check(
                path.key("variables").key(name),
                json!(value),
                json!(simulation.variables.get(name)),
            );
        }
        mismatches
    }
}
