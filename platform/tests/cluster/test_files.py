"""Checks the compose file, alert rules and dashboard of deploy/cluster, and the systemd unit."""

import json
import re
import tempfile
import unittest
from pathlib import Path

from cluster import SAMPLES
from daemons import find, run

CATALOGUE = SAMPLES.parents[1] / "platform/src/telemetry/metrics.txt"
ALERTS = SAMPLES / "prometheus/alerts.yml"
MONITORING = SAMPLES.parents[1] / "docs/operations/monitoring.md"
SUFFIXES = {"histogram": ("_bucket", "_sum", "_count"), "summary": ("", "_sum", "_count")}


def unknown_metrics(expressions: list[str]) -> set[str]:
    rows = re.findall(r"(?m)^(\w+) +(\w+)", CATALOGUE.read_text())
    known = {name + suffix for kind, name in rows for suffix in SUFFIXES.get(kind, ("",))}
    # Without labels, ranges, functions and operators, only metric names remain.
    other = r"\{.*?\}|\[.*?\]|\bby \(.*?\)|\w+ ?(?=\(|by )|\b(unless|and|or|offset)\b"
    names = re.findall(r"[a-z_]\w+", re.sub(other, " ", "\n".join(expressions)))
    return set(names) - known - {"up"}


def dashboard_queries() -> list[str]:
    panels = json.loads((SAMPLES / "grafana/yunling.json").read_text())["panels"]
    return [target["expr"] for panel in panels for target in panel.get("targets", [])]


class Files(unittest.TestCase):
    def test_prometheus_accepts_its_configuration_and_rules(self) -> None:
        output = run(find("promtool"), "check", "config", SAMPLES / "prometheus/prometheus.yml")
        self.assertRegex(output, r"SUCCESS: \d\d+ rules found")

    def test_alerts_fire_on_their_conditions(self) -> None:
        run(find("promtool"), "test", "rules", Path(__file__).with_name("alerts.yml"))

    def test_dashboard_queries_are_valid(self) -> None:
        queries = [query.replace("$__rate_interval", "5m") for query in dashboard_queries()]
        rules = [{"record": f"query:{n}", "expr": query} for n, query in enumerate(queries)]
        with tempfile.NamedTemporaryFile("w") as file:
            json.dump({"groups": [{"name": "dashboard", "rules": rules}]}, file)
            file.flush()
            output = run(find("promtool"), "check", "rules", file.name)
        self.assertRegex(output, r"SUCCESS: \d\d+ rules found")

    def test_queries_name_only_metrics_that_exist(self) -> None:
        alerts = re.findall(r"(?m)^ *expr: (.*)", ALERTS.read_text())
        self.assertEqual(len(alerts), ALERTS.read_text().count("- alert:"))
        self.assertEqual(unknown_metrics(alerts + dashboard_queries()), set())
        wrong = 'sum by (a) (rate(gone_total{b="c"}[5m])) / max(switch_legs_live_count)'
        self.assertEqual(unknown_metrics([wrong]), {"gone_total", "switch_legs_live_count"})

    def test_the_documented_alerts_are_the_rules(self) -> None:
        documented = re.findall(r"(?m)^\| `(Yunling\w+)` \|", MONITORING.read_text())
        self.assertCountEqual(documented, re.findall(r"- alert: (\w+)", ALERTS.read_text()))

    def test_the_dashboard_shows_the_contact_centre(self) -> None:
        names = re.findall(r"\byunling_(?:queue_|agents|phones_)\w*", CATALOGUE.read_text())
        self.assertTrue(names)
        queries = "\n".join(dashboard_queries())
        self.assertEqual([name for name in names if f"{name}{{" not in queries], [])

    def test_systemd_reloads_a_node_with_sighup(self) -> None:
        unit = (SAMPLES.parent / "yunling.service").read_text()
        self.assertIn("ExecReload=/bin/kill -HUP $MAINPID", unit.splitlines())

    def test_the_compose_file_is_valid_and_mounts_existing_files(self) -> None:
        profiles = [f"--profile={name}" for name in ("edge", "node", "database", "monitoring")]
        file = SAMPLES / "compose.yaml"
        services = run(find("docker-compose"), "-f", file, *profiles, "config", "--services")
        expected = {"kamailio", "nginx", "yunling", "postgres", "prometheus", "grafana"}
        self.assertEqual(set(services.split()), expected)
        mounted = re.findall(r"- (\.\.?/\S+?):", file.read_text())
        missing = {name for name in mounted if not (SAMPLES / name).exists()}
        self.assertEqual(missing, {"./secret.key", "./tls"})
