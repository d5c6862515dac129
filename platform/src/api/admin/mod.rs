//! The admin API, `/api/v1`, which the published interface does not constrain. Errors are RFC 9457
//! problems. Another account's objects are reported as not found.

mod agents;
mod api_keys;
mod apply;
mod audio_body;
mod audit;
mod batches;
mod bilingual;
mod body;
mod browser_tokens;
mod caller;
mod calls;
mod campaigns;
mod cdr_conditions;
mod cdr_export_format;
mod cdr_exports;
mod cdrs;
mod conversations;
mod csv_body;
mod csv_file;
mod deliveries;
mod do_not_call;
mod flows;
mod idempotent;
mod invitations;
mod jobs;
mod list_preview;
mod me;
mod media;
mod my_secrets;
mod oidc;
mod overview;
mod password_resets;
mod policy;
mod precondition;
mod problem;
mod query;
mod recordings;
mod refresh_cookie;
mod reports;
mod requests;
pub(super) mod resources;
mod same_origin;
mod schema_mismatch;
mod secrets;
mod sessions;
mod speech;
mod spelling;
mod system;
mod test_events;
mod timelines;
mod trunks;
mod url_warnings;
mod usage;
mod user_email;
mod users;
mod voicemails;

use poem_openapi::OpenApi;

pub(super) use self::problem::Problem;

/// Every operation of the admin API.
pub(super) fn operations() -> impl OpenApi {
    (
        (batches::BatchesApi, campaigns::CampaignsApi, do_not_call::DoNotCallApi),
        (calls::CallsApi, cdrs::CdrsApi, cdr_exports::CdrExportsApi, usage::UsageApi),
        (conversations::ConversationsApi, timelines::TimelinesApi, overview::OverviewApi),
        (deliveries::DeliveriesApi, test_events::TestEventsApi::default()),
        (recordings::RecordingsApi, browser_tokens::BrowserTokensApi),
        api_keys::ApiKeysApi,
        secrets::SecretsApi,
        (audit::AuditApi, requests::RequestsApi, speech::SpeechApi),
        (media::MediaApi, flows::FlowsApi, voicemails::VoicemailsApi, reports::ReportsApi),
        (agents::AgentsApi, agents::queue_calls::QueueCallsApi),
        (agents::flow_calls::FlowCallsApi, agents::streams::StreamsApi),
        (system::SystemApi, jobs::JobsApi),
        (sessions::SessionsApi, me::MeApi, my_secrets::MySecretsApi, oidc::OidcApi::default()),
        (users::UsersApi, invitations::InvitationsApi, password_resets::PasswordResetsApi),
        (apply::ApplyApi, resources::ResourcesApi, policy::PolicyApi),
        trunks::TrunksApi,
    )
}
