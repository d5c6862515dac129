//! The only DNS resolver for callbacks, so that the client connects to the address that was
//! checked.

use std::net::SocketAddr;
use std::sync::Arc;

use reqwest::dns::{Addrs, Name, Resolve, Resolving};

use super::guard::{AddressGuard, BlockedAddress};

/// The system resolver, filtered by the address guard.
#[derive(Debug)]
pub(crate) struct GuardedResolver(pub(crate) Arc<AddressGuard>);

impl Resolve for GuardedResolver {
    fn resolve(&self, name: Name) -> Resolving {
        let guard = Arc::clone(&self.0);
        Box::pin(async move {
            // The port is a placeholder that the client replaces with the URL's.
            let found = tokio::net::lookup_host((name.as_str(), 0)).await?;
            let allowed = filter_allowed(&guard, found)?;
            Ok(Box::new(allowed.into_iter()) as Addrs)
        })
    }
}

/// Returns the allowed addresses. Fails if the name has only blocked ones.
fn filter_allowed(
    guard: &AddressGuard,
    found: impl Iterator<Item = SocketAddr>,
) -> Result<Vec<SocketAddr>, BlockedAddress> {
    let mut refused = None;
    let mut allowed = Vec::new();
    for address in found {
        match guard.check(address.ip()) {
            Ok(()) => allowed.push(address),
            Err(forbidden) => refused = Some(forbidden),
        }
    }
    match refused {
        Some(forbidden) if allowed.is_empty() => Err(forbidden),
        _ => Ok(allowed),
    }
}

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn only_allowed_addresses_of_a_name_are_returned() {
        let guard = AddressGuard::new(Vec::new());
        let addresses = |list: &[&str]| -> Vec<SocketAddr> {
            list.iter().map(|ip| SocketAddr::new(ip.parse().unwrap(), 0)).collect()
        };
        let cases: [(&[&str], Option<&[&str]>); 4] = [
            (&["1.1.1.1"], Some(&["1.1.1.1"])),
            (&["127.0.0.1", "1.1.1.1", "::1"], Some(&["1.1.1.1"])),
            (&["127.0.0.1"], None),
            (&[], Some(&[])),
        ];
        for (found, expected) in cases {
            let allowed = filter_allowed(&guard, addresses(found).into_iter()).ok();
            assert_eq!(allowed, expected.map(addresses), "{found:?}");
        }
    }
}
