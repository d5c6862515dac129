use std::{any::Any, panic::AssertUnwindSafe, time::Duration};

use futures_util::{FutureExt, future::BoxFuture};
use sea_orm::DatabaseTransaction;
use tokio::sync::oneshot;

use crate::StoreError;

/// An operation in the queue, whatever it gives back.
pub(super) trait Operation: Any + Send {
    /// The function that asked for it, for the metrics.
    fn name(&self) -> &'static str;

    /// Carries it out. It never panics: a panic inside becomes a failure.
    fn run<'t>(self: Box<Self>, tx: &'t DatabaseTransaction) -> BoxFuture<'t, Done>;

    /// Answers without carrying it out.
    fn refuse(self: Box<Self>, error: StoreError);
}

/// An operation that was carried out and waits for the commit.
pub(super) struct Done {
    /// Its own failure: what it did must be undone.
    pub(super) failure: Option<StoreError>,
    /// The writes of a group that failed, each to be tried alone.
    pub(super) retries: Vec<Box<dyn Operation>>,
    answer: Box<dyn FnOnce(Result<(), StoreError>) + Send>,
}

impl Done {
    pub(super) fn new(
        failure: Option<StoreError>,
        answer: impl FnOnce(Result<(), StoreError>) + Send + 'static,
    ) -> Self {
        Self { failure, retries: Vec::new(), answer: Box::new(answer) }
    }

    /// A failure that is reported to no caller.
    pub(super) fn retry(failure: StoreError, retries: Vec<Box<dyn Operation>>) -> Self {
        Self { retries, ..Self::new(Some(failure), drop) }
    }

    /// Tells the caller: its own outcome where the transaction was committed (`Ok`).
    pub(super) fn answer(self, committed: Result<(), StoreError>) {
        (self.answer)(committed);
    }
}

/// An operation with the type of its result, and who waits for it.
pub(super) struct Typed<T, F> {
    operation: F,
    reply: oneshot::Sender<Result<T, StoreError>>,
    limit_ms: u64,
}

impl<T, F> Typed<T, F> {
    pub(super) fn new(
        operation: F,
        reply: oneshot::Sender<Result<T, StoreError>>,
        limit_ms: u64,
    ) -> Self {
        Self { operation, reply, limit_ms }
    }
}

impl<T, F> Operation for Typed<T, F>
where
    T: Send + 'static,
    F: for<'t> FnOnce(&'t DatabaseTransaction) -> BoxFuture<'t, Result<T, StoreError>>
        + Send
        + 'static,
{
    fn name(&self) -> &'static str {
        function_of(std::any::type_name::<F>())
    }

    fn run<'t>(self: Box<Self>, tx: &'t DatabaseTransaction) -> BoxFuture<'t, Done> {
        Box::pin(async move {
            let Self { operation, reply, limit_ms } = *self;
            let outcome = guarded(limit_ms, async move { operation(tx).await }).await;
            Done::new(outcome.as_ref().err().cloned(), move |committed| {
                // Who no longer waits needs no answer.
                let _ = reply.send(committed.and(outcome));
            })
        })
    }

    fn refuse(self: Box<Self>, error: StoreError) {
        let _ = self.reply.send(Err(error));
    }
}

/// Turns a panic, or running for longer than the limit, into a failure.
pub(super) async fn guarded<T>(
    limit_ms: u64,
    work: impl Future<Output = Result<T, StoreError>>,
) -> Result<T, StoreError> {
    // The state that a panic could leave half-changed is the transaction's, and that is undone.
    let work = AssertUnwindSafe(work).catch_unwind();
    match tokio::time::timeout(Duration::from_millis(limit_ms), work).await {
        Ok(Ok(outcome)) => outcome,
        Ok(Err(panic)) => Err(StoreError::Panicked(words_of(panic.as_ref()))),
        Err(_) => Err(StoreError::TooSlow { limit_ms }),
    }
}

/// The function in which a closure is written, from the name of its type:
/// `yunling_app::requests::store_call<T>::{{closure}}::{{closure}}` is of `yunling_app::requests::store_call`.
pub(super) fn function_of(closure: &'static str) -> &'static str {
    let end = closure.find(['<', '{']).unwrap_or(closure.len());
    closure[..end].trim_end_matches(':')
}

fn words_of(panic: &(dyn Any + Send)) -> String {
    panic
        .downcast_ref::<&str>()
        .map(|text| (*text).to_owned())
        .or_else(|| panic.downcast_ref::<String>().cloned())
        .unwrap_or_else(|| "without a message".to_owned())
}

#[cfg(test)]
mod tests {
    use super::function_of;

    #[test]
    fn an_operation_has_the_name_of_its_function() {
        for (closure, function) in [
            ("a::b::run::{{closure}}::{{closure}}", "a::b::run"),
            ("a::b::run<c::D>::{{closure}}", "a::b::run"),
            ("a::Desk::write", "a::Desk::write"),
        ] {
            assert_eq!(function_of(closure), function);
        }
    }
}
