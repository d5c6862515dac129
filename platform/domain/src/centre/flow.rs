//! An IVR flow: the stored document with its defaults applied.
//!
//! A flow is a set of named steps. `next` names the step that follows, and `otherwise` the one
//! taken after a failure or timeout, or if nothing matches. `Ask` posts to the tenant's back end,
//! whose reply picks one of `next`. `Choose` branches on the variable `by`, and `Collect` stores
//! digits in the variable `keep_as`.

use std::collections::BTreeMap;

use serde::Deserialize;

use super::config::or;
use crate::ApplicationId;
use crate::campaign::Variables;
use crate::centre::{Destination, Name, PromptTemplate, Skills};
use crate::stream::{DEFAULT_CONNECT_TIMEOUT_S, DEFAULT_MAX_DURATION_S};

#[derive(Debug, Clone, Deserialize)]
#[serde(from = "StoredFlow")]
pub struct Flow {
    pub name: Name,
    /// The display name.
    pub title: Option<String>,
    /// The stored version; 0 for a draft.
    pub version: i64,
    pub application: Option<ApplicationId>,
    pub start: Name,
    pub steps: BTreeMap<Name, Step>,
    /// The display names of the steps that have one.
    pub step_titles: BTreeMap<Name, String>,
}

impl Flow {
    pub fn has_rate_step(&self) -> bool {
        self.steps.values().any(|step| matches!(step, Step::Rate { .. }))
    }
}

#[derive(Deserialize)]
struct StoredFlow {
    name: Name,
    title: Option<String>,
    application: Option<ApplicationId>,
    start: Name,
    steps: BTreeMap<Name, StoredStep>,
}

#[derive(Deserialize)]
struct StoredStep {
    title: Option<String>,
    #[serde(flatten)]
    action: Step,
}

impl From<StoredFlow> for Flow {
    fn from(StoredFlow { name, title, application, start, steps }: StoredFlow) -> Self {
        let step_titles = steps
            .iter()
            .filter_map(|(name, step)| Some((Name::clone(name), step.title.clone()?)))
            .collect();
        let steps = steps.into_iter().map(|(name, step)| (name, step.action)).collect();
        Self { name, title, version: 0, application, start, steps, step_titles }
    }
}

#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Step {
    Play {
        say: PromptTemplate,
        next: Name,
    },
    Menu {
        say: PromptTemplate,
        keys: BTreeMap<char, Name>,
        #[serde(default = "or::<5>")]
        wait_s: u32,
        /// How many times to prompt before taking `otherwise`.
        #[serde(default = "or::<2>")]
        times: u32,
        /// Played after an invalid key.
        #[serde(default)]
        wrong_key: PromptTemplate,
        otherwise: Name,
    },
    Collect {
        say: PromptTemplate,
        keep_as: String,
        #[serde(default = "or::<1>")]
        min_digits: u32,
        #[serde(default = "or::<32>")]
        max_digits: u32,
        end_key: Option<char>,
        #[serde(default = "or::<5>")]
        wait_s: u32,
        /// How many times to prompt before taking `otherwise`.
        #[serde(default = "or::<2>")]
        times: u32,
        next: Name,
        otherwise: Name,
    },
    Hours {
        schedule: Name,
        open: Name,
        closed: Name,
        holiday: Option<Name>,
    },
    Choose {
        by: String,
        cases: BTreeMap<String, Name>,
        otherwise: Name,
    },
    Ask {
        url: String,
        #[serde(default = "or::<5>")]
        wait_s: u32,
        next: Vec<Name>,
        otherwise: Name,
    },
    Stream {
        url: String,
        #[serde(default)]
        listen_only: bool,
        #[serde(default)]
        parameters: Variables,
        #[serde(default = "or::<DEFAULT_CONNECT_TIMEOUT_S>")]
        wait_s: u32,
        #[serde(default = "or::<DEFAULT_MAX_DURATION_S>")]
        max_s: u32,
        next: Vec<Name>,
        otherwise: Name,
    },
    Queue {
        queue: Name,
        #[serde(default = "or::<5>")]
        priority: u32,
        #[serde(default)]
        skills: Skills,
        otherwise: Option<Name>,
    },
    Transfer {
        to: Destination,
        #[serde(default = "or::<30>")]
        ring_s: u32,
        otherwise: Option<Name>,
    },
    Voicemail {
        say: PromptTemplate,
        #[serde(default = "or::<120>")]
        max_s: u32,
        next: Option<Name>,
    },
    Rate {
        score: u8,
        label: Option<String>,
        next: Name,
    },
    HangUp {
        #[serde(default)]
        say: PromptTemplate,
    },
}
