"""Clients of a demo's HTTPS port: one for its pages, and one for JMAP."""

import base64
import html
import json
import re
import ssl
import subprocess
import urllib.error
import urllib.parse
import urllib.request
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from rig.demo import ANN, PASSWORD, Demo
from rig.wait import PATIENCE_S

# Each of these texts is on only one page.
SIGN_IN_PAGE = 'action="/account/sign-in"'
CODE_PAGE = 'action="/account/code"'
ACCOUNT_PAGE = 'value="sign-out"'
CONSOLE_HOST = "console.localhost"
JMAP_MAIL = tuple(f"urn:ietf:params:jmap:{name}" for name in ["core", "mail", "submission"])


def https_opener(ca_file: Path, *handlers: urllib.request.BaseHandler) -> urllib.request.OpenerDirector:
    """Trusts only this CA, and uses no proxy."""
    tls = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=ca_file))
    return urllib.request.build_opener(urllib.request.ProxyHandler({}), tls, *handlers)


class Browser:
    """Keeps its cookies, and the last page. All nodes have the same host name, so each gets the cookies."""

    def __init__(self, demo: Demo, node: int, host: str = "localhost") -> None:
        self.opener = https_opener(demo.ca_file, urllib.request.HTTPCookieProcessor())
        self.demo = demo
        self.node = node
        self.host = host
        self.page = ""

    def authority(self) -> str:
        return f"{self.host}:{self.demo.port(self.node, 443)}"

    def open(self, path: str = "/account", form: dict[str, str] | None = None) -> int:
        """Returns the HTTP status."""
        url = f"https://localhost:{self.demo.port(self.node, 443)}{path}"
        body = None if form is None else urllib.parse.urlencode(form).encode()
        # Not every resolver knows the names below localhost, so the name is only sent in the Host header.
        request = urllib.request.Request(url, body, {"Host": self.authority()})
        try:
            response = self.opener.open(request, timeout=60)
        except urllib.error.HTTPError as refusal:
            response = refusal
        with response:
            self.page = response.read().decode()
            return response.status

    def find(self, pattern: str) -> list[str]:
        return [html.unescape(text) for text in re.findall(pattern, self.page)]

    def submit(self, expected: str, path: str = "/account", status: int = 200, **fields: str) -> None:
        """Sends a form of the last page, with its token. The answer must contain `expected`."""
        tokens = self.find('name="token" value="([^"]+)')
        answer = self.open(path, {"token": tokens[-1], **fields} if tokens else fields)
        assert answer == status and expected in self.page, (path, fields, answer, self.page)

    def reload(self, expected: str) -> None:
        status = self.open()
        assert status == 200 and expected in self.page, (status, self.page)

    def sign_in(self, expected: str, password: str = PASSWORD, status: int = 200) -> None:
        self.submit(expected, "/account/sign-in", status, address=ANN, password=password)

    def type_code(self, expected: str, code: str, status: int = 200) -> None:
        self.submit(expected, "/account/code", status, code=code)

    def secrets(self) -> list[str]:
        return self.find('"secret">([^<]+)')


def post_account_form(demo: Demo, user: str, fields: str, path: str = "/account") -> str:
    """Sends a form with the password and without a session. Returns the page that answers it."""
    form = f"address={user}&password={PASSWORD}&{fields}"
    url = f"https://localhost:{demo.port(1, 443)}{path}"
    with https_opener(demo.ca_file).open(url, form.encode(), timeout=60) as page:
        return page.read().decode()


def totp(key: str, when: str = "now") -> str:
    command = ["oathtool", "--totp", "--base32", "--now", when, key]
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout.strip()


def next_totp(key: str) -> str:
    """The set-up has used the current code, and a node accepts the next one already."""
    return totp(key, "30 seconds")


class JmapClient:
    """Uses the primary account of the second capability in `using`."""

    def __init__(
        self, demo: Demo, node: int, using: Sequence[str] = JMAP_MAIL, user: str = ANN, password: str = PASSWORD
    ) -> None:
        self.using = using
        self.opener = https_opener(demo.ca_file)
        login = base64.b64encode(f"{user}:{password}".encode()).decode()
        self.opener.addheaders = [("Authorization", f"Basic {login}")]
        self.origin = f"https://localhost:{demo.port(node, 443)}"
        self.session = json.load(self.opener.open(f"{self.origin}/.well-known/jmap"))
        self.account = self.session["primaryAccounts"][using[1]]

    def open(self, url_name: str, body: bytes | None = None, **variables: object) -> Any:
        """Requests a URL of the session object, and returns the response."""
        url = self.session[url_name].format(accountId=self.account, **variables)
        assert url.startswith(self.origin), url
        request = urllib.request.Request(url, body, {"Content-Type": "application/json"})
        return self.opener.open(request, timeout=PATIENCE_S)

    def call(self, method: str, **arguments: object) -> Any:
        request = {"using": self.using, "methodCalls": [[method, {"accountId": self.account, **arguments}, "c"]]}
        name, response, _ = json.load(self.open("apiUrl", json.dumps(request).encode()))["methodResponses"][0]
        assert name == method and not response.get("notCreated"), response
        return response
