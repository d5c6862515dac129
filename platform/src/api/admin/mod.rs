//! The admin API, `/api/v1`, which the published interface does not constrain. Errors are RFC 9457
//! problems. Another account's objects are reported as not found.

pub(crate) mod accounts;
mod agents;
mod batches;
pub(crate) mod billing;
pub(crate) mod callbacks;
mod campaigns;
mod cdrs;
pub(crate) mod compliance;
pub(crate) mod conventions;
mod conversations;
mod flows;
mod media;
mod reports;
pub(super) mod resources;
mod system;
mod trunks;
mod voicemails;

pub(super) use conventions::problem::Problem;
use poem_openapi::OpenApi;

/// Every operation of the admin API.
pub(super) fn operations() -> impl OpenApi {
    (
        (
            batches::BatchesApi,
            campaigns::CampaignsApi,
            campaigns::CampaignResultsApi,
            compliance::do_not_call::DoNotCallApi,
            compliance::caller_lists::CallerListsApi,
            compliance::platform_do_not_call::PlatformDoNotCallApi,
        ),
        (
            cdrs::calls::CallsApi,
            cdrs::CdrsApi,
            cdrs::exports::CdrExportsApi,
            reports::usage::UsageApi,
            reports::missed_calls::MissedCallsApi,
        ),
        (
            conversations::ConversationsApi,
            conversations::timelines::TimelinesApi,
            system::overview::OverviewApi,
        ),
        (callbacks::deliveries::DeliveriesApi, callbacks::test_events::TestEventsApi::default()),
        (conversations::recordings::RecordingsApi, accounts::browser_tokens::BrowserTokensApi),
        (accounts::dial_links::DialLinksApi, accounts::api_keys::ApiKeysApi),
        accounts::secrets::SecretsApi,
        (system::audit::AuditApi, system::requests::RequestsApi, media::speech::SpeechApi),
        (
            media::MediaApi,
            media::review::ReviewApi,
            flows::FlowsApi,
            voicemails::VoicemailsApi,
            reports::ReportsApi,
            reports::surveys::SurveysApi,
        ),
        (agents::AgentsApi, agents::roster::RosterApi, agents::queue_calls::QueueCallsApi),
        (
            agents::directory::DirectoryApi,
            agents::flow_calls::FlowCallsApi,
            agents::history::HistoryApi,
            agents::streams::StreamsApi,
        ),
        (
            system::SystemApi,
            system::jobs::JobsApi,
            system::announcements::AnnouncementsApi,
            system::calendar::CalendarApi,
            system::mobile_areas::MobileAreasApi,
        ),
        (
            accounts::sessions::SessionsApi,
            accounts::me::MeApi,
            accounts::my_secrets::MySecretsApi,
            accounts::oidc::OidcApi::default(),
        ),
        (
            accounts::users::UsersApi,
            accounts::invitations::InvitationsApi,
            accounts::password_resets::PasswordResetsApi,
        ),
        (resources::apply::ApplyApi, resources::ResourcesApi, compliance::policy::PolicyApi),
        (trunks::TrunksApi, billing::operations()),
    )
}
