"""Installs the Debian package on the first of three fresh machines, and runs `holdfast quickstart`, which installs it
on the others. Mail is then delivered and read while a node's process is killed, and while a machine is down. Needs
root.

The machines are containers that systemd-nspawn boots, so they have their own systemd and sshd. They have no network but
their own, and hence no spam filter, which `make quickstart-test` covers.

usage: debian_package.py PROGRAMS SUITE[,SUITE...]
"""

import contextlib
import imaplib
import os
import signal
import smtplib
import ssl
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from rig.host import workplace
from rig.mail import letter, subjects_in
from rig.wait import patiently, until

REPOSITORY = Path(__file__).resolve().parents[2]
GATEWAY = "192.0.2.1"
ADDRESSES = {"n1": "192.0.2.11", "n2": "192.0.2.12", "n3": "192.0.2.13"}
SERVICE = "mail.example.org"
ANN = "ann@example.org"
PASSWORD = "seven-otters-swim-upstream"
# What Debian's installer puts on a server with SSH, as far as it matters here.
BASE_PACKAGES = "systemd,systemd-sysv,dbus,openssh-server,openssh-client,iproute2,ca-certificates,tzdata"

# Runs a command in a new control group below the current one, and removes that afterwards. Each systemd needs a group
# of its own, and that of Debian 13 needs version 2 of the hierarchy, which the host may have mounted elsewhere.
IN_OWN_CGROUP = """
[ -e /sys/fs/cgroup/cgroup.procs ] || mount -t cgroup2 cgroup2 /sys/fs/cgroup
parent=/sys/fs/cgroup$(sed -n 's/^0:://p' /proc/self/cgroup)
mkdir "$parent/$0"
sh -ec 'echo $$ >"$0/cgroup.procs"; exec "$@"' "$parent/$0" "$@" || true
find "$parent/$0" -depth -type d -exec rmdir {} +
"""


def run(*command: str | Path, stdin: str = "") -> str:
    result = subprocess.run(command, input=stdin, capture_output=True, text=True)
    assert result.returncode == 0, f"{command} exited with {result.returncode}:\n{result.stdout}{result.stderr}"
    return result.stdout


class Machine:
    """A container with a copy of a root file system."""

    def __init__(self, name: str, base: Path, work: Path) -> None:
        self.name, self.root, self.log = name, work / name, work / f"{name}.log"
        self.container: subprocess.Popen[bytes] | None = None
        self.init_pid = 0
        run("cp", "-a", base, self.root)
        hosts = "".join(f"{address} {node}.example.org\n{address} {SERVICE}\n" for node, address in ADDRESSES.items())
        (self.root / "etc/hosts").write_text(f"127.0.0.1 localhost\n{hosts}")
        (self.root / "etc/hostname").write_text(f"{name}\n")
        (self.root / "etc/resolv.conf").write_text("nameserver 127.0.0.1\n")

    def boot(self) -> None:
        command = ["unshare", "--mount", "sh", "-ec", IN_OWN_CGROUP, f"holdfast-{os.getpid()}-{self.name}"]
        command += ["systemd-nspawn", "--boot", "--register=no", "--keep-unit", "--directory", self.root]
        command += ["--machine", f"holdfast-{self.name}", "--private-network", "--resolv-conf=off", "--console=pipe"]
        with self.log.open("a") as log:
            self.container = subprocess.Popen(
                command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True
            )
        self.init_pid = until(f"systemd runs on {self.name}", self.find_init)
        run("ip", "link", "add", self.name, "type", "veth", "peer", "name", "eth0", "netns", str(self.init_pid))
        run("ip", "link", "set", self.name, "master", "br0", "up")
        self.run(f"ip addr add {ADDRESSES[self.name]}/24 dev eth0; ip link set eth0 up")
        self.run(f"ip route add default via {GATEWAY}")
        until(f"sshd runs on {self.name}", lambda: self.succeeds("systemctl is-active ssh"))

    def find_init(self) -> int | None:
        assert self.container and self.container.poll() is None, self.log.read_text()
        found = subprocess.run(["pgrep", "--session", str(self.container.pid), "systemd-nspawn"], capture_output=True)
        for nspawn in found.stdout.split():
            found = subprocess.run(["pgrep", "--parent", nspawn, "--exact", "systemd"], capture_output=True)
            if found.stdout:
                return int(found.stdout)
        return None

    def cut_power(self) -> None:
        """Kills all processes of the machine."""
        if self.container and self.container.poll() is None:
            if self.init_pid:
                os.kill(self.init_pid, signal.SIGKILL)
            else:
                os.killpg(self.container.pid, signal.SIGKILL)
            self.container.wait()
            # The kernel would remove the link only some time later.
            subprocess.run(["ip", "link", "delete", self.name], capture_output=True)
        self.container, self.init_pid = None, 0

    def run(self, script: str, stdin: str = "") -> str:
        environment = ["env", "-i", "HOME=/root", "PATH=/usr/sbin:/usr/bin", "DEBIAN_FRONTEND=noninteractive"]
        return run("nsenter", "--target", str(self.init_pid), "--all", *environment, "sh", "-ec", script, stdin=stdin)

    def succeeds(self, script: str) -> bool:
        return self.run(f"if {script} >/dev/null 2>&1; then echo yes; fi") == "yes\n"


@contextlib.contextmanager
def booted_machines(base: Path, work: Path) -> Iterator[list[Machine]]:
    run("ip", "link", "add", "br0", "address", "02:00:00:00:00:01", "type", "bridge")
    run("ip", "addr", "add", f"{GATEWAY}/24", "dev", "br0")
    run("ip", "link", "set", "br0", "up")
    machines = [Machine(name, base, work) for name in ADDRESSES]
    try:
        for machine in machines:
            machine.boot()
        yield machines
    finally:
        for machine in machines:
            machine.cut_power()


def install(machines: list[Machine], package: Path) -> None:
    first, *others = machines
    run("cp", package, first.root / "root")
    first.run("cd; apt-get install -y ./holdfast.deb; rm holdfast.deb")
    key = first.run("ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519; cat ~/.ssh/id_ed25519.pub")
    for machine in others:
        machine.run("mkdir -p -m 700 ~/.ssh; cat >~/.ssh/authorized_keys", key)
        first.run(f"ssh -o StrictHostKeyChecking=accept-new root@{machine.name}.example.org true")
    hosts = " ".join(f"{machine.name}.example.org" for machine in machines)
    first.run(f"holdfast quickstart {ANN} {hosts} --no-acme --no-filter --password-stdin --yes", f"{PASSWORD}\n")
    describe = "dpkg-query --show --showformat '${Status} ${Version} ${Depends}' holdfast; dpkg --verify holdfast"
    descriptions = {machine.run(f"{describe}; md5sum /usr/bin/holdfast*") for machine in machines}
    assert len(descriptions) == 1 and descriptions.pop().startswith("install ok installed"), descriptions
    print("ok: quickstart has installed the package on all machines", flush=True)


class Mailbox:
    """Ann's INBOX, as a mail client sees it."""

    def __init__(self, first: Machine) -> None:
        self.tls = ssl.create_default_context(cadata=first.run("cat /etc/holdfast/admin/ca.pem"))
        # The client connects by address.
        self.tls.check_hostname = False
        self.subjects = ["Holdfast test message"]

    def log_in(self, machine: Machine) -> imaplib.IMAP4:
        server = imaplib.IMAP4_SSL(ADDRESSES[machine.name], ssl_context=self.tls)
        server.login(ANN, PASSWORD)
        return server

    def submit(self, machine: Machine, subject: str) -> None:
        with smtplib.SMTP_SSL(ADDRESSES[machine.name], local_hostname="client.test", context=self.tls) as server:
            server.login(ANN, PASSWORD)
            server.sendmail(ANN, [ANN], letter(ANN, ANN, subject))

    def has_all(self, machine: Machine) -> bool:
        with patiently(lambda: self.log_in(machine)) as server:
            # Alerts about the faults arrive there too.
            return [subject for subject in subjects_in(server, "INBOX") if subject in self.subjects] == self.subjects

    def check(self, subject: str, machines: list[Machine]) -> None:
        """Sends a message at the first of these machines, and reads all messages at each."""
        patiently(lambda: self.submit(machines[0], subject))
        self.subjects.append(subject)
        for machine in machines:
            until(f"{machine.name} has all mail", lambda at=machine: self.has_all(at))
        print(f"ok: {subject}", flush=True)


def serve_through_faults(machines: list[Machine]) -> None:
    n1, n2, n3 = machines

    def wait_until_all_nodes_serve() -> None:
        until("all nodes serve", lambda: n1.succeeds("holdfast selftest"))

    mailbox = Mailbox(n1)
    mailbox.check("all machines serve", machines)

    n2.run("systemctl kill --signal KILL holdfast-node@n2")
    mailbox.check("a node is killed", [n3, n1])
    until("systemd restarts it", lambda: n2.run("systemctl show -P NRestarts holdfast-node@n2") == "1\n")
    wait_until_all_nodes_serve()
    mailbox.check("the node is back", [n2])

    n3.cut_power()
    mailbox.check("a machine is down", [n2, n1])
    n3.boot()
    wait_until_all_nodes_serve()
    mailbox.check("the machine is back", [n3])
    n1.run("holdfast check")


def main(programs: str, suites: str) -> None:
    with tempfile.TemporaryDirectory(prefix="holdfast-") as directory:
        package = Path(directory) / "holdfast.deb"
        make = ["make", "-s", "-C", REPOSITORY, "deb", f"BUILT={programs}", f"DEB={package}"]
        run("env", "DPKG_DEB_COMPRESSOR_TYPE=none", *make)
        # This needs the network, which `workplace` leaves permanently.
        bases = [Path(directory) / suite for suite in suites.split(",")]
        for base in bases:
            run("mmdebstrap", "--variant=apt", f"--include={BASE_PACKAGES}", base.name, base)
        for base in bases:
            print(f"Debian {(base / 'etc/debian_version').read_text().strip()}", flush=True)
            with workplace() as work, booted_machines(base, work) as machines:
                install(machines, package)
                serve_through_faults(machines)


if __name__ == "__main__":
    main(*sys.argv[1:])
