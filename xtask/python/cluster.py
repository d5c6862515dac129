"""Runs deploy/cluster on one machine: PostgreSQL, Kamailio, nginx, three nodes and two carriers.

Each 10.0.0.x in the configuration becomes a loopback address. `cargo xtask cluster` runs this
file, and the `cluster` test suite imports it.
"""

import argparse
import base64
import json
import os
import secrets
import shutil
import signal
import socket
import sys
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager, suppress
from http.client import HTTPConnection
from pathlib import Path

from checks import until
from daemons import Daemon, find, run
from demo import ACCOUNT, APPLICATION, OWNER, PASSWORD, TOKEN, WEBHOOK_SECRET

SAMPLES = Path(__file__).resolve().parents[2] / "deploy/cluster"
#: The last byte of each address, as in the samples.
EDGE, NODES, DATABASE = 10, (11, 12, 13), 20
CARRIERS = {"carrier-a": 107, "carrier-b": 108}
HOTLINE = "01080001001"
AUTHORIZATION = "Basic " + base64.b64encode(f"{ACCOUNT}:{TOKEN}".encode()).decode()
NGINX_MAIN = """daemon off; master_process off; pid nginx.pid; error_log stderr; events {}
http {
    access_log off;
    add_header X-Node $upstream_addr always;
    client_body_temp_path body; proxy_temp_path proxy;
    fastcgi_temp_path fastcgi; scgi_temp_path scgi; uwsgi_temp_path uwsgi;
    include yunling.conf;
}"""


class Cluster:
    """The processes of a cluster. `stack` stops them in reverse order. A lone node uses SQLite."""

    def __init__(self, binary: Path, stack: ExitStack, hosts: tuple[int, ...] = NODES) -> None:
        self.hosts = hosts
        #: More arguments for `carrier-sim`.
        self.carrier_options: list[str] = []
        self.binary = binary
        self.stack = stack
        self.network = stack.enter_context(reserve_network())
        self.folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="yunling-")))
        # As root, PostgreSQL runs as another user, which must reach its folder.
        self.folder.chmod(0o711)
        self.url = f"https://{self.ip(EDGE)}:8443"
        self.certificate = self.folder / "yunling.pem"
        self.nodes: dict[int, Daemon] = {}
        self._secret_key = f"cluster {secrets.token_hex(32)}\n"

    def ip(self, host: int) -> str:
        return f"{self.network}.{host}"

    def start(self, account: dict[str, object], databases: dict[int, str] | None = None) -> None:
        """Starts everything. `databases` gives nodes another HOST:PORT for PostgreSQL."""
        if len(self.hosts) > 1:
            self._start_postgres()
        self._start_carriers()
        self._start_kamailio()
        self._start_nginx()
        self.stack.callback(self._stop_nodes)
        for host in self.hosts:
            self._configure_node(host, (databases or {}).get(host))
            self.start_node(host)
        tenant = self._write("tenant.yaml", json.dumps({"accounts": [account]}))
        trunks = self._render("trunks.yaml", {"max_cps: 50": "max_cps: 1000"})
        for file in (trunks, tenant):
            run(self.binary, "apply", "-f", file, "--config", self._settings(NODES[0]))
        until(lambda: all(map(self._is_configured, self.hosts)), "all nodes reach the carriers")
        self.wait_for_nodes(self.hosts)

    def start_node(self, host: int) -> None:
        log = self.folder / f"node-{host}.log"
        node = self.nodes[host] = Daemon(
            log, self.binary, "serve", "--config", self._settings(host)
        )
        node.wait_until(lambda: self.get(host, "/healthz"))

    def get(self, host: int, path: str) -> str:
        """Asks one node directly. Returns the body of a 200 response, or else an empty string."""
        with closing(HTTPConnection(self.ip(host), 8080, timeout=10)) as node, suppress(OSError):
            node.request("GET", path, headers={"Authorization": AUTHORIZATION})
            response = node.getresponse()
            return response.read().decode() if response.status == 200 else ""
        return ""

    def _is_configured(self, host: int) -> bool:
        metrics = self.get(host, "/metrics")
        trunks = (f'switch_trunk_alive{{trunk="{name}"}} 1' in metrics for name in CARRIERS)
        return all(trunks) and bool(self.get(host, "/api/v1/applications"))

    def kamcmd(self, *arguments: str) -> str:
        return run(find("kamcmd"), "-s", f"unix:{self.folder}/kamailio_ctl", *arguments)

    def load_dispatcher_list(self, text: str) -> None:
        self._write("dispatcher.list", text)
        if "error" in (output := self.kamcmd("dispatcher.reload")):
            raise RuntimeError(output)

    def wait_for_nodes(self, hosts: tuple[int, ...]) -> None:
        """Waits until Kamailio sends calls to exactly these nodes."""

        def active() -> tuple[int, ...]:
            listed = " ".join(self.kamcmd("dispatcher.list").split())
            return tuple(host for host in NODES if f"{self.ip(host)}:5060 FLAGS: A" in listed)

        until(lambda: active() == hosts, f"Kamailio uses the nodes {hosts}")

    def _settings(self, host: int) -> Path:
        return self.folder / f"node-{host}.yaml"

    def _configure_node(self, host: int, database: str | None) -> None:
        data = self.folder / f"node-{host}"
        data.mkdir(mode=0o700)
        (data / "secret.key").touch(mode=0o600)
        (data / "secret.key").write_text(self._secret_key)
        address = database or f"{self.ip(DATABASE)}:5432"
        postgres = "postgres://yunling:PASSWORD@{}/yunling"
        url = postgres.format(address) if len(self.hosts) > 1 else f"sqlite://{data}/yunling.db"
        edits = {
            '"10001"': f'"{10001 + NODES.index(host)}"',
            "10.0.0.11": self.ip(host),
            postgres.format("10.0.0.20:5432"): url,
            "/var/lib/yunling": str(data),
            "https://voice.example.com": self.url,
            # Connections to any loopback address come from 127.0.0.1.
            "10.0.0.10/32": "127.0.0.1/32",
            "\ncalls:": '\ncallbacks: { allow: ["127.0.0.0/8"] }\ncalls:',
        }
        self._render("yunling.yaml", edits, self._settings(host).name)

    def _stop_nodes(self) -> None:
        for node in self.nodes.values():
            node.kill()

    def _start_postgres(self) -> None:
        data = self.folder / "postgres"
        data.mkdir()
        user = "postgres" if os.geteuid() == 0 else None
        if user:
            shutil.chown(data, user)
        options = ["-U", "yunling", "-A", "trust", "-E", "UTF8", "--no-sync"]
        run(find("initdb"), "-D", data, *options, user=user)
        options = ["-h", self.ip(DATABASE), "-p", "5432", "-k", "", "-c", "fsync=off"]
        server = self._start("postgres", find("postgres"), "-D", data, *options, user=user)
        server.wait_until(lambda: "ready to accept connections" in server.output())
        url = f"postgres://yunling@{self.ip(DATABASE)}:5432/postgres"
        run(find("psql"), "--no-psqlrc", "-d", url, "-c", "CREATE DATABASE yunling")

    def _start_carriers(self) -> None:
        for name, host in CARRIERS.items():
            events = self.folder / f"{name}.jsonl"
            options = ["--listen", f"{self.ip(host)}:5060", "--events", str(events)]
            options += self.carrier_options
            self._start(name, self.binary, "carrier-sim", *options).wait_until(events.exists)

    def _start_kamailio(self) -> None:
        edits = {"198.51.100.7": self.ip(107), "198.51.100.8": self.ip(108)}
        self._render("kamailio/dispatcher.list", edits)
        edits = {"/etc/kamailio": str(self.folder), "/run/kamailio": str(self.folder)}
        config = self._render("kamailio/kamailio.cfg", edits)
        server = self._start("kamailio", find("kamailio"), "-DD", "-f", config, "-Y", self.folder)
        server.wait_until((self.folder / "kamailio_ctl").exists)

    def _start_nginx(self) -> None:
        edge = self.ip(EDGE)
        make_certificate(edge, self.certificate, self.folder / "yunling.key")
        edits = {
            "listen 443": f"listen {edge}:8443",
            "/etc/ssl/certs/": "",
            "/etc/ssl/private/": "",
        }
        self._render("nginx.conf", edits, "yunling.conf")
        main = self._write("nginx.conf", NGINX_MAIN)
        server = self._start("nginx", find("nginx"), "-e", "stderr", "-c", main, "-p", self.folder)
        server.wait_until((self.folder / "nginx.pid").exists)

    def _start(self, name: str, *command: str | Path, user: str | None = None) -> Daemon:
        daemon = Daemon(self.folder / f"{name}.log", *command, user=user)
        self.stack.callback(daemon.stop)
        return daemon

    def _render(self, sample: str, edits: dict[str, str], name: str | None = None) -> Path:
        text = (SAMPLES / sample).read_text()
        for old, new in edits.items():
            if old not in text:
                raise ValueError(f"deploy/cluster/{sample} does not contain {old!r}")
            text = text.replace(old, new)
        return self._write(name or Path(sample).name, text.replace("10.0.0.", f"{self.network}."))

    def _write(self, name: str, text: str) -> Path:
        (self.folder / name).write_text(text)
        return self.folder / name


def make_certificate(address: str, certificate: Path, key: Path) -> None:
    """Writes a self-signed certificate for an IP address."""
    options = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes"]
    options += ["-subj", f"/CN={address}", "-addext", f"subjectAltName=IP:{address}"]
    run(find("openssl"), "req", "-x509", *options, "-keyout", key, "-out", certificate)


@contextmanager
def reserve_network() -> Iterator[str]:
    """Reserves a loopback /24, so that several clusters can run at once."""
    for third in range(256):
        with socket.socket(type=socket.SOCK_DGRAM) as guard:
            try:
                guard.bind((f"127.78.{third}.1", 5060))
            except OSError:
                continue
            yield f"127.78.{third}"
            return
    raise RuntimeError("cannot bind UDP port 5060 on 127.78.x.1: another program listens on it")


def demo_account(**application: str) -> dict[str, object]:
    """An account whose hotline rings two agents on the simulated carrier."""
    agent = {"phone": "pstn", "reached_off_duty": True, "queues": {"support": 1}}
    return {
        "sid": ACCOUNT,
        "token": TOKEN,
        "name": "Demo",
        "users": [{"email": OWNER, "password": PASSWORD, "role": "owner"}],
        "caller_ids": [{"number": HOTLINE, "trunks": list(CARRIERS)}],
        "applications": [
            {"sid": APPLICATION, "name": "demo", "webhook_secret": WEBHOOK_SECRET, **application}
        ],
        "inbound_numbers": [
            {"number": HOTLINE, "application": APPLICATION, "to": {"queue": "support"}}
        ],
        "queues": [{"name": "support", "wrap_up_s": 0}],
        "agents": [
            {"number": "1001", "pstn_number": "13900100050", **agent},
            {"number": "1002", "pstn_number": "13900200050", **agent},
        ],
    }


def _banner(cluster: Cluster) -> str:
    captcha = json.dumps({"appid": APPLICATION, "to": "13800100000", "code": "1234"})
    nodes = "".join(
        f"  node      http://{cluster.ip(host)}:8080 (process {node.process.pid})\n"
        for host, node in cluster.nodes.items()
    )
    return f"""The cluster is ready: {cluster.url} (Ctrl-C stops it and deletes its data)
  sign in   {OWNER} / {PASSWORD}
  SIP       {cluster.ip(EDGE)}:5060
{nodes}  files     {cluster.folder}

Send a verification code:
curl --cacert {cluster.certificate} {cluster.url}/Accounts/{ACCOUNT}/VoiceCaptchas \\
  -u {ACCOUNT}:{TOKEN} -d '{captcha}'
"""


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", type=Path, help="the yunling executable")
    binary = parser.parse_args().binary.resolve()
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda *_: sys.exit())
    with suppress(KeyboardInterrupt), ExitStack() as stack:
        cluster = Cluster(binary, stack)
        cluster.start(demo_account())
        print(_banner(cluster), flush=True)
        signal.pause()


if __name__ == "__main__":
    main()
