"""Mailing lists on real processes. Needs root. `tests/system/lists.rs` runs the first, and `make lists-test` the others.

lists.py PROGRAMS mailman2 VAR_DIR URLS    each old URL leads to its post; URLS has lines of a path, a tab and a subject
lists.py PROGRAMS kills [KILLS [SEED]]     i23: members here and behind Postfix get all posts, while nodes are killed
lists.py PROGRAMS dnsbl                    i26: Postfix refuses the clients that the site's rules deny
"""

import collections
import contextlib
import itertools
import json
import pathlib
import random
import re
import smtplib
import socket
import subprocess
import sys
import time
import urllib.parse
import urllib.request

from rig.host import workplace
from rig.mail import subject_of
from rig.wait import until
from rig.web import Browser
from support.list_site import LIST, POSTFIX_PORT, Sink, Site, postfix, serve_dns, subjects_up_to

# A list queues the copies for 100 members at a time.
LOCAL_MEMBERS, REMOTE_MEMBERS = 50, 350


def repeat_number_and_message_id(private):
    """Adds a post with the Message-ID of the first one, and a page with the same number. Returns its line of URLS."""
    later = lambda text: text.replace(b"2005", b"2011").replace(b"results 0.", b"results 99.").replace(b"post 0.", b"post 99.")
    mbox, page = private / "physics.mbox/physics.mbox", private / "physics/2011-March/000000.html"
    mbox.write_bytes(mbox.read_bytes() + later(mbox.read_bytes().split(b"\n\nFrom ")[0]) + b"\n\n")
    page.parent.mkdir()
    page.write_bytes(later((private / "physics/2005-March/000000.html").read_bytes()))
    return "/pipermail/physics/2011-March/000000.html\t99."


def mailman2(programs, work, var_dir, urls):
    with Site(programs, work, nodes=1, accounts=1).running() as site:
        site.lists("import", "--mailman2", var_dir)
        added = repeat_number_and_message_id(pathlib.Path(var_dir, "archives/private"))
        site.lists("import", "--mailman2", var_dir)
        browser = Browser(site, 1)
        for line in [*pathlib.Path(urls).read_text().splitlines(), added]:
            path, subject = line.split("\t")
            until(f"{path} leads to a page", lambda: browser.open(path) == 200)
            with browser.opener.open(f"https://localhost:{site.port(1, 443)}{path}") as response:
                # The page has the whole thread, and the fragment names the post.
                [article] = browser.find(f'(?s)<article[^>]* id="{response.url.partition("#")[2]}">(.*?)</article>')
            assert f"Text of post {subject.split()[-1]}" in article, (path, subject, article)
        assert site.page(1, "/pipermail/physics/2005-March/999999.html")[0] == 404
        assert "ann@example.net" in json.dumps(site.lists("member", "list", LIST)).lower()
        assert site.told("queue") == [], "an import sends no mail"


def queued_copies(site, node):
    with urllib.request.urlopen(f"http://127.0.0.1:{site.port(node, 91)}/metrics", timeout=60) as response:
        return sum(map(float, re.findall(r"^holdfast_list_copies_total\S* (\S+)", response.read().decode(), re.MULTILINE)))


def kills(programs, work, count="20", seed="1"):
    draw, sink, nodes = random.Random(seed), Sink(subject_of), [1, 2, 3]
    local = [f"user{number}@demo.test" for number in range(1, LOCAL_MEMBERS + 1)]
    # In the order of addresses, each local member is followed by some remote ones.
    remote = [f"user{number % LOCAL_MEMBERS + 1}@far{number}.example.net" for number in range(REMOTE_MEMBERS)]
    accepted, attempts, interrupted = [], itertools.count(1), 0

    def try_to_post():
        # A post that was not acknowledged may have been stored, so each attempt has its own subject.
        subject = f"post {next(attempts)}"
        with contextlib.suppress(smtplib.SMTPException, OSError):
            site.submit(draw.choice(nodes), LIST, subject)
            accepted.append(subject)
            return True

    def busy_node():
        return next(((node, copies) for node in nodes if (copies := queued_copies(site, node) - before[node])), None)

    with postfix(work / "postfix"), Site(programs, work, accounts=LOCAL_MEMBERS, relay=POSTFIX_PORT).running() as site:
        site.create_list(LIST, local + remote)
        for number in range(1, int(count) + 1):
            before = {node: queued_copies(site, node) for node in nodes}
            until("a post is accepted", try_to_post)
            busy, copies = until("a node hands it out", busy_node, interval_max_s=0.05)
            victim = busy if number % 4 else draw.choice([node for node in nodes if node != busy])
            site.kill(victim)
            interrupted += victim == busy and copies < len(local + remote)
            print(f"kill {number}: n{victim}, after n{busy} had queued {copies:.0f} copies", flush=True)
            site.restart(victim)
        until("a last post is accepted", try_to_post)
        # What a killed node was sending waits for a minute.
        expected = {(member, subject) for member in remote for subject in accepted}
        arrived = lambda: collections.Counter((copy.recipient, copy.data) for copy in sink.copies[:])
        until("each remote member has each post", lambda: expected <= arrived().keys() or time.sleep(1))
        until("the queue is empty", lambda: site.attempt("queue").stdout.strip() == "[]" or time.sleep(1))
        until("Postfix has sent everything", lambda: not any(work.glob("postfix/queue/[ai]*/*")))
        for member in local:
            subjects = collections.Counter(subjects_up_to(site, draw.choice(nodes), member, accepted[-1]))
            assert set(accepted) <= subjects.keys() and set(subjects.values()) == {1}, (member, subjects)
        print(f"{len(accepted)} posts, {count} kills, {interrupted} of them of a node that was last seen amid a post")
        print(f"{len(local)} members here have each post once")
        print(f"{len(remote)} members behind Postfix miss none, and have {len(sink.copies) - len(arrived())} duplicates")


def dnsbl(programs, work):
    def forward(query):
        with socket.socket(type=socket.SOCK_DGRAM) as node:
            node.settimeout(2)
            node.sendto(query, ("127.0.0.1", site.port(1, 53)))
            return node.recv(4096)

    def reply_to(client):
        with smtplib.SMTP("127.0.0.1", POSTFIX_PORT, "out.example.org", timeout=60, source_address=(client, 0)) as server:
            server.mail("zoe@example.org")
            return server.rcpt("ann@example.net")

    subprocess.run(["ip", "address", "add", "192.0.2.1/24", "dev", "lo"], check=True)
    settings = "relay_domains = example.net\nsmtpd_recipient_restrictions = reject_rbl_client bl.demo.test=127.0.0.2"
    with Site(programs, work, nodes=1).running() as site, postfix(work / "postfix", settings):
        serve_dns(forward)
        site.tool_json("spam-rule", "allow", "192.0.2.8")
        site.tool_json("spam-rule", "deny", "192.0.2.0/28")
        until("Postfix refuses a denied client", lambda: reply_to("192.0.2.7")[0] == 554)
        print(*reply_to("192.0.2.7"))
        assert [reply_to(client)[0] for client in ["192.0.2.8", "192.0.2.99"]] == [250, 250]
        site.tool_json("spam-rule", "remove", "192.0.2.0/28")
        until("Postfix accepts the client again", lambda: reply_to("192.0.2.7")[0] == 250)


if __name__ == "__main__":
    with workplace() as work:
        {"mailman2": mailman2, "kills": kills, "dnsbl": dnsbl}[sys.argv[2]](sys.argv[1], work, *sys.argv[3:])
