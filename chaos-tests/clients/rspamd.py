"""Plays an rspamd that finds nothing in any message, at its port on loopback. It listens before it goes into the background."""
import http.server, os


class Scanner(http.server.BaseHTTPRequestHandler):
    def answer(self, body):
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self):
        self.answer(b"pong\r\n")

    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.answer(b'{"action": "no action", "score": 0}')


server = http.server.ThreadingHTTPServer(("127.0.0.1", 11333), Scanner)
if os.fork() == 0:
    server.serve_forever()
