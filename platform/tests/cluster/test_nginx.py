"""Connection limits and certificate renewal of the nginx samples, with a mock node."""

import re
import resource
import shutil
import signal
import socket
import ssl
import tempfile
import threading
import unittest
from contextlib import ExitStack, suppress
from pathlib import Path

from checks import PATIENCE_S, until
from cluster import EDGE, SAMPLES, make_certificate, reserve_network
from daemons import Daemon, find

#: docs/operations/sizing.md plans 1,700 WebPhones on a node. Each has two WebSockets.
WEBSOCKETS = 2 * 1700
MAIN = "/etc/nginx/nginx.conf"
TEMPORARY_PATHS = "".join(
    f"{name}_temp_path {name};" for name in ("client_body", "proxy", "fastcgi", "scgi", "uwsgi")
)


def compose_service() -> str:
    return re.findall(r"(?ms)^  nginx:\n(.*?)^  \w", (SAMPLES / "compose.yaml").read_text())[0]


def read_head(connection: socket.socket) -> bytes:
    head = b""
    while not head.endswith(b"\r\n\r\n") and (chunk := connection.recv(4096)):
        head += chunk
    return head


class MockNode:
    """Accepts every WebSocket and answers every other request with 204."""

    def __init__(self, stack: ExitStack) -> None:
        self.listener = stack.enter_context(socket.create_server(("127.0.0.1", 0)))
        self.websockets: list[socket.socket] = []
        self._thread = threading.Thread(target=self._serve, daemon=True)
        self._thread.start()
        stack.callback(self._stop)

    def _serve(self) -> None:
        with suppress(OSError):
            while True:
                connection, _ = self.listener.accept()
                connection.settimeout(PATIENCE_S)
                if b"Upgrade: websocket" in read_head(connection):
                    self.websockets.append(connection)
                    connection.sendall(b"HTTP/1.1 101 OK\r\nUpgrade: websocket\r\n\r\n")
                else:
                    with connection:
                        connection.sendall(b"HTTP/1.1 204 OK\r\nConnection: close\r\n\r\n")

    def _stop(self) -> None:
        self.listener.shutdown(socket.SHUT_RDWR)
        self._thread.join()
        for connection in self.websockets:
            connection.close()


class Nginx(unittest.TestCase):
    def setUp(self) -> None:
        limits = resource.getrlimit(resource.RLIMIT_NOFILE)
        self.max_files = limits[1]
        resource.setrlimit(resource.RLIMIT_NOFILE, (self.max_files, self.max_files))
        self.addCleanup(resource.setrlimit, resource.RLIMIT_NOFILE, limits)
        self.stack = self.enterContext(ExitStack())
        folder = Path(self.stack.enter_context(tempfile.TemporaryDirectory(prefix="yunling-")))
        #: A copy of deploy/, and the file system that nginx sees.
        self.deploy, self.root = folder / "deploy", folder / "root"
        shutil.copytree(SAMPLES.parent, self.deploy)
        self.address = (f"{self.stack.enter_context(reserve_network())}.{EDGE}", 8443)
        self.node = MockNode(self.stack)
        self.certificates = self.deploy / "cluster/tls"
        self.certificates.mkdir(exist_ok=True)
        self.issue_certificate()

    def issue_certificate(self) -> bytes:
        """Renames new files over the old ones, as ACME clients do. Returns the certificate."""
        pem, key = self.certificates / "new.pem", self.certificates / "new.key"
        make_certificate(self.address[0], pem, key)
        key.rename(key.with_stem("yunling"))
        text = pem.rename(pem.with_stem("yunling")).read_text()
        self.tls = ssl.create_default_context(cadata=text)
        # Thousands of full handshakes are slow, and TLS 1.2 resumes without a key exchange.
        self.tls.maximum_version = ssl.TLSVersion.TLSv1_2
        self.session: ssl.SSLSession | None = None
        return ssl.PEM_cert_to_DER_cert(text)

    def start(self, mounts: dict[str, Path]) -> Daemon:
        """Starts one worker with the usual soft limit of 1,024 open files."""
        edits = {
            "worker_processes auto": "worker_processes 1",
            # The test cannot raise the machine's hard limit.
            r"(?<=worker_rlimit_nofile )\d+": lambda n: str(min(int(n[0]), self.max_files)),
            r"(?m)^http \{": f"http {{ access_log off; {TEMPORARY_PATHS}",
            "listen 443": "listen {}:{}".format(*self.address),
            r"server \S+:8080": "server {}:{}".format(*self.node.listener.getsockname()),
            " /etc/": f" {self.root}/etc/",
        }
        for target, source in mounts.items():
            if source.suffix == ".conf":
                text = source.read_text()
                for pattern, replacement in edits.items():
                    text = re.sub(pattern, replacement, text)
                source.write_text(text)
            path = Path(f"{self.root}{target}")
            path.parent.mkdir(parents=True, exist_ok=True)
            # Like a bind mount, a hard link keeps a file that has since been replaced.
            (path.symlink_to if source.is_dir() else path.hardlink_to)(source)
        options = ["-e", "stderr", "-p", self.root, "-c", f"{self.root}{MAIN}"]
        options += ["-g", "daemon off; pid nginx.pid; error_log stderr;"]
        limited = ["sh", "-c", 'ulimit -Sn 1024 && exec "$@"', "sh"]
        nginx = Daemon(self.root / "nginx.log", *limited, find("nginx"), *options)
        self.stack.callback(nginx.stop)
        nginx.wait_until((self.root / "nginx.pid").exists)
        return nginx

    def start_as_in_compose(self) -> Daemon:
        volumes = re.findall(r"(?m)^ +- (\S+?):(\S+?):ro$", compose_service())
        return self.start({target: self.deploy / "cluster" / source for source, target in volumes})

    def request(self, path: str, status: int, headers: str = "") -> ssl.SSLSocket:
        connection = socket.create_connection(self.address, PATIENCE_S)
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        client = self.tls.wrap_socket(
            connection, server_hostname=self.address[0], session=self.session
        )
        self.stack.enter_context(client)
        self.session = self.session or client.session
        client.sendall(f"GET {path} HTTP/1.1\r\nHost: voice.example.com\r\n{headers}\r\n".encode())
        self.assertEqual(read_head(client)[:12], b"HTTP/1.1 %d" % status)
        return client

    def open_websocket(self, path: str) -> ssl.SSLSocket:
        return self.request(path, 101, "Connection: Upgrade\r\nUpgrade: websocket\r\n")

    def assert_open(self, clients: list[ssl.SSLSocket]) -> None:
        for client, node in zip(clients, self.node.websockets, strict=True):
            client.sendall(b"?")
            self.assertEqual(node.recv(1), b"?")
            node.sendall(b"!")
            self.assertEqual(client.recv(1), b"!")

    def assert_carries_the_planned_load(self) -> None:
        clients = []
        try:
            while len(clients) < WEBSOCKETS:
                clients += [self.open_websocket(path) for path in ("/cti", "/sip/token")]
        except (OSError, AssertionError) as error:
            self.fail(f"refused after {len(clients)} WebSockets: {error}")
        self.request("/api/v1/applications", 204)
        self.assert_open(clients)

    def test_one_worker_of_the_single_node_sample_carries_the_planned_webphones(self) -> None:
        self.start(
            {
                MAIN: self.deploy / "nginx-main.conf",
                "/etc/nginx/conf.d/yunling.conf": self.deploy / "nginx.conf",
                "/etc/ssl/certs/yunling.pem": self.certificates / "yunling.pem",
                "/etc/ssl/private/yunling.key": self.certificates / "yunling.key",
            }
        )
        self.assert_carries_the_planned_load()

    def test_one_worker_of_the_cluster_sample_carries_the_planned_webphones(self) -> None:
        self.start_as_in_compose()
        self.assert_carries_the_planned_load()

    def test_the_container_allows_the_open_files_that_a_worker_asks_for(self) -> None:
        main = (self.deploy / "nginx-main.conf").read_text()
        connections = int(re.findall(r"worker_connections (\d+);", main)[0])
        files = int(re.findall(r"worker_rlimit_nofile (\d+);", main)[0])
        self.assertLess(connections, files)
        self.assertLessEqual(files, int(re.findall(r"nofile: (\d+)", compose_service())[0]))

    def test_a_reload_serves_a_renewed_certificate_and_keeps_websockets(self) -> None:
        nginx = self.start_as_in_compose()
        client = self.open_websocket("/cti")
        renewed = self.issue_certificate()
        nginx.process.send_signal(signal.SIGHUP)

        def is_served() -> bool:
            with suppress(OSError):
                served = ssl.get_server_certificate(self.address, timeout=PATIENCE_S)
                return ssl.PEM_cert_to_DER_cert(served) == renewed
            return False

        until(is_served, "nginx serves the renewed certificate")
        self.assert_open([client])
