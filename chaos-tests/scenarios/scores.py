"""scores.py PROGRAMS: sends the same messages through a node and through Postfix to one Rspamd with the settings of the manual setup,
and prints both scores. Ends with 1 if any differ by more than 0.5. PROGRAMS is the directory with holdfast and holdfast-node.

It needs root, and `.ci/packages filters` and `routes`. Everything runs in namespaces of its own, without a link."""

import email.utils
import os
import pathlib
import re
import smtplib
import subprocess
import sys
import tempfile

from rig.demo import Demo
from rig.host import is_listening
from rig.wait import until

POSTFIX, USER = 25, "user1@demo.test"
START_TIMEOUT_S = 300
NAMED, DIALUP, LIAR, NAMELESS = (f"198.51.100.{host}" for host in (21, 22, 23, 24))
ZONE = f"""$TTL 0
. SOA ns.example.net. hostmaster.example.net. 1 60 60 60 0
. NS ns.example.net.
21.100.51.198.in-addr.arpa. PTR out.example.net.
22.100.51.198.in-addr.arpa. PTR dsl-198-51-100-22.dynamic.example.com.
23.100.51.198.in-addr.arpa. PTR www.example.net.
out.example.net. A {NAMED}
dsl-198-51-100-22.dynamic.example.com. A {DIALUP}
example.net. MX 1 out.example.net.
example.net. TXT "v=spf1 mx ~all"
_dmarc.example.net. TXT "v=DMARC1; p=none"
"""
SET_UP = f"""
ip link set lo up
for address in {NAMED} {DIALUP} {LIAR} {NAMELESS}; do ip address add $address dev lo; done
echo 'nameserver 127.0.0.1' >resolv.conf
mount --bind resolv.conf /etc/resolv.conf
printf '%s\\n' server: 'username: ""' 'chroot: ""' 'pidfile: ""' 'directory: "."' 'module-config: iterator' \\
    'local-zone: 100.51.198.in-addr.arpa. nodefault' auth-zone: 'name: .' 'zonefile: root.zone' >unbound.conf
mkdir -p rspamd/override.d postfix spool
echo 'disable_hyperscan = true;' >rspamd/override.d/options.inc
cp /usr/share/postfix/master.cf.dist postfix/master.cf
# The clients have addresses of this machine, and Postfix must not complete their mail as if it were local.
printf '%s\\n' compatibility_level=3.6 myhostname=mail.demo.test mydestination=demo.test inet_protocols=ipv4 alias_maps= \\
    local_recipient_maps= local_transport=discard smtpd_milters=inet:127.0.0.1:11332 \\
    mynetworks=127.0.0.1 local_header_rewrite_clients= queue_directory=$PWD/spool data_directory=$PWD/data >postfix/main.cf
postconf -c postfix -F '*/*/chroot=n'
"""
FILTER = '[inbound]\nresolvers = ["127.0.0.1"]\nfilter = [{ kind = "rspamd", hosts = ["127.0.0.1"] }]\n'


def messages():
    date = email.utils.formatdate()
    head = f"From: Ann <ann@example.net>\r\nTo: <{USER}>\r\nDate: {date}\r\nMIME-Version: 1.0\r\n"
    letter = f"{head}Message-ID: <1@example.net>\r\nSubject: Thursday\r\nContent-Type: text/plain\r\n\r\nShall we meet at ten?\r\n"
    relayed = f"Received: from laptop (laptop [10.0.0.7]) by out.example.net with ESMTPSA id 1; {date}\r\n{letter}"
    notice = f"{head}Subject: Your order\r\nContent-Type: text/html\r\n\r\n<html><body><p>It is on its way.</p></body></html>\r\n"
    return [
        ("a plain letter", NAMED, letter),
        ("the same with an earlier Received field", NAMED, relayed),
        ("HTML without Message-ID", NAMED, notice),
        ("from a dial-up name", DIALUP, letter),
        ("from a PTR name that does not lead back", LIAR, letter),
        ("from a host without a name", NAMELESS, letter),
    ]


def start(command, port):
    subprocess.Popen(f"exec {command} >>{port}.log 2>&1", shell=True)
    until(f"{command.split()[0]} listens", lambda: is_listening(port), START_TIMEOUT_S)


def score(port, client, message):
    """The score and the rules, from the log of Rspamd."""
    def scans():
        return re.findall(rf"ip: {client},.*: \[(-?[\d.]+)/[\d.]+\] \[(.*)\]\), len", pathlib.Path("rspamd.log").read_text())

    before = len(scans())
    with smtplib.SMTP("127.0.0.1", port, "out.example.net", 120, (client, 0)) as server:
        server.sendmail("ann@example.net", [USER], message)
    points, rules = until("Rspamd has logged the scan", lambda: scans()[before:])[0]
    return float(points), set(re.findall(r"\w+\((?!0\.00)-?[\d.]+\)", rules))


def compare(programs):
    page = (pathlib.Path(__file__).resolve().parents[2] / "docs/admin/manual-setup.md").read_text()
    settings = next(block for block in re.findall(r"```sh.*\n([^`]*)```", page) if "/etc/rspamd" in block)
    with tempfile.TemporaryDirectory() as place:
        os.chmod(place, 0o755)
        os.chdir(place)
        pathlib.Path("root.zone").write_text(ZONE)
        subprocess.run(["sh", "-ec", SET_UP + settings.replace("/etc/rspamd", "rspamd")], check=True)
        start("unbound -d -c unbound.conf", 53)
        start("redis-server --bind 127.0.0.1 --save ''", 6379)
        start("rspamd --no-fork --insecure --var=LOCAL_CONFDIR=$PWD/rspamd --var=DBDIR=$PWD/rspamd --var=RUNDIR=$PWD --var=LOGDIR=$PWD", 11333)
        start("postfix -c $PWD/postfix start", POSTFIX)
        worst = 0
        with Demo(programs, pathlib.Path(place, "demo"), nodes=1, groups=1, accounts=1, settings=FILTER).running() as demo:
            print(f"{'':42} Holdfast  Postfix  rules that differ")
            for name, client, message in messages():
                (ours, our_rules), (theirs, their_rules) = (score(port, client, message) for port in (demo.port(1, 25), POSTFIX))
                print(f"{name:42} {ours:8.2f} {theirs:8.2f} ", *sorted(our_rules ^ their_rules), flush=True)
                worst = max(worst, abs(ours - theirs))
    return worst <= 0.5


os.environ["PATH"] += ":/usr/sbin"
# As the first process of its namespace, it takes all others with it when it ends.
if os.getpid() != 1:
    os.execvp("unshare", ["unshare", "--net", "--pid", "--mount-proc", "--kill-child", sys.executable, *sys.argv])
sys.exit(0 if compare(os.path.abspath(sys.argv[1])) else 1)
