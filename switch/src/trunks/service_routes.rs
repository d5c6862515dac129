//! The Service-Route of each trunk's registrar (RFC 3608).

use std::collections::HashMap;
use std::sync::Arc;

use parking_lot::Mutex;

/// A trunk's route is stored while it is registered. The entry of a removed trunk is never read.
#[derive(Default)]
pub(crate) struct ServiceRoutes(Mutex<HashMap<Arc<str>, Vec<String>>>);

impl ServiceRoutes {
    /// Stores the route from a successful REGISTER. An empty route removes the entry (§6.1).
    pub(super) fn set(&self, trunk: &Arc<str>, route: Vec<String>) {
        if route.is_empty() {
            self.remove(trunk);
        } else {
            self.0.lock().insert(Arc::clone(trunk), route);
        }
    }

    /// Removes the route when the registration ends.
    pub(super) fn remove(&self, trunk: &str) {
        self.0.lock().remove(trunk);
    }

    /// Returns the Route entries for an INVITE to a trunk, in order. Usually empty.
    pub(super) fn get(&self, trunk: &str) -> Vec<String> {
        self.0.lock().get(trunk).cloned().unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each REGISTER response replaces the route for the next call.
    #[test]
    fn the_last_response_applies_while_registered() {
        let (routes, trunk) = (ServiceRoutes::default(), Arc::from("a"));
        for route_set in [&["<sip:x;lr>", "<sip:y;lr>"][..], &["<sip:z;lr>"], &[]] {
            routes.set(&trunk, route_set.iter().map(|route| (*route).to_owned()).collect());
            assert_eq!(routes.get("a"), route_set);
        }
        routes.set(&trunk, vec!["<sip:x;lr>".to_owned()]);
        assert!(routes.get("b").is_empty());
        routes.remove("a");
        assert!(routes.get("a").is_empty());
    }
}
