"""The measurements of `bench lists`, which explains the options. Needs root.

Both servers send to the same sink as their smarthost, so personal mail competes with the list for one destination. Timing runs from
the submission of the post to the sink's last 250.
"""

import argparse
import base64
import collections
import contextlib
import email.utils
import hashlib
import http.client
import os
import pathlib
import pickle
import random
import re
import smtplib
import ssl
import statistics
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "chaos-tests/scenarios"))
from peers.mailman3 import Mailman
from rig.demo import ANN, BOB
from rig.host import workplace
from rig.mail import letter, subject_of
from rig.wait import PATIENCE_S, until
from support.list_site import LIST, POSTFIX_PORT, Sink, Site

FRIEND = "friend@example.net"
TEXT = "\r\n".join(["The samples have arrived, and the first results are in the usual place."] * 50)
PERSONAL_INTERVAL_S, POSTS_PER_THREAD, PAGES = 0.25, 10, 75
RATE_LIMITS = "[outbound]\nrecipients_per_hour = 100000\nrecipients_per_day = 100000"

Summary = collections.namedtuple("Summary", "subject signatures")


def summarize(data):
    return Summary(subject_of(data), data.count(b"DKIM-Signature:"))


def addresses(count):
    return [f"member{number}@d{number % max(count // 10, 1)}.test" for number in range(count)]


def hand_out(sink, members, author, person):
    """Posts over the SMTP session `author`, and sends personal mail over `person` meanwhile. Returns copies a second, and a report."""
    sink.copies.clear()
    started, sent = time.monotonic(), {}
    author.sendmail(ANN, [LIST], letter(ANN, LIST, "post", text=TEXT))
    seen, copies, delays, progress = 0, {}, [], started
    while len(copies) < len(members) or len(delays) < len(sent):
        if len(copies) < len(members):
            sent[subject := f"personal {len(sent)}"] = time.monotonic()
            person.sendmail(BOB, [FRIEND], letter(BOB, FRIEND, subject))
        time.sleep(PERSONAL_INTERVAL_S)
        for copy in sink.copies[seen:]:
            seen += 1
            if copy.recipient == FRIEND:
                delays.append(copy.time - sent[copy.data.subject])
            else:
                copies[copy.recipient], progress = copy, copy.time
        assert time.monotonic() < progress + 5 * PATIENCE_S, f"stalled after {len(copies)} copies"
    assert copies.keys() == set(members) and seen == len(members) + len(sent), "each member has one copy"
    assert len({copy.sender for copy in copies.values()}) == len(members), "each copy has its own bounce address"
    seconds, signatures = progress - started, min(copy.data.signatures for copy in copies.values())
    return len(members) / seconds, (
        f"{len(members)} members in {seconds:.1f} s, {len(members) / seconds:.0f} a second, the first after "
        f"{min(copy.time for copy in copies.values()) - started:.1f} s; {signatures} DKIM signatures in each copy. "
        f"{len(delays)} personal messages waited {statistics.median(delays):.2f} s (p50), at most {max(delays):.2f} s."
    )


def measure_mailman(work, sink, members):
    with Mailman(work, LIST).running() as mailman:
        mailman.configure(personalize="individual", default_nonmember_action="accept", archive_policy="never")
        mailman.subscribe_many(members)
        with smtplib.SMTP("127.0.0.1", POSTFIX_PORT, "laptop.example.net") as session:
            rate, report = hand_out(sink, members, session, session)
    print(f"- Mailman 3 with Postfix, VERP and personalization: {report}", flush=True)
    return rate


def peak_megabytes(site, reset=False):
    process = pathlib.Path("/proc", str(site.pid(1)))
    if reset:
        (process / "clear_refs").write_text("5")
    return int(re.search(r"VmHWM:\s*(\d+)", (process / "status").read_text())[1]) * 1024 // 10**6


def measure_holdfast(site, sink, members):
    started = time.monotonic()
    site.create_list(LIST, members)
    adding = time.monotonic() - started
    with site.submission(1, ANN) as author, site.submission(1, BOB) as person:
        before = peak_megabytes(site, reset=True)
        rate, report = hand_out(sink, members, author, person)
    assert all(copy.data.signatures for copy in sink.copies), "each copy is signed"
    memory = f"Memory: {before} MB before, {peak_megabytes(site)} MB at most."
    print(f"- Holdfast, one node: {report} {memory} Adding the members took {adding:.1f} s.")
    return rate


def write_mailman2_list(var, posts):
    config = {"real_name": "old", "host_name": "demo.test", "owner": [ANN], "members": {}, "digest_members": {}}
    for directory in ["lists/old", "archives/private/old.mbox"]:
        (var / directory).mkdir(parents=True)
    (var / "lists/old/config.pck").write_bytes(pickle.dumps(config | {"archive": 1, "archive_private": 0, "advertised": 1}, 2))
    with (var / "archives/private/old.mbox/old.mbox").open("w") as mbox:
        for number in range(posts):
            author, date = f"author{number % 97}@example.net", 1_100_000_000 + 3_600 * number
            parent = f"In-Reply-To: <{number - 1}@example.net>\n" if number % POSTS_PER_THREAD else ""
            mbox.write(
                f"From {author} {time.asctime(time.gmtime(date))}\nFrom: {author}\nDate: {email.utils.formatdate(date)}\n"
                f"Subject: {'Re: ' * bool(parent)}Topic {number // POSTS_PER_THREAD}\nMessage-ID: <{number}@example.net>\n{parent}\n"
                + TEXT[:1000].replace("\r", "")
                + f"\nEnd of post {number}.\n\n"
            )


def measure_archive(site, work, posts):
    write_mailman2_list(work / "var", posts)
    tls = ssl.create_default_context(cafile=site.ca_file)

    def thread_of(number):
        """The page with the thread of a post, after redirects."""
        name = base64.b32encode(hashlib.sha1(f"{number}@example.net".encode()).digest()).decode()
        path = f"/lists/old@demo.test/post/{name}"
        while path:
            connection.request("GET", path.partition("#")[0])
            response = connection.getresponse()
            page, path = response.read().decode(), response.getheader("Location")
        return page

    started = time.monotonic()
    site.lists("import", "--mailman2", work / "var")
    imported = time.monotonic() - started
    with contextlib.closing(http.client.HTTPSConnection("localhost", site.port(1, 443), context=tls)) as connection:
        until("the last post is in the archive", lambda: f"End of post {posts - 1}." in thread_of(posts - 1))
        indexed, times = time.monotonic() - started, []
        for number in random.Random(1).choices(range(posts), k=PAGES):
            started = time.monotonic()
            page = thread_of(number)
            times.append(1000 * (time.monotonic() - started))
            assert f"End of post {number}." in page and f"End of post {number - number % POSTS_PER_THREAD}." in page, page
    print(
        f"- An archive of {posts} posts: imported in {imported:.1f} s, complete after {indexed:.1f} s. The page of a thread of "
        f"{POSTS_PER_THREAD} posts takes {statistics.median(times):.1f} ms (p50), at most {max(times):.1f} ms."
    )


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("programs")
    parser.add_argument("dir", nargs="?", default="/var/tmp")
    parser.add_argument("--parts", default="mailman,holdfast,archive")
    for name, default in [("--members", 10_000), ("--mailman-members", None), ("--posts", 100_000)]:
        parser.add_argument(name, type=int, default=default)
    options = parser.parse_args()
    parts, rates = set(options.parts.split(",")), []
    assert parts <= {"mailman", "holdfast", "archive"}, f"unknown part in {parts}"
    print(f"The load average is {os.getloadavg()[0]:.1f}.\n", flush=True)
    with workplace(options.dir) as work:
        sink = Sink(summarize)
        if "mailman" in parts:
            rates.append(measure_mailman(work, sink, addresses(options.mailman_members or options.members)))
        if parts != {"mailman"}:
            with Site(options.programs, work, nodes=1, settings=RATE_LIMITS).running() as site:
                if "holdfast" in parts:
                    rates.append(measure_holdfast(site, sink, addresses(options.members)))
                if len(rates) == 2:
                    print(f"- Holdfast sends {rates[1] / rates[0]:.1f} times as many copies a second.")
                if "archive" in parts:
                    measure_archive(site, work, options.posts)


if __name__ == "__main__":
    main()
