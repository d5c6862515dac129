"""A minimal OpenID Connect provider, and a sign-in through it."""

import base64
import hashlib
import json
import threading
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager
from http.client import HTTPConnection, HTTPMessage
from http.server import BaseHTTPRequestHandler, HTTPServer
from urllib.parse import parse_qs, urlencode, urlsplit

from checks import PATIENCE_S, until

#: A stored identity includes its issuer, so the port is fixed. It is below the ephemeral range.
PORT = 18_471
ISSUER = f"http://127.0.0.1:{PORT}"
SETTINGS = {"name": "corp", "issuer": ISSUER, "client_id": "yunling"}

#: Two Mersenne primes make a test RSA key without a crypto library.
P, Q, EXPONENT = 2**1279 - 1, 2**2203 - 1, 65_537
KEY_BYTES = ((P * Q).bit_length() + 7) // 8
SHA256_PREFIX = bytes.fromhex("3031300d060960864801650304020105000420")


def sign_in(address: str, email: str, subject: str) -> str:
    """Returns the error code of a sign-in at the node `address`, or "" if it succeeds."""
    with _provide():
        started = _redirect(address, "start", "")
        query = parse_qs(urlsplit(started["Location"]).query)
        claims = {"iss": ISSUER, "aud": SETTINGS["client_id"], "exp": int(time.time()) + 600}
        claims |= {"sub": subject, "email": email, "email_verified": True}
        # The token endpoint returns the authorization code as the ID token.
        code = _token(claims | {"nonce": query["nonce"][0]})
        callback = f"callback?{urlencode({'state': query['state'][0], 'code': code})}"
        finished = _redirect(address, callback, started["Set-Cookie"].partition(";")[0])
    return finished["Location"].partition("signInError=")[2]


class _Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        if self.path == "/jwks_uri":
            modulus, exponent = _encode((P * Q).to_bytes(KEY_BYTES)), _encode(EXPONENT.to_bytes(3))
            self._reply({"keys": [{"kty": "RSA", "n": modulus, "e": exponent}]})
        else:
            endpoints = ("authorization_endpoint", "token_endpoint", "jwks_uri")
            self._reply({"issuer": ISSUER} | {name: f"{ISSUER}/{name}" for name in endpoints})

    def do_POST(self) -> None:
        form = parse_qs(self.rfile.read(int(self.headers["Content-Length"])).decode())
        self._reply({"id_token": form["code"][0]})

    def _reply(self, body: object) -> None:
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def log_message(self, format: str, *args: object) -> None:
        pass


@contextmanager
def _provide() -> Iterator[None]:
    def bind() -> HTTPServer | None:
        try:
            return HTTPServer(("127.0.0.1", PORT), _Handler)
        except OSError:
            # Another run of this suite holds the port for one sign-in.
            return None

    with until(bind, f"port {PORT} is free") as server:
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        try:
            yield
        finally:
            server.shutdown()


def _redirect(address: str, step: str, cookie: str) -> HTTPMessage:
    with closing(HTTPConnection(address, timeout=PATIENCE_S)) as connection:
        path = f"/api/v1/oidc/{SETTINGS['name']}/{step}"
        connection.request("GET", path, headers={"Cookie": cookie})
        return connection.getresponse().headers


def _token(claims: object) -> str:
    """Returns a JWT that is signed with RS256 (RFC 8017, section 9.2)."""
    signed = ".".join(_encode(json.dumps(part).encode()) for part in ({"alg": "RS256"}, claims))
    digest = b"\0" + SHA256_PREFIX + hashlib.sha256(signed.encode()).digest()
    padded = int.from_bytes(b"\1" + digest.rjust(KEY_BYTES - 2, b"\xff"))
    signature = pow(padded, pow(EXPONENT, -1, (P - 1) * (Q - 1)), P * Q)
    return f"{signed}.{_encode(signature.to_bytes(KEY_BYTES))}"


def _encode(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")
