//! Agent imports, bulk changes and logins.

use std::collections::BTreeMap;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use poem::web::Data;
use poem_openapi::param::Query;
use poem_openapi::payload::Json;
use poem_openapi::{Enum, Object, OpenApi};
use yunling_app::App;
use yunling_app::auth::WriteSettings;
use yunling_app::provisioning::resources::agents::{self, ImportMode};
use yunling_domain::AccountId;

use crate::api::admin::Problem;
use crate::api::admin::conventions::body::JsonBody;
use crate::api::admin::conventions::csv_body::CsvBody;
use crate::api::admin::conventions::list_preview::{ImportNotes, RejectedLine};
use crate::api::admin::conventions::principal::ScopedPrincipal;
use crate::api::admin::conventions::xlsx_file::{FileLanguage, XlsxFile};
use crate::api::language::request_language;
use crate::api::tags::Tags;

/// The result or preview of an agent import.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct AgentImportReport {
    /// The valid rows, in file order.
    agents: Vec<ImportedAgent>,
    /// The rejected rows, with their reasons.
    reasons: Vec<RejectedLine>,
    #[oai(flatten)]
    notes: ImportNotes,
    /// The headers of columns that are not read.
    ignored_columns: Vec<String>,
    /// The display names of the skills that the import creates.
    new_skills: Vec<String>,
    generated: AgentPasswords,
}

/// An agent as it is after the import.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct ImportedAgent {
    action: AgentImportAction,
    agent_no: String,
    name: Option<String>,
    /// Tiers by the queue's display name.
    queues: BTreeMap<String, u64>,
    /// Levels by the skill's display name.
    skills: BTreeMap<String, u64>,
    /// Whether the import creates a login for the agent.
    has_new_login: bool,
}

/// What an import does to an agent.
#[derive(Debug, Clone, Copy, Enum)]
#[oai(rename_all = "snake_case", remote = "agents::RowAction")]
enum AgentImportAction {
    Create,
    Update,
    Unchanged,
}

/// Generated passwords. They are returned only once, and never by a preview.
#[derive(Debug, Object)]
#[oai(skip_serializing_if_is_none)]
struct AgentPasswords {
    passwords: Vec<AgentPassword>,
    /// The same passwords as a Base64-encoded .xlsx file, in the language of `Accept-Language`.
    workbook: Option<String>,
}

/// An agent's new passwords.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct AgentPassword {
    agent_no: String,
    name: Option<String>,
    /// The console password.
    password: Option<String>,
    /// The SIP phone's password.
    sip_password: Option<String>,
}

/// The agents that need a login.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct NewAgentLogins {
    /// 1 to 500 agent numbers.
    agent_nos: Vec<String>,
    /// Whether existing logins get a new password, which ends their sessions. Default: false.
    reset: Option<bool>,
}

/// A change to several agents. Omitted fields, queues and skills are unchanged.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct AgentChange {
    /// 1 to 500 agent numbers.
    agent_nos: Vec<String>,
    /// Up to 50 queues by name, each with a tier from 1 to 10, or 0 to leave it.
    queues: Option<BTreeMap<String, u32>>,
    /// Up to 50 skills by name, each with a level from 1 to 10, or 0 to remove it.
    skills: Option<BTreeMap<String, u32>>,
    /// `browser`, `sip` or `pstn`.
    phone: Option<String>,
    /// Whether the phone answers automatically.
    auto_answer: Option<bool>,
}

/// The result of a change to several agents.
#[derive(Debug, Object)]
struct ChangedAgents {
    /// The number of agents that differ from before.
    changed: u32,
}

impl AgentPasswords {
    fn new(app: &App, account: &AccountId, passwords: Vec<agents::AgentPassword>) -> Self {
        let workbook = (!passwords.is_empty()).then(|| {
            BASE64.encode(agents::password_file(app, account, &passwords, request_language()))
        });
        let passwords = passwords.into_iter().map(|agent| AgentPassword {
            agent_no: agent.number,
            name: agent.name,
            password: agent.password.map(|secret| secret.expose().to_owned()),
            sip_password: agent.sip_password.map(|secret| secret.expose().to_owned()),
        });
        Self { passwords: passwords.collect(), workbook }
    }
}

pub(crate) struct RosterApi;

#[OpenApi]
impl RosterApi {
    /// Import agents
    ///
    /// Creates or updates up to 500 agents from a CSV or .xlsx file with the template's columns.
    /// Invalid rows are skipped and reported. An empty cell changes nothing, and neither does importing
    /// the file again. Requires the `settings:write` scope.
    #[oai(
        path = "/api/v1/agent-imports",
        method = "post",
        operation_id = "importAgents",
        tag = "Tags::ContactCentre"
    )]
    async fn import_agents(
        &self,
        principal: ScopedPrincipal<WriteSettings>,
        app: Data<&App>,
        /// Whether agents without a user get a login, as in `createAgentLogins`. Default: true.
        logins: Query<Option<bool>>,
        body: CsvBody,
    ) -> Result<Json<AgentImportReport>, Problem> {
        let mode = ImportMode { is_preview: false, creates_logins: logins.0.unwrap_or(true) };
        import(&app, &principal, body, mode).await
    }

    /// Preview an agent import
    ///
    /// Returns what `importAgents` would do, without storing anything. Requires the `settings:write`
    /// scope.
    #[oai(
        path = "/api/v1/agent-imports/preview",
        method = "post",
        operation_id = "previewAgentImport",
        tag = "Tags::ContactCentre"
    )]
    async fn preview_agent_import(
        &self,
        principal: ScopedPrincipal<WriteSettings>,
        app: Data<&App>,
        /// Whether agents without a user get a login, as in `createAgentLogins`. Default: true.
        logins: Query<Option<bool>>,
        body: CsvBody,
    ) -> Result<Json<AgentImportReport>, Problem> {
        let mode = ImportMode { is_preview: true, creates_logins: logins.0.unwrap_or(true) };
        import(&app, &principal, body, mode).await
    }

    /// Download the agent import template
    ///
    /// Returns an empty workbook for `importAgents`. Requires the `settings:write` scope.
    #[oai(
        path = "/api/v1/agent-imports/template.xlsx",
        method = "get",
        operation_id = "downloadAgentTemplate",
        tag = "Tags::ContactCentre"
    )]
    async fn download_agent_template(
        &self,
        _principal: ScopedPrincipal<WriteSettings>,
        app: Data<&App>,
        /// The file's language. Default: `zh`.
        language: Query<Option<FileLanguage>>,
    ) -> Result<XlsxFile, Problem> {
        Ok(agents::template(&app, FileLanguage::or_default(language.0)).into())
    }

    /// Change several agents
    ///
    /// Changes all of the agents, or none if one would become invalid. Requires the `settings:write`
    /// scope.
    #[oai(
        path = "/api/v1/agent-changes",
        method = "post",
        operation_id = "changeAgents",
        tag = "Tags::ContactCentre"
    )]
    async fn change_agents(
        &self,
        principal: ScopedPrincipal<WriteSettings>,
        app: Data<&App>,
        body: JsonBody<AgentChange>,
    ) -> Result<Json<ChangedAgents>, Problem> {
        let AgentChange { agent_nos: numbers, queues, skills, phone, auto_answer } = body.0;
        let (queues, skills) = (queues.unwrap_or_default(), skills.unwrap_or_default());
        let change = agents::AgentChange { numbers, queues, skills, phone, auto_answer };
        Ok(Json(ChangedAgents { changed: agents::change(&app, &principal.0, change).await? }))
    }

    /// Create or reset agent logins
    ///
    /// Gives each agent without a user a login: a user with the agent role and the address
    /// `NUMBER@agent.invalid`, who signs in by agent number. Agents linked to other users are skipped.
    /// Requires the `settings:write`, `users:manage` and `calls:dial` scopes.
    #[oai(
        path = "/api/v1/agent-logins",
        method = "post",
        operation_id = "createAgentLogins",
        tag = "Tags::ContactCentre"
    )]
    async fn create_agent_logins(
        &self,
        principal: ScopedPrincipal<WriteSettings>,
        app: Data<&App>,
        body: JsonBody<NewAgentLogins>,
    ) -> Result<Json<AgentPasswords>, Problem> {
        let NewAgentLogins { agent_nos, reset } = body.0;
        let passwords =
            agents::create_logins(&app, &principal.0, agent_nos, reset.unwrap_or(false)).await?;
        Ok(Json(AgentPasswords::new(&app, principal.0.account(), passwords)))
    }
}

async fn import(
    app: &App,
    principal: &ScopedPrincipal<WriteSettings>,
    body: CsvBody,
    mode: ImportMode,
) -> Result<Json<AgentImportReport>, Problem> {
    let (file, _permit) = body.read(app, principal.0.account()).await?;
    let report = agents::import(app, &principal.0, file, mode).await?;
    let agents = report.agents.into_iter().map(|agent| ImportedAgent {
        action: agent.action.into(),
        agent_no: agent.number,
        name: agent.name,
        queues: agent.queues,
        skills: agent.skills,
        has_new_login: agent.has_new_login,
    });
    Ok(Json(AgentImportReport {
        agents: agents.collect(),
        reasons: RejectedLine::list(report.rejected),
        notes: report.notes.into(),
        ignored_columns: report.ignored_columns,
        new_skills: report.new_skills,
        generated: AgentPasswords::new(app, principal.0.account(), report.passwords),
    }))
}
