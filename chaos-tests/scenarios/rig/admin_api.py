"""A client of a demo's HTTP API for administrators."""

import contextlib
import http.client
import json
import ssl
from typing import Any

from rig.demo import Demo
from rig.web import CONSOLE_HOST

REQUEST_TIMEOUT_S = 60


def create_token(demo: Demo, options: str) -> str:
    token = demo.tool(f"token create {options}").strip()
    demo.wait_until_applied()
    return token


def connect(demo: Demo, node: int = 1, source: str = "127.0.0.1") -> http.client.HTTPSConnection:
    context = ssl.create_default_context(cafile=demo.ca_file)
    return http.client.HTTPSConnection(
        "localhost", demo.port(node, 443), context=context, source_address=(source, 0), timeout=REQUEST_TIMEOUT_S
    )


def exchange(
    connection: http.client.HTTPSConnection, path: str, body: Any, token: str, **headers: str
) -> tuple[int, Any]:
    """The status and the JSON of the reply. Without a body, the method is GET."""
    # Not every resolver knows the console's name, so it is only sent in the Host header.
    headers = {"Host": CONSOLE_HOST, **headers} | ({"Authorization": f"Bearer {token}"} if token else {})
    method, content = ("GET", None) if body is None else ("POST", json.dumps(body).encode())
    connection.request(method, f"/api/v1/{path}", content, headers)
    response = connection.getresponse()
    data = response.read()
    return response.status, json.loads(data) if response.getheader("content-type") == "application/json" else data


def request(
    demo: Demo, path: str, body: Any, token: str = "", *, node: int = 1, source: str = "127.0.0.1", **headers: str
) -> tuple[int, Any]:
    with contextlib.closing(connect(demo, node, source)) as connection:
        return exchange(connection, path, body, token, **headers)
