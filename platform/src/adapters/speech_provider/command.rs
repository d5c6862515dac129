//! Runs the operator's program without a shell. The text reaches it only on standard input.

use std::process::Stdio;

use anyhow::Context as _;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::process::{ChildStderr, Command};
use yunling_app::config::settings::Speech;
use yunling_app::ports::SynthesisError;
use yunling_domain::Lang;

use super::{MAX_AUDIO_BYTES, MAX_MESSAGE_BYTES, one_line, too_large, unavailable};

/// The program is killed if the future is dropped.
pub(super) async fn run(
    command: &[String],
    settings: &Speech,
    text: &str,
    lang: Lang,
) -> Result<Vec<u8>, SynthesisError> {
    let (program, arguments) = command.split_first().expect("the settings were checked");
    let mut child = Command::new(program)
        .args(arguments)
        .env("YUNLING_SPEECH_LANG", lang.code())
        .envs(settings.voice_for(lang).map(|voice| ("YUNLING_SPEECH_VOICE", voice)))
        .envs(settings.model.as_ref().map(|model| ("YUNLING_SPEECH_MODEL", model)))
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .kill_on_drop(true)
        .spawn()
        .with_context(|| format!("cannot start {program}"))
        .map_err(unavailable)?;
    let pipes = child.stdin.take().zip(child.stdout.take()).zip(child.stderr.take());
    let ((mut stdin, stdout), stderr) = pipes.expect("stdin, stdout and stderr are piped");
    let write = async move {
        // If the program exits without reading, its exit status decides the result.
        let _ = stdin.write_all(format!("{text}\n").as_bytes()).await;
        Ok(())
    };
    let read = async {
        let mut audio = Vec::new();
        let mut stdout = stdout.take(MAX_AUDIO_BYTES as u64 + 1);
        stdout.read_to_end(&mut audio).await.map_err(unavailable)?;
        if audio.len() > MAX_AUDIO_BYTES { Err(too_large()) } else { Ok(audio) }
    };
    let ((), audio, message) = tokio::try_join!(write, read, async { Ok(tail(stderr).await) })?;
    let status = child.wait().await.map_err(unavailable)?;
    if !status.success() {
        return Err(SynthesisError::Unavailable(format!("{program}: {status}: {message}")));
    }
    Ok(audio)
}

/// Reads to the end, so that the program never blocks, and returns the last part.
async fn tail(mut stderr: ChildStderr) -> String {
    let mut buffer = Vec::with_capacity(4_096);
    while let Ok(1..) = stderr.read_buf(&mut buffer).await {
        buffer.drain(..buffer.len().saturating_sub(MAX_MESSAGE_BYTES));
    }
    one_line(&buffer)
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use yunling_app::ports::Synthesiser;

    use super::*;
    use crate::adapters::speech_provider::Provider;

    async fn synthesise(command: &[&str], text: &str) -> Result<String, String> {
        let command = Some(command.iter().map(|word| (*word).to_owned()).collect());
        let timeout_s = if text == "slow" { 1 } else { 30 };
        let settings =
            Speech { command, timeout_s, voice: Some("amy".into()), ..Speech::default() };
        let audio =
            Provider::from_settings(&settings).unwrap().unwrap().synthesise(text, Lang::En).await;
        audio.map(|bytes| String::from_utf8(bytes).unwrap()).map_err(|error| error.to_string())
    }

    #[tokio::test]
    async fn the_program_gets_the_text_and_the_voice() {
        assert_eq!(synthesise(&["cat"], "$HOME; 你好").await.unwrap(), "$HOME; 你好\n");
        let command = ["printenv", "YUNLING_SPEECH_LANG", "YUNLING_SPEECH_VOICE"];
        assert_eq!(synthesise(&command, "x").await.unwrap(), "en\namy\n");
    }

    #[tokio::test]
    async fn errors_include_the_cause() {
        let cases: [(&[&str], &str, &str); 4] = [
            (&["/no/such/program"], "x", "cannot start /no/such/program"),
            (&["sh", "-c", "echo no model >&2; exit 3"], "x", "3: no model"),
            (&["sleep", "60"], "slow", "no audio within 1 s"),
            (&["yes"], "x", "the audio exceeds"),
        ];
        for (command, text, expected) in cases {
            let error = synthesise(command, text).await.unwrap_err();
            assert!(error.contains(expected), "{error}");
        }
    }
}
