//! The routing table. docs/development/console.md shows how to add a page.

pub(crate) mod account;
mod agents;
pub(crate) mod auth;
mod batches;
mod billing;
mod callbacks;
mod calls;
mod campaigns;
pub(crate) mod centre;
mod conversation;
mod do_not_call;
mod errors;
mod home;
mod hotline;
mod import;
mod live;
pub mod media;
mod overview;
pub(crate) mod platform;
mod recordings;
mod reports;
mod resources;
mod test_event;
mod try_it;

pub use auth::forgot_password::ForgotPasswordPage;
pub use auth::sign_in::SignInPage;
pub use auth::welcome::WelcomePage;
pub use billing::FundsNotice;
use leptos::prelude::*;
use leptos_router::components::{FlatRoutes, Route};
use leptos_router::hooks::use_params_map;
use leptos_router::path;

use crate::router;
use crate::shell::{Denial, check_access};

/// Renders the page of the current URL.
#[component]
pub fn Pages() -> impl IntoView {
    view! {
        <FlatRoutes fallback=errors::NotFound>
            <Route path=path!("/") view=page(|| home::HomePage().into_any())/>
            <Route path=path!("/overview") view=page(|| overview::OverviewPage().into_any())/>
            <Route path=path!("/today") view=page(|| reports::today::TodayPage().into_any())/>
            <Route path=path!("/try") view=page(|| try_it::TryItPage().into_any())/>
            <Route path=path!("/live") view=page(|| live::LivePage().into_any())/>
            <Route path=path!("/calls") view=page(|| calls::CallsPage().into_any())/>
            <Route path=path!("/exports") view=page(|| calls::ExportsPage().into_any())/>
            <Route path=path!("/conversations/:id") view=page(|| view! { <conversation::ConversationPage id=param("id")/> }.into_any())/>
            <Route path=path!("/recordings") view=page(|| recordings::RecordingsPage().into_any())/>
            <Route path=path!("/campaigns") view=page(|| campaigns::CampaignsPage().into_any())/>
            <Route path=path!("/campaigns/~new") view=page(|| campaigns::NewCampaignPage().into_any())/>
            <Route path=path!("/campaigns/:id") view=page(|| view! { <campaigns::CampaignPage id=param("id")/> }.into_any())/>
            <Route path=path!("/batches") view=page(|| batches::BatchesPage().into_any())/>
            <Route path=path!("/batches/~new") view=page(|| batches::NewBatchPage().into_any())/>
            <Route path=path!("/batches/:id") view=page(|| view! { <batches::BatchPage id=param("id")/> }.into_any())/>
            <Route path=path!("/do-not-call") view=page(|| do_not_call::DoNotCallPage().into_any())/>
            <Route path=path!("/media") view=page(|| media::MediaPage().into_any())/>
            <Route path=path!("/desk") view=page(|| centre::desk::DeskPage().into_any())/>
            <Route path=path!("/wallboard") view=page(|| centre::wallboard::WallboardPage().into_any())/>
            <Route path=path!("/missed-calls") view=page(|| reports::missed_calls::MissedCallsPage().into_any())/>
            <Route path=path!("/caller-lists") view=page(|| centre::caller_lists::CallerListsPage().into_any())/>
            <Route path=path!("/voicemail") view=page(|| centre::voicemail::VoicemailPage().into_any())/>
            <Route path=path!("/reports") view=page(|| reports::ReportsPage().into_any())/>
            <Route path=path!("/hotline") view=page(|| hotline::HotlinePage().into_any())/>
            <Route path=path!("/agents") view=page(|| agents::AgentsPage().into_any())/>
            <Route path=path!("/callbacks") view=page(|| callbacks::CallbacksPage().into_any())/>
            <Route path=path!("/callbacks/:id") view=page(|| view! { <callbacks::CallbackPage id=param("id")/> }.into_any())/>
            <Route path=path!("/me") view=page(|| account::profile::ProfilePage().into_any())/>
            <Route path=path!("/keys") view=page(|| account::keys::KeysPage().into_any())/>
            <Route path=path!("/requests") view=page(|| account::audit::RequestLogPage().into_any())/>
            <Route path=path!("/users") view=page(|| account::users::UsersPage().into_any())/>
            <Route path=path!("/usage") view=page(|| account::usage::UsagePage().into_any())/>
            <Route path=path!("/limits") view=page(|| account::limits::LimitsPage().into_any())/>
            <Route path=path!("/audit") view=page(|| account::audit::AuditPage().into_any())/>
            <Route path=path!("/health") view=page(|| platform::health::HealthPage().into_any())/>
            <Route path=path!("/setup") view=page(|| platform::setup::SetupPage().into_any())/>
            <Route path=path!("/defaults") view=page(|| account::limits::DefaultLimitsPage().into_any())/>
            <Route path=path!("/trunks") view=page(|| platform::trunks::TrunksPage().into_any())/>
            <Route path=path!("/trunks/:id") view=page(|| view! { <platform::trunks::TrunkPage id=param("id")/> }.into_any())/>
            <Route path=path!("/announcements") view=page(|| platform::announcements::AnnouncementsPage().into_any())/>
            <Route path=path!("/calendar") view=page(|| platform::calendar::CalendarPage().into_any())/>
            <Route path=path!("/mobile-areas") view=page(|| platform::mobile_areas::MobileAreasPage().into_any())/>
            <Route path=path!("/jobs") view=page(|| platform::jobs::JobsPage().into_any())/>
            <Route path=path!("/system") view=page(|| platform::system::SystemPage().into_any())/>
            <Route path=path!("/platform-audit") view=page(|| account::audit::PlatformAuditPage().into_any())/>
            <Route path=path!("/billing") view=page(|| billing::BillingPage().into_any())/>
            <Route path=path!("/balances") view=page(|| billing::BalancesPage().into_any())/>
            <Route path=path!("/balances/:id") view=page(|| view! { <billing::BalancePage id=param("id")/> }.into_any())/>
            <Route path=path!("/revenue") view=page(|| billing::RevenuePage().into_any())/>
            <Route path=path!("/tariffs") view=page(|| resources::TariffsPage().into_any())/>
            <Route path=path!("/review-queue") view=page(|| media::review::ReviewQueuePage().into_any())/>
            <Route path=path!("/content-reviews") view=page(|| media::review::ContentReviewsPage().into_any())/>
            <Route path=path!("/platform-do-not-call") view=page(|| do_not_call::PlatformDoNotCallPage().into_any())/>
            <Route path=path!("/:collection") view=page(|| view! { <resources::ResourcesPage collection=param("collection")/> }.into_any())/>
            <Route path=path!("/:collection/:id") view=page(|| view! { <resources::ResourcePage collection=param("collection") id=param("id")/> }.into_any())/>
        </FlatRoutes>
    }
}

/// A route's view: the page, or the reason that the user cannot see it. It is rebuilt when a path
/// parameter changes. All routes share this one type, which keeps the bundle small.
fn page(render: fn() -> AnyView) -> impl Fn() -> AnyView + Clone + Send {
    move || {
        let params = use_params_map();
        let content = move || {
            params.track();
            untrack(|| match check_access(&router::path()) {
                None => render(),
                Some(Denial::MissingScope) => errors::AccessDenied().into_any(),
                Some(Denial::NoAccount) => errors::NoAccount().into_any(),
            })
        };
        content.into_any()
    }
}

fn param(name: &str) -> String {
    use_params_map().read_untracked().get(name).unwrap_or_default()
}
