#!/usr/bin/python3
"""A program that exits at once on SIGTERM. It answers with its version, whose name also chooses its fault."""
import os
import socketserver
import sys
import threading
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any
from wsgiref.simple_server import WSGIServer, make_server

VERSION = "v1"
PORT = int(os.environ["PORT"])


def has_fault(fault: str) -> bool:
    return VERSION == fault or VERSION == f"{fault}-on-{PORT}"


def has_old_password() -> bool:
    return "PASSWORD" in os.environ and os.environ["PASSWORD"] != Path("/etc/shop.password").read_text()


def crash() -> None:
    print("a line of a traceback\n" * 30 + "shop: no module named payments", flush=True)
    os._exit(1)


def application(request: dict[str, Any], respond: Callable[[str, list[tuple[str, str]]], object]) -> list[bytes]:
    request["wsgi.input"].read(int(request.get("CONTENT_LENGTH") or 0))
    time.sleep(0.1)  # so that a request is open at any moment
    if has_fault("short-lived"):
        threading.Timer(2, crash).start()
    if request["PATH_INFO"] == "/up" and VERSION == "v2":
        respond("404 Not Found", [])
    else:
        respond("500 Broken" if has_fault("broken") or has_old_password() else "200 OK", [])
    return [VERSION.encode()]


class Server(socketserver.ThreadingMixIn, WSGIServer):
    request_queue_size = 128


if has_fault("crashing"):
    sys.exit("shop: no module named payments")
if has_fault("short-lived"):
    time.sleep(5)  # a slow start
if __name__ == "__main__":
    make_server("127.0.0.1", PORT, application, Server).serve_forever()
