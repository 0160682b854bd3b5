"""A webhook on port 8025 and a mail server on port 2525. Both append what they take to /run/received.

While /run/refuse exists, the webhook refuses messages.
"""

import email
import email.policy
import http.server
import importlib
import json
import os
import subprocess
from typing import Protocol


def note(text: str) -> None:
    with open("/run/received", "a", encoding="utf-8") as received:
        print(text, file=received)


class Hook(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        note(f"GET {self.path}")
        self.answer(200)

    def do_POST(self) -> None:
        message = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if os.path.exists("/run/refuse"):
            self.answer(503)
            return
        note(f"POST {message['title']}\n{message['message']}")
        self.answer(200)

    def answer(self, status: int) -> None:
        self.send_response(status)
        self.end_headers()


class Envelope(Protocol):
    rcpt_tos: list[str]
    content: bytes


class Mailbox:
    async def handle_DATA(self, _server: object, _session: object, envelope: Envelope) -> str:
        mail = email.message_from_bytes(envelope.content, policy=email.policy.default)
        texts = [part.get_content() for part in mail.walk() if part.get_content_maintype() == "text"]
        note(f"MAIL {' '.join(envelope.rcpt_tos)} {mail['Subject']}\n{texts[-1]}")
        return "250 OK"


importlib.import_module("aiosmtpd.controller").Controller(Mailbox(), hostname="127.0.0.1", port=2525).start()
hook = http.server.HTTPServer(("127.0.0.1", 8025), Hook)
subprocess.run(["systemd-notify", "--ready"], check=True)
hook.serve_forever()
