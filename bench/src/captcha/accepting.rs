//! How long single notices take to be answered while batches are taken in.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use parking_lot::Mutex;
use serde_json::{Value, json};

use super::Captcha;
use crate::latency::Latencies;
use crate::told;

/// Notices a second, each on a connection of its own.
const PER_S: f64 = 200.0;
/// Between two batches, so that the notices that wait do not add up.
const PAUSE: Duration = Duration::from_secs(1);

impl Captcha {
    /// Sends `--accepting` batches, each paused as soon as it is accepted, beside single notices.
    pub(super) async fn measure_accepting(self) -> Result<()> {
        let (batches, size) = (self.accepting, self.batch);
        let customer = Arc::new(self);
        // Written beforehand: the customer's own work is not what is measured.
        let bodies: Vec<Value> = (0..batches)
            .map(|batch| {
                let to: Vec<String> = (0..size).map(|n| format!("13{batch}{n:08}")).collect();
                customer.notice(&to.join(","))
            })
            .collect();
        let (over, answers) =
            (Arc::new(AtomicBool::new(false)), Arc::<Mutex<Vec<(Instant, Duration)>>>::default());
        let asking =
            tokio::spawn(Arc::clone(&customer).notices(Arc::clone(&over), Arc::clone(&answers)));
        let (mut spans, mut accepted_ms) = (Vec::new(), Latencies::default());
        for body in &bodies {
            tokio::time::sleep(PAUSE).await;
            let began = Instant::now();
            let answer = customer.ask("BatchVoiceNotices", body).await?;
            ensure!(answer["statusCode"] == "0", "a batch was refused: {answer}");
            spans.push((began, Instant::now()));
            accepted_ms.add(began.elapsed());
            let id = answer["requestid"].as_str().unwrap_or_default();
            customer.post(&format!("/api/v1/batches/{id}/pause"), &json!({})).await?;
        }
        over.store(true, Ordering::Relaxed);
        asking.await??;
        let (mut beside, mut alone) = (Latencies::default(), Latencies::default());
        for (at, took) in answers.lock().iter() {
            let is_beside = spans.iter().any(|(from, to)| at < to && *at + *took > *from);
            if is_beside { &mut beside } else { &mut alone }.add(*took);
        }
        told::tell(&json!({
            "at": "measured",
            "batches": batches,
            "numbers": size,
            "accepted_in_p50_ms": accepted_ms.quantile_ms(0.5),
            "accepted_in_max_ms": accepted_ms.quantile_ms(1.0),
            "notices": beside.count(),
            "p50_ms": beside.quantile_ms(0.5),
            "p99_ms": beside.quantile_ms(0.99),
            "max_ms": beside.quantile_ms(1.0),
            "alone_notices": alone.count(),
            "alone_p50_ms": alone.quantile_ms(0.5),
            "alone_p99_ms": alone.quantile_ms(0.99),
        }));
        Ok(())
    }

    pub(super) fn notice(&self, to: &str) -> Value {
        json!({
            "appid": self.appid, "to": to, "times": 1,
            "contents": [{ "type": "voice", "content": self.content }],
        })
    }

    /// Notices at an even pace until `over`.
    async fn notices(
        self: Arc<Self>,
        over: Arc<AtomicBool>,
        answers: Arc<Mutex<Vec<(Instant, Duration)>>>,
    ) -> Result<()> {
        let (start, mut asked) = (Instant::now(), tokio::task::JoinSet::new());
        for n in 0_u32.. {
            if over.load(Ordering::Relaxed) {
                break;
            }
            let due = start + Duration::from_secs_f64(f64::from(n) / PER_S);
            tokio::time::sleep_until(due.into()).await;
            let (customer, answers) = (Arc::clone(&self), Arc::clone(&answers));
            asked.spawn(async move {
                let body = customer.notice(&format!("139{n:08}"));
                // Late by the customer's own fault is late all the same: it is measured from when it
                // was due.
                let answer = customer.ask("VoiceNotices", &body).await?;
                ensure!(answer["statusCode"] == "0", "a notice was refused: {answer}");
                answers.lock().push((due, due.elapsed()));
                Ok(())
            });
        }
        while let Some(answer) = asked.join_next().await {
            answer??;
        }
        Ok(())
    }
}
