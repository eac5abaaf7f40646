"""A post to a list survives the kill of its node, and a member leaves with one click. A step of `features.py`."""

import email
import json
import re
import urllib.parse
from pathlib import Path

from rig.demo import BOB, CID, EVE
from rig.wait import until
from support.list_site import LIST, Site, subjects_up_to


def leave_with_one_click(site: Site, member: str) -> None:
    copy = email.message_from_bytes(site.inbox(2, member)[0])
    assert copy["List-Unsubscribe-Post"] == "List-Unsubscribe=One-Click", copy.items()
    # The URL may name the killed node.
    path = urllib.parse.urlsplit(re.findall("<(https://[^>]+)>", copy["List-Unsubscribe"])[0]).path
    for form, is_member in [(None, True), ({"List-Unsubscribe": "One-Click"}, False)]:
        status, page = site.page(2, path, form)
        assert status == 200, (status, page)
        assert (member in json.dumps(site.lists("member", "list", LIST))) == is_member, form


def run(site: Site, _work: Path) -> None:
    site.create_list(LIST, [BOB, CID, EVE], "archive=public")
    site.submit(1, LIST, "first post")
    site.kill(1)
    for member in [BOB, CID, EVE]:
        subjects_up_to(site, 2, member, "first post")
        assert b"\r\nList-Unsubscribe: <" in site.inbox(3, member)[0], member
    until("the archive has the post", lambda: "first post" in site.page(3, f"/lists/{LIST}/archive")[1])
    leave_with_one_click(site, EVE)
    # A second copy of the first post would be queued before this one.
    site.submit(2, LIST, "second post")
    for member in [BOB, CID]:
        assert subjects_up_to(site, 3, member, "second post") == ["first post", "second post"], member
    assert subjects_up_to(site, 3, EVE, "first post") == ["first post"]

    def complete_trace() -> str | None:
        rows = site.attempt("trace", "<second.post@example.net>").stdout
        return rows if BOB in rows and CID in rows else None

    assert EVE not in until("trace shows the members", complete_trace)
