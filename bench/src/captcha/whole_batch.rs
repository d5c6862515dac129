//! Measures a batch from its request to its last callback, with or without concurrent captchas.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use parking_lot::Mutex;
use serde_json::json;

use super::{CAPTCHA_PREFIX, Captcha, CarrierLog};
use crate::latency::Latencies;
use crate::{callbacks, control};

/// The run fails if no callback arrives for this long.
const CALLBACK_TIMEOUT: Duration = Duration::from_secs(60);

impl Captcha {
    /// Sends at most `--captchas`, and only while the batch is being dialled.
    pub(super) async fn measure_whole_batch(
        self,
        callback_addr: SocketAddr,
        carrier_log: &Mutex<CarrierLog>,
    ) -> Result<()> {
        let callbacks = callbacks::listen(callback_addr).await?;
        let numbers: Vec<String> = (0..self.batch).map(|n| format!("138{n:08}")).collect();
        let response =
            self.post_operation("BatchVoiceNotices", &self.notice_body(&numbers.join(","))).await?;
        ensure!(response["statusCode"] == "0", "the batch was refused: {response}");

        let mut pace = tokio::time::interval(Duration::from_secs_f64(1.0 / self.per_s));
        let (mut captcha_requests, mut received, mut received_at) = (Vec::new(), 0, Instant::now());
        while received < numbers.len() + captcha_requests.len() {
            pace.tick().await;
            let is_dialling = (1..numbers.len()).contains(&carrier_log.lock().batch_calls);
            if is_dialling && captcha_requests.len() < self.captchas as usize {
                let (to, at) =
                    (format!("{CAPTCHA_PREFIX}{:07}", captcha_requests.len()), Instant::now());
                let body = json!({ "appid": self.appid, "to": to, "code": "1234" });
                let response = self.post_operation("VoiceCaptchas", &body).await?;
                ensure!(response["statusCode"] == "0", "a captcha was refused: {response}");
                captcha_requests.push((to, at));
            }
            let count = callbacks.first_at.lock().len();
            if count > received {
                (received, received_at) = (count, Instant::now());
            }
            ensure!(received_at.elapsed() < CALLBACK_TIMEOUT, "callbacks stopped after {received}");
        }

        let (carrier_log, callback_times) = (carrier_log.lock(), callbacks.first_at.lock());
        let (mut callback_lags, mut invite_latencies) =
            (Latencies::default(), Latencies::default());
        for number in &numbers {
            if let Some((ended, notified_at)) =
                carrier_log.ended_at.get(number).zip(callback_times.get(number))
            {
                callback_lags.add(notified_at.saturating_duration_since(*ended));
            }
        }
        for (to, at) in &captcha_requests {
            invite_latencies
                .add(*carrier_log.invited_at.get(to).context("a captcha was not dialled")? - *at);
        }
        let first = numbers.iter().filter_map(|number| carrier_log.invited_at.get(number)).min();
        let last = numbers.iter().filter_map(|number| callback_times.get(number)).max();
        let (first, last) = first.zip(last).context("the batch was not dialled")?;
        control::emit(&json!({
            "at": "measured",
            "calls": numbers.len(),
            "completed": callback_lags.count(),
            "calls_per_s": numbers.len() as f64 / (*last - *first).as_secs_f64(),
            "callback_p50_ms": callback_lags.quantile_ms(0.5),
            "callback_p99_ms": callback_lags.quantile_ms(0.99),
            "captchas": captcha_requests.len(),
            "captcha_p50_ms": invite_latencies.quantile_ms(0.5),
            "captcha_p99_ms": invite_latencies.quantile_ms(0.99),
        }));
        Ok(())
    }
}
