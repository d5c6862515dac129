//! Fills a running node's outbox with callbacks that all become due at one instant after the
//! filling, for `cargo xtask bench deliveries`.
//!
//! `cargo run -p yunling-store --example fill_deliveries DATABASE_URL COUNT ACCOUNT APPLICATION
//! URL`
//!
//! Each belongs to its own conversation and is the size of a notice result.

use yunling_domain::{AccountId, ApplicationId, ConversationId, Micros};
use yunling_store::deliveries::{self, NewDelivery};
use yunling_store::{OpenOptions, Store};

type BoxError = Box<dyn std::error::Error>;

/// The lowest expected insert rate.
const MIN_ROWS_PER_S: u32 = 2_500;

#[tokio::main]
async fn main() -> Result<(), BoxError> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let [database, count, account, application, url] = arguments.as_slice() else {
        return Err("expected DATABASE_URL COUNT ACCOUNT APPLICATION URL".into());
    };
    let (count, account) = (count.parse::<u32>()?, AccountId::new(account.as_str()));
    let application = ApplicationId::new(application.as_str());
    let due_at = now()?.plus_ms(5_000 + i64::from(count / MIN_ROWS_PER_S) * 1_000);
    let store = Store::open(database, OpenOptions::default()).await?;
    let rows = (0..count).map(|n| NewDelivery {
        id: format!("msg_bench{n:09}"),
        application: application.clone(),
        conversation_id: Some(ConversationId::new(format!("CVbench{n:09}"))),
        seq: 0,
        kind: "notice.result".to_owned(),
        url: url.clone(),
        url_source: None,
        body: format!(
            "{{\"callid\":\"CAbench{n:09}\",\"result\":\"0\",\"userdata\":\"{:450}\"}}",
            ""
        ),
        created_at: due_at,
    });
    let writing = store.writer().write_rows(rows.collect(), move |tx, chunk: Vec<NewDelivery>| {
        let account = account.clone();
        Box::pin(async move {
            for row in &chunk {
                deliveries::insert(tx, &account, row).await?;
            }
            Ok(())
        })
    });
    writing.await.map_err(|stopped| stopped.error)?;
    store.close().await?;
    if now()? > due_at {
        return Err("inserting took so long that callbacks became due before it finished".into());
    }
    Ok(())
}

#[expect(clippy::disallowed_methods, reason = "the node uses the wall clock")]
fn now() -> Result<Micros, BoxError> {
    let since = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH)?;
    Ok(Micros(i64::try_from(since.as_micros())?))
}
