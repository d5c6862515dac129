//! Measures the response time of single notices while batches are being accepted.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use parking_lot::Mutex;
use serde_json::{Value, json};

use super::Captcha;
use crate::control;
use crate::latency::Latencies;

/// Each notice uses a new connection.
const NOTICES_PER_S: f64 = 200.0;
/// The pause between batches, so that waiting notices do not accumulate.
const PAUSE: Duration = Duration::from_secs(1);

impl Captcha {
    /// Submits `--accepting` batches while sending single notices. Each batch is paused as soon as
    /// it is accepted.
    pub(super) async fn measure_accepting(self) -> Result<()> {
        let (batches, size) = (self.accepting, self.batch);
        let customer = Arc::new(self);
        // Built in advance, so that the client's own work is not measured.
        let bodies: Vec<Value> = (0..batches)
            .map(|batch| {
                let to: Vec<String> = (0..size).map(|n| format!("13{batch}{n:08}")).collect();
                customer.notice_body(&to.join(","))
            })
            .collect();
        let (stop, samples) =
            (Arc::new(AtomicBool::new(false)), Arc::<Mutex<Vec<(Instant, Duration)>>>::default());
        let notice_task = tokio::spawn(
            Arc::clone(&customer).send_notices(Arc::clone(&stop), Arc::clone(&samples)),
        );
        let (mut spans, mut accept_latencies) = (Vec::new(), Latencies::default());
        for body in &bodies {
            tokio::time::sleep(PAUSE).await;
            let started = Instant::now();
            let response = customer.post_operation("BatchVoiceNotices", body).await?;
            ensure!(response["statusCode"] == "0", "a batch was refused: {response}");
            spans.push((started, Instant::now()));
            accept_latencies.add(started.elapsed());
            let id = response["requestid"].as_str().unwrap_or_default();
            customer.post(&format!("/api/v1/batches/{id}/pause"), &json!({})).await?;
        }
        stop.store(true, Ordering::Relaxed);
        notice_task.await??;
        let (mut during_batch, mut alone) = (Latencies::default(), Latencies::default());
        for (at, latency) in samples.lock().iter() {
            let overlaps_batch = spans.iter().any(|(from, to)| at < to && *at + *latency > *from);
            if overlaps_batch { &mut during_batch } else { &mut alone }.add(*latency);
        }
        control::emit(&json!({
            "at": "measured",
            "batches": batches,
            "numbers": size,
            "accepted_in_p50_ms": accept_latencies.quantile_ms(0.5),
            "accepted_in_max_ms": accept_latencies.quantile_ms(1.0),
            "notices": during_batch.count(),
            "p50_ms": during_batch.quantile_ms(0.5),
            "p99_ms": during_batch.quantile_ms(0.99),
            "max_ms": during_batch.quantile_ms(1.0),
            "alone_notices": alone.count(),
            "alone_p50_ms": alone.quantile_ms(0.5),
            "alone_p99_ms": alone.quantile_ms(0.99),
        }));
        Ok(())
    }

    pub(super) fn notice_body(&self, to: &str) -> Value {
        json!({
            "appid": self.appid, "to": to, "times": 1,
            "contents": [{ "type": "voice", "content": self.content }],
        })
    }

    /// Sends notices at a steady rate until `stop` is set.
    async fn send_notices(
        self: Arc<Self>,
        stop: Arc<AtomicBool>,
        samples: Arc<Mutex<Vec<(Instant, Duration)>>>,
    ) -> Result<()> {
        let (start, mut requests) = (Instant::now(), tokio::task::JoinSet::new());
        for n in 0_u32.. {
            if stop.load(Ordering::Relaxed) {
                break;
            }
            let due = start + Duration::from_secs_f64(f64::from(n) / NOTICES_PER_S);
            tokio::time::sleep_until(due.into()).await;
            let (customer, samples) = (Arc::clone(&self), Arc::clone(&samples));
            requests.spawn(async move {
                let body = customer.notice_body(&format!("139{n:08}"));
                // Latency counts from the due time, so it includes the client's own delays.
                let response = customer.post_operation("VoiceNotices", &body).await?;
                ensure!(response["statusCode"] == "0", "a notice was refused: {response}");
                samples.lock().push((due, due.elapsed()));
                Ok(())
            });
        }
        while let Some(response) = requests.join_next().await {
            response??;
        }
        Ok(())
    }
}
