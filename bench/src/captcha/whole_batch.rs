//! A batch from its request to its last callback, with or without captchas beside it.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use parking_lot::Mutex;
use serde_json::json;

use super::{CAPTCHAS, Captcha, Seen};
use crate::latency::Latencies;
use crate::{callbacks, told};

/// The run fails if no callback arrives for this long.
const QUIET: Duration = Duration::from_secs(60);

impl Captcha {
    /// Sends at most `--captchas`, and only while the batch is being dialled.
    pub(super) async fn measure_whole_batch(
        self,
        receive: SocketAddr,
        seen: &Mutex<Seen>,
    ) -> Result<()> {
        let callbacks = callbacks::listen(receive).await?;
        let numbers: Vec<String> = (0..self.batch).map(|n| format!("138{n:08}")).collect();
        let answer = self.ask("BatchVoiceNotices", &self.notice(&numbers.join(","))).await?;
        ensure!(answer["statusCode"] == "0", "the batch was refused: {answer}");

        let mut pace = tokio::time::interval(Duration::from_secs_f64(1.0 / self.per_s));
        let (mut asked, mut received, mut received_at) = (Vec::new(), 0, Instant::now());
        while received < numbers.len() + asked.len() {
            pace.tick().await;
            let is_dialling = (1..numbers.len()).contains(&seen.lock().batch_calls);
            if is_dialling && asked.len() < self.captchas as usize {
                let (to, at) = (format!("{CAPTCHAS}{:07}", asked.len()), Instant::now());
                let body = json!({ "appid": self.appid, "to": to, "code": "1234" });
                let answer = self.ask("VoiceCaptchas", &body).await?;
                ensure!(answer["statusCode"] == "0", "a captcha was refused: {answer}");
                asked.push((to, at));
            }
            let count = callbacks.first_at.lock().len();
            if count > received {
                (received, received_at) = (count, Instant::now());
            }
            ensure!(received_at.elapsed() < QUIET, "callbacks stopped after {received}");
        }

        let (seen, called_back) = (seen.lock(), callbacks.first_at.lock());
        let (mut lags, mut invites) = (Latencies::default(), Latencies::default());
        for number in &numbers {
            if let Some((ended, told)) = seen.ended.get(number).zip(called_back.get(number)) {
                lags.add(told.saturating_duration_since(*ended));
            }
        }
        for (to, at) in &asked {
            invites.add(*seen.invited.get(to).context("a captcha was not dialled")? - *at);
        }
        let first = numbers.iter().filter_map(|number| seen.invited.get(number)).min();
        let last = numbers.iter().filter_map(|number| called_back.get(number)).max();
        let (first, last) = first.zip(last).context("the batch was not dialled")?;
        told::tell(&json!({
            "at": "measured",
            "calls": numbers.len(),
            "completed": lags.count(),
            "calls_per_s": numbers.len() as f64 / (*last - *first).as_secs_f64(),
            "callback_p50_ms": lags.quantile_ms(0.5),
            "callback_p99_ms": lags.quantile_ms(0.99),
            "captchas": asked.len(),
            "captcha_p50_ms": invites.quantile_ms(0.5),
            "captcha_p99_ms": invites.quantile_ms(0.99),
        }));
        Ok(())
    }
}
