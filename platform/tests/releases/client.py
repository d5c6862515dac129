"""A minimal HTTP client. It does not use the SDK, which changes along with the API."""

import base64
import json
from contextlib import closing
from dataclasses import dataclass, field
from http.client import HTTPConnection
from typing import Any

from checks import PATIENCE_S
from demo import ACCOUNT


class ApiError(Exception):
    """A response with a status other than 2xx. The message starts with the status."""


@dataclass(frozen=True)
class Client:
    address: str
    headers: dict[str, str] = field(default_factory=dict)

    def basic(self, secret: str, account: str = ACCOUNT) -> "Client":
        encoded = base64.b64encode(f"{account}:{secret}".encode()).decode()
        return Client(self.address, {"Authorization": f"Basic {encoded}"})

    def bearer(self, token: str) -> "Client":
        headers = {"Authorization": f"Bearer {token}", "Yunling-Account": ACCOUNT}
        return Client(self.address, headers)

    def sign_in(self, email: str, password: str, **extra: str) -> "Client":
        session = Client(self.address).post("sessions", dict(extra, email=email, password=password))
        return self.bearer(session["accessToken"])

    def get(self, path: str) -> Any:
        return self.request("GET", path)

    def post(self, path: str, body: object = None) -> Any:
        return self.request("POST", path, body)

    def put(self, path: str, body: object) -> Any:
        return self.request("PUT", path, body)

    def request(self, method: str, path: str, body: object = None) -> Any:
        """Returns parsed JSON or bytes. Relative paths start at /api/v1. A string body is CSV."""
        path = path if path.startswith("/") else f"/api/v1/{path}"
        headers, data = dict(self.headers), None
        if isinstance(body, bytes):
            headers["Content-Type"], data = "application/octet-stream", body
        elif isinstance(body, str):
            headers["Content-Type"], data = "text/csv", body.encode()
        elif body is not None:
            headers["Content-Type"], data = "application/json", json.dumps(body).encode()
        with closing(HTTPConnection(self.address, timeout=PATIENCE_S)) as connection:
            connection.request(method, path, data, headers)
            response = connection.getresponse()
            content = response.read()
        if response.status >= 300:
            raise ApiError(f"{response.status} {method} {path}: {content.decode()}")
        is_json = response.headers.get_content_type() == "application/json"
        return json.loads(content) if is_json else content
