"""The directory servers that `ldap_source.py` copies from: Debian's slapd, and Samba as a domain controller.

Both start with their default rules for passwords and locks.
"""

import base64
import subprocess

from rig.ldap import trusting
from rig.wait import until

BASE = "dc=corp,dc=test"
PEOPLE, GROUPS = f"ou=people,{BASE}", f"ou=groups,{BASE}"
ADMIN_PASSWORD, SERVICE_PASSWORD = "Key-of-the-b0ss", "Key-for-c0pies"

# Only paging gets past 500 entries.
SLAPD = """
include /etc/ldap/schema/core.schema
include /etc/ldap/schema/cosine.schema
include /etc/ldap/schema/nis.schema
include /etc/ldap/schema/inetorgperson.schema
modulepath /usr/lib/ldap
moduleload back_mdb
TLSCertificateFile {dir}/server.pem
TLSCertificateKeyFile {dir}/server.key
database mdb
dbnosync
suffix {base}
directory {dir}
rootdn cn=admin,{base}
rootpw {password}
limits dn.exact="cn=holdfast,{base}" size.prtotal=unlimited
access to attrs=userPassword by anonymous auth
access to * by dn.exact="cn=holdfast,{base}" read
"""
PASSWORD_POLICY = f"moduleload ppolicy\noverlay ppolicy\nppolicy_default cn=policy,{BASE}\n"


def run(*command, **options):
    done = subprocess.run(command, capture_output=True, text=True, **options)
    assert done.returncode == 0, done


def add(dn, **attributes):
    """The LDIF that adds an entry. An attribute has one value or a list, and bytes are encoded."""
    return f"dn: {dn}\nchangetype: add\n" + "".join(lines(name, values) for name, values in attributes.items())


def replace(dn, **attributes):
    changes = (f"replace: {name}\n{lines(name, values)}-\n" for name, values in attributes.items())
    return f"dn: {dn}\nchangetype: modify\n" + "".join(changes)


def lines(name, values):
    line = lambda value: f"{name}:: {base64.b64encode(value).decode()}\n" if isinstance(value, bytes) else f"{name}: {value}\n"
    return "".join(map(line, values if isinstance(values, list) else [values]))


class Server:
    """A server with a certificate for localhost from a CA of its own. It takes the standard ports."""

    def __init__(self, directory):
        self.dir, self.process = directory, None
        directory.mkdir()
        request = "openssl req -x509 -newkey rsa:2048 -nodes".split()
        run(*request, "-subj", "/CN=Corp CA", "-out", "ca.pem", "-keyout", "ca.key", cwd=directory)
        leaf = "-addext subjectAltName=DNS:localhost,IP:127.0.0.1 -addext basicConstraints=CA:FALSE -CA ca.pem -CAkey ca.key"
        run(*request, *leaf.split(), "-subj", "/CN=localhost", "-out", "server.pem", "-keyout", "server.key", cwd=directory)
        (directory / "password").write_text(SERVICE_PASSWORD + "\n")

    def client(self, program, *arguments, ldif=None):
        command = [program, "-x", "-H", "ldaps://127.0.0.1", "-D", self.admin, "-w", ADMIN_PASSWORD, *arguments]
        return subprocess.run(command, input=ldif, env=trusting(self.dir / "ca.pem"), capture_output=True, text=True)

    def accepts(self, uid: str, password: str) -> bool:
        command = ["ldapsearch", "-x", "-H", "ldaps://127.0.0.1", "-D", self.dn(uid), "-w", password, "-b", "", "-s", "base"]
        return subprocess.run(command, env=trusting(self.dir / "ca.pem"), capture_output=True).returncode == 0

    def change(self, records):
        done = self.client("ldapmodify", ldif="\n".join(records))
        assert done.returncode == 0, done.stderr

    def start(self, has_port_389=True):
        self.process = subprocess.Popen(self.command(has_port_389), stdin=subprocess.DEVNULL)

        def answers():
            assert self.process.poll() is None, "the directory server has ended"
            return self.client("ldapsearch", "-b", "", "-s", "base").returncode == 0

        until("the directory server answers", answers)

    def stop(self):
        if self.process:
            self.process.terminate()
            self.process.wait()

    def dn(self, uid):
        return f"{self.rdn}={uid},{PEOPLE}"

    def group_dn(self, name):
        return f"cn={name},{GROUPS}"

    def rename(self, uid, new_uid):
        return f"dn: {self.dn(uid)}\nchangetype: modrdn\nnewrdn: {self.rdn}={new_uid}\ndeleteoldrdn: 1\n"

    def delete(self, uid):
        return f"dn: {self.dn(uid)}\nchangetype: delete\n"

    def units(self):
        return [add(PEOPLE, objectClass="organizationalUnit", ou="people"), add(GROUPS, objectClass="organizationalUnit", ou="groups")]

    def table(self):
        """The table for the cluster file. The two URLs stand for two servers."""
        return f"""[ldap_source]
kind = "{self.kind}"
servers = ["ldap://localhost", "ldaps://localhost"]
root = "{self.dir / "ca.pem"}"
bind_dn = "{self.service}"
password_file = "{self.dir / "password"}"
people_base = "{self.people_base}"
teams_base = "{GROUPS}"
"""


class Slapd(Server):
    kind, rdn, people_base, crowd = "openldap", "uid", PEOPLE, 520
    admin, service = f"cn=admin,{BASE}", f"cn=holdfast,{BASE}"
    address_attributes = ["mail"]

    def __init__(self, directory):
        super().__init__(directory)
        (directory / "slapd.conf").write_text(SLAPD.format(dir=directory, base=BASE, password=ADMIN_PASSWORD))

    def command(self, has_port_389):
        urls = "ldaps://127.0.0.1" + " ldap://127.0.0.1" * has_port_389
        return ["slapd", "-d", "0", "-f", self.dir / "slapd.conf", "-h", urls]

    def add_password_policy(self) -> None:
        """Restarts with the overlay that keeps the times of passwords, and knows locks."""
        self.stop()
        with (self.dir / "slapd.conf").open("a") as file:
            file.write(PASSWORD_POLICY)
        self.start()
        policy = dict(objectClass=["device", "pwdPolicy"], cn="policy", pwdAttribute="userPassword", pwdLockout="TRUE")
        self.change([add(f"cn=policy,{BASE}", **policy)])

    def first_entries(self):
        return [
            add(BASE, objectClass="domain", dc="corp"),
            add(self.service, objectClass="person", cn="holdfast", sn="holdfast", userPassword=SERVICE_PASSWORD),
            *self.units(),
        ]

    def person(self, uid, addresses, password=None):
        secret = dict(userPassword=password) if password else {}
        return add(self.dn(uid), objectClass=["inetOrgPerson", "shadowAccount"], uid=uid, cn=uid, sn=uid.title(), mail=addresses, **secret)

    def group(self, name, members, **more):
        return add(self.group_dn(name), objectClass=["groupOfNames", "extensibleObject"], cn=name, member=members, **more)

    def set_password(self, uid, password):
        return replace(self.dn(uid), userPassword=password)

    def disable(self, uid):
        return replace(self.dn(uid), pwdAccountLockedTime="000001010000Z")

    def expire(self, uid: str) -> str:
        return replace(self.dn(uid), pwdEndTime="20200101000000Z")

    def lock_out_after(self, failures: int) -> str:
        return replace(f"cn=policy,{BASE}", pwdMaxFailure=failures)


class Samba(Server):
    # A search from the root of the domain also returns referrals.
    kind, rdn, people_base, crowd = "active-directory", "cn", BASE, 1_600
    admin, service = "Administrator@corp.test", "holdfast@corp.test"
    address_attributes = ["mail", "proxyAddresses"]

    def __init__(self, directory):
        super().__init__(directory)
        # An empty file keeps out the settings of this machine.
        (directory / "smb.conf").touch()
        settings = {
            "interfaces": "127.0.0.1",
            "bind interfaces only": "yes",
            "vfs objects": "dfs_samba4 acl_xattr xattr_tdb",
            "log file": directory / "log",
            "pid directory": directory,
            "ncalrpc dir": directory / "ncalrpc",
            "tls cafile": directory / "ca.pem",
            "tls certfile": directory / "server.pem",
            "tls keyfile": directory / "server.key",
        }
        domain = "--realm=CORP.TEST --domain=CORP --host-name=dc --host-ip=127.0.0.1 --server-role=dc --dns-backend=NONE".split()
        options = [f"--option={name}={value}" for name, value in settings.items()]
        places = [f"--targetdir={directory}", f"--configfile={directory / 'smb.conf'}"]
        run("samba-tool", "domain", "provision", *domain, *places, *options, f"--adminpass={ADMIN_PASSWORD}")

    def command(self, has_port_389):
        # Samba always opens the port, so the firewall of this network namespace closes it.
        rule = "" if has_port_389 else "add rule inet source input tcp dport 389 reject with tcp reset"
        chain = "add table inet source; add chain inet source input { type filter hook input priority 0; }"
        run("nft", f"{chain}; flush chain inet source input; {rule}")
        options = "--foreground --no-process-group --model=single".split()
        return ["samba", *options, "--option=server services=ldap", f"--configfile={self.dir / 'etc/smb.conf'}"]

    def first_entries(self):
        service = dict(sAMAccountName="holdfast", userAccountControl=512, unicodePwd=self.encoded(SERVICE_PASSWORD))
        return [add(f"cn=holdfast,cn=Users,{BASE}", objectClass="user", **service), *self.units()]

    def encoded(self, password):
        return f'"{password}"'.encode("utf-16-le")

    def person(self, uid, addresses, password=None):
        # 512 is a normal account, and 544 one that needs no password.
        secret = dict(userAccountControl=512, unicodePwd=self.encoded(password)) if password else dict(userAccountControl=544)
        proxies = dict(proxyAddresses=[f"smtp:{address}" for address in addresses[1:]]) if addresses[1:] else {}
        return add(self.dn(uid), objectClass="user", sAMAccountName=uid, sn=uid.title(), mail=addresses[0], **proxies, **secret)

    def group(self, name, members, **more):
        return add(self.group_dn(name), objectClass="group", sAMAccountName=name, member=members, **more)

    def set_password(self, uid, password):
        return replace(self.dn(uid), unicodePwd=self.encoded(password))

    def disable(self, uid):
        return replace(self.dn(uid), userAccountControl=514)

    def expire(self, uid: str) -> str:
        # The start of 2020.
        return replace(self.dn(uid), accountExpires=132_223_104_000_000_000)

    def lock_out_after(self, failures: int) -> str:
        return replace(BASE, lockoutThreshold=failures)
