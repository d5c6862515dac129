//! User-requested checks of a callback URL. They do not affect its deliveries.

use std::net::IpAddr;
use std::time::Duration;

use url::{Host, Url};
use yunling_app::callbacks::test_event::TestEvent;
use yunling_app::{App, AppError};
use yunling_domain::error_code::INTERNAL;
use yunling_store::deliveries::cross_tenant::DeliveryAttempt;

use super::guard::AddressGuard;
use super::sender::Sender;

/// A user is waiting, and the system's resolver may take half a minute.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(2);
const MAX_WAIT_MS: u32 = 15_000;

fn guard(app: &App) -> AddressGuard {
    AddressGuard::new(app.settings().callbacks.allow.iter().map(|range| range.0).collect())
}

/// Sends the event once, with the signature and address guard of callbacks.
///
/// # Errors
/// `INTERNAL` if the HTTP client cannot be created.
pub async fn send_test_event(app: &App, event: &TestEvent) -> Result<DeliveryAttempt, AppError> {
    let timeout_ms = app.settings().callbacks.timeout_ms.min(MAX_WAIT_MS);
    let guard = guard(app);
    // Creating a client reads the system's certificates.
    let created = tokio::task::spawn_blocking(move || Sender::new(guard, timeout_ms)).await;
    let Ok(Ok(sender)) = created else {
        tracing::error!(error = ?created, "failed to create the HTTP client for a test event");
        return Err(AppError::new(INTERNAL));
    };
    let message = (event.id.as_str(), event.body.as_str());
    let secrets = Some(event.secrets.as_slice());
    Ok(sender.send_to(&event.url, message, secrets, app.clock().now()).await.attempt)
}

/// Returns one of the URL's addresses if the guard blocks all of them. Opens no connection. A name
/// that does not resolve is not blocked.
pub async fn blocked_address(app: &App, url: &str) -> Option<IpAddr> {
    let url = Url::parse(url).ok()?;
    let addresses: Vec<IpAddr> = match url.host()? {
        Host::Ipv4(address) => vec![address.into()],
        Host::Ipv6(address) => vec![address.into()],
        Host::Domain(name) => {
            let lookup = tokio::time::timeout(LOOKUP_TIMEOUT, tokio::net::lookup_host((name, 0)));
            lookup.await.ok()?.ok()?.map(|address| address.ip()).collect()
        }
    };
    let guard = guard(app);
    let is_blocked = addresses.iter().all(|address| guard.check(*address).is_err());
    addresses.first().copied().filter(|_| is_blocked)
}
