#!/bin/sh
# kill-rename.sh from|to ID restores the snapshot, and kills the restore before it renames a file from or to /srv/site/app.db.
exec python3 -BS - "$@" <<'END'
import os, runpy, sys

side = ["from", "to"].index(sys.argv[1])

def kill(event, arguments):
    if event == "os.rename" and arguments[side] == "/srv/site/app.db":
        os.kill(os.getpid(), 9)

sys.addaudithook(kill)
sys.path.insert(0, "/usr/local/lib/settle-restore")
sys.argv[1:] = ["/etc/default/restore-main.json", sys.argv[2], "--yes", "--in-unit"]
runpy.run_module("main", run_name="__main__")
END
