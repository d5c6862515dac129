use std::any::Any;
use std::panic::AssertUnwindSafe;
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use sea_orm::DatabaseTransaction;
use tokio::sync::oneshot;

use crate::StoreError;

/// A type-erased queued operation.
pub(super) trait Operation: Any + Send {
    /// The function that queued it, for the metrics.
    fn name(&self) -> &'static str;

    /// Runs the operation. Never panics: a panic inside it becomes a failure.
    fn run<'t>(self: Box<Self>, tx: &'t DatabaseTransaction) -> BoxFuture<'t, Executed>;

    /// Fails the operation without running it.
    fn refuse(self: Box<Self>, error: StoreError);
}

/// An operation that has run and awaits the commit.
pub(super) struct Executed {
    /// The operation's own error. If set, it must be rolled back.
    pub(super) failure: Option<StoreError>,
    /// The writes of a group that failed, each to be tried alone.
    pub(super) retries: Vec<Box<dyn Operation>>,
    respond: Box<dyn FnOnce(Result<(), StoreError>) + Send>,
}

impl Executed {
    pub(super) fn new(
        failure: Option<StoreError>,
        respond: impl FnOnce(Result<(), StoreError>) + Send + 'static,
    ) -> Self {
        Self { failure, retries: Vec::new(), respond: Box::new(respond) }
    }

    /// A failure that is reported to no caller.
    pub(super) fn retry(failure: StoreError, retries: Vec<Box<dyn Operation>>) -> Self {
        Self { retries, ..Self::new(Some(failure), drop) }
    }

    /// Sends the caller the operation's outcome if `committed` is `Ok`, and the commit's error
    /// otherwise.
    pub(super) fn respond(self, committed: Result<(), StoreError>) {
        (self.respond)(committed);
    }
}

/// An operation with its result type and reply channel.
pub(super) struct TypedOperation<T, F> {
    operation: F,
    reply: oneshot::Sender<Result<T, StoreError>>,
    limit_ms: u64,
}

impl<T, F> TypedOperation<T, F> {
    pub(super) fn new(
        operation: F,
        reply: oneshot::Sender<Result<T, StoreError>>,
        limit_ms: u64,
    ) -> Self {
        Self { operation, reply, limit_ms }
    }
}

impl<T, F> Operation for TypedOperation<T, F>
where
    T: Send + 'static,
    F: for<'t> FnOnce(&'t DatabaseTransaction) -> BoxFuture<'t, Result<T, StoreError>>
        + Send
        + 'static,
{
    fn name(&self) -> &'static str {
        enclosing_function(std::any::type_name::<F>())
    }

    fn run<'t>(self: Box<Self>, tx: &'t DatabaseTransaction) -> BoxFuture<'t, Executed> {
        Box::pin(async move {
            let Self { operation, reply, limit_ms } = *self;
            let outcome = run_guarded(limit_ms, async move { operation(tx).await }).await;
            Executed::new(outcome.as_ref().err().cloned(), move |committed| {
                // The caller may have stopped waiting.
                let _ = reply.send(committed.and(outcome));
            })
        })
    }

    fn refuse(self: Box<Self>, error: StoreError) {
        let _ = self.reply.send(Err(error));
    }
}

/// Turns a panic, or running for longer than the limit, into a failure.
pub(super) async fn run_guarded<T>(
    limit_ms: u64,
    work: impl Future<Output = Result<T, StoreError>>,
) -> Result<T, StoreError> {
    // A panic can only corrupt the transaction's state, and that is rolled back.
    let work = AssertUnwindSafe(work).catch_unwind();
    match tokio::time::timeout(Duration::from_millis(limit_ms), work).await {
        Ok(Ok(outcome)) => outcome,
        Ok(Err(panic)) => Err(StoreError::Panicked(panic_message(panic.as_ref()))),
        Err(_) => Err(StoreError::TooSlow { limit_ms }),
    }
}

/// Returns the function that defines a closure, given its type name:
/// `yunling_app::requests::store_call<T>::{{closure}}::{{closure}}` gives
/// `yunling_app::requests::store_call`.
pub(super) fn enclosing_function(closure: &'static str) -> &'static str {
    let end = closure.find(['<', '{']).unwrap_or(closure.len());
    closure[..end].trim_end_matches(':')
}

fn panic_message(panic: &(dyn Any + Send)) -> String {
    panic
        .downcast_ref::<&str>()
        .map(|text| (*text).to_owned())
        .or_else(|| panic.downcast_ref::<String>().cloned())
        .unwrap_or_else(|| "without a message".to_owned())
}

#[cfg(test)]
mod tests {
    use super::enclosing_function;

    #[test]
    fn an_operation_has_the_name_of_its_function() {
        for (closure, function) in [
            ("a::b::run::{{closure}}::{{closure}}", "a::b::run"),
            ("a::b::run<c::D>::{{closure}}", "a::b::run"),
            ("a::Desk::write", "a::Desk::write"),
        ] {
            assert_eq!(enclosing_function(closure), function);
        }
    }
}
