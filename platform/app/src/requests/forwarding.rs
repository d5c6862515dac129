//! Forwards a request to the node that runs its conversation or contact centre, or can dial its
//! call.
//!
//! A use case authenticates and validates first, and then returns `CONVERSATION_ELSEWHERE` from one
//! of these methods. The HTTP layer replaces that error with the other node's response.

use yunling_domain::error_code::CONVERSATION_ELSEWHERE;
use yunling_domain::{AccountId, ConversationId};
use yunling_store::{StoreError, attempts};

use crate::{App, AppError};

impl App {
    /// Ends the request here if that node can handle it instead.
    pub(crate) fn forward_to(&self, node: &str) -> Result<(), AppError> {
        if self.nodes().is_some_and(|nodes| nodes.forward(node)) {
            return Err(unreachable_error(node));
        }
        Ok(())
    }

    /// Forwards the request if another node runs the conversation.
    pub(crate) async fn forward_to_conversation(
        &self,
        account: &AccountId,
        conversation: &ConversationId,
    ) -> Result<(), AppError> {
        if !self.has_other_nodes() {
            return Ok(());
        }
        let rows =
            attempts::for_live_conversation(self.store().reader(), account, conversation).await?;
        rows.iter().find_map(|row| row.node.as_deref()).map_or(Ok(()), |node| self.forward_to(node))
    }

    /// Forwards the request if this node takes no new calls and another does.
    pub(crate) fn forward_to_call_node(&self) -> Result<(), AppError> {
        if self.conversations().is_some() && !self.is_draining() {
            return Ok(());
        }
        self.nodes()
            .and_then(|nodes| nodes.available_call_node())
            .map_or(Ok(()), |node| self.forward_to(&node))
    }

    /// Forwards the request unless this node runs the account's contact centre.
    pub(crate) async fn forward_to_centre(
        &self,
        account: &AccountId,
        agent: Option<&str>,
    ) -> Result<(), AppError> {
        let Some(node) = self.remote_centre_node(account, agent).await? else { return Ok(()) };
        self.forward_to(&node)?;
        Err(unreachable_error(&node))
    }

    /// Returns the other node that runs an account's contact centre or holds the agent. If this
    /// node does, the account is loaded on return.
    ///
    /// # Errors
    /// The database is unavailable.
    pub async fn remote_centre_node(
        &self,
        account: &AccountId,
        agent: Option<&str>,
    ) -> Result<Option<String>, StoreError> {
        let Some(nodes) = self.nodes() else { return Ok(None) };
        let own_node = self.settings().node.0.to_string();
        let remote_node = nodes.centre_node(account, agent).await?.filter(|node| *node != own_node);
        if let (None, Some(centre)) = (&remote_node, self.centre()) {
            centre.take_acd_ownership(account).await?;
        }
        Ok(remote_node)
    }

    pub(crate) fn has_other_nodes(&self) -> bool {
        self.nodes().is_some_and(|nodes| nodes.has_other_nodes())
    }
}

fn unreachable_error(node: &str) -> AppError {
    AppError::new(CONVERSATION_ELSEWHERE)
        .with_detail(format!("node {node} cannot be reached"))
        .retry_after(1)
}
