"""Debian's Mailman 3 behind Debian's Postfix, both with a configuration of their own. The packaged ones are not used."""

import base64
import contextlib
import json
import sqlite3
import urllib.parse
import urllib.request
import uuid

from rig.host import background, is_listening
from rig.wait import until
from support.list_site import POSTFIX_PORT, postfix

PROGRAMS = "/usr/lib/mailman3/bin"
REST_PORT, LMTP_PORT = 8001, 8024
URL, USER, PASSWORD = f"http://127.0.0.1:{REST_PORT}", "restadmin", "known to the test"
CONFIGURATION = f"""
[mailman]
layout: test
[paths.test]
var_dir: {{root}}
bin_dir: {PROGRAMS}
[webservice]
hostname: 127.0.0.1
port: {REST_PORT}
admin_user: {USER}
admin_pass: {PASSWORD}
workers: 1
[mta]
incoming: mailman.mta.null.NullMTA
smtp_host: 127.0.0.1
smtp_port: {POSTFIX_PORT}
lmtp_port: {LMTP_PORT}
verp_personalized_deliveries: yes
verp_delivery_interval: 1
[archiver.prototype]
enable: yes
"""
UNUSED_RUNNERS = ["bounces", "command", "digest", "nntp", "retry", "task", "virgin"]


class Mailman:
    """It has one list."""

    def __init__(self, work, address):
        self.root, self.address, self.list_id = work / "mailman", address, address.replace("@", ".")

    @contextlib.contextmanager
    def running(self):
        self.root.mkdir()
        file = self.root / "mailman.cfg"
        file.write_text(CONFIGURATION.format(root=self.root) + "".join(f"[runner.{name}]\nstart: no\n" for name in UNUSED_RUNNERS))
        transport = f"transport_maps = inline:{{ {self.address}=lmtp:[127.0.0.1]:{LMTP_PORT} }}"
        command = [f"{PROGRAMS}/master", "-C", file]
        with postfix(self.root.with_name("postfix"), transport), background(command, cwd=self.root) as master:
            until("Mailman listens", lambda: master.poll() is not None or is_listening(REST_PORT) and is_listening(LMTP_PORT))
            self.call("domains", mail_host=self.address.partition("@")[2])
            self.call("lists", fqdn_listname=self.address)
            self.configure(send_welcome_message=False)
            yield self

    def call(self, path, method="POST", **fields):
        login = base64.b64encode(f"{USER}:{PASSWORD}".encode()).decode()
        body = urllib.parse.urlencode(fields).encode() or None
        request = urllib.request.Request(f"{URL}/3.1/{path}", body, {"Authorization": f"Basic {login}"}, method=method)
        with urllib.request.urlopen(request, timeout=120) as response:
            return json.loads(response.read() or "null")

    def configure(self, **settings):
        self.call(f"lists/{self.list_id}/config", "PATCH", **settings)

    def subscribe(self, address, **fields):
        self.call("members", list_id=self.list_id, subscriber=address, pre_verified=True, pre_confirmed=True, pre_approved=True, **fields)

    def subscribe_many(self, addresses):
        """Subscribes the first, and copies its rows for the others. Mailman itself would take minutes."""
        self.subscribe(addresses[0])
        with contextlib.closing(sqlite3.connect(self.root / "data/mailman.db", timeout=60)) as database, database:
            database.row_factory = sqlite3.Row
            tables = ["user", "address", "member"]
            last = {table: dict(database.execute(f"SELECT * FROM {table} ORDER BY id DESC").fetchone()) for table in tables}

            def copy(table, **changes):
                preferences = database.execute("INSERT INTO preferences DEFAULT VALUES").lastrowid
                row = last[table] | changes | {"id": None, "preferences_id": preferences}
                return database.execute(f"INSERT INTO {table} VALUES ({','.join('?' * len(row))})", [*row.values()]).lastrowid

            for address in addresses[1:]:
                user = copy("user", _user_id=uuid.uuid4().hex)
                copy("member", _member_id=uuid.uuid4().hex, address_id=copy("address", email=address, user_id=user))

    def archived(self):
        """The files of the archived posts, oldest first."""
        return sorted(self.root.glob(f"archives/prototype/{self.address}/new/*"), key=lambda file: file.stat().st_mtime_ns)
