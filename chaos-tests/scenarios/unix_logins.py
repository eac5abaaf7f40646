"""Debian's sssd, with the configuration of the manual, and nslcd resolve persons and nested teams and check logins
through PAM, also while a node is killed.

Installing their packages would change the name service and the logins of this machine. So they are unpacked, and
laid over /usr and /etc in a mount namespace.

usage: unix_logins.py PROGRAMS
"""

import ctypes
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

from rig.demo import PASSWORD, Demo
from rig.host import background, workplace
from rig.ldap import BASE, wait_at_all_nodes
from rig.wait import until

CLONE_NEWNS = 0x2_0000
PACKAGES = (
    "sssd-common sssd-krb5-common sssd-ldap sssd-tools libnss-sss libpam-sss nslcd libnss-ldapd libpam-ldapd pamtester"
)
CACHE = Path("/var/cache/holdfast-tests/unix-logins")
MANUAL = Path(__file__).resolve().parents[2] / "docs/admin/ldap.md"
IDA = "ida@demo.test"
# Ida is in `lab`, which is in `institute`. Her primary group is no team.
LDIF = """dn: uid=ida,ou=people,dc=demo,dc=test
objectClass: inetOrgPerson
objectClass: posixAccount
uid: ida
cn: Ida Berg
mail: ida@demo.test
userPassword: {password}
uidNumber: 10041
gidNumber: 10041
homeDirectory: /srv/ida
loginShell: /bin/sh
sshPublicKey: {key}

dn: cn=lab,ou=teams,dc=demo,dc=test
objectClass: posixGroup
cn: lab
gidNumber: 10000
memberUid: ida

dn: cn=institute,ou=teams,dc=demo,dc=test
objectClass: groupOfNames
objectClass: posixGroup
cn: institute
gidNumber: 10001
member: cn=lab,ou=teams,dc=demo,dc=test
"""


def unpack() -> Path:
    """Returns the /usr of the packages, which it downloads the first time."""
    if not CACHE.exists():
        CACHE.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=CACHE.parent) as name:
            files = Path(name) / "files"
            subprocess.run(["apt-get", "-q", "download", *PACKAGES.split()], cwd=name, check=True)
            for package in Path(name).glob("*.deb"):
                subprocess.run(["dpkg", "-x", package, files], check=True)
            if (files / "lib").exists():
                shutil.copytree(files / "lib", files / "usr/lib", symlinks=True, dirs_exist_ok=True)
            (files / "usr").rename(CACHE)
    return CACHE


def enter_private_machine(packages: Path) -> None:
    """From here on, this process and its children see the packages, and change only their own copy of the system."""
    assert ctypes.CDLL(None).unshare(CLONE_NEWNS) == 0, "a mount namespace needs root"
    subprocess.run(["mount", "--make-rprivate", "/"], check=True)
    subprocess.run(["mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", "/run"], check=True)
    for number, directory in enumerate(["/usr", "/etc", "/var/lib", "/var/log"]):
        upper, work = Path(f"/run/layers/upper{number}"), Path(f"/run/layers/work{number}")
        upper.mkdir(parents=True)
        work.mkdir()
        lower = f"{directory}:{packages}" if directory == "/usr" else directory
        options = f"lowerdir={lower},upperdir={upper},workdir={work}"
        subprocess.run(["mount", "-t", "overlay", "-o", options, "overlay", directory], check=True)


def write(path: str, text: str, mode: int = 0o644) -> None:
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    Path(path).write_text(text)
    Path(path).chmod(mode)


def use_modules(name: str) -> None:
    write("/etc/nsswitch.conf", f"passwd: files {name}\ngroup: files {name}\nhosts: files\n")
    write("/etc/pam.d/login", f"auth required pam_{name}.so\naccount required pam_{name}.so\n")


def output(*command: str) -> str:
    return subprocess.run(command, capture_output=True, text=True).stdout.strip()


def pam(user: str, steps: str, password: str = "") -> bool:
    command = ["pamtester", "login", user, *steps.split()]
    return subprocess.run(command, input=f"{password}\n", capture_output=True, text=True).returncode == 0


def members(group: str) -> set[str]:
    return set(output("getent", "group", group).rpartition(":")[2].split(",")) - {""}


def check_ida() -> None:
    line = until("Ida is known", lambda: output("getent", "passwd", "10041"))
    assert re.fullmatch(r"ida:.:10041:10041:Ida Berg:/srv/ida:/bin/sh", line), line
    groups = output("id", "-Gn", "ida").split()
    assert sorted(groups) == ["ida", "institute", "lab"], groups
    assert "ida" in members("institute")
    assert pam("ida", "authenticate acct_mgmt", PASSWORD) and not pam("ida", "authenticate", "wrong")


def check_changes(demo: Demo, uid: str, refresh: Callable[[], object]) -> None:
    """A new, hidden person with an automatic number joins the inner team, logs in, and is locked."""

    def wait_until(what: str, condition: Callable[[], bool]) -> None:
        until(what, lambda: (refresh(), condition())[1])

    address = f"{uid}@demo.test"
    demo.tool(f"account add {address} --password-stdin --hide", line=PASSWORD)
    demo.tool(f"team member add lab {address}")
    wait_until(f"{uid} is in the outer team", lambda: uid in members("institute"))
    assert output("id", "-gn", uid) == uid and int(output("id", "-u", uid)) > 1_000_000
    assert pam(uid, "authenticate acct_mgmt", PASSWORD)
    demo.tool(f"account lock {address}")
    # A login by a key in the home directory has only this step.
    wait_until(f"{uid} is refused", lambda: not pam(uid, "acct_mgmt"))
    assert not pam(uid, "authenticate", PASSWORD)


def kill_first_node(demo: Demo) -> None:
    """Both clients use the first server of their list."""
    demo.kill(1)
    until("the cluster takes changes", lambda: demo.attempt("account", "set", IDA, "--room", "1").returncode == 0)


def with_sssd(demo: Demo, servers: list[str], application: dict[str, str], key: str) -> None:
    def refresh() -> None:
        subprocess.run(["sss_cache", "-E"], check=True)

    settings = MANUAL.read_text().partition("```ini\n")[2].partition("```")[0]
    for name, value in [("uri", ",".join(servers)), ("default_bind_dn", application["dn"])]:
        settings = re.sub(f"(?m)^ldap_{name} = .*", f"ldap_{name} = {value}", settings)
    write("/etc/sssd/sssd.conf", settings.replace("PASSWORD", application["password"]), 0o600)
    for directory in ["db", "mc", "pipes/private", "pubconf", "secrets"]:
        Path("/var/lib/sss", directory).mkdir(parents=True, exist_ok=True)
    Path("/var/log/sssd").mkdir(exist_ok=True)
    use_modules("sss")
    with background(["sssd", "--interactive", "--logger=stderr"]):
        check_ida()
        assert output("sss_ssh_authorizedkeys", "ida") == key
        check_changes(demo, "jo", refresh)
        kill_first_node(demo)
        refresh()
        check_ida()
        check_changes(demo, "kim", refresh)
        demo.tool(f"account lock {IDA}")
        until("Ida has no key", lambda: (refresh(), not output("sss_ssh_authorizedkeys", "ida"))[1])
        demo.tool(f"account unlock {IDA}")
        until("Ida has her key", lambda: (refresh(), output("sss_ssh_authorizedkeys", "ida") == key)[1])


def with_nslcd(demo: Demo, servers: list[str], application: dict[str, str]) -> None:
    lines = [f"uri {' '.join(servers)}", f"base {BASE}", f"binddn {application['dn']}"]
    lines += [f"bindpw {application['password']}", "tls_cacertfile /etc/ldap/demo.pem"]
    write("/etc/nslcd.conf", "\n".join(lines) + "\n", 0o600)
    Path("/run/nslcd").mkdir()
    use_modules("ldap")
    with background(["nslcd", "--nofork"]):
        check_ida()
        kill_first_node(demo)
        check_ida()
        check_changes(demo, "lou", lambda: None)


def main(programs: str) -> None:
    packages = unpack()
    with workplace() as work, Demo(programs, work / "demo").running() as demo:
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "ida", "-f", work / "key"], check=True)
        key = (work / "key.pub").read_text().strip()
        demo.tool("account import -", line=LDIF.format(password=PASSWORD, key=key))
        application = demo.tool_json("ldap", "application", "add", "machines")
        wait_at_all_nodes(demo, f"(&(uid=ida)(memberOf=cn=institute,ou=teams,{BASE}))", 1)
        enter_private_machine(packages)
        write("/etc/ldap/demo.pem", demo.ca_file.read_text())
        write("/etc/ldap/ldap.conf", "TLS_CACERT /etc/ldap/demo.pem\n")
        servers = [f"ldaps://127.0.0.1:{demo.port(node, 636)}" for node in demo.nodes]
        with_sssd(demo, servers, application, key)
        print("sssd: persons, nested teams, logins and SSH keys, with three nodes and with two", flush=True)
        demo.recover()
        with_nslcd(demo, servers, application)
        print("nslcd: persons, nested teams and logins, with three nodes and with two")


if __name__ == "__main__":
    main(sys.argv[1])
