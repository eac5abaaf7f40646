"""Incoming DMARC reports count once, and those of Debian's OpenDMARC are read. Two steps of `features.py`."""

import gzip
import subprocess
import time
from email.message import EmailMessage
from email.policy import SMTP
from email.utils import make_msgid
from pathlib import Path
from typing import Any

from rig.demo import Demo
from rig.host import background, is_listening
from rig.mail import send
from rig.wait import patiently, until

REPORTS = "mail-reports@demo.test"
# In the DNS of `holdfast demo --screen`, SPF allows this machine for the first domain only.
GENUINE, FORGED = "dmarc@friend.test", "dmarc@bank.test"
DATABASE_PORT = 3307
OPENDMARC_SCHEMA = Path("/usr/share/dbconfig-common/data/opendmarc/install/mysql")


def report(report_id: str) -> bytes:
    """Seven messages pass, and three fail."""
    now = int(time.time())
    records = "".join(
        f"<record><row><source_ip>{source}</source_ip><count>{count}</count><policy_evaluated><dkim>{result}</dkim>"
        "<spf>fail</spf></policy_evaluated></row><identifiers><header_from>demo.test</header_from></identifiers></record>"
        for source, count, result in [("192.0.2.7", 7, "pass"), ("192.0.2.8", 3, "fail")]
    )
    return (
        f"<feedback><report_metadata><org_name>Friend</org_name><report_id>{report_id}</report_id>"
        f"<date_range><begin>{now - 86_400}</begin><end>{now}</end></date_range></report_metadata>"
        f"<policy_published><domain>demo.test</domain></policy_published>{records}</feedback>"
    ).encode()


def send_file(demo: Demo, node: int, sender: str, file: bytes) -> None:
    message = EmailMessage(SMTP)
    message["From"], message["To"], message["Message-ID"] = sender, REPORTS, make_msgid(domain="friend.test")
    message.set_content(file, "application", "octet-stream")
    patiently(lambda: send(demo.port(node, 25), sender, REPORTS, message.as_bytes()))


def wait_for_account(demo: Demo) -> None:
    until("the account for reports exists", lambda: demo.attempt("account", "show", REPORTS).returncode == 0)
    until("it is active", lambda: demo.tool_json("account", "show", REPORTS)["state"] == "active")


def sums_after(demo: Demo, messages: int) -> Any:
    """Waits until so many messages have been read in all."""

    def attempt() -> Any:
        sums = demo.tool_json("reports", "dmarc", "demo.test")
        return sum(sums["received"].values()) >= messages and sums

    return until(f"{messages} messages are read", attempt)


def run(demo: Demo, _work: Path) -> None:
    wait_for_account(demo)
    assert f"rua=mailto:{REPORTS}" in demo.tool("dns show")
    leader = demo.leader_of(REPORTS)
    other = next(node for node in demo.nodes if node != leader)
    for number in range(10):
        send_file(demo, other, GENUINE, gzip.compress(report(str(number))))
    sums_after(demo, 1)
    send_file(demo, other, GENUINE, report("10"))
    demo.kill(leader)
    send_file(demo, other, GENUINE, report("0"))
    send_file(demo, other, FORGED, report("forged"))
    send_file(demo, other, GENUINE, gzip.compress(report("bomb") + b" " * (65 << 20)))
    demo.recover()
    sums = sums_after(demo, 14)
    assert sums["received"] == {"counted": 11, "repeated": 1, "unconfirmed": 1, "too-large": 1}, sums
    dmarc = sums["domains"][0]["dmarc"]
    assert (dmarc["passed"], dmarc["unknown"], dmarc["reject"]) == (77, 33, "check-sources"), dmarc
    assert "192.0.2.8" in demo.tool("reports dmarc demo.test")


def history_entry(job: int, source: str, passes: bool) -> str:
    """One message in the history file of OpenDMARC. It writes results as numbers."""
    alignment, signature = (4, 0) if passes else (5, 7)
    return (
        f"job {job}\nreporter mx.friend.test\nreceived {int(time.time()) - 60}\nipaddr {source}\nfrom demo.test\n"
        f"mfrom demo.test\ndkim demo.test s1 {signature}\nspf 7\npdomain demo.test\npolicy 15\nrua mailto:{REPORTS}\n"
        f"pct 100\nadkim 114\naspf 114\np 110\nsp 0\nalign_dkim {alignment}\nalign_spf 5\narc 0\n"
        "arc_policy 2 json:[]\naction 2\n"
    )


def send_by_opendmarc(work: Path, smtp_port: int) -> None:
    """Two messages from 198.51.100.1 pass, and one from 198.51.100.2 fails. OpenDMARC keeps them in MariaDB."""
    data = ["--no-defaults", f"--datadir={work}/database", "--user=root"]
    subprocess.run(["mariadb-install-db", *data], check=True, capture_output=True)
    server = ["/usr/sbin/mariadbd", *data, f"--socket={work}/socket", f"--pid-file={work}/pid"]
    server += ["--bind-address=127.0.0.1", f"--port={DATABASE_PORT}", f"--log-error={work}/log"]
    with background(server):
        until("MariaDB listens", lambda: is_listening(DATABASE_PORT))
        setup = "CREATE DATABASE opendmarc; USE opendmarc;"
        setup += "GRANT ALL ON opendmarc.* TO dmarc@localhost IDENTIFIED BY 'dmarc';"
        client = ["mariadb", "--no-defaults", f"--socket={work}/socket"]
        subprocess.run(client, input=setup + OPENDMARC_SCHEMA.read_text(), text=True, check=True)
        database = ["--dbhost=127.0.0.1", f"--dbport={DATABASE_PORT}", "--dbuser=dmarc", "--dbpasswd=dmarc"]
        messages = [(1, "198.51.100.1", True), (2, "198.51.100.1", True), (3, "198.51.100.2", False)]
        history = "".join(history_entry(*message) for message in messages)
        subprocess.run(["/usr/sbin/opendmarc-import", *database], input=history, text=True, check=True)
        options = ["--domain=demo.test", "--report-org=friend.test", f"--report-email={GENUINE}"]
        options += ["--smtp-server=127.0.0.1", f"--smtp-port={smtp_port}"]
        subprocess.run(["/usr/sbin/opendmarc-reports", *database, *options], cwd=work, check=True)


def run_opendmarc(demo: Demo, work: Path) -> None:
    """Needs `.ci/packages opendmarc`."""
    wait_for_account(demo)
    before = sum(sums_after(demo, 0)["received"].values())
    send_by_opendmarc(work, demo.port(1, 25))
    sums = sums_after(demo, before + 1)
    sources = {row["address"]: (row["by_dkim"], row["failed"]) for row in sums["domains"][0]["dmarc"]["sources"]}
    assert (sources.get("198.51.100.1"), sources.get("198.51.100.2")) == ((2, 0), (0, 1)), sums
