"""Authors with each DMARC policy post to lists with each setting. dkimpy and authheaders verify the copies of a local and a remote
member, by DKIM alone, as after forwarding. Needs root and Debian's Python.

lists_dmarc.py PROGRAMS
"""

import collections
import contextlib
import email
import email.utils
import itertools
import re
import subprocess
import sys
import time
from base64 import b64encode

import authheaders
import authres
import dkim
import dns.flags
import dns.message
import dns.query
import dns.rcode
import dns.rdatatype
import dns.rrset

from rig.demo import BOB, PASSWORD
from rig.host import workplace
from rig.mail import letter, send
from rig.wait import until
from support.list_site import Sink, Site, serve_dns

LIST_DOMAIN, REMOTE_MEMBER = "demo.test", "member@example.net"
POLICIES = ["norecord", "none", "quarantine", "reject"]
SIGNED_FIELDS = b"from to subject date message-id reply-to mime-version content-type".split()
# Exim also signs that a message has no fields of a list.
PROOFS = {"signed": SIGNED_FIELDS, "exim": [*SIGNED_FIELDS, b"list-id", b"list-unsubscribe"], "spf": None, "local": None}
SETTINGS = {
    "default": [],
    "prefix": ["subject-prefix=[lab]"],
    "footer": ["footer=The list of the laboratory"],
    "reply": ["reply-to=list"],
    "unaligned": ["rewrite-from=unaligned", "footer=The list of the laboratory"],
    "always": ["rewrite-from=always"],
}


def domain_of(policy, proof):
    # authheaders cuts a domain off at a hyphen.
    return f"{proof}{policy}.test"


def make_records(key):
    """TXT records by name."""
    public = subprocess.run(["openssl", "pkey", "-pubout", "-outform", "DER"], input=key, check=True, capture_output=True).stdout
    records = {f"_dmarc.{LIST_DOMAIN}": "v=DMARC1; p=reject; adkim=s; aspf=s"}
    for policy, proof in itertools.product(POLICIES, PROOFS):
        domain = domain_of(policy, proof)
        records[domain] = "v=spf1 ip4:127.0.0.1 -all" if proof == "spf" else "v=spf1 ?all"
        records[f"test._domainkey.{domain}"] = f"v=DKIM1; k=rsa; p={b64encode(public).decode()}"
        if policy != "norecord":
            records[f"_dmarc.{domain}"] = f"v=DMARC1; p={policy}; adkim=s; aspf=s"
    return records


def txt(site, records, name):
    """The domains of local authors publish the keys of the cluster."""
    if not (match := re.fullmatch(r"(hf.*\._domainkey)\.(demo|local\w+)\.test", name)):
        return records.get(name)
    query = dns.message.make_query(f"{match[1]}.demo.test", "TXT", use_edns=0, payload=4096)
    return next((b"".join(rrset[0].strings).decode() for rrset in dns.query.udp(query, "127.0.0.1", 2, site.port(1, 53)).answer), None)


def answer(site, records, packet):
    """The resolver is also the name server of each domain."""
    query = dns.message.from_wire(packet)
    response, [question] = dns.message.make_response(query, recursion_available=True), query.question
    response.flags |= dns.flags.AA
    name, kind = question.name.to_text(omit_final_dot=True).lower(), dns.rdatatype.to_text(question.rdtype)
    if text := txt(site, records, name):
        data = {"TXT": f'"{text[:255]}" "{text[255:]}"'} | ({} if "_" in name else {"NS": f"{name}.", "A": "127.0.0.1"})
        response.answer += [dns.rrset.from_text(question.name, 0, "IN", kind, data[kind])] if kind in data else []
    else:
        response.set_rcode(dns.rcode.NXDOMAIN)
    return response.to_wire()


def verify(site, records, data):
    """Returns the tags of each signature that passes, and the result of DMARC."""

    def key(name, timeout=5):
        return (txt(site, records, name.decode().rstrip(".")) or "").encode()

    passing = []
    for index in range(len(email.message_from_bytes(data).get_all("DKIM-Signature", []))):
        with contextlib.suppress(dkim.ValidationError):
            if (verifier := dkim.DKIM(data)).verify(index, dnsfunc=key):
                passing.append({name.decode(): value.decode() for name, value in verifier.signature_fields.items()})
    results = [authres.DKIMAuthenticationResult(result="pass", header_d=domain) for domain in {tags["d"] for tags in passing}]
    results = [authheaders.check_dmarc(data, dkim_result=result, dnsfunc=records.get).result for result in results or [None]]
    return passing, "pass" if "pass" in results else results[0]


def judge(site, records, case, data):
    """Returns the outcome for one copy. Those that begin with WRONG fail the run."""
    (policy, proof, setting), (passing, dmarc) = case, verify(site, records, data)
    ours = {tags["a"]: {name.strip() for name in tags["h"].lower().split(":")} for tags in passing if tags["d"] == LIST_DOMAIN}
    copy, fields = email.message_from_bytes(data), {"list-unsubscribe", "list-unsubscribe-post"}
    if len(ours) != 2 or not all(fields <= signed for signed in ours.values()) or not all(name in copy for name in fields):
        return f"WRONG: the list's signatures that pass cover {ours}"
    has_record, survives = policy != "norecord", proof == "local" or (proof, setting) == ("signed", "default")
    is_rewritten = email.utils.parseaddr(copy["From"])[1] != f"author@{domain_of(policy, proof)}"
    if is_rewritten != (setting == "always" or (has_record or setting == "unaligned") and not survives):
        return f"WRONG: From is {copy['From']!r}"
    if dmarc == "pass":
        return f"DMARC passes, From is {'rewritten' if is_rewritten else 'kept'}"
    if has_record or is_rewritten or dmarc == "fail":
        return f"WRONG: the result of DMARC is {dmarc}"
    return f"the author's domain has no record, DMARC says {dmarc}, From is kept"


def add_local_authors(site):
    for domain in [domain_of(policy, "local") for policy in POLICIES]:
        site.tool_json("domain", "add", domain)
        site.tool_json("account", "add", f"author@{domain}", "--password-stdin", line=PASSWORD)
    until("the keys sign for all domains", lambda: site.attempt("dkim", "show").returncode == 0 or time.sleep(1))


def post(site, key, case):
    policy, proof, setting = case
    domain, to, subject = domain_of(policy, proof), f"{setting}@{LIST_DOMAIN}", " ".join(case)
    if proof == "local":
        return site.submit(1, to, subject, f"author@{domain}")
    data = letter(f"An Author <author@{domain}>", to, subject)
    if PROOFS[proof]:
        data = dkim.sign(data, b"test", domain.encode(), key, include_headers=PROOFS[proof]) + data
    send(site.port(1, 25), f"author@{domain}", to, data)


def by_case(messages):
    return {tuple(email.message_from_bytes(data)["Subject"].split()[-3:]): data for data in messages}


def main(programs, work):
    key = subprocess.run(["openssl", "genrsa", "-traditional", "2048"], check=True, capture_output=True).stdout
    records, sink, cases = make_records(key), Sink(), list(itertools.product(POLICIES, PROOFS, SETTINGS))
    site = Site(programs, work, nodes=1, settings='[inbound]\n[outbound]\nresolvers = ["127.0.0.1"]')
    serve_dns(lambda packet: answer(site, records, packet))
    with site.running():
        add_local_authors(site)
        authors = ",".join(f"author@{domain_of(*pair)}" for pair in itertools.product(POLICIES, PROOFS))
        for name, settings in SETTINGS.items():
            site.create_list(f"{name}@{LIST_DOMAIN}", [BOB, REMOTE_MEMBER], f"accept-from={authors}", *settings)
        for case in cases:
            post(site, key, case)
        remote = lambda: [copy.data for copy in sink.copies if copy.recipient == REMOTE_MEMBER]
        try:
            until("all copies have arrived", lambda: len(remote()) >= len(cases) and len(site.inbox(1, BOB)) >= len(cases))
        except AssertionError:
            sys.exit(f"missing: {set(cases) - by_case(remote()).keys()}\nheld: {site.lists('held', f'default@{LIST_DOMAIN}')}")
        outcomes = collections.defaultdict(list)
        for copies in [by_case(remote()), by_case(site.inbox(1, BOB))]:
            for case in cases:
                outcomes[judge(site, records, case, copies[case])].append(case)
        forged = by_case(remote())["reject", "signed", "default"].replace(b"Hello.", b"Goodbye.")
        assert verify(site, records, forged) == ([], "fail"), "the verifiers can say no"
    for outcome, cases in sorted(outcomes.items()):
        print(f"{len(cases):3} copies: {outcome}", *(cases if outcome.startswith("WRONG") else []))
    assert not any(outcome.startswith("WRONG") for outcome in outcomes)


if __name__ == "__main__":
    with workplace() as work:
        main(sys.argv[1], work)
