//! The write that permits an INVITE: the callee's cap is checked, and the row marked as invited.

use yunling_app::compliance::callee_caps::{self, CapCheck};
use yunling_domain::AccountId;
use yunling_store::attempts::{self, Invite};
use yunling_store::{DatabaseTransaction, Merge, StoreError};

/// Why a call may not leave.
#[derive(Debug, thiserror::Error)]
pub(crate) enum NotInvited {
    /// Its callee has had the calls that the account allows.
    #[error("the callee's daily or weekly call limit has been reached")]
    Capped,
    /// It was not committed.
    #[error(transparent)]
    Store(#[from] StoreError),
}

pub(super) struct Invitation {
    pub(super) account: AccountId,
    /// The key of the row.
    pub(super) id: i64,
    pub(super) invite: Invite,
    pub(super) cap: Option<CapCheck>,
}

impl Merge for Invitation {
    type Output = Result<(), NotInvited>;

    async fn write_all(
        tx: &DatabaseTransaction,
        all: &[Self],
    ) -> Result<Vec<Self::Output>, StoreError> {
        let checks: Vec<_> = all.iter().map(|one| (one.cap.as_ref(), one.invite.at)).collect();
        let capped = callee_caps::refusals(tx, &checks).await?;
        let allowed = all.iter().zip(&capped).filter(|(_, is_capped)| !**is_capped);
        let invites: Vec<_> = allowed.map(|(one, _)| (&one.account, one.id, &one.invite)).collect();
        let mut marked = attempts::mark_all_invited(tx, &invites).await?.into_iter();
        let outcomes = all.iter().zip(&capped).map(|(one, is_capped)| {
            if *is_capped {
                Err(NotInvited::Capped)
            } else if marked.next() == Some(true) {
                Ok(())
            } else {
                let why = format!("attempt {} is cancelled, answered or another node's", one.id);
                Err(StoreError::Conflict(why).into())
            }
        });
        Ok(outcomes.collect())
    }
}
