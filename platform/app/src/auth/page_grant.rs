use yunling_domain::{ApplicationId, Micros};

/// A web page's limits under a browser token, in addition to its scopes: one application, and its
/// subject's conversations.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PageGrant {
    pub application: ApplicationId,
    /// The token's subject. The page can see and end only this subject's conversations.
    pub subject: String,
    /// The credential that minted the token. Revoking it invalidates the token.
    pub credential: String,
    pub expires_at: Micros,
    /// The caller of every conversation, in stored form. `None` lets the page choose.
    pub caller: Option<String>,
    /// The `userData` of every conversation. `None` lets the page choose.
    pub user_data: Option<String>,
    /// The agent that the page may sign in as.
    pub agent_no: Option<String>,
    /// That agent's stamp when the token was minted.
    pub agent_stamp: Option<String>,
}
