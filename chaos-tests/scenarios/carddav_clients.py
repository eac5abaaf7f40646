"""Thunderbird, vdirsyncer, Evolution and a JMAP client share an address book at different nodes of a demo, while nodes are killed.
Then `caldav_clients.py` does the same for calendars. Needs root.

carddav_clients.py PROGRAMS [SEED [KILLS]]
"""

import concurrent.futures
import contextlib
import http.client
import itertools
import random
import sys
import threading

from peers.desktop import evolution, thunderbird
from rig.demo import BASE_PORT, PASSWORD, Demo
from rig.host import workplace
from rig.wait import until
from rig.web import JmapClient
from steps import caldav_clients, shared_books
from support.address_books import BOOK, OWNER, Dav, Vdirsyncer, assert_same, changed, root_url, two_writers_give_one_412
from support.cards import APPLE, AWKWARD, by_uid, card

NODES, ACCOUNTS, RACES, PUTS_BETWEEN_KILLS = [1, 2, 3], 4, 200, 10
USING = ["urn:ietf:params:jmap:core", "urn:ietf:params:jmap:contacts"]


def received(requests):
    """The cards in the responses to Thunderbird, which rewrites them before it stores them."""
    return by_uid(text.encode() for request in requests for text in request["received"])


def thunderbird_finds_both_books(site, bird, cards):
    books = {book["name"]: book["isReadOnly"] for book in bird.call("discover", OWNER, PASSWORD, root_url(site, 2))}
    assert books == {"contacts": False, "site-people": True}, books
    people = bird.call("cards", "site-people")
    assert {person["email"] for person in people.values()} >= {f"user{number}@demo.test" for number in range(1, ACCOUNTS + 1)}, people
    assert_same({uid: data for uid, data in received(bird.call("requests")).items() if uid not in people}, cards)
    shown = bird.call("cards", "contacts")
    assert shown.keys() == cards.keys() and shown["scripts"]["name"] == "Zoë Ångström 山田 🙂", shown


def thunderbird_to_vdirsyncer(bird, vdirsyncer, created, edited, deleted):
    before = vdirsyncer.cards()
    bird.call("create", "contacts", card(created, "Tö & <Bird>", "EMAIL:bird@example.net", version="4.0").decode())
    bird.call("rename", "contacts", edited, "Renamed in Thunderbird")
    bird.call("remove", "contacts", deleted)
    requests = bird.call("requests")
    writes = [(request["method"], request["status"]) for request in requests if request["method"] != "REPORT"]
    assert writes == [("PUT", 201), ("PUT", 204), ("DELETE", 204)], writes
    sent = by_uid(request["body"].encode() for request in requests if request["method"] == "PUT")
    assert sent.keys() == {created, edited} and b"Renamed in Thunderbird" in sent[edited], sent
    vdirsyncer.sync()
    assert_same(vdirsyncer.cards(), changed(before, sent | {deleted: None}))


def thunderbird_gets_only(bird, written, vdirsyncer):
    """It uses its sync token, and does not list the book again."""
    bird.call("sync", "contacts")
    requests = bird.call("requests")
    assert {(request["method"], request["status"]) for request in requests} == {("REPORT", 207)}, requests
    assert "<sync-token>" in requests[0]["body"], requests[0]
    assert_same(received(requests), written)
    assert bird.call("cards", "contacts").keys() == vdirsyncer.cards().keys()


def change_files(vdirsyncer, created, edited, deleted):
    """Returns the cards that vdirsyncer has uploaded."""
    written = {created: card(created, "New <&> ü", line_end="\n"), edited: card(edited, "Renamed in a file")}
    vdirsyncer.change(written | {deleted: None})
    vdirsyncer.sync()
    return written


def sync_while_nodes_are_killed(site, bird, vdirsyncer):
    """vdirsyncer begins at n1, and Thunderbird at n2."""
    site.kill(3)
    thunderbird_gets_only(bird, change_files(vdirsyncer, "file-1", "folded", "markup"), vdirsyncer)
    thunderbird_to_vdirsyncer(bird, vdirsyncer, "bird-1", "Plus+And.Dots..", "photo")
    bird.call("sync", "contacts")
    bird.call("requests")
    print("Thunderbird and vdirsyncer sync both ways while the third node is down", flush=True)

    site.restart(3)
    written = change_files(vdirsyncer, "file-2", "bird-1", "file-1")
    site.kill(2)
    bird.call("moveTo", root_url(site, 3))
    thunderbird_gets_only(bird, written, vdirsyncer)
    thunderbird_to_vdirsyncer(bird, vdirsyncer, "bird-2", "file-2", "line-feeds")
    bird.call("sync", "site-people")
    assert not received(bird.call("requests")), "the token of the site's people holds at another node"
    bird.call("sync", "contacts")
    bird.call("requests")
    print("Thunderbird's node is killed, and it goes on at another with its sync tokens", flush=True)

    site.restart(2)
    site.kill(1)
    vdirsyncer.move_to(2)
    assert "Copying" not in (log := vdirsyncer.sync()), log
    thunderbird_gets_only(bird, change_files(vdirsyncer, "file-3", "bird-2", "file-2"), vdirsyncer)
    site.restart(1)
    print("vdirsyncer's node is killed, and it goes on at another without copying a card again", flush=True)


def thunderbird_recovers_from_an_unknown_token(bird, vdirsyncer):
    written = change_files(vdirsyncer, "file-4", "file-3", "bird-2")
    bird.call("setToken", "contacts", "data:,unknown")
    bird.call("sync", "contacts")
    assert_same(received(bird.call("requests")), written)
    assert bird.call("cards", "contacts").keys() == vdirsyncer.cards().keys()
    print("Thunderbird compares all cards after its token was refused", flush=True)


def thunderbird_repeats_a_change_after_an_outage(site, bird, vdirsyncer):
    """Thunderbird is at n3, which has no quorum without the others."""
    for node in (1, 2):
        site.kill(node)
    assert bird.call("failsToRename", "contacts", "file-4", "Renamed without a quorum")
    for node in (1, 2):
        site.restart(node)
    for node in NODES:
        until(f"n{node} serves cards", lambda: Dav(site, node).put("file-5.vcf", card("file-5", "Five"), {}) in (201, 204))
    bird.call("sync", "contacts")
    vdirsyncer.sync()
    assert b"Renamed without a quorum" in vdirsyncer.cards()["file-4"], vdirsyncer.cards()["file-4"]
    print("Thunderbird repeats a change that a node without a quorum could not store", flush=True)


def jmap_changes_one_line(site, vdirsyncer):
    client, before = JmapClient(site, 3, USING), vdirsyncer.cards()
    contacts = {contact["uid"]: contact for contact in client.call("ContactCard/get", ids=None)["list"]}
    assert contacts.keys() == before.keys(), sorted(contacts)
    ada = contacts["apple"]
    assert [email["address"] for email in ada["emails"].values()] == ["ada@example.net"], ada
    [note] = ada["notes"]
    response = client.call("ContactCard/set", update={ada["id"]: {f"notes/{note}/note": "second note"}})
    assert not response.get("notUpdated"), response
    vdirsyncer.sync()
    after = vdirsyncer.cards()
    old, new = APPLE.splitlines(keepends=True), after["apple"].splitlines(keepends=True)
    assert [line for line in new if line in old] == [line for line in old if not line.startswith(b"NOTE")], new
    assert any(line.startswith(b"NOTE") and line.endswith(b":second note\r\n") for line in new), new
    assert_same(after, before | {"apple": after["apple"]})
    print("A JMAP client sees every card, and its change reaches vdirsyncer with the other lines intact", flush=True)


def evolution_syncs_both_ways(site, home, vdirsyncer):
    before = vdirsyncer.cards()
    with evolution(home, site.ca_file) as backend:
        found = backend.call("edit_book", root_url(site, 3) + BOOK[1:])
    assert sorted(found) == sorted(before), found
    vdirsyncer.sync()
    after = vdirsyncer.cards()
    assert b"FN:Eve" in after["evolution"] and b"FN:Renamed in Evolution" in after["scripts"], after
    assert_same(after, changed(before, {"evolution": after["evolution"], "scripts": after["scripts"], "group": None}))
    print("Evolution reads every card, and creates, edits and deletes", flush=True)


def kills_lose_no_card(site, kills, draw):
    """A client at each node creates cards without a pause. One that was not acknowledged may be stored, but only intact."""
    sent, acknowledged, is_over = {}, {node: [] for node in NODES}, threading.Event()
    _, token = Dav(site, 2).changes()

    def write(node):
        client = Dav(site, node)
        for uid in itertools.takewhile(lambda _: not is_over.is_set(), (f"n{node}-{number}" for number in itertools.count())):
            sent[uid], status = card(uid, f"Card {uid}"), None
            with contextlib.suppress(OSError, http.client.HTTPException):
                status = client.put(f"{uid}.vcf", sent[uid], {"If-None-Match": "*"})
            assert status in (201, 429, 500, 503, None), (uid, status)
            if status == 201:
                acknowledged[node].append(uid)
            else:
                is_over.wait(0.2)

    def wait_for_more():
        goals = {node: len(acknowledged[node]) + PUTS_BETWEEN_KILLS for node in NODES}
        has_more = lambda: all(len(acknowledged[node]) >= goals[node] for node in NODES)
        until("every node stores cards", lambda: has_more() or any(writer.done() and not writer.result() for writer in writers))

    with concurrent.futures.ThreadPoolExecutor(len(NODES)) as threads:
        writers = [threads.submit(write, node) for node in NODES]
        try:
            for victim in draw.choices(NODES, k=kills):
                wait_for_more()
                site.kill(victim)
                site.restart(victim)
            wait_for_more()
        finally:
            is_over.set()
    for writer in writers:
        writer.result()
    expected = set(itertools.chain(*acknowledged.values()))
    for node in NODES:
        stored, _ = Dav(site, node).changes(token)
        assert_same(stored, {uid: sent[uid] for uid in expected | stored.keys()})
    print(f"After {kills} kills, every node has each of {len(expected)} acknowledged cards", flush=True)


def main(programs, seed="1", kills="8"):
    with workplace() as work, Demo(programs, work / "demo", accounts=ACCOUNTS, relay=BASE_PORT).running() as site:
        vdirsyncer = Vdirsyncer(site, work / "vdirsyncer", 1)
        vdirsyncer.change(AWKWARD)
        vdirsyncer.sync()
        with thunderbird(work / "thunderbird", site.ca_file) as bird:
            thunderbird_finds_both_books(site, bird, AWKWARD)
            print(f"Thunderbird gets {len(AWKWARD)} cards byte for byte, and the site's people as a read-only book", flush=True)
            sync_while_nodes_are_killed(site, bird, vdirsyncer)
            thunderbird_recovers_from_an_unknown_token(bird, vdirsyncer)
            thunderbird_repeats_a_change_after_an_outage(site, bird, vdirsyncer)
        jmap_changes_one_line(site, vdirsyncer)
        evolution_syncs_both_ways(site, work / "evolution", vdirsyncer)
        two_writers_give_one_412(site, [1, 3], RACES)
        print(f"Two writers of one card get one 412 in each of {RACES} rounds", flush=True)
        shared_books.run(site, work)
        caldav_clients.run(site, work / "calendars")
        kills_lose_no_card(site, int(kills), random.Random(seed))


if __name__ == "__main__":
    main(*sys.argv[1:])
