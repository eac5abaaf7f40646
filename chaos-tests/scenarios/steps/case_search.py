"""A case over 1,000 accounts finds exactly what a scan by IMAP finds, although the node that runs it is killed.

`run` is a part of `sharing_clients.py`.
"""

import json
import random
import re
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from rig.demo import CID, PASSWORD, Demo
from rig.mail import expunge, log_in, message, messages_in, ok
from rig.wait import until
from rig.web import CONSOLE_HOST, Browser

ACCOUNTS = 1_000
WORD = "harbour"
COPIES = "Shared/case-tender@demo.test/"
SEARCH_TIMEOUT_S = 600


def fill_and_scan(site: Demo, number: int, seed: int) -> list[tuple[str, bytes]]:
    """Stores three messages, and then deletes one. Returns those that have the word."""
    address, draw = f"user{number}@demo.test", random.Random(f"{seed} {number}")
    with log_in(site.port(1 + number % len(site.nodes), 143), address, PASSWORD) as server:
        for index, folder in enumerate(["INBOX", "INBOX", "Archive"]):
            text = draw.choice([f"The {WORD.upper()} is closed.", "The hills.", "The river.", "The town."])
            ok(server.append(folder, None, None, message(f"{number} {index}", text)))
        stored = [data for folder in ("INBOX", "Archive") for _, data in messages_in(server, folder)]
        ok(server.select("INBOX"))
        expunge(server, "1")
    return [(address, data) for data in stored if WORD.encode() in data.lower()]


def approve_in_console(site: Demo) -> None:
    """The demo's first account is an administrator, and another person than the holder of the certificate."""
    browser = Browser(site, 1, CONSOLE_HOST)
    browser.sign_in("Overview")
    assert browser.open("/do/approve-case?name=tender") == 200 and WORD in browser.page, browser.page
    browser.submit("The case is approved", "/do/approve-case", name="tender", confirmed="yes")


def show(site: Demo) -> dict[str, Any]:
    """Empty during a failover."""
    return json.loads(site.attempt("case", "show", "tender").stdout or "{}")


def list_copies(site: Demo, node: int) -> list[tuple[str, str]]:
    """Returns each folder with its account. Selects none: a node ends a session that loses its selected folder."""
    with log_in(site.port(node, 143), CID, PASSWORD) as server:
        listing = b"\n".join(ok(server.list('""', f'"{COPIES}*"'))).decode()
    return re.findall(rf'"({re.escape(COPIES)}(\S+) \(\d+\))"', listing)


def read_copies(site: Demo, node: int) -> list[tuple[str, bytes]]:
    folders = list_copies(site, node)
    with log_in(site.port(node, 143), CID, PASSWORD) as server:
        return [(address, data) for folder, address in folders for _, data in messages_in(server, folder)]


def run(programs: Path, work: Path, seed: int) -> str:
    with Demo(programs, work / "case", accounts=ACCOUNTS, groups=4, base_port=26_000).running() as site:
        with ThreadPoolExecutor(4) as threads:
            scans = threads.map(lambda number: fill_and_scan(site, number, seed), range(1, ACCOUNTS + 1))
            expected = Counter(hit for scan in scans for hit in scan)
        site.tool("case enable")
        site.tool(f"case open tender --reason Inquiry --auditor {CID} --all --word {WORD}")
        assert "second person" in site.tool_json("case", "approve", "tender", status=1)
        victim = int(site.tool_json("status")["groups"][0]["leader"].removeprefix("n")[0])
        approve_in_console(site)

        until("the search is under way", lambda: show(site).get("searched", 0) >= ACCOUNTS // 10, SEARCH_TIMEOUT_S)
        before = show(site)
        site.kill(victim)
        assert before["state"] == "searching", "the kill must come before the end of the search"
        case = site.tool_json("case", "show", "tender", "--wait")
        # The demo's mailing list is an account too.
        assert (case["searched"], case["unread_accounts"]) == (ACCOUNTS + 1, []), case
        found = Counter(read_copies(site, next(node for node in site.nodes if node != victim)))
        assert found == expected, (found - expected, expected - found)
        assert case["copies"] == expected.total(), case

        site.tool("case close tender")
        site.recover()
        assert not list_copies(site, victim), "a restarted node shows the copies of a closed case"
    return (
        f"A case over {ACCOUNTS} accounts copies each of {expected.total()} hits once, "
        f"although its node is killed after {before['searched']} accounts"
    )
