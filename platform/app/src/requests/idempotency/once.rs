//! Requests of the admin API that happen once: whoever repeats one with the same `Idempotency-Key` gets
//! the very answer of the first, with its secrets. That is why all of these answers lie sealed.

use super::{Idempotency, answer_of_another, earlier_answer, sha256};
use crate::auth::{Granted, ScopeKind};
use crate::secrets::{Plain, Sealed};
use crate::{App, AppError};
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::pin::Pin;
use yunling_domain::AccountId;
use yunling_domain::error_code::INTERNAL;
use yunling_store::idempotency::{Known, keep};
use yunling_store::{DatabaseTransaction, Lane, StoreError};

/// What a request came to that happens once.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Once<T> {
    /// What it came to.
    pub outcome: T,
    /// Whether an earlier request with the same `Idempotency-Key` did it.
    pub replayed: bool,
}

impl<T> Once<T> {
    /// The same in another form.
    pub fn map<U>(self, into: impl FnOnce(T) -> U) -> Once<U> {
        Once { outcome: into(self.outcome), replayed: self.replayed }
    }
}

/// What a transaction does besides keeping the answer.
type Work<'t> = Pin<Box<dyn Future<Output = Result<(), StoreError>> + Send + 't>>;

/// A request that may be a repeat.
pub(crate) struct Repeatable {
    app: App,
    account: AccountId,
    /// The operation, as keys are stored for it.
    route: &'static str,
    idempotency: Option<Idempotency>,
}

impl Repeatable {
    /// Another caller's request with the same key is another request: the answer may hold what only the
    /// first one may know.
    pub(crate) fn new<S: ScopeKind>(
        app: &App,
        caller: &Granted<S>,
        route: &'static str,
        idempotency: Option<Idempotency>,
    ) -> Self {
        let idempotency = idempotency.map(|Idempotency { key, body_sha }| {
            let body_sha = sha256(format!("{body_sha} {}", caller.who()).as_bytes());
            Idempotency { key, body_sha }
        });
        Self { app: app.clone(), account: caller.account().clone(), route, idempotency }
    }

    /// What the request came to the first time, if it is a repeat.
    ///
    /// # Errors
    /// `IDEMPOTENCY_CONFLICT`: the key stands for another request.
    pub(crate) async fn earlier<T: DeserializeOwned>(&self) -> Result<Option<Once<T>>, AppError> {
        let Some(idempotency) = &self.idempotency else { return Ok(None) };
        let sealed: Option<Sealed> =
            earlier_answer(&self.app, &self.account, self.route, idempotency).await?;
        sealed.map(|sealed| self.unsealed(&sealed)).transpose()
    }

    /// Does the work, and keeps what it came to in the same transaction. Where another request has
    /// taken the key in the meantime nothing is done, and that one's outcome comes back.
    ///
    /// # Errors
    /// Those of the work, and of a key that stands for another request.
    pub(crate) async fn write<T, F>(self, outcome: T, work: F) -> Result<Once<T>, AppError>
    where
        T: Serialize + DeserializeOwned,
        F: for<'t> FnOnce(&'t DatabaseTransaction) -> Work<'t> + Send + 'static,
    {
        let now = self.app.clock().now();
        let given = self.idempotency.clone();
        let answer =
            given.map(|it| it.answered_by(&self.account, self.route, &self.sealed(&outcome)));
        let written = self
            .app
            .store()
            .writer()
            .write(Lane::Live, move |tx| {
                Box::pin(async move {
                    let known = keep(tx, answer.as_ref(), now).await?;
                    if known == Known::New {
                        work(tx).await?;
                    }
                    Ok::<_, StoreError>(known)
                })
            })
            .await;
        match written {
            Ok(Known::New) => Ok(Once { outcome, replayed: false }),
            Ok(taken) => self.unsealed(&answer_of_another(taken)?),
            // The work may conflict with that of an earlier request with the same key.
            Err(StoreError::Conflict(what)) => {
                self.earlier().await?.ok_or_else(|| StoreError::Conflict(what).into())
            }
            Err(error) => Err(error.into()),
        }
    }

    /// Keeps what a request came to that writes no row, or many in turns: in a transaction of its own,
    /// behind the work. Of repeats at the same moment each does it, and all are told the same.
    ///
    /// # Errors
    /// As of [`write`](Self::write).
    pub(crate) async fn remember<T>(self, outcome: T) -> Result<Once<T>, AppError>
    where
        T: Serialize + DeserializeOwned,
    {
        if self.idempotency.is_none() {
            return Ok(Once { outcome, replayed: false });
        }
        self.write(outcome, |_| Box::pin(async { Ok(()) })).await
    }

    fn sealed(&self, outcome: &impl Serialize) -> Sealed {
        let text = serde_json::to_string(outcome)
            .expect("an outcome is a few texts and numbers, which become JSON");
        self.app.keyring().seal(&self.place(), &Plain::new(text), self.app.random())
    }

    fn unsealed<T: DeserializeOwned>(&self, sealed: &Sealed) -> Result<Once<T>, AppError> {
        let text = self.app.keyring().unseal(&self.place(), sealed).map_err(|error| {
            tracing::error!(%error, "failed to decrypt a stored idempotent response");
            AppError::new(INTERNAL)
        })?;
        let outcome = serde_json::from_str(text.expose()).map_err(|_| {
            // The error's own words may quote a secret.
            tracing::error!(route = self.route, "invalid stored idempotent response");
            AppError::new(INTERNAL)
        })?;
        Ok(Once { outcome, replayed: true })
    }

    /// Where a sealed answer belongs: copied to another key it does not open.
    fn place(&self) -> String {
        let key = self.idempotency.as_ref().map_or("", |given| given.key.as_str());
        format!("idempotency/{}/{}/{key}", self.account, self.route)
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;
    use crate::auth::{ManageKeys, Operator};
    use crate::fakes::{ACCOUNT, World};
    use yunling_domain::error_code::{IDEMPOTENCY_CONFLICT, NOT_FOUND};
    use yunling_store::idempotency::lookup;

    fn asked(world: &World, who: &str) -> Repeatable {
        let caller = Operator::proven(who).in_account::<ManageKeys>(AccountId::new(ACCOUNT));
        let idempotency = Idempotency::new("k", b"{}").unwrap();
        Repeatable::new(&world.app, &caller, "test", Some(idempotency))
    }

    #[tokio::test]
    async fn an_answer_comes_back_whole_to_its_caller_and_lies_sealed() {
        let world = World::open().await;
        let first = asked(&world, "a").remember("secret".to_owned()).await.unwrap();
        assert_eq!(first, Once { outcome: "secret".to_owned(), replayed: false });
        let late = asked(&world, "a").remember("another".to_owned()).await.unwrap();
        assert_eq!(late, Once { outcome: "secret".to_owned(), replayed: true });
        let again = asked(&world, "a");
        assert_eq!(again.earlier::<String>().await.unwrap(), Some(late));
        let refusal = asked(&world, "b").earlier::<String>().await.unwrap_err();
        assert_eq!(refusal.code, IDEMPOTENCY_CONFLICT);

        let given = again.idempotency.as_ref().unwrap();
        let key = given.stored_key(&again.account, again.route);
        match lookup(world.app.store().reader(), &key, &given.body_sha).await.unwrap() {
            Known::Answered { response, .. } => assert!(!response.contains("secret"), "{response}"),
            known => panic!("{known:?}"),
        }
    }

    #[tokio::test]
    async fn what_failed_is_not_remembered() {
        let world = World::open().await;
        let failing = asked(&world, "a")
            .write(1, |_| Box::pin(async { Err(StoreError::NotFound("row")) }))
            .await;
        assert_eq!(failing.unwrap_err().code, NOT_FOUND);
        assert_eq!(asked(&world, "a").earlier::<i32>().await.unwrap(), None);
    }
}
