"""`caldav-server-tester` finds no more gaps at a demo than at Debian's Cyrus, and the two exchange invitations by mail.
Needs root, and a Python with `caldav-server-tester` and `vobject`.

caldav_cyrus.py PROGRAMS
"""

import logging
import smtplib
import sys

import dns.flags
import dns.message
import dns.rdatatype
import dns.rrset
from caldav.compatibility_hints import FeatureSet
from caldav.davclient import DAVClient
from caldav_server_tester.checker import ServerQuirkChecker

from peers import cyrus
from rig.demo import ANN, BOB, PASSWORD, Demo
from rig.host import workplace
from rig.wait import until
from steps.meetings_between_sites import Person, exchange, meeting
from support.cards import card
from support.list_site import SINK_PORT, Sink, serve_dns

SETTINGS = '[inbound]\nresolvers = ["127.0.0.1"]'
# Without this script Cyrus only stores the mail.
APPLY_INVITATIONS = 'require "vnd.cyrus.imip";\r\nprocessimip;\r\n'
EXPECTED_GAPS = {
    "save-load.journal": "journals are not offered",
    "scheduling.schedule-tag.stable-partstat": "RFC 6638 3.2.10 demands a new tag after every PUT",
}


def at_holdfast(site: Demo, address: str) -> DAVClient:
    url = f"https://localhost:{site.port(1, 443)}/dav/"
    return DAVClient(url, username=address, password=PASSWORD, ssl_verify_cert=str(site.ca_file))


def at_cyrus(user: str) -> DAVClient:
    return DAVClient(cyrus.DAV_URL, username=user, password=cyrus.PASSWORD)


def find_gaps(server: str, client: DAVClient, colleague: DAVClient) -> tuple[set[str], set[str]]:
    """Returns the features that the tester expects and finds lacking, and those for which it has no result."""
    checker = ServerQuirkChecker(client, debug_mode=None, extra_clients=[colleague])
    checker.check_all()
    checker.cleanup()
    found = checker.features_checked.dotted_feature_set_list(compact=False)
    levels = {name: result.get("support", "full") for name, result in found.items() if FeatureSet().is_supported(name)}
    untested = {name for name, level in levels.items() if level == "unknown"}
    gaps = {name for name, level in levels.items() if level != "full"} - untested
    print(f"{server} has {len(gaps)} gaps in {len(levels)} features, and {len(untested)} have no result", flush=True)
    for name in sorted(gaps | untested):
        print(f"  {name}: {levels[name]}", flush=True)
    return gaps, untested


def compare_gaps(site: Demo) -> None:
    ours, untested = find_gaps("Holdfast", at_holdfast(site, ANN), at_holdfast(site, BOB))
    theirs, _ = find_gaps("Cyrus", at_cyrus(cyrus.USER), at_cyrus(cyrus.COLLEAGUE))
    assert len(ours) <= len(theirs)
    assert ours <= EXPECTED_GAPS.keys(), ours - EXPECTED_GAPS.keys()
    assert not untested, untested


def answer_query(packet: bytes) -> bytes:
    """The only record is the SPF record of Cyrus's domain, which confirms its authors."""
    query = dns.message.from_wire(packet)
    response, [question] = dns.message.make_response(query, recursion_available=True), query.question
    response.flags |= dns.flags.AA
    if (question.name.to_text().lower(), question.rdtype) == (f"{cyrus.HOST}.", dns.rdatatype.TXT):
        response.answer.append(dns.rrset.from_text(question.name, 0, "IN", "TXT", '"v=spf1 ip4:127.0.0.1 -all"'))
    return response.to_wire()


def forward_to_cyrus(sink: Sink) -> None:
    """Cyrus has no SMTP server. This passes it the demo's outgoing mail by LMTP, unchanged."""
    while sink.copies:
        copy = sink.copies.pop(0)
        with smtplib.LMTP("127.0.0.1", cyrus.LMTP, "relay.example.net") as server:
            server.sendmail(copy.sender, [copy.recipient], copy.data)


def stranger_changes_nothing(site: Demo, stranger: Person, person: Person) -> None:
    stranger.create(meeting("from-a-stranger", stranger, [person]))
    command = ["trace", "--from", stranger.address]
    until("the invitation is judged", lambda: "invitation: " in site.run(*command).stdout)
    assert person.copy("from-a-stranger") is None
    print("An invitation from Cyrus changes no calendar while its author is in no address book", flush=True)


def exchange_invitations(site: Demo, sink: Sink) -> None:
    ours = [Person(at_holdfast(site, address), address) for address in (ANN, BOB)]
    theirs = [Person(at_cyrus(user), f"{user}@{cyrus.HOST}") for user in (cyrus.USER, cyrus.COLLEAGUE)]
    for user in (cyrus.USER, cyrus.COLLEAGUE):
        cyrus.activate_script(user, APPLY_INVITATIONS)
    exchange("from-holdfast", ours[0], theirs, lambda: forward_to_cyrus(sink))
    print("Holdfast invites, changes and cancels, and Cyrus answers", flush=True)

    stranger_changes_nothing(site, theirs[0], ours[0])
    contact = card("organizer", "Ann at Cyrus", f"EMAIL:{theirs[0].address}")
    for person in ours:
        book = f"{person.client.url}addressbooks/{person.address}/contacts/"
        assert person.client.put(f"{book}organizer.vcf", contact, {"Content-Type": "text/vcard"}).status == 201
    exchange("from-cyrus", theirs[0], ours, lambda: forward_to_cyrus(sink))
    print("Cyrus invites, changes and cancels, and Holdfast answers", flush=True)


def main(programs: str) -> None:
    # The library warns of each oddity that the tester provokes.
    logging.disable(logging.CRITICAL)
    cyrus.unpack()
    with workplace() as work:
        serve_dns(answer_query)
        sink = Sink()
        site = Demo(programs, work / "demo", nodes=1, groups=1, accounts=2, relay=SINK_PORT, settings=SETTINGS)
        with site.running(), cyrus.running(relay=site.port(1, 25)):
            compare_gaps(site)
            exchange_invitations(site, sink)


if __name__ == "__main__":
    main(*sys.argv[1:])
