//! Imports agents, with their logins, queues and skills, from a spreadsheet.

use std::collections::{BTreeMap, HashMap};

use serde_json::Value;
use yunling_domain::csv::{ImportNotes, Table, fold};

use super::change::{MAX_LEVELS, too_many_levels};
use super::logins::generate_password;
use super::roster::{Roster, levels, set_levels, text};
use super::{AgentPassword, MAX_AGENTS, cells};
use crate::accounts::users;
use crate::auth::{Granted, WriteSettings};
use crate::config::documents::ResourceKind::{self, Agent, Queue, Skill, User};
use crate::config::documents::{AgentNumber, Email, Fields, Name, PhoneNumber, SecretName};
use crate::config::yaml::Text;
use crate::provisioning::apply::not_found_message;
use crate::requests::fields::bad_field;
use crate::requests::list_text::ListFile;
use crate::{App, AppError};

#[derive(Debug, Clone, Copy)]
pub struct ImportMode {
    /// Stores nothing.
    pub is_preview: bool,
    /// Gives a login to each agent that has no user.
    pub creates_logins: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RowAction {
    Create,
    Update,
    Unchanged,
}

/// An agent as it is after the import.
#[derive(Debug)]
pub struct ImportedAgent {
    pub action: RowAction,
    pub number: String,
    pub name: Option<String>,
    /// Tiers by display name.
    pub queues: BTreeMap<String, u64>,
    /// Levels by display name.
    pub skills: BTreeMap<String, u64>,
    pub has_new_login: bool,
}

#[derive(Debug, Default)]
pub struct ImportReport {
    pub agents: Vec<ImportedAgent>,
    /// The line and reason of each rejected row.
    pub rejected: Vec<(u32, String)>,
    pub notes: ImportNotes,
    pub ignored_columns: Vec<String>,
    /// The display names of the skills that the import creates.
    pub new_skills: Vec<String>,
    /// Empty in a preview.
    pub passwords: Vec<AgentPassword>,
}

/// Creates or updates the agent of each valid row. An empty cell changes nothing, and neither does
/// importing the file again.
///
/// # Errors
/// `BAD_PARAMETER` if the file as a whole is unusable; `SCOPE_MISSING` if the client may not create
/// logins.
pub async fn import(
    app: &App,
    principal: &Granted<WriteSettings>,
    file: ListFile,
    mode: ImportMode,
) -> Result<ImportReport, AppError> {
    if mode.creates_logins {
        users::ensure_can_create_logins(principal.scopes())?;
    }
    Roster::update(app, &principal.into(), move |roster| roster.read(&file, mode)).await
}

impl Roster {
    fn read(&mut self, file: &ListFile, mode: ImportMode) -> Result<ImportReport, AppError> {
        let (sheet, notes) = file.open(|sheet| Table::resemblance(sheet, cells::HEADERS, 1))?;
        let table = Table::open(&sheet.text, cells::HEADERS, 1).ok_or_else(|| {
            bad_field("body", "no agent number column: expected one named Agent number or 坐席工号")
        })?;
        let mut report =
            ImportReport { ignored_columns: table.ignored(), notes, ..Default::default() };
        let visible = table.filter(|(line, _)| !report.notes.skip_if_hidden(&sheet, *line));
        let rows: Vec<_> = visible.take(MAX_AGENTS + 1).collect();
        if rows.is_empty() && report.notes.hidden_skipped == 0 {
            let problem = "the file is empty: expected a header row followed by data rows";
            return Err(bad_field("body", problem));
        }
        if rows.len() > MAX_AGENTS {
            return Err(bad_field("body", format!("the file has more than {MAX_AGENTS} rows")));
        }
        let mut first_lines = HashMap::new();
        for (line, row) in rows {
            let staged = self.staged.len();
            let imported = row.and_then(|[number, cells @ ..]| {
                let number = self.read_number(&number)?;
                let first = *first_lines.entry(number.clone()).or_insert(line);
                if first != line {
                    return Err(format!("agent number {number} is already on line {first}"));
                }
                let agent = self.read_agent(&number, cells)?;
                self.stage_agent(number, agent, mode, &mut report)
                    .map_err(|error| error.detail.clone())
            });
            if let Err(reason) = imported {
                self.staged.truncate(staged);
                report.rejected.push((line, reason));
            }
        }
        let skills = self.staged.iter().filter(|new| new.kind == Skill);
        report.new_skills =
            skills.filter_map(|skill| text(&skill.doc, "title")).map(str::to_owned).collect();
        if mode.is_preview {
            self.staged.clear();
            report.passwords.clear();
        }
        Ok(report)
    }

    fn read_number(&self, cell: &str) -> Result<String, String> {
        if cell.is_empty() {
            return Err("the agent number is missing".to_owned());
        }
        let number = cells::digits(cell).parse::<AgentNumber>()?.to_string();
        // Spreadsheets drop leading zeros, which would give one person a second agent.
        let mut padded = (number.len()..=12).map(|width| format!("{number:0>width$}"));
        match padded.find(|padded| self.stored(Agent, padded).is_some()) {
            Some(other) if other != number => Err(format!(
                "agent {other} already exists: format the column as text to preserve leading zeros"
            )),
            _ => Ok(number),
        }
    }

    /// Returns the stored document, or a new one, with the row's values.
    fn read_agent(&mut self, number: &str, row: [String; 6]) -> Result<Fields, String> {
        let [name, queues, skills, phone, pstn_number, user] =
            row.map(|cell| (!cells::is_blank(&cell)).then_some(cell));
        let mut agent =
            self.stored(Agent, number).map(|agent| agent.document.clone()).unwrap_or_default();
        let mut set = |field: &str, value: String| agent.insert(field.to_owned(), value.into());
        set("number", number.to_owned());
        if let Some(name) = name {
            set("name", display_name(&name)?);
        }
        if let Some(phone) = phone {
            set("phone", cells::phone_type(&phone)?.to_owned());
        }
        if let Some(cell) = pstn_number.filter(|cell| !cells::is_none(cell)) {
            let parsed = cells::digits(&cell).parse::<PhoneNumber>();
            let parsed =
                parsed.map_err(|problem| format!("the phone number is invalid: {problem}"));
            set("pstn_number", parsed?.to_string());
        }
        if let Some(cell) = user.filter(|cell| !cells::is_none(cell)) {
            set("user", self.read_user(number, &cell)?);
        }
        if text(&agent, "phone") == Some("pstn") && !agent.contains_key("pstn_number") {
            return Err("a PSTN phone needs a phone number".to_owned());
        }
        for (kind, cell) in [(Queue, queues), (Skill, skills)] {
            if let Some(cell) = cell {
                let new_levels =
                    self.read_levels(kind, &cell, &levels(&agent, kind.list_name()))?;
                set_levels(&mut agent, kind.list_name(), new_levels);
            }
        }
        Ok(agent)
    }

    fn read_user(&self, number: &str, cell: &str) -> Result<String, String> {
        let address = fold(cell).parse::<Email>()?.to_string();
        if !self.has_user(&address) {
            return Err(format!("{address} is not a user: invite them, or leave the cell empty"));
        }
        let mut agents = self.documents(Agent).into_iter();
        match agents.find(|(key, agent)| *key != number && text(agent, "user") == Some(&address)) {
            Some((other, _)) => Err(format!("{address} is already linked to agent {other}")),
            None => Ok(address),
        }
    }

    /// Reads queues or skills. One without a level retains its `current` level, or gets 1.
    fn read_levels(
        &mut self,
        kind: ResourceKind,
        cell: &str,
        current: &Fields,
    ) -> Result<Fields, String> {
        let mut levels = Fields::new();
        if cells::is_none(cell) {
            return Ok(levels);
        }
        let mut known = self.keys_by_name(kind);
        let items =
            cells::named_levels(cell, &|name| known.contains_key(&cells::comparable(name)))?;
        if items.len() > MAX_LEVELS {
            return Err(too_many_levels());
        }
        for (name, level) in items {
            let keys = known.entry(cells::comparable(&name)).or_default();
            if keys.is_empty() && kind == Skill {
                keys.push(self.add_skill(&name)?);
            }
            let key = match keys.as_slice() {
                [key] => key.clone(),
                [] => return Err(not_found_message(kind, &name)),
                _ => return Err(format!("more than one {kind} is named {name:?}: rename one")),
            };
            let level = level.map(Value::from).or_else(|| current.get(&key).cloned());
            levels.insert(key, level.unwrap_or_else(|| 1.into()));
        }
        Ok(levels)
    }

    /// Indexes queues or skills by display name and, where that is free, by key.
    fn keys_by_name(&self, kind: ResourceKind) -> HashMap<String, Vec<String>> {
        let (documents, mut index) = (self.documents(kind), HashMap::<_, Vec<_>>::new());
        for (key, document) in &documents {
            let title = text(document, "title").unwrap_or(key);
            index.entry(cells::comparable(title)).or_default().push((*key).to_owned());
        }
        let undeclared = self.used_skills.iter().map(String::as_str).filter(|_| kind == Skill);
        for key in documents.into_keys().chain(undeclared) {
            index.entry(cells::comparable(key)).or_insert_with(|| vec![key.to_owned()]);
        }
        index
    }

    fn add_skill(&mut self, title: &str) -> Result<String, String> {
        let key = if title.parse::<Name>().is_ok() {
            title.to_owned()
        } else {
            let mut bytes = [0; 6];
            self.app.random().fill(&mut bytes);
            format!("skill-{}", hex::encode(bytes))
        };
        let fields = [("name", key.clone()), ("title", display_name(title)?)];
        let skill = fields.into_iter().map(|(field, value)| (field.to_owned(), value.into()));
        self.stage(Skill, &key, skill.collect()).map_err(|error| error.detail.clone())?;
        Ok(key)
    }

    fn stage_agent(
        &mut self,
        number: String,
        mut agent: Fields,
        mode: ImportMode,
        report: &mut ImportReport,
    ) -> Result<(), AppError> {
        let stored = self.stored(Agent, &number);
        let is_new = stored.is_none();
        let is_renamed = stored.is_some_and(|old| old.document.get("name") != agent.get("name"));
        let needs_sip_password = text(&agent, "phone") == Some("sip")
            && stored.is_none_or(|old| !old.secrets.contains_key(&SecretName::SipPassword));
        let sip_password = needs_sip_password.then(|| generate_password(&self.app));
        if let Some(password) = &sip_password {
            agent.insert("sip_password".to_owned(), password.expose().into());
        }
        let (name, mut password) = (text(&agent, "name").map(str::to_owned), None);
        if mode.creates_logins {
            if is_renamed && let Some(mut user) = self.login(&number, &agent).cloned() {
                users::ensure_can_change_stored(&self.editor.scopes, &user)?;
                user.fields.insert("name".to_owned(), name.clone().into());
                self.stage(User, &user.key, user.fields)?;
            }
            password = self.add_login(&number, &mut agent)?;
        }
        let [queues, skills] = [Queue, Skill].map(|kind| self.titled_levels(kind, &agent));
        let has_new_login = password.is_some();
        let action = match self.stage(Agent, &number, agent)? || has_new_login {
            true if is_new => RowAction::Create,
            true => RowAction::Update,
            false => RowAction::Unchanged,
        };
        if has_new_login || needs_sip_password {
            let (number, name) = (number.clone(), name.clone());
            report.passwords.push(AgentPassword { number, name, password, sip_password });
        }
        report.agents.push(ImportedAgent { action, number, name, queues, skills, has_new_login });
        Ok(())
    }

    fn titled_levels(&self, kind: ResourceKind, agent: &Fields) -> BTreeMap<String, u64> {
        let documents = self.documents(kind);
        let titled = |(key, level): (String, Value)| {
            let title = documents.get(key.as_str()).and_then(|document| text(document, "title"));
            (title.unwrap_or(&key).to_owned(), level.as_u64().unwrap_or(1))
        };
        levels(agent, kind.list_name()).into_iter().map(titled).collect()
    }
}

fn display_name(cell: &str) -> Result<String, String> {
    let name = cell.split_whitespace().collect::<Vec<_>>().join(" ").parse::<Text<128>>();
    name.map(|name| name.to_string()).map_err(|problem| format!("the name is invalid: {problem}"))
}
