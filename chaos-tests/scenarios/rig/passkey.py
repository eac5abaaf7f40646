"""A WebAuthn authenticator in software, with one fixed key. Signing in needs OpenSSL."""

import base64
import hashlib
import json
import subprocess
import tempfile
from typing import Any

from rig.web import Browser

# The private key is the number 1 (RFC 5915), so the public key is the generator of P-256 (as a COSE key, RFC 9053).
PRIVATE_KEY = bytes.fromhex(f"30310201010420{1:064x}a00a06082a8648ce3d030107")
PUBLIC_KEY = bytes.fromhex(
    "a5010203262001"
    "215820 6b17d1f2e12c4247f8bce6e563a440f277037d812deb33a0f4a13945d898c296"
    "225820 4fe342e2fe1a7f9b8ee7eb4a7c0f9e162bce33576b315ececbb6406837bf51f5"
)
KEY_ID = bytes(range(16))
# Flags of the authenticator data (WebAuthn Level 3 section 6.1).
USER_PRESENT_AND_VERIFIED = 0x05
HAS_CREDENTIAL = 0x40


def base64url(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


def fetch_options(browser: Browser, form: dict[str, str]) -> Any:
    assert browser.open("/account/passkey/challenge", form) == 200, browser.page
    return json.loads(browser.page)


def client_data(browser: Browser, kind: str, options: Any) -> bytes:
    origin = f"https://{browser.authority()}"
    return json.dumps({"type": kind, "challenge": options["challenge"], "origin": origin}).encode()


def authenticator_data(browser: Browser, flags: int) -> bytes:
    """The signature counter is always zero, as for an authenticator that has none."""
    return hashlib.sha256(browser.host.encode()).digest() + bytes([flags]) + bytes(4)


def credential(response: dict[str, str]) -> str:
    return json.dumps({"id": base64url(KEY_ID), "rawId": base64url(KEY_ID), "type": "public-key", "response": response})


def sign(data: bytes) -> bytes:
    with tempfile.NamedTemporaryFile(buffering=0) as key:
        key.write(PRIVATE_KEY)
        command = ["openssl", "dgst", "-sha256", "-keyform", "DER", "-sign", key.name]
        return subprocess.run(command, input=data, stdout=subprocess.PIPE, check=True).stdout


def add_passkey(browser: Browser) -> str:
    """Registers the key on the account page that the browser shows. Returns the account's user handle."""
    form = {"action": "add-passkey", "passkey_name": "laptop", "token": browser.find('name="token" value="([^"]+)')[-1]}
    options = fetch_options(browser, form)
    data = authenticator_data(browser, USER_PRESENT_AND_VERIFIED | HAS_CREDENTIAL)
    aaguid = bytes(16)
    data += aaguid + len(KEY_ID).to_bytes(2) + KEY_ID + PUBLIC_KEY
    attestation = b"\xa3\x63fmt\x64none\x67attStmt\xa0\x68authData\x58" + bytes([len(data)]) + data
    response = {
        "clientDataJSON": base64url(client_data(browser, "webauthn.create", options)),
        "attestationObject": base64url(attestation),
    }
    assert browser.open("/account", form | {"credential": credential(response)}) == 200, browser.page
    return options["user"]["id"]


def sign_in_by_passkey(browser: Browser, user_handle: str) -> None:
    """Signs in with the key alone, without an address or a password."""
    client = client_data(browser, "webauthn.get", fetch_options(browser, {}))
    data = authenticator_data(browser, USER_PRESENT_AND_VERIFIED)
    response = {
        "clientDataJSON": base64url(client),
        "authenticatorData": base64url(data),
        "signature": base64url(sign(data + hashlib.sha256(client).digest())),
        "userHandle": user_handle,
    }
    assert browser.open("/account/passkey", {"credential": credential(response)}) == 200, browser.page
