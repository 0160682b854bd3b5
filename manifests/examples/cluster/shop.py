"""Stands in for your application: shop.py NAME PORT serves the number of products."""

import subprocess
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Page(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        query = subprocess.run(["psql", "-XAtc", "SELECT count(*) FROM products"], stdout=subprocess.PIPE, text=True)
        if query.returncode != 0:
            self.send_error(503, "The database does not answer")
            return
        self.send_response(200)
        self.end_headers()
        self.wfile.write(f"{sys.argv[1]} has {query.stdout.strip()} products\n".encode())


ThreadingHTTPServer(("", int(sys.argv[2])), Page).serve_forever()
