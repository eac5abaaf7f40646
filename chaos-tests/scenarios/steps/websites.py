"""OpenLDAP's clients search the address book, and Apache checks log-ins while people are imported and a node is killed. A step of
`features.py`.
"""

import base64
import concurrent.futures
import contextlib
import http.client
import pathlib
import shutil
import subprocess
import tempfile
import threading

from rig.demo import PASSWORD
from rig.host import background
from rig.ldap import BASE, INVALID_CREDENTIALS, SIZE_LIMIT_EXCEEDED, client, dn, search, wait_at_all_nodes
from rig.wait import until

PEOPLE = 200
WEBSITE_PORT = 8080
MODULES = ["mpm_event", "authn_core", "authz_core", "authz_user", "auth_basic", "ldap", "authnz_ldap"]
# Without its caches, Apache searches, binds and compares for every request. It retries after a lost connection, but not if that
# happens during StartTLS, and a node that is being killed still accepts connections for a moment.
APACHE = """
ServerName localhost
Listen 127.0.0.1:{port}
User nobody
Group nogroup
PidFile pid
ErrorLog log
DocumentRoot .
LDAPTrustedGlobalCert CA_BASE64 ca.pem
LDAPRetryDelay 100ms
LDAPCacheEntries 0
LDAPOpCacheEntries 0
<Location />
    AuthType Basic
    AuthName Wiki
    AuthBasicProvider ldap
    AuthLDAPURL "ldaps://{hosts}/ou=people,{base}?uid"
    AuthLDAPBindDN "{dn}"
    AuthLDAPBindPassword "{password}"
    AuthLDAPMaxSubGroupDepth 10
    Require ldap-group cn=staff,ou=teams,{base}
</Location>
"""


def import_people(demo, room):
    rows = [f"p{n}@demo.test,p{n},Person {n},Given{n},Sur{n}name,{room}" for n in range(PEOPLE)]
    rows += [f"user{n}@demo.test,,,,,{room}" for n in [1, 2, 3]]
    demo.tool_json("account", "import", "-", line="\n".join(["address,uid,name,given name,surname,room", *rows]))
    wait_at_all_nodes(demo, f"(roomNumber={room})", len(rows))


def complete_addresses(demo):
    """Sends the search with which Thunderbird completes an address."""

    def complete(typed, **settings):
        search_filter = "(|" + "".join(f"({name}=*{typed}*)" for name in ["cn", "mail", "givenName", "sn"]) + ")"
        return search(demo, search_filter, "mail", "-z", "100", **settings)

    assert complete("ser 2") == ["user2@demo.test"]
    assert complete("R17NA", start_tls=False) == ["p17@demo.test"]
    assert complete("nobody") == []
    assert len(complete("pers", status=SIZE_LIMIT_EXCEEDED)) == 100


def bind_and_change_a_password(demo):
    for node, name in enumerate([dn("user4"), "user4", "user4@demo.test"], 1):
        who = client(demo, "ldapwhoami", "-D", name, "-w", PASSWORD, node=node, start_tls=node != 2)
        assert who == f"dn:{dn('user4')}\n", who
    new = "a longer one for the wiki"
    client(demo, "ldappasswd", "-D", dn("user4"), "-w", PASSWORD, "-a", PASSWORD, "-s", new)
    client(demo, "ldapwhoami", "-D", dn("user4"), "-w", new, node=2, start_tls=False)
    client(demo, "ldapwhoami", "-D", dn("user4"), "-w", PASSWORD, node=2, status=INVALID_CREDENTIALS)
    return new


def visit(uid, password=PASSWORD):
    """Returns the HTTP status of the protected page, or None if Apache does not listen."""
    credentials = base64.b64encode(f"{uid}:{password}".encode()).decode()
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", WEBSITE_PORT, timeout=60)) as browser:
        with contextlib.suppress(ConnectionRefusedError):
            browser.request("GET", "/page", headers={"Authorization": f"Basic {credentials}"})
            return browser.getresponse().status


@contextlib.contextmanager
def website(demo, application):
    """Apache, with a page for the team `staff`. Its workers are not root, so it has a directory that all may read."""
    with tempfile.TemporaryDirectory(prefix="holdfast-") as directory:
        root = pathlib.Path(directory)
        hosts = " ".join(f"127.0.0.1:{demo.port(node, 636)}" for node in [1, 2, 3])
        modules = "".join(f"LoadModule {name}_module /usr/lib/apache2/modules/mod_{name}.so\n" for name in MODULES)
        settings = APACHE.format(port=WEBSITE_PORT, hosts=hosts, base=BASE, dn=application["dn"], password=application["password"])
        (root / "apache.conf").write_text(modules + settings)
        (root / "page").write_text("For staff only.")
        shutil.copyfile(demo.ca_file, root / "ca.pem")
        for path, mode in [(root, 0o755), (root / "page", 0o644), (root / "ca.pem", 0o644)]:
            path.chmod(mode)
        # Apache stops its workers by a signal to its process group.
        command = ["/usr/sbin/apache2", "-d", root, "-f", "apache.conf", "-DFOREGROUND"]
        with background(command, process_group=0):
            try:
                until("Apache listens", lambda: visit("user1"))
                yield
            except Exception:
                subprocess.run(["tail", root / "log"])
                raise


def log_in_during_faults(demo, work):
    statuses, is_done = [], threading.Event()

    def log_in():
        while not is_done.wait(0.01):
            statuses.append(visit(f"user{len(statuses) % 3 + 1}"))

    def wait_for_logins():
        wanted = len(statuses) + 9
        until("more people have logged in", lambda: visitor.done() or len(statuses) >= wanted)

    with concurrent.futures.ThreadPoolExecutor() as pool:
        visitor = pool.submit(log_in)
        try:
            (work / "people.ldif").write_text(demo.tool("ldap export"))
            import_people(demo, "B2")
            demo.tool_json("account", "import", work / "people.ldif")
            wait_at_all_nodes(demo, "(roomNumber=B2)", 0)
            wait_for_logins()
            # Apache uses the first host of its URL.
            demo.kill(1)
            wait_for_logins()
        finally:
            is_done.set()
        visitor.result()
    assert set(statuses) == {200}, statuses


def run(demo, work):
    application = demo.tool_json("ldap", "application", "add", "wiki")
    for command in ["add students", "member add students user3@demo.test", "member add staff --team students"]:
        demo.tool(f"team {command}")
    import_people(demo, "A1")
    wait_at_all_nodes(demo, f"(&(uid=*)(memberOf=cn=staff,ou=teams,{BASE}))", 3)
    complete_addresses(demo)
    new_password = bind_and_change_a_password(demo)
    with website(demo, application):
        statuses = [visit("user1"), visit("user3"), visit("user4", new_password), visit("user2", "wrong"), visit("nobody")]
        assert statuses == [200, 200, 401, 401, 401], statuses
        log_in_during_faults(demo, work)
