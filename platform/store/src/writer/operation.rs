use std::any::{Any, type_name};
use std::marker::PhantomData;
use std::panic::AssertUnwindSafe;
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use tokio::sync::oneshot;

use crate::{DatabaseTransaction, StoreError};

/// A type-erased queued operation.
pub(super) trait Operation: Any + Send {
    /// The function that queued it, for the metrics.
    fn name(&self) -> &'static str;

    /// Runs the operation. Never panics: a panic inside it becomes a failure. With `may_retry`, a
    /// deadlock returns the operation in [`Executed::retries`] instead of failing its caller.
    fn run(self: Box<Self>, tx: &DatabaseTransaction, may_retry: bool) -> BoxFuture<'_, Executed>;

    /// Fails the operation without running it.
    fn fail(self: Box<Self>, error: StoreError);
}

/// An operation that has run and awaits the commit.
pub(super) struct Executed {
    /// The operation's own error. If set, it must be rolled back.
    pub(super) failure: Option<StoreError>,
    /// What to queue again: a deadlocked operation, or each write of a failed group.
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

    /// A failed operation that is requeued as `retries`, each of which responds to its caller.
    pub(super) fn retry(failure: StoreError, retries: Vec<Box<dyn Operation>>) -> Self {
        Self { retries, ..Self::new(Some(failure), drop) }
    }

    /// Sends the caller the operation's outcome if `committed` is `Ok`, and the commit's error
    /// otherwise.
    pub(super) fn respond(self, committed: Result<(), StoreError>) {
        (self.respond)(committed);
    }
}

type AnyResult = Result<Box<dyn Any + Send>, StoreError>;
type AnyClosure = Box<dyn FnMut(&DatabaseTransaction) -> BoxFuture<'_, AnyResult> + Send>;

/// A caller's closure and its reply channel. Their types are erased, so that the code that runs
/// them is compiled once instead of once per call site.
pub(super) struct ClosureOperation {
    name: &'static str,
    closure: AnyClosure,
    reply: oneshot::Sender<AnyResult>,
    timeout_ms: u64,
}

impl ClosureOperation {
    pub(super) fn new<T, F>(closure: F, timeout_ms: u64) -> (Box<Self>, Response<T>)
    where
        T: Send + 'static,
        F: for<'t> FnOnce(&'t DatabaseTransaction) -> BoxFuture<'t, Result<T, StoreError>>
            + Clone
            + Send
            + 'static,
    {
        let (reply, receiver) = oneshot::channel();
        let closure: AnyClosure = Box::new(move |tx| Box::pin(erase_output(closure.clone()(tx))));
        let operation = Self { name: type_name::<F>(), closure, reply, timeout_ms };
        (Box::new(operation), Response { receiver, output: PhantomData })
    }
}

async fn erase_output<T: Send + 'static>(work: BoxFuture<'_, Result<T, StoreError>>) -> AnyResult {
    Ok(Box::new(work.await?))
}

impl Operation for ClosureOperation {
    fn name(&self) -> &'static str {
        enclosing_function(self.name)
    }

    fn run(
        mut self: Box<Self>,
        tx: &DatabaseTransaction,
        may_retry: bool,
    ) -> BoxFuture<'_, Executed> {
        Box::pin(async move {
            match run_guarded(self.timeout_ms, async { (self.closure)(tx).await }).await {
                Err(error) if may_retry && error.is_deadlock() => {
                    Executed::retry(error, vec![self])
                }
                outcome => {
                    let reply = self.reply;
                    Executed::new(outcome.as_ref().err().cloned(), move |committed| {
                        // The caller may have stopped waiting.
                        let _ = reply.send(committed.and(outcome));
                    })
                }
            }
        })
    }

    fn fail(self: Box<Self>, error: StoreError) {
        let _ = self.reply.send(Err(error));
    }
}

/// Receives the result of a [`ClosureOperation`], and restores its type.
pub(super) struct Response<T> {
    receiver: oneshot::Receiver<AnyResult>,
    output: PhantomData<T>,
}

impl<T: 'static> Response<T> {
    pub(super) async fn receive(self) -> Result<T, StoreError> {
        let output = self.receiver.await.unwrap_or(Err(StoreError::Closed))?;
        Ok(*output.downcast().expect("the closure returns a T"))
    }
}

/// Turns a panic, or running for longer than `timeout_ms`, into a failure.
pub(super) async fn run_guarded<T>(
    timeout_ms: u64,
    work: impl Future<Output = Result<T, StoreError>>,
) -> Result<T, StoreError> {
    // A panic can only corrupt the transaction's state, and that is rolled back.
    let work = AssertUnwindSafe(work).catch_unwind();
    match tokio::time::timeout(Duration::from_millis(timeout_ms), work).await {
        Ok(Ok(outcome)) => outcome,
        Ok(Err(panic)) => Err(StoreError::Panicked(panic_message(panic.as_ref()))),
        Err(_) => Err(StoreError::TooSlow { limit_ms: timeout_ms }),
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
            ("a::Writer::write", "a::Writer::write"),
        ] {
            assert_eq!(enclosing_function(closure), function);
        }
    }
}
