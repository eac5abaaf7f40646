"""What the scenarios of address books share: a minimal CardDAV client, vdirsyncer, and two writers of one card."""

import base64
import concurrent.futures
import http.client
import ssl
import subprocess
import threading
from xml.etree import ElementTree

from rig.demo import ANN, PASSWORD
from rig.wait import until
from support.cards import by_uid, card

OWNER = ANN
BOOK = f"/dav/addressbooks/{OWNER}/contacts/"
CARD_DATA = "{urn:ietf:params:xml:ns:carddav}address-data"
SYNC = """<sync-collection xmlns="DAV:"><sync-token>{}</sync-token><sync-level>1</sync-level>
<prop><getetag/><address-data xmlns="urn:ietf:params:xml:ns:carddav"/></prop></sync-collection>"""
VDIRSYNCER = """
[general]
status_path = "{directory}/status"
[pair books]
a = "here"
b = "there"
collections = ["from b"]
[storage here]
type = "filesystem"
path = "{directory}/books"
fileext = "{extension}"
[storage there]
type = "{protocol}"
url = "{url}"
username = "{user}"
password = "{password}"
verify = "{ca}"
"""


def root_url(site, node):
    return f"https://localhost:{site.port(node, 443)}/"


def assert_same(found, expected):
    differing = {key for key in found.keys() | expected.keys() if found.get(key) != expected.get(key)}
    assert not differing, {key: (found.get(key, b"")[:600], expected.get(key, b"")[:600]) for key in differing}


class Dav:
    """One connection to the default book. After an error, the next request connects again."""

    def __init__(self, site, node):
        tls = ssl.create_default_context(cafile=site.ca_file)
        self.connection = http.client.HTTPSConnection("localhost", site.port(node, 443), context=tls, timeout=60)

    def request(self, method, name="", body=None, headers=()):
        """Returns the status, the ETag and the body."""
        login = {"Authorization": "Basic " + base64.b64encode(f"{OWNER}:{PASSWORD}".encode()).decode()}
        try:
            self.connection.request(method, BOOK + name, body, {**login, **dict(headers)})
            response = self.connection.getresponse()
            return response.status, response.getheader("ETag"), response.read()
        except (OSError, http.client.HTTPException):
            self.connection.close()
            raise

    def put(self, name, data, condition=()):
        return self.request("PUT", name, data, {"Content-Type": "text/vcard", **dict(condition)})[0]

    def changes(self, token=""):
        """Returns the cards that are new or changed since the token, by UID, and the next token."""
        cards, is_truncated = {}, True
        while is_truncated:
            status, _, body = self.request("REPORT", body=SYNC.format(token), headers={"Content-Type": "application/xml"})
            assert status == 207, (status, body)
            answer = ElementTree.fromstring(body)
            cards |= by_uid(data.text.encode() for data in answer.iter(CARD_DATA))
            token = answer.findtext("{DAV:}sync-token")
            is_truncated = any(" 507 " in line.text for line in answer.iter("{DAV:}status"))
        return cards, token


class Vdirsyncer:
    """vdirsyncer with its default settings. It finds the books from the root URL."""

    PROTOCOL, EXTENSION, COLLECTION = "carddav", ".vcf", "contacts"

    def __init__(self, site, directory, node):
        self.site, self.directory, self.book = site, directory, directory / "books" / self.COLLECTION
        (directory / "books").mkdir(parents=True)
        self.move_to(node)

    def move_to(self, node):
        """It keeps what it knows about the cards."""
        values = {"url": root_url(self.site, node), "user": OWNER, "password": PASSWORD, "ca": self.site.ca_file}
        values |= {"protocol": self.PROTOCOL, "extension": self.EXTENSION}
        (self.directory / "config").write_text(VDIRSYNCER.format(directory=self.directory, **values))
        self.run("discover")

    def run(self, command):
        """Returns its log. Waits out a failover."""

        def attempt():
            arguments = ["vdirsyncer", "--config", self.directory / "config", command]
            run = subprocess.run(arguments, input="y\n" * 10, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=120)
            assert run.returncode == 0 or "Service Unavailable" in run.stdout, run.stdout
            return run.returncode == 0 and run.stdout

        return until(f"vdirsyncer {command} succeeds", attempt)

    def sync(self):
        return self.run("sync")

    def cards(self):
        return by_uid(file.read_bytes() for file in self.book.iterdir())

    def change(self, changes):
        """Changes its files. `changes` maps a UID to the new card, or to `None`."""
        files = {uid: file for file in self.book.iterdir() for uid in by_uid([file.read_bytes()])}
        for uid, data in changes.items():
            file = files.get(uid, self.book / f"{uid.encode().hex()}{self.EXTENSION}")
            if data is None:
                file.unlink()
            else:
                file.write_bytes(data)


def changed(cards, changes):
    return {uid: data for uid, data in (cards | changes).items() if data is not None}


def two_writers_give_one_412(site, nodes, rounds):
    """In the first round both create the card, and later both replace the same version of it."""
    writers, start, condition = [Dav(site, node) for node in nodes], threading.Barrier(2), {"If-None-Match": "*"}

    def write(writer, data):
        start.wait()
        return writer.put("contested.vcf", data, condition)

    with concurrent.futures.ThreadPoolExecutor(2) as threads:
        for number in range(rounds):
            versions = [card("contested", f"Round {number} at n{node}") for node in nodes]
            statuses = list(threads.map(write, writers, versions))
            assert sorted(statuses) == [204 if number else 201, 412], (number, statuses)
            loser = statuses.index(412)
            status, tag, data = writers[loser].request("GET", "contested.vcf")
            assert (status, data) == (200, versions[1 - loser]), (number, statuses, status, data)
            condition = {"If-Match": tag}
    assert writers[0].request("DELETE", "contested.vcf", headers=condition)[0] == 204
