"""A demo sends DMARC and TLS reports to its relay. parsedmarc reads them, and dkimpy verifies them.

reports_outgoing.py PROGRAMS PARSEDMARC

Needs root and Debian's Python. All other sites are in the network namespace of this script.
"""

import gzip
import json
import socketserver
import ssl
import subprocess
import sys
import threading
from email import message_from_bytes
from pathlib import Path
from typing import Any

import dkim
import dns.message
import dns.query
import dns.rcode
import dns.rdatatype
import dns.rrset

from rig.demo import ANN
from rig.host import resolve_on_loopback, workplace
from rig.mail import letter, send
from rig.wait import until
from support.list_site import Sink, Site, serve_dns

SENDER, SECURE_MX, CLEAR_MX = "192.0.2.2", "192.0.2.25", "192.0.2.26"
RECORDS = {
    ("2.2.0.192.in-addr.arpa", "PTR"): "out.demo.test.",
    ("out.demo.test", "A"): SENDER,
    ("secure.test", "A"): SECURE_MX,
    ("clear.test", "A"): CLEAR_MX,
    ("_smtp._tls.secure.test", "TXT"): '"v=TLSRPTv1; rua=mailto:secure@collector.test,mailto:gone@secure.test"',
    ("_smtp._tls.clear.test", "TXT"): '"v=TLSRPTv1; rua=mailto:clear@collector.test"',
    ("friend.test", "TXT"): '"v=spf1 ip4:127.0.0.1 -all"',
    ("_dmarc.friend.test", "TXT"): '"v=DMARC1; p=quarantine; rua=mailto:friend@collector.test"',
    ("_dmarc.spam.test", "TXT"): '"v=DMARC1; p=quarantine; rua=mailto:spam@collector.test"',
    ("_dmarc.unverified.test", "TXT"): '"v=DMARC1; p=none; rua=mailto:unverified@collector.test"',
} | {
    (f"{name}.test._report._dmarc.collector.test", "TXT"): '"v=DMARC1"'
    for name in ["secure", "clear", "friend", "spam"]
}


def answer(packet: bytes) -> bytes:
    query = dns.message.from_wire(packet)
    response, [question] = dns.message.make_response(query, recursion_available=True), query.question
    name, kind = question.name.to_text(omit_final_dot=True).lower(), dns.rdatatype.to_text(question.rdtype)
    if data := RECORDS.get((name, kind)):
        response.answer.append(dns.rrset.from_text(question.name, 0, "IN", kind, data))
    elif all(name != owner for owner, _ in RECORDS):
        response.set_rcode(dns.rcode.NXDOMAIN)
    return response.to_wire()


def serve_mx(address: str, tls: ssl.SSLContext | None, accepted: list[str]) -> None:
    """An MX host that refuses the recipient `gone`, and appends its address to `accepted` for each message."""

    class Handler(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            connection, lines, offers_tls = self.request, self.request.makefile("rb"), bool(tls)
            connection.sendall(b"220 mx\r\n")
            while line := lines.readline():
                if line.startswith(b"EHLO") and offers_tls:
                    connection.sendall(b"250-mx\r\n250 STARTTLS\r\n")
                elif line.startswith(b"STARTTLS") and tls:
                    connection.sendall(b"220 go on\r\n")
                    connection = tls.wrap_socket(connection, server_side=True)
                    lines, offers_tls = connection.makefile("rb"), False
                elif line.startswith(b"DATA"):
                    connection.sendall(b"354 go on\r\n")
                    while lines.readline() not in (b".\r\n", b""):
                        pass
                    connection.sendall(b"250 ok\r\n")
                    accepted.append(address)
                elif line.startswith(b"QUIT"):
                    return
                else:
                    connection.sendall(b"550 5.1.1 unknown\r\n" if b"<gone@" in line else b"250 ok\r\n")

    server = socketserver.ThreadingTCPServer((address, 25), Handler)
    server.daemon_threads = True
    threading.Thread(target=server.serve_forever, daemon=True).start()


def start_other_sites(work: Path) -> list[str]:
    """Returns the list of the MX hosts that have accepted a message."""
    for address in [SENDER, SECURE_MX, CLEAR_MX]:
        subprocess.run(["ip", "address", "add", address, "dev", "lo"], check=True)
    resolve_on_loopback(work)
    serve_dns(answer)
    options = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=mx -keyout mx.key -out mx.pem"
    subprocess.run(["openssl", *options.split()], cwd=work, check=True, capture_output=True)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(work / "mx.pem", work / "mx.key")
    accepted: list[str] = []
    serve_mx(SECURE_MX, tls, accepted)
    serve_mx(CLEAR_MX, None, accepted)
    return accepted


def switch_reports_on(site: Site) -> None:
    """Only sessions with MX hosts count for TLS reports. So the relay is left with the mail for collector.test."""
    site.kill(1)
    text = site.cluster_file.read_text()
    text = text.replace('tls = "optional"\n', 'tls = "optional"\ndomains = ["collector.test"]\n')
    text = text.replace("[[node]]\n", f'[[node]]\nsender = {{ addresses = ["{SENDER}"], helo = "out.demo.test" }}\n')
    site.cluster_file.write_text(text)
    site.add_settings("[inbound]\n[reports]\nsend_dmarc = true\nsend_tls = true")
    site.restart(1)


def exchange_mail(site: Site, accepted: list[str]) -> None:
    for to in ["zoe@secure.test", "zoe@clear.test"]:
        site.submit(1, to, "outgoing")
    until("both MX hosts have their message", lambda: len(accepted) == 2)
    for author, subject in [
        ("a@friend.test", "one"),
        ("a@friend.test", "two"),
        ("a@spam.test", "junk"),
        ("a@unverified.test", "three"),
    ]:
        send(site.port(1, 25), author, ANN, letter(author, ANN, subject))


def states(site: Site) -> dict[str, str]:
    [node] = site.tool_json("reports", "outgoing")
    return {report["domain"]: report["state"] for report in node["reports"]}


def is_signed(site: Site, data: bytes) -> bool:
    def key(name: bytes, **_: Any) -> bytes:
        query = dns.message.make_query(name.decode(), "TXT", use_edns=0, payload=4096)
        return b"".join(dns.query.udp(query, "127.0.0.1", 5, site.port(1, 53)).answer[0][0].strings)

    return bool(dkim.verify(data, dnsfunc=key))


def judge(parsedmarc: str, work: Path, mails: dict[str, bytes]) -> None:
    for recipient, data in mails.items():
        (work / f"{recipient}.eml").write_bytes(data)
    command = [parsedmarc, "--offline", "--warnings", *sorted(work.glob("*.eml"))]
    run = subprocess.run(command, check=True, capture_output=True, text=True)
    assert "WARNING" not in run.stderr and "ERROR" not in run.stderr, run.stderr
    found = json.loads(run.stdout)
    [report] = found["aggregate_reports"]
    assert report["report_metadata"]["errors"] == [], report
    assert (report["policy_published"]["domain"], report["policy_published"]["p"]) == ("friend.test", "quarantine")
    [row] = report["records"]
    assert (row["source"]["ip_address"], row["count"]) == ("127.0.0.1", 2), row
    assert row["alignment"] == {"spf": True, "dkim": False, "dmarc": True}, row
    sessions = {
        policy["policy_domain"]: (
            policy["policy_type"],
            policy["successful_session_count"],
            [(row["result_type"], row["receiving_ip"]) for row in policy.get("failure_details", [])],
        )
        for report in found["smtp_tls_reports"]
        for policy in report["policies"]
    }
    assert sessions == {
        "secure.test": ("no-policy-found", 1, []),
        "clear.test": ("no-policy-found", 0, [("starttls-not-supported", CLEAR_MX)]),
    }, sessions
    # parsedmarc accepts null, and RFC 8460 does not.
    attachment = message_from_bytes(mails["clear@collector.test"]).get_payload()[1]
    assert b"null" not in gzip.decompress(attachment.get_payload(decode=True))


def main(programs: str, parsedmarc: str, work: Path) -> None:
    accepted, sink = start_other_sites(work), Sink()
    with Site(programs, work, nodes=1, accounts=1).running() as site:
        switch_reports_on(site)
        exchange_mail(site, accepted)
        # The counts outlast a restart.
        site.restarted[1].terminate()
        site.restart(1)
        until("the node answers", lambda: site.attempt("reports", "outgoing").returncode == 0)
        assert site.tool_json("reports", "send")["reports"] == 5
        suppressed = until("the address that bounces is suppressed", lambda: site.tool_json("reports", "suppressed"))
        assert [entry["target"] for entry in suppressed] == ["gone@secure.test"], suppressed
        expected = dict.fromkeys(["friend.test", "secure.test", "clear.test"], "queued")
        expected |= dict.fromkeys(["spam.test", "unverified.test"], "skipped")
        until("all reports are done, and have caused no others", lambda: states(site) == expected)
        until("the relay has the reports", lambda: len(sink.copies) >= 3)
        mails = {copy.recipient: copy.data for copy in sink.copies}
        assert len(sink.copies) == 3, sink.copies
        assert all(copy.sender == "" and is_signed(site, copy.data) for copy in sink.copies), sink.copies
    judge(parsedmarc, work, mails)
    print("parsedmarc has read one DMARC report and two TLS reports")


if __name__ == "__main__":
    with workplace() as directory:
        main(sys.argv[1], sys.argv[2], directory)
