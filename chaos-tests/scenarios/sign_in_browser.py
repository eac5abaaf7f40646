"""In Chromium, Ann sets up a second factor and goes on after her node is killed, and people sign in by OpenID Connect at Glewlwyd.
Cid adds a passkey at one node, and signs in with it at the others. Needs root, and a Python that has Selenium.

sign_in_browser.py PROGRAMS [DIRECTORY_FOR_SCREENSHOTS]
"""

import contextlib
import json
import pathlib
import shutil
import sqlite3
import subprocess
import sys
import urllib.parse
import urllib.request

from selenium.webdriver.common.by import By
from selenium.webdriver.common.virtual_authenticator import VirtualAuthenticatorOptions

from rig.chromium import Chromium
from rig.demo import ANN, BASE_PORT, BOB, CID, PASSWORD, Demo
from rig.host import background, is_listening, workplace
from rig.wait import until
from rig.web import https_opener, next_totp, totp

SIGN_IN_PAGE, CODE_PAGE, ACCOUNT_PAGE = "Your mail address", "Open your authenticator app", "Sign out"

# The nodes are at localhost, so the browser applies its rules for cookies between two sites.
ISSUER_PORT = 4593
ISSUER = f"https://127.0.0.1:{ISSUER_PORT}"
ISSUER_PASSWORD, CLIENT_ID, CLIENT_SECRET = "known to the issuer", "holdfast-web", "secret-of-the-client"
PEOPLE_AT_ISSUER = {"ann": ANN, "bob": BOB, "guest": "guest@demo.test"}
GLEWLWYD = f"""
port = {ISSUER_PORT}
bind_address = "127.0.0.1"
external_url = "{ISSUER}"
api_prefix = "api"
login_url = "login.html"
static_files_path = "webapp/"
static_files_mime_types = (
    {{ extension = ".html", mime_type = "text/html" }},
    {{ extension = ".css", mime_type = "text/css" }},
    {{ extension = ".json", mime_type = "application/json" }}
)
log_mode = "console"
log_level = "ERROR"
cookie_secure = 1
admin_scope = "g_admin"
profile_scope = "g_profile"
user_module_path = "/usr/lib/glewlwyd/user"
client_module_path = "/usr/lib/glewlwyd/client"
user_auth_scheme_module_path = "/usr/lib/glewlwyd/scheme"
plugin_module_path = "/usr/lib/glewlwyd/plugin"
use_secure_connection = true
secure_connection_key_file = "key.pem"
secure_connection_pem_file = "cert.pem"
hash_algorithm = "SHA512"
database = {{ type = "sqlite3", path = "database" }}
"""
# Glewlwyd has no claim `email_verified`.
OAUTH = f"""
[oauth]
issuer = "{ISSUER}/api/oidc"
audience = "holdfast-mail"
require_verified_email = false
client_id = "{CLIENT_ID}"
client_secret_file = "{{root}}/secret"
root = "{{root}}/cert.pem"
"""


def scan(picture):
    """Returns the key of the QR code in a picture."""
    text = subprocess.run(["zbarimg", "--quiet", "--raw", "--nodbus", picture], check=True, stdout=subprocess.PIPE, text=True).stdout
    url = urllib.parse.urlsplit(text.strip())
    assert (url.scheme, url.netloc) == ("otpauth", "totp") and urllib.parse.unquote(url.path).endswith(f":{ANN}"), url
    return urllib.parse.parse_qs(url.query)["secret"][0]


def set_up_second_factor(browser):
    """Returns the key and the recovery codes."""
    browser.visit(1)
    browser.expect(SIGN_IN_PAGE, screenshot="sign-in")
    browser.submit("Sign in", address=ANN, password=PASSWORD)
    browser.submit("Set up a second factor")
    browser.expect("Scan this picture", screenshot="set-up")
    key = scan(browser.screenshots / "set-up.png")
    browser.submit("Turn the second factor on", code=totp(key))
    browser.expect("Your second factor is on.", screenshot="recovery-codes")
    recovery_codes = [code.text for code in browser.find_elements(By.CLASS_NAME, "secret")]
    browser.submit("Sign out")
    browser.expect("You are signed out.")
    return key, recovery_codes


def use_passkey(demo, browser):
    checks = json.loads(demo.attempt("selftest").stdout)["checks"]
    assert {check["state"] for check in checks if check["service"] == "passkeys"} == {"ok"}, checks
    options = VirtualAuthenticatorOptions()
    options.has_resident_key = options.has_user_verification = options.is_user_verified = True
    browser.add_virtual_authenticator(options)
    browser.visit(1)
    browser.submit("Sign in", address=CID, password=PASSWORD)
    browser.submit("Add a passkey", passkey_name="laptop")
    browser.expect("is added", "These are your recovery codes", screenshot="passkey-added")
    browser.submit("Sign out")

    browser.visit(2)
    browser.expect(SIGN_IN_PAGE, screenshot="sign-in-with-passkey")
    browser.submit("Use a passkey")
    browser.expect(ACCOUNT_PAGE, CID)
    browser.submit("Sign out")

    browser.visit(3)
    browser.submit("Sign in", address=CID, password=PASSWORD)
    browser.expect("with a passkey or a recovery code", screenshot="passkey-as-second-factor")
    browser.submit("Use a passkey")
    browser.expect(ACCOUNT_PAGE, CID)

    [item] = [item for item in demo.tool_json("account", "show", CID)["items"] if item["kind"] == "passkey"]
    assert item["name"] == "laptop" and "last used" in item["detail"], item
    steps = demo.tool_json("account", "secure", CID, "--generate-password")["steps"]
    assert any(step["kind"] == "passkey" and "laptop" in step["text"] for step in steps), steps
    browser.visit(2)
    browser.submit("Use a passkey")
    browser.expect("This passkey was not accepted.")


def sign_in_and_lose_the_node(demo, browser, key):
    browser.visit(1)
    browser.submit("Sign in", address=ANN, password=PASSWORD)
    browser.expect(CODE_PAGE, screenshot="code")
    browser.submit("Sign in", code=next_totp(key))
    browser.expect(ACCOUNT_PAGE, ANN)
    demo.kill(1)
    until("n2 answers without n1", lambda: "Try again later." not in browser.visit(2))
    browser.expect(ACCOUNT_PAGE, ANN, screenshot="other-node")
    browser.click("Change the vacation reply")
    browser.find_element(By.NAME, "is_on").click()
    browser.submit("Save the reply", text="Back on Monday.")
    browser.expect("Your vacation reply is on.")
    assert "Back on Monday." in demo.tool(f"account vacation {ANN}")


@contextlib.contextmanager
def glewlwyd(root, redirect_uri):
    """Debian's Glewlwyd, with a client and people. One key serves for TLS and for tokens."""
    shutil.copytree("/usr/share/glewlwyd/webapp", root / "webapp", ignore=shutil.ignore_patterns("config.json"))
    shutil.copy(next(pathlib.Path("/etc/glewlwyd").rglob("config.json")), root / "webapp")
    (root / "glewlwyd.conf").write_text(GLEWLWYD)
    (root / "secret").write_text(f"{CLIENT_SECRET}\n")
    for command in [
        "req -x509 -newkey rsa:2048 -noenc -keyout key.pem -out cert.pem -subj /CN=issuer -addext subjectAltName=IP:127.0.0.1"
        " -addext basicConstraints=CA:FALSE",
        "pkey -in key.pem -pubout -out public.pem",
    ]:
        subprocess.run(["openssl", *command.split()], cwd=root, check=True, capture_output=True)
    with contextlib.closing(sqlite3.connect(root / "database")) as database:
        database.executescript(pathlib.Path("/usr/share/dbconfig-common/data/glewlwyd/install/sqlite3").read_text())

    with background(["glewlwyd", "--config-file=glewlwyd.conf"], cwd=root):
        until("Glewlwyd listens", lambda: is_listening(ISSUER_PORT))
        configure_glewlwyd(root, redirect_uri)
        yield


def configure_glewlwyd(root, redirect_uri):
    opener = https_opener(root / "cert.pem", urllib.request.HTTPCookieProcessor())

    def call(path, body, method="POST"):
        request = urllib.request.Request(f"{ISSUER}/api/{path}", json.dumps(body).encode(), {"Content-Type": "application/json"})
        request.method = method
        opener.open(request, timeout=60).close()

    call("auth", {"username": "admin", "password": "password"})
    call("scope/openid", {"password_required": True}, "PUT")
    plugin = {
        "iss": f"{ISSUER}/api/oidc",
        "jwt-type": "rsa",
        "jwt-key-size": "256",
        "key": (root / "key.pem").read_text(),
        "cert": (root / "public.pem").read_text(),
        "jwks-show": True,
        "auth-type-code-enabled": True,
        "pkce-allowed": True,
        "pkce-required": True,
        "email-claim": "mandatory",
    }
    call("mod/plugin", {"module": "oidc", "name": "oidc", "parameters": plugin})
    client = {"client_id": CLIENT_ID, "name": "Mail", "confidential": True, "password": CLIENT_SECRET, "redirect_uri": [redirect_uri]}
    call("client", client | {"authorization_type": ["code"], "token_endpoint_auth_method": ["client_secret_basic"]})
    for name, address in PEOPLE_AT_ISSUER.items():
        call("user", {"username": name, "email": address, "password": ISSUER_PASSWORD, "scope": ["openid"]})
        call("auth", {"username": name, "password": ISSUER_PASSWORD})
        # The person's consent.
        call(f"auth/grant/{CLIENT_ID}", {"scope": "openid"}, "PUT")
        call("auth", {"username": "admin", "password": "password"})


def sign_in_at_issuer(browser, name):
    browser.visit(1)
    browser.expect(SIGN_IN_PAGE, screenshot="sign-in-with-issuer")
    browser.submit("Sign in through your organisation")
    assert browser.current_url.startswith(f"{ISSUER}/login.html"), (browser.current_url, browser.text())
    browser.find_element(By.ID, "username").send_keys(name)
    browser.find_element(By.ID, "password").send_keys(f"{ISSUER_PASSWORD}\n")
    browser.submit("Continue")


def sign_in_by_openid(demo, screenshots, recovery_code):
    with Chromium(demo, screenshots) as browser:
        sign_in_at_issuer(browser, "bob")
        browser.expect(ACCOUNT_PAGE, BOB, screenshot="by-issuer")
        browser.visit(3)
        browser.expect(ACCOUNT_PAGE, BOB)
    with Chromium(demo, screenshots) as browser:
        sign_in_at_issuer(browser, "ann")
        browser.expect(CODE_PAGE)
        browser.submit("Sign in", code=recovery_code)
        browser.expect(ACCOUNT_PAGE, ANN, "Unused recovery codes: 9")
    with Chromium(demo, screenshots) as browser:
        sign_in_at_issuer(browser, "guest")
        browser.expect("did not lead to an account here", screenshot="no-account")
        browser.visit(1)
        browser.expect(SIGN_IN_PAGE)


if __name__ == "__main__":
    with workplace() as work:
        screenshots = pathlib.Path(sys.argv[2]) if len(sys.argv) > 2 else work
        screenshots.mkdir(parents=True, exist_ok=True)
        demo = Demo(sys.argv[1], work / "demo", relay=BASE_PORT)
        with demo.running(), Chromium(demo, screenshots) as browser:
            use_passkey(demo, browser)
            key, recovery_codes = set_up_second_factor(browser)
            sign_in_and_lose_the_node(demo, browser, key)
        demo.add_settings(OAUTH.format(root=work / "issuer"))
        with glewlwyd(work / "issuer", f"https://localhost:{demo.port(1, 443)}/account/openid/callback"), demo.running():
            sign_in_by_openid(demo, screenshots, recovery_codes[0])
