"""The clients of `make soak` for CardDAV, CalDAV, JMAP, ManageSieve, submission, LDAP and the web pages.

soak_clients.py PROGRAMS DIRECTORY BASE_PORT ACCOUNT

Each client works at random nodes of the running demo in DIRECTORY, while the caller injects faults. The script runs
until its input is closed, and then prints its counts. It exits with 1 as soon as a client reads a wrong value, gets a
permanent error, or has had no success for ten minutes.
"""

import base64
import collections
import concurrent.futures
import http.client
import imaplib
import json
import os
import random
import re
import smtplib
import socket
import ssl
import subprocess
import sys
import threading
import time
import traceback
from collections.abc import Callable
from pathlib import Path
from typing import Any

from rig.demo import ANN, PASSWORD, Demo
from rig.ldap import BASE, INVALID_CREDENTIALS, trusting
from rig.mail import expunge, letter, log_in, ok, subjects_in
from rig.wait import until
from support.cards import card

PAUSE_S = 3
TIMEOUT_S = 60
STALL_TIMEOUT_S = 600
# A write without an answer may take effect late, but not after this many later ones.
LATE_WRITES_MAX = 20
EVENT = (
    "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:-//Holdfast//Test//EN\r\nBEGIN:VEVENT\r\nUID:soak\r\nDTSTAMP:20270101T000000Z\r\n"
    "DTSTART:20270104T090000Z\r\nRRULE:FREQ=WEEKLY\r\nSUMMARY:value {}\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n"
)
JMAP_TEMPORARY_ERRORS = {"serverUnavailable", "serverFail", "serverPartialFail"}


class Unavailable(Exception):
    """A temporary failure, which is expected during a fault."""


TEMPORARY_ERRORS = (Unavailable, OSError, http.client.HTTPException, imaplib.IMAP4.error, subprocess.TimeoutExpired)


def value_in(data: bytes) -> int:
    return int(re.findall(rb"value (\d+)", data)[0])


class Register:
    """One stored number. A read must return the last acknowledged write, or a recent one that got no answer."""

    def __init__(self, write: Callable[[int], object], read: Callable[[], int]) -> None:
        self.write, self.read = write, read
        self.last = 0
        self.unanswered: set[int] = set()

    def step(self) -> None:
        self.last += 1
        self.unanswered = {value for value in self.unanswered if value > self.last - LATE_WRITES_MAX} | {self.last}
        self.write(self.last)
        self.unanswered.remove(self.last)
        found = self.read()
        assert found == self.last or found in self.unanswered, f"read {found} after writing {self.last}"


class Clients:
    def __init__(self, demo: Demo, account: str) -> None:
        self.demo, self.account = demo, account
        self.tls = ssl.create_default_context(cafile=demo.ca_file)
        self.submitted = 0
        # The subjects of the accepted messages that have not arrived yet, and of those that were expunged.
        self.expected: set[str] = set()
        self.expunged: set[str] = set()

    def port(self, standard_port: int) -> int:
        return self.demo.port(random.choice(self.demo.nodes), standard_port)

    def https(self, method: str, path: str, body: bytes | None = None, content_type: str = "application/json") -> bytes:
        login = base64.b64encode(f"{self.account}:{PASSWORD}".encode()).decode()
        connection = http.client.HTTPSConnection("localhost", self.port(443), context=self.tls, timeout=TIMEOUT_S)
        try:
            connection.request(method, path, body, {"Authorization": f"Basic {login}", "Content-Type": content_type})
            response = connection.getresponse()
            data = response.read()
        finally:
            connection.close()
        if response.status >= 500:
            raise Unavailable(response.status)
        assert response.status < 300, (method, path, response.status, data)
        return data

    def dav(self, path: str, content_type: str, encode: Callable[[int], bytes]) -> Register:
        return Register(
            lambda value: self.https("PUT", path, encode(value), content_type),
            lambda: value_in(self.https("GET", path)),
        )

    def jmap(self, method: str, **arguments: object) -> Any:
        using = ["urn:ietf:params:jmap:core", "urn:ietf:params:jmap:mail"]
        session = json.loads(self.https("GET", "/.well-known/jmap"))
        call = [method, {"accountId": session["primaryAccounts"][using[1]], **arguments}, "c"]
        path = "/" + session["apiUrl"].split("/", 3)[3]
        answer = self.https("POST", path, json.dumps({"using": using, "methodCalls": [call]}).encode())
        name, response, _ = json.loads(answer)["methodResponses"][0]
        errors = [response] if name == "error" else list((response.get("notUpdated") or {}).values())
        if any(error["type"] in JMAP_TEMPORARY_ERRORS for error in errors):
            raise Unavailable(errors)
        assert not errors, (method, errors)
        return response

    def jmap_archive(self) -> Any:
        return next(mailbox for mailbox in self.jmap("Mailbox/get")["list"] if mailbox["role"] == "archive")

    def write_sort_order(self, value: int) -> None:
        self.jmap("Email/get", ids=self.jmap("Email/query")["ids"], properties=["subject", "preview"])
        self.jmap("Mailbox/set", update={self.jmap_archive()["id"]: {"sortOrder": value}})

    def sieve(self, command: str) -> bytes:
        """Logs in by ManageSieve, and returns the response to a command."""
        login = base64.b64encode(f"\0{self.account}\0{PASSWORD}".encode()).decode()
        with (
            socket.create_connection(("127.0.0.1", self.port(190)), TIMEOUT_S) as server,
            server.makefile("rb") as lines,
        ):
            response = b""
            for request in ["", f'AUTHENTICATE "PLAIN" "{login}"\r\n', f"{command}\r\n"]:
                server.sendall(request.encode())
                response = b""
                while not (line := lines.readline()).startswith(b"OK"):
                    if not line or line.startswith((b"BYE", b"NO (TRYLATER)")):
                        raise Unavailable(line)
                    assert not line.startswith(b"NO"), (request, line)
                    response += line
            return response

    def submit_and_collect(self) -> None:
        self.submitted += 1
        subject = f"number {self.submitted}"
        try:
            with smtplib.SMTP("127.0.0.1", self.port(587), "laptop.example.net", timeout=TIMEOUT_S) as server:
                server.login(self.account, PASSWORD)
                server.sendmail(self.account, [self.account], letter(self.account, self.account, subject))
                self.expected.add(subject)
        except smtplib.SMTPResponseException as error:
            assert error.smtp_code < 500, error
            raise
        except smtplib.SMTPRecipientsRefused as error:
            assert all(code < 500 for code, _ in error.recipients.values()), error
            raise
        self.collect()

    def collect(self) -> None:
        """Expunges the INBOX, in which no message may appear twice."""
        with log_in(self.port(143), self.account, PASSWORD) as server:
            try:
                subjects = subjects_in(server, "INBOX")
                self.expected -= set(subjects)
                if subjects:
                    ok(server.select("INBOX"))
                    expunge(server, f"1:{len(subjects)}")
            except AssertionError as refusal:
                raise Unavailable(refusal) from refusal
        assert len(subjects) == len(set(subjects) - self.expunged), f"a message has arrived twice: {subjects}"
        self.expunged.update(subjects)

    def search_ldap(self) -> None:
        command = ["ldapsearch", "-x", "-H", f"ldaps://127.0.0.1:{self.port(636)}", "-D", self.account, "-w", PASSWORD]
        command += ["-b", BASE, f"(mail={ANN})", "mail"]
        run = subprocess.run(
            command, env=trusting(self.demo.ca_file), capture_output=True, text=True, timeout=TIMEOUT_S
        )
        assert run.returncode != INVALID_CREDENTIALS, run
        if run.returncode:
            raise Unavailable(run.stderr)
        assert f"mail: {ANN}" in run.stdout, run

    def open_account_page(self) -> None:
        assert b"<form" in self.https("GET", "/account")

    def steps(self) -> dict[str, Callable[[], None]]:
        book, calendar = f"/dav/addressbooks/{self.account}/contacts", f"/dav/calendars/{self.account}/calendar"
        return {
            "CardDAV": self.dav(f"{book}/soak.vcf", "text/vcard", lambda value: card("soak", f"value {value}")).step,
            "CalDAV": self.dav(
                f"{calendar}/soak.ics", "text/calendar", lambda value: EVENT.format(value).encode()
            ).step,
            "JMAP": Register(self.write_sort_order, lambda: self.jmap_archive()["sortOrder"]).step,
            "ManageSieve": Register(
                lambda value: self.sieve(f'PUTSCRIPT "soak" "/* value {value} */ keep;"'),
                lambda: value_in(self.sieve('GETSCRIPT "soak"')),
            ).step,
            "submission": self.submit_and_collect,
            "LDAP": self.search_ldap,
            "web pages": self.open_account_page,
        }


def repeat(name: str, step: Callable[[], None], is_stopped: threading.Event) -> str:
    """Repeats a step, and returns its counts. A failure ends the process."""
    counts = collections.Counter[str]()
    succeeded_at = time.monotonic()
    try:
        while not is_stopped.wait(PAUSE_S):
            try:
                step()
                counts["succeeded"] += 1
                succeeded_at = time.monotonic()
            except TEMPORARY_ERRORS as error:
                counts["failed"] += 1
                assert time.monotonic() < succeeded_at + STALL_TIMEOUT_S, f"no success for ten minutes: {error!r}"
        assert counts["succeeded"] > counts["failed"], counts
    except Exception:
        print(f"the client of {name} has failed:\n{traceback.format_exc()}", file=sys.stderr, flush=True)
        os._exit(1)
    return f"{name}: {counts['succeeded']} steps succeeded, {counts['failed']} failed temporarily"


def main(programs: str, directory: str, base_port: str, account: str) -> None:
    clients = Clients(Demo(programs, Path(directory), base_port=int(base_port)), account)
    steps, is_stopped = clients.steps(), threading.Event()
    with concurrent.futures.ThreadPoolExecutor(len(steps)) as pool:
        runs = [pool.submit(repeat, name, step, is_stopped) for name, step in steps.items()]
        sys.stdin.read()
        is_stopped.set()
    until("all submitted mail has arrived", lambda: clients.collect() or not clients.expected)
    print(*(run.result() for run in runs), sep="\n")


if __name__ == "__main__":
    main(*sys.argv[1:])
