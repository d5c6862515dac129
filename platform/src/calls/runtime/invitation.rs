//! The write that must precede an INVITE. It checks the callee's call cap and marks the row as
//! invited.

use yunling_app::compliance::callee_caps::{self, CapCheck};
use yunling_domain::AccountId;
use yunling_store::attempts::{self, Invite};
use yunling_store::{DatabaseTransaction, MergeableWrite, StoreError};

/// The reason why an INVITE may not be sent.
#[derive(Debug, thiserror::Error)]
pub(crate) enum InviteError {
    /// The callee has reached the account's call cap.
    #[error("the callee's daily or weekly call limit has been reached")]
    Capped,
    /// The write was not committed.
    #[error(transparent)]
    Store(#[from] StoreError),
}

pub(super) struct Invitation {
    pub(super) account: AccountId,
    /// The attempt's row ID.
    pub(super) id: i64,
    pub(super) invite: Invite,
    pub(super) cap: Option<CapCheck>,
}

impl MergeableWrite for Invitation {
    type Output = Result<(), InviteError>;

    async fn write_all(
        tx: &DatabaseTransaction,
        all: &[Self],
    ) -> Result<Vec<Self::Output>, StoreError> {
        let checks: Vec<_> =
            all.iter().map(|invitation| (invitation.cap.as_ref(), invitation.invite.at)).collect();
        let capped = callee_caps::check_with_lock(tx, &checks).await?;
        let allowed = all.iter().zip(&capped).filter(|(_, is_capped)| !**is_capped);
        let invites: Vec<_> = allowed
            .map(|(invitation, _)| (&invitation.account, invitation.id, &invitation.invite))
            .collect();
        let mut marked = attempts::mark_all_invited(tx, &invites).await?.into_iter();
        let outcomes = all.iter().zip(&capped).map(|(invitation, is_capped)| {
            if *is_capped {
                Err(InviteError::Capped)
            } else if marked.next() == Some(true) {
                Ok(())
            } else {
                let reason =
                    format!("attempt {} is cancelled, answered or another node's", invitation.id);
                Err(StoreError::Conflict(reason).into())
            }
        });
        Ok(outcomes.collect())
    }
}
