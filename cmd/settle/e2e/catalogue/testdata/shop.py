"""The application of application.md. Its version v3 is broken."""
import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

VERSION = Path("version").read_text().strip()


class Shop(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self) -> None:
        self.close_connection = True
        if (self.headers["Upgrade"], self.headers["Connection"]) == ("websocket", "upgrade"):
            self.send_response(101)
            self.end_headers()
            self.wfile.write(self.rfile.readline().upper())
            return
        self.send_response(500 if VERSION == "v3" else 200)
        self.end_headers()
        self.wfile.write((str(self.headers) if self.path == "/headers" else f"shop {VERSION}\n").encode())


ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Shop).serve_forever()
