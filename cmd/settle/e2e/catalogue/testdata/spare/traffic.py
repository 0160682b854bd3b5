"""Sends requests to a URL without pause until SIGTERM, and prints a line "METHOD STATUS ANSWER" for each."""
from __future__ import annotations

import http.client
import os
import signal
import ssl
import sys
import threading
import time
import urllib.parse
from collections.abc import Iterator

URL = urllib.parse.urlsplit(sys.argv[1])
TRUSTED = ssl.create_default_context(cafile=sys.argv[2]) if URL.scheme == "https" else None
ending = threading.Event()


def generate_body(pieces: int) -> Iterator[bytes]:
    for piece in range(pieces):
        time.sleep(0.3 if piece else 0)
        yield b"x" * 20000


def send(method: str, pieces: int) -> str:
    connection = http.client.HTTPSConnection(URL.netloc, timeout=60, context=TRUSTED) if TRUSTED else http.client.HTTPConnection(URL.netloc, timeout=60)
    try:
        connection.request(method, URL.path, generate_body(pieces) if pieces else None)
        response = connection.getresponse()
        return f"{response.status} {response.read()[:20].decode().splitlines()[0]}"
    except (OSError, http.client.HTTPException, IndexError) as error:
        return f"lost {error!r}"
    finally:
        connection.close()


def repeat(method: str, pieces: int) -> None:
    while not ending.is_set():
        os.write(1, f"{method} {send(method, pieces)}\n".encode())


signal.signal(signal.SIGTERM, lambda *_: ending.set())
# The PUT is a slow upload, which nginx passes on only when it has the whole body.
clients = [threading.Thread(target=repeat, args=request) for request in (("GET", 0), ("POST", 1), ("PUT", 10))]
for client in clients:
    client.start()
for client in clients:
    client.join()
