//! The roles that a node can run.

use std::fmt;
use std::str::FromStr;

use yunling_store::WakeTarget;

/// The roles selected by `--roles`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Roles {
    /// Serves the HTTP interfaces.
    pub(crate) api: bool,
    /// Places calls.
    pub(crate) calls: bool,
    /// Runs jobs and delivers callbacks.
    pub(crate) workers: bool,
}

impl Roles {
    /// Everything in one process.
    pub(crate) const ALL: Self = Self { api: true, calls: true, workers: true };

    /// Whether a node with these roles runs the wake-up target.
    pub(crate) const fn runs(self, target: WakeTarget) -> bool {
        match target {
            WakeTarget::Dispatcher => self.calls,
            WakeTarget::Deliveries => self.workers,
        }
    }
}

/// Formats the roles as `--roles` accepts them.
impl fmt::Display for Roles {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { api, calls, workers } = *self;
        let roles = [(api, "api"), (calls, "calls"), (workers, "workers")];
        let names: Vec<&str> =
            roles.iter().filter(|(is_on, _)| *is_on).map(|role| role.1).collect();
        f.write_str(&names.join(","))
    }
}

impl FromStr for Roles {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let mut roles = Self { api: false, calls: false, workers: false };
        for name in text.split(',') {
            match name.trim() {
                "api" => roles.api = true,
                "calls" => roles.calls = true,
                "workers" => roles.workers = true,
                other => {
                    return Err(format!(
                        "unknown role {other:?}: expected a comma-separated list of api, calls and workers"
                    ));
                }
            }
        }
        Ok(roles)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_roles_and_names_unknown_ones() {
        assert_eq!("api,calls,workers".parse(), Ok(Roles::ALL));
        assert_eq!(Roles::ALL.to_string(), "api,calls,workers");
        let subset = "workers, api".parse();
        assert_eq!(subset, Ok(Roles { api: true, calls: false, workers: true }));
        for (text, quoted_name) in [("api,dial", "\"dial\""), ("", "\"\"")] {
            let problem = text.parse::<Roles>().err().unwrap_or_default();
            assert!(problem.contains(quoted_name), "{text:?}: {problem}");
        }
    }
}
