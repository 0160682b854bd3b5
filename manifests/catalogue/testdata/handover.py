"""handover.py SPARE.PY VERB: runs a verb of spare.py with the working directory as its root. See spare_test.go."""
from __future__ import annotations

import http.server
import importlib
import json
import sys
import threading
from pathlib import Path


def serve(unit: str) -> int:
    """Answers on a free port, with 200 while the unit runs."""
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_response_only(200 if Path("run", unit).exists() else 502)
            self.end_headers()

    server = http.server.HTTPServer(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server.server_port


settings = {"port": serve("app-shop"), "spare_port": serve("app-shop.spare"), "health": "/", "statuses": [200], "patience": 60, "drain_timeout": 0}
Path("etc/settle-app/shop.spare.json").write_text(json.dumps(settings))
sys.path.insert(0, str(Path(sys.argv[1]).parent))
sys.argv = [*sys.argv[1:], "shop"]
spare = importlib.import_module("spare")
vars(spare).update(ROOT=Path.cwd(), STEADY_SECONDS=0)
spare.main()
