"""Another site, which demands of mail what large providers publish. It needs Debian's Python, with dkimpy and pyspf.

receiver.py serve ADDRESS PORT [PEM]    takes mail, and judges it. With a key and certificate it offers STARTTLS and CHUNKING
receiver.py verify FILE...              fails unless OpenDKIM and dkimpy accept an RSA and an ed25519 signature of each

The message for NAME@anywhere goes to NAME.eml, and then the names of the demands that it fails go to NAME.verdict.
"""

import email
import email.utils
import os
import re
import socketserver
import ssl
import subprocess
import sys

import dkim
import dns.resolver
import dns.reversename
import spf


def look_up(name, kind):
    try:
        return [record.to_text().lower() for record in dns.resolver.resolve(name, kind)]
    except dns.exception.DNSException:
        return []


def signers(message):
    """The domains and algorithms of the signatures that dkimpy accepts."""
    found = []
    for index, _ in enumerate(email.message_from_bytes(message).get_all("DKIM-Signature", [])):
        verifier = dkim.DKIM(message)
        try:
            if verifier.verify(index):
                found.append((verifier.domain.decode(), verifier.signature_fields[b"a"].decode()))
        except dkim.DKIMException:
            pass
    return found


def objections(address, helo, sender, is_tls, message):
    def is_aligned(domain):
        return domain.split(".")[-2:] == author.split(".")[-2:]

    author = email.utils.parseaddr(str(email.message_from_bytes(message)["From"]))[1].rpartition("@")[2]
    names = look_up(dns.reversename.from_address(address), "PTR")
    has_spf = spf.check2(address, sender, helo)[0] == "pass"
    # Large providers pass ed25519 by.
    signed = [domain for domain, algorithm in signers(message) if algorithm == "rsa-sha256"]
    policies = [text for name in {author, ".".join(author.split(".")[-2:])} for text in look_up(f"_dmarc.{name}", "TXT")]
    demands = {
        "ptr": any(address in look_up(name, "A") for name in names),
        "helo": address in look_up(helo, "A"),
        "spf": has_spf,
        "dkim": signed,
        "dmarc": any(re.match(r'"v=dmarc1; *p=(none|quarantine|reject)', text) for text in policies),
        "alignment": any(map(is_aligned, signed)) or has_spf and is_aligned(sender.rpartition("@")[2] or helo),
        "tls": is_tls,
    }
    return [name for name, is_met in demands.items() if not is_met]


class Session(socketserver.BaseRequestHandler):
    def say(self, text):
        self.request.sendall(text.encode() + b"\r\n")

    def handle(self):
        lines, is_tls, helo, sender, names, message = self.request.makefile("rb"), False, "", "", [], b""
        self.say("220 mx.far.example")
        while line := lines.readline().decode():
            verb, *words = line.split()
            path = "".join(re.findall("<(.*?)>", line)[:1])
            if verb == "EHLO":
                helo = words[0]
                more = "" if not tls else "250-CHUNKING\r\n" if is_tls else "250-STARTTLS\r\n"
                self.say(f"250-mx.far.example\r\n{more}250-8BITMIME\r\n250 SMTPUTF8")
                continue
            if verb == "STARTTLS":
                self.say("220 go on")
                self.request = tls.wrap_socket(self.request, server_side=True)
                lines, is_tls = self.request.makefile("rb"), True
                continue
            if verb == "MAIL":
                sender, names, message = path, [], b""
            elif verb == "RCPT":
                names.append(path.partition("@")[0])
            elif verb == "BDAT":
                message += lines.read(int(words[0]))
            elif verb == "DATA":
                self.say("354 go on")
                message = b"".join(line.removeprefix(b".") for line in iter(lambda: lines.readline() or b".\r\n", b".\r\n"))
            if verb == "DATA" or words[1:] == ["LAST"]:
                failed = " ".join(objections(self.client_address[0], helo, sender, is_tls, message)) if tls else ""
                for name in names:
                    keep(f"{name}.eml", message)
                    keep(f"{name}.verdict", failed.encode())
                self.say(f"550 5.7.26 fails {failed}" if failed else "250 taken")
            else:
                self.say("221 bye" if verb == "QUIT" else "250 ok")


def keep(path, content):
    with open(f"{path}.new", "wb") as file:
        file.write(content)
    os.rename(f"{path}.new", path)


def verify(path):
    with open(path, "rb") as file:
        message = file.read()
    algorithms = [algorithm for _, algorithm in signers(message)]
    assert algorithms == ["rsa-sha256", "ed25519-sha256"], f"{path}: dkimpy accepts {algorithms}"
    # OpenDKIM is content with one good signature, so it gets each alone.
    for other in re.findall(rb"(?m)^DKIM-Signature:.*\n(?:\t.*\n)*", message)[:2]:
        ended = subprocess.run(["opendkim-testmsg"], input=message.replace(other, b""), capture_output=True)
        assert (ended.returncode, ended.stderr) == (0, b""), f"{path}, without {other[:45]}: {ended.stderr}"


if sys.argv[1] == "verify":
    for path in sys.argv[2:]:
        verify(path)
else:
    tls = None
    if sys.argv[4:]:
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(sys.argv[4])
    socketserver.ThreadingTCPServer((sys.argv[2], int(sys.argv[3])), Session).serve_forever()
