//! The Prometheus recorder: histogram buckets, help texts, and counters that start at 0.

use metrics_exporter_prometheus::{BuildError, Matcher, PrometheusBuilder, PrometheusHandle};

const CATALOGUE: &str = include_str!("metrics.txt");
/// From a fast commit to a phone that rings for a minute.
const DURATION_BUCKETS: &[f64] =
    &[0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0, 30.0, 60.0];
const SIZE_BUCKETS: &[f64] = &[1.0, 2.0, 4.0, 8.0, 16.0, 32.0, 64.0, 128.0, 256.0, 512.0];

/// Installs the process's recorder.
pub(crate) fn install() -> Result<PrometheusHandle, BuildError> {
    let handle = builder()?.install_recorder()?;
    register();
    Ok(handle)
}

/// Distributions that get no buckets here are exported as summaries.
fn builder() -> Result<PrometheusBuilder, BuildError> {
    PrometheusBuilder::new()
        .set_buckets_for_metric(Matcher::Suffix("_duration_seconds".to_owned()), DURATION_BUCKETS)?
        .set_buckets_for_metric(Matcher::Full("yunling_store_commit_size".to_owned()), SIZE_BUCKETS)
}

/// Type, name, initial series and help text of each metric.
fn catalogue() -> impl Iterator<Item = [&'static str; 4]> {
    CATALOGUE.lines().filter(|line| !line.starts_with('#')).filter_map(|line| {
        let (kind, rest) = line.split_once(' ')?;
        let (name, rest) = rest.trim_start().split_once(' ')?;
        let (initial, help) = rest.trim_start().split_once(' ')?;
        Some([kind, name, initial, help.trim_start()])
    })
}

fn register() {
    for [kind, name, initial, help] in catalogue() {
        match kind {
            "counter" => metrics::describe_counter!(name, help),
            "gauge" => metrics::describe_gauge!(name, help),
            _ => metrics::describe_histogram!(name, help),
        }
        if initial == "0" {
            metrics::counter!(name).increment(0);
        } else if let Some((label, values)) = initial.split_once('=') {
            for value in values.split(',') {
                metrics::counter!(name, label => value).increment(0);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use std::path::Path;

    use super::*;

    #[test]
    fn distributions_have_the_listed_type_and_a_help_text() {
        let recorder = builder().unwrap().build_recorder();
        let distributions = || catalogue().filter(|row| matches!(row[0], "histogram" | "summary"));
        metrics::with_local_recorder(&recorder, || {
            register();
            for [_, name, ..] in distributions() {
                metrics::histogram!(name).record(1.0);
            }
        });
        let text = recorder.handle().render();
        for [kind, name, _, help] in distributions() {
            assert!(
                text.contains(&format!("# HELP {name} {help}\n# TYPE {name} {kind}\n")),
                "{name}"
            );
        }
    }

    /// Adds the literal names that the Rust files below `path` pass to a metrics macro.
    fn find_names(path: &Path, names: &mut Vec<String>) {
        if path.is_dir() {
            for entry in path.read_dir().unwrap() {
                find_names(&entry.unwrap().path(), names);
            }
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            let text = std::fs::read_to_string(path).unwrap();
            for kind in ["counter", "gauge", "histogram"] {
                for call in text.split(&format!("{kind}!(")).skip(1) {
                    let literal = call.trim_start().strip_prefix('"');
                    names
                        .extend(literal.and_then(|rest| rest.split('"').next()).map(str::to_owned));
                }
            }
        }
    }

    #[test]
    fn every_metric_in_the_source_is_listed() {
        let mut names = Vec::new();
        for dir in ["src", "app/src", "store/src", "../switch/src", "../workers/src"] {
            find_names(&Path::new(env!("CARGO_MANIFEST_DIR")).join(dir), &mut names);
        }
        assert!(names.len() > 50, "{names:?}");
        names.retain(|name| catalogue().all(|row| row[1] != name.as_str()));
        assert!(names.is_empty(), "add these to platform/src/telemetry/metrics.txt: {names:?}");
    }
}
