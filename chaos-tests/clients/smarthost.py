"""smarthost.py ADDRESS FILE [CERTIFICATE KEY]: accepts all mail on port 25, and appends it to FILE. With a certificate it listens on
port 465 instead, and refuses every login. It listens before it goes into the background."""
import os, socketserver, ssl, sys

HAS_TLS = len(sys.argv) > 3
REPLIES = {b"QUIT": b"221 bye\r\n"}
if HAS_TLS:
    REPLIES |= {b"EHLO": b"250-smarthost\r\n250 AUTH PLAIN\r\n", b"AUTH": b"535 5.7.8 wrong password\r\n"}


class Session(socketserver.StreamRequestHandler):
    def handle(self):
        self.wfile.write(b"220 smarthost\r\n")
        for line in self.rfile:
            verb = line[:4].upper()
            if verb == b"DATA":
                self.wfile.write(b"354 go on\r\n")
                with open(sys.argv[2], "ab") as file:
                    for line in self.rfile:
                        if line == b".\r\n":
                            break
                        file.write(line)
            self.wfile.write(REPLIES.get(verb, b"250 ok\r\n"))


server = socketserver.ThreadingTCPServer((sys.argv[1], 465 if HAS_TLS else 25), Session)
if HAS_TLS:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(*sys.argv[3:])
    server.socket = context.wrap_socket(server.socket, server_side=True)
if os.fork() == 0:
    os.close(2)
    server.serve_forever()
