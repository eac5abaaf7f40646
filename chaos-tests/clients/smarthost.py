"""smarthost.py ADDRESS FILE: accepts all mail on port 25, and appends it to FILE. It listens before it goes into the background."""
import os, socketserver, sys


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
            self.wfile.write(b"221 bye\r\n" if verb == b"QUIT" else b"250 ok\r\n")


server = socketserver.ThreadingTCPServer((sys.argv[1], 25), Session)
if os.fork() == 0:
    os.close(2)
    server.serve_forever()
