//! Checks that the text-to-speech provider synthesises a sentence in each language.

use std::time::Instant;

use yunling_app::config::settings::Settings;
use yunling_app::media::speech::{decode, test_text};
use yunling_app::ports::Synthesiser;
use yunling_domain::Lang;

use super::report::{Report, bilingual};
use crate::adapters::speech_provider::Provider;

pub(super) async fn check(settings: &Settings, report: &mut Report) {
    let advice = || {
        bilingual!(
            "检查 speech 设置（url 或 command、model、voice、api_key），并确认语音合成服务已启动",
            "check the speech settings (url or command, model, voice, api_key), and that the provider is running"
        )
    };
    let provider = match Provider::from_settings(&settings.speech) {
        Ok(Some(provider)) => provider,
        Ok(None) => return,
        Err(problem) => {
            return report.fail("speech", bilingual!("{problem:#}", "{problem:#}"), advice());
        }
    };
    let mut failures = Vec::new();
    for lang in [Lang::Zh, Lang::En] {
        let started = Instant::now();
        let audio = match provider.synthesise(test_text(lang), lang).await {
            Ok(file) => decode(file).await,
            Err(error) => Err(error),
        };
        let took_ms = started.elapsed().as_millis();
        match audio.map(|audio| audio.duration_ms()) {
            Ok(ms) => report.ok(
                "speech",
                bilingual!(
                    "语音合成（{lang}）可用：{ms} 毫秒的语音耗时 {took_ms} 毫秒",
                    "text to speech ({lang}) made {ms} ms of audio in {took_ms} ms"
                ),
            ),
            Err(reason) => failures.push(bilingual!(
                "语音合成（{lang}）失败：{reason}",
                "text to speech ({lang}) failed: {reason}"
            )),
        }
    }
    // A provider for one language is a valid choice.
    let is_down = failures.len() == Lang::ALL.len();
    for finding in failures {
        if is_down {
            report.fail("speech", finding, advice());
        } else {
            report.warn("speech", finding, advice());
        }
    }
}
