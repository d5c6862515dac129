//! Idempotent admin API requests. A repeat with the same `Idempotency-Key` gets exactly the first
//! response, including its secrets, so all of these responses are stored sealed.

use std::pin::Pin;

use serde::Serialize;
use serde::de::DeserializeOwned;
use yunling_domain::AccountId;
use yunling_domain::error_code::INTERNAL;
use yunling_store::requests::idempotency::{KeyState, store_response};
use yunling_store::{DatabaseTransaction, StoreError, WritePriority};

use super::{Idempotency, competing_response, find_response, sha256};
use crate::auth::{Granted, ScopeKind};
use crate::secrets::{PlainSecret, SealedValue};
use crate::{App, AppError};

/// The result of an idempotent request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct IdempotentOutcome<T> {
    pub outcome: T,
    /// Whether the outcome is that of an earlier request with the same `Idempotency-Key`.
    pub replayed: bool,
}

impl<T> IdempotentOutcome<T> {
    pub fn map<U>(self, convert: impl FnOnce(T) -> U) -> IdempotentOutcome<U> {
        IdempotentOutcome { outcome: convert(self.outcome), replayed: self.replayed }
    }
}

/// The transaction's work, apart from storing the response.
type Work<'t> = Pin<Box<dyn Future<Output = Result<(), StoreError>> + Send + 't>>;

/// A request that may be a repeat.
pub(crate) struct IdempotentRequest {
    app: App,
    account: AccountId,
    /// The operation name under which keys are stored.
    route: &'static str,
    idempotency: Option<Idempotency>,
}

impl IdempotentRequest {
    /// The same key from another client is rejected as a conflict, because the response may
    /// hold secrets meant only for the first.
    pub(crate) fn new<S: ScopeKind>(
        app: &App,
        principal: &Granted<S>,
        route: &'static str,
        idempotency: Option<Idempotency>,
    ) -> Self {
        let idempotency = idempotency.map(|Idempotency { key, body_sha }| {
            let body_sha = sha256(format!("{body_sha} {}", principal.actor()).as_bytes());
            Idempotency { key, body_sha }
        });
        Self { app: app.clone(), account: principal.account().clone(), route, idempotency }
    }

    /// Returns the original outcome if this request is a repeat.
    ///
    /// # Errors
    /// `IDEMPOTENCY_CONFLICT` if the key belongs to a different request.
    pub(crate) async fn find_replay<T: DeserializeOwned>(
        &self,
    ) -> Result<Option<IdempotentOutcome<T>>, AppError> {
        let Some(idempotency) = &self.idempotency else { return Ok(None) };
        let sealed: Option<SealedValue> =
            find_response(&self.app, &self.account, self.route, idempotency).await?;
        sealed.map(|sealed| self.unseal(&sealed)).transpose()
    }

    /// Runs `work` and stores the outcome in the same transaction. If another request has taken the
    /// key meanwhile, does nothing and returns that request's outcome.
    ///
    /// # Errors
    /// `work` failed, or the key belongs to a different request.
    pub(crate) async fn write<T, F>(
        self,
        outcome: T,
        work: F,
    ) -> Result<IdempotentOutcome<T>, AppError>
    where
        T: Serialize + DeserializeOwned,
        F: for<'t> FnOnce(&'t DatabaseTransaction) -> Work<'t> + Clone + Send + 'static,
    {
        let now = self.app.clock().now();
        let idempotency = self.idempotency.clone();
        let stored_response = idempotency.map(|idempotency| {
            idempotency.with_response(&self.account, self.route, &self.seal(&outcome))
        });
        let written = self
            .app
            .store()
            .writer()
            .write(WritePriority::Live, move |tx| {
                Box::pin(async move {
                    let key_state = store_response(tx, stored_response.as_ref(), now).await?;
                    if key_state == KeyState::New {
                        work(tx).await?;
                    }
                    Ok::<_, StoreError>(key_state)
                })
            })
            .await;
        match written {
            Ok(KeyState::New) => Ok(IdempotentOutcome { outcome, replayed: false }),
            Ok(taken) => self.unseal(&competing_response(taken)?),
            // The work may conflict with that of an earlier request with the same key.
            Err(StoreError::Conflict(message)) => {
                self.find_replay().await?.ok_or_else(|| StoreError::Conflict(message).into())
            }
            Err(error) => Err(error.into()),
        }
    }

    /// Stores the outcome in its own transaction, after work that writes no rows or uses several
    /// transactions. Concurrent duplicates each do the work, but all get the same outcome.
    ///
    /// # Errors
    /// As [`write`](Self::write).
    pub(crate) async fn store_outcome<T>(self, outcome: T) -> Result<IdempotentOutcome<T>, AppError>
    where
        T: Serialize + DeserializeOwned,
    {
        if self.idempotency.is_none() {
            return Ok(IdempotentOutcome { outcome, replayed: false });
        }
        self.write(outcome, |_| Box::pin(async { Ok(()) })).await
    }

    fn seal(&self, outcome: &impl Serialize) -> SealedValue {
        let text = serde_json::to_string(outcome).expect("an outcome always serialises to JSON");
        self.app.keyring().seal(&self.seal_context(), &PlainSecret::new(text), self.app.random())
    }

    fn unseal<T: DeserializeOwned>(
        &self,
        sealed: &SealedValue,
    ) -> Result<IdempotentOutcome<T>, AppError> {
        let text = self.app.keyring().unseal(&self.seal_context(), sealed).map_err(|error| {
            tracing::error!(%error, "failed to decrypt a stored idempotent response");
            AppError::new(INTERNAL)
        })?;
        let outcome = serde_json::from_str(text.expose()).map_err(|_| {
            // The parse error could quote a secret.
            tracing::error!(route = self.route, "invalid stored idempotent response");
            AppError::new(INTERNAL)
        })?;
        Ok(IdempotentOutcome { outcome, replayed: true })
    }

    /// Binds a sealed response to its key, so that it cannot be unsealed if copied to another.
    fn seal_context(&self) -> String {
        let key = self.idempotency.as_ref().map_or("", |idempotency| idempotency.key.as_str());
        format!("idempotency/{}/{}/{key}", self.account, self.route)
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use yunling_domain::error_code::{IDEMPOTENCY_CONFLICT, NOT_FOUND};
    use yunling_store::requests::idempotency::lookup;

    use super::*;
    use crate::auth::{ManageKeys, Operator};
    use crate::testing::fakes::{ACCOUNT, World};

    fn request_by(world: &World, actor: &str) -> IdempotentRequest {
        let principal =
            Operator::authenticated(actor).in_account::<ManageKeys>(AccountId::new(ACCOUNT));
        let idempotency = Idempotency::new("k", b"{}").unwrap();
        IdempotentRequest::new(&world.app, &principal, "test", Some(idempotency))
    }

    #[tokio::test]
    async fn response_is_replayed_to_the_same_client_and_stored_sealed() {
        let world = World::open().await;
        let first = request_by(&world, "a").store_outcome("secret".to_owned()).await.unwrap();
        assert_eq!(first, IdempotentOutcome { outcome: "secret".to_owned(), replayed: false });
        let replay = request_by(&world, "a").store_outcome("another".to_owned()).await.unwrap();
        assert_eq!(replay, IdempotentOutcome { outcome: "secret".to_owned(), replayed: true });
        let repeat = request_by(&world, "a");
        assert_eq!(repeat.find_replay::<String>().await.unwrap(), Some(replay));
        let error = request_by(&world, "b").find_replay::<String>().await.unwrap_err();
        assert_eq!(error.code, IDEMPOTENCY_CONFLICT);

        let idempotency = repeat.idempotency.as_ref().unwrap();
        let key = idempotency.stored_key(&repeat.account, repeat.route);
        match lookup(world.app.store().reader(), &key, &idempotency.body_sha).await.unwrap() {
            KeyState::Completed { response, .. } => {
                assert!(!response.contains("secret"), "{response}")
            }
            key_state => panic!("{key_state:?}"),
        }
    }

    #[tokio::test]
    async fn failed_request_is_not_stored() {
        let world = World::open().await;
        let failing = request_by(&world, "a")
            .write(1, |_| Box::pin(async { Err(StoreError::NotFound("row")) }))
            .await;
        assert_eq!(failing.unwrap_err().code, NOT_FOUND);
        assert_eq!(request_by(&world, "a").find_replay::<i32>().await.unwrap(), None);
    }
}
