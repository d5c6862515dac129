//! Users who sign in by agent number. The API gives them an address that pages never show.

/// The agent number, if this is the address of such a user.
pub fn agent_number(email: &str) -> Option<&str> {
    email.strip_suffix("@agent.invalid")
}

/// The email address, or `prefix` and the agent number.
pub fn label(email: &str, prefix: &str) -> String {
    agent_number(email).map_or_else(|| email.to_owned(), |number| format!("{prefix} {number}"))
}
