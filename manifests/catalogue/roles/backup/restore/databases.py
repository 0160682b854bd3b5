"""Loads a dump under a new name, and exchanges databases by renaming."""
from __future__ import annotations

import hashlib
import os
import re
import shutil
import subprocess
from pathlib import Path

from common import STATE, Failure, Swap, run, write_durably
from files import Files
from plan import MARIADB_SYSTEM

AS_POSTGRES = ("runuser", "-u", "postgres", "--")
# The errors of MariaDB for a table whose files are corrupt or missing.
DAMAGE_CODES = (29, 130, 144, 145, 1017, 1030, 1033, 1034, 1194, 1195, 1712, 1812, 1814, 1877, 1932)


def derive_name(database: str, state: str, run_id: str) -> str:
    """Returns a name such as shop_old_20250102_030405. PostgreSQL would cut a name at 63 bytes."""
    if len(database) > 32:
        database = database[:24] + hashlib.sha256(database.encode()).hexdigest()[:8]
    return f"{database}_{state}_{run_id}"


class Postgres(Files):
    """A database is renamed as a file is. That reads none of its tables, so they may be damaged."""

    def query(self, sql: str) -> str:
        return run(*AS_POSTGRES, "psql", "-XAtq", "-v", "ON_ERROR_STOP=1", "template1", text=sql).strip()

    def list_names(self) -> list[str]:
        condition = "datallowconn AND datname NOT IN ('postgres', 'template1') AND datname !~ '[[:cntrl:]]'"
        return self.query(f"SELECT datname FROM pg_database WHERE {condition}").splitlines()

    def exists(self, name: str) -> bool:
        return bool(self.query(f"SELECT 1 FROM pg_database WHERE datname = '{name}'"))

    def count_clients(self, name: str) -> int:
        return int(self.query(f"SELECT count(*) FROM pg_stat_activity WHERE datname = '{name}' AND backend_type <> 'autovacuum worker'"))

    def rename(self, old: str, new: str) -> None:
        self.query(f'ALTER DATABASE "{old}" RENAME TO "{new}"')

    def discard(self, name: str) -> None:
        self.query(f'DROP DATABASE IF EXISTS "{name}" WITH (FORCE)')

    def format_drop(self, name: str) -> str:
        return f"runuser -u postgres -- dropdb {name}"

    def load(self, dump: Path, swap: Swap) -> None:
        self.query(self.read_creation(dump, swap))
        run(*AS_POSTGRES, "pg_restore", "--exit-on-error", "--dbname", swap.incoming, source=dump)
        run(*AS_POSTGRES, "vacuumdb", "--analyze-only", swap.incoming)  # a dump has no statistics for the planner

    def read_creation(self, dump: Path, swap: Swap) -> str:
        """Returns the SQL for the locale, owner, rights and settings. pg_restore writes it only for the former name."""
        entries = run("pg_restore", "--create", "--list", str(dump)).splitlines()
        own = [entry for entry in entries if re.match(r"\d+; \d+ \d+ (\w+ - )?DATABASE ", entry)]
        sql = run("pg_restore", "--create", "--use-list=/dev/stdin", "--file=-", str(dump), text="\n".join(own))
        name = rf'\bDATABASE (?P<quote>"?){re.escape(swap.live)}(?P=quote)(?=[ ;])'

        def rewrite(match: re.Match[str]) -> str:
            return f'DATABASE "{swap.incoming}"' if match["name"] else match["kept"] or ""

        # Comments and quoted text are kept. The commands of psql, such as \connect, are removed.
        return re.sub(rf"""(?m)(?P<name>{name})|(?P<kept>--.*|'[^']*'|"[^"]*")|^\\.*""", rewrite, sql)


class MariaDB(Files):
    """MariaDB renames only tables. So a file keeps the views, triggers, routines and events of a database that is aside."""

    def query(self, sql: str) -> list[str]:
        return run("mariadb", "--batch", "--raw", "--skip-column-names", "--default-character-set=utf8mb4", text=sql).splitlines()

    def list_names(self) -> list[str]:
        return [name for name in self.query("SHOW DATABASES WHERE `Database` NOT REGEXP '[[:cntrl:]]'") if name not in MARIADB_SYSTEM]

    def exists(self, name: str) -> bool:
        return name in self.query("SHOW DATABASES")

    def count_clients(self, name: str) -> int:
        return len(self.query(f"SELECT id FROM information_schema.processlist WHERE db = '{name}'"))

    def discard(self, name: str) -> None:
        self.query(f"DROP DATABASE IF EXISTS `{name}`; DROP DATABASE IF EXISTS `{name}_load`")
        self.locate_definitions(name).unlink(missing_ok=True)

    def format_drop(self, name: str) -> str:
        return f"mariadb-admin --force drop {name}"

    def load(self, dump: Path, swap: Swap) -> None:
        loaded = swap.incoming + "_load"
        self.create(loaded, like=swap.live)
        self.execute(dump, loaded)
        self.put_aside(Swap("mysql", live=loaded, incoming="", aside=swap.incoming))

    def put_aside(self, swap: Swap) -> None:
        if not self.exists(swap.live):
            return
        if not self.locate_definitions(swap.aside).exists():
            write_durably(self.locate_definitions(swap.aside), self.read_definitions(swap.live))
        tables = self.list_tables(swap.live, "<> 'VIEW'")
        sound = [table for table in tables if not self.is_damaged(swap.live, table)]
        self.drop_triggers(swap.live, sound)
        self.move_tables(swap.live, swap.aside, sound)
        if sound != tables:
            self.keep_files(swap.live, STATE / swap.aside)
        self.query(f"SET foreign_key_checks = 0; DROP DATABASE `{swap.live}`")  # its grants stay

    def put_in_place(self, swap: Swap) -> None:
        if not self.exists(swap.incoming):
            return
        self.move_tables(swap.incoming, swap.live, self.list_tables(swap.incoming, "<> 'VIEW'"))
        definitions = self.locate_definitions(swap.incoming)
        try:
            self.execute(definitions, "--force", swap.live)
        except Failure as failure:  # on the way back to a damaged table, no second start would do better
            print(f"warning: the database {swap.live} lacks a part of {definitions}: {failure}")
        self.query(f"DROP DATABASE `{swap.incoming}`")

    def locate_definitions(self, name: str) -> Path:
        return STATE / f"{name}.sql"

    def read_definitions(self, name: str) -> str:
        # --force goes on after a damaged table, and writes a broken view as a comment.
        dump = ["mariadb-dump", "--force", "--no-data", "--skip-lock-tables", "--default-character-set=utf8mb4"]
        commands = [[*dump, "--no-create-info", "--routines", "--events", "--add-drop-trigger", name]]
        views = self.list_tables(name, "= 'VIEW'")
        if views:
            commands.append([*dump, "--", name, *views])
        sql = ""
        for command in commands:
            result = subprocess.run(command, capture_output=True)
            if b"\n-- Dump completed" not in result.stdout:
                raise Failure(f"the definitions of the database {name} cannot be saved: {os.fsdecode(result.stderr)}")
            sql += os.fsdecode(result.stdout)
        return sql

    def is_damaged(self, name: str, table: str) -> bool:
        try:
            self.query(f"SELECT 1 FROM `{name}`.{quote(table)} LIMIT 0")
        except Failure as failure:
            if any(f"ERROR {code} " in str(failure) for code in DAMAGE_CODES):
                return True
            raise
        return False

    def keep_files(self, name: str, directory: Path) -> None:
        """MariaDB can only drop a table that it cannot open, and shows none of its triggers and views."""
        directory.mkdir(exist_ok=True)
        source = Path(self.query("SELECT @@datadir")[0], name.replace("-", "@002d").replace(".", "@002e"))
        for file in source.iterdir():
            (directory / file.name).unlink(missing_ok=True)  # a kill may have left half of a copy
            try:
                os.link(file, directory / file.name)
            except OSError:  # another file system
                shutil.copy(file, directory)
        run("sync", "--file-system", str(directory))
        print(f"the files of the damaged tables of {name} are kept in {directory}, and going back leaves them there")

    def drop_triggers(self, name: str, tables: list[str]) -> None:
        """A table with a trigger cannot leave its database."""
        for row in self.query(f"SELECT trigger_name, event_object_table FROM information_schema.triggers WHERE trigger_schema = '{name}'"):
            trigger, _, table = row.partition("\t")
            if table in tables:
                self.query(f"DROP TRIGGER `{name}`.{quote(trigger)}")

    def list_tables(self, name: str, condition: str) -> list[str]:
        rows = self.query(f"SHOW FULL TABLES FROM `{name}` WHERE table_type {condition}")
        return [row.rpartition("\t")[0] for row in rows]

    def create(self, name: str, like: str) -> None:
        """A dump lacks the collation of its database."""
        collations = self.query(f"SELECT default_collation_name FROM information_schema.schemata WHERE schema_name = '{like}'")
        option = f"COLLATE {collations[0]}" if collations else ""
        self.query(f"CREATE DATABASE IF NOT EXISTS `{name}` {option}")

    def move_tables(self, old: str, new: str, tables: list[str]) -> None:
        self.create(new, like=old)
        renames = [f"`{old}`.{quote(table)} TO `{new}`.{quote(table)}" for table in tables]
        if renames:
            self.query("RENAME TABLE " + ", ".join(renames))

    def execute(self, file: Path, *arguments: str) -> None:
        """A dump names its database where a routine has another collation."""
        script = "LC_ALL=C sed -E 's/^ALTER DATABASE `[^`]+` /ALTER DATABASE /' | mariadb \"$@\""
        run("bash", "-o", "pipefail", "-c", script, "bash", *arguments, source=file)


def quote(name: str) -> str:
    return "`" + name.replace("`", "``") + "`"
