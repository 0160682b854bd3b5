"""Describes one environment from its files, with the rights of its owner."""
import configparser
import glob
import json
import os
import pwd
import re
import sys

path = sys.argv[1]
packages, options, notes = [], [], []


def read(name: str) -> str:
    if not os.path.isfile(name):
        return ""
    with open(name, encoding="utf-8", errors="replace") as file:
        return file.read(1 << 16)


def add_package(name: str, version: str, origin: dict) -> None:
    url, vcs = origin.get("url", ""), origin.get("vcs_info")
    if url.startswith("file:"):
        notes.append(f"{name} comes from {url}, which has to be there first")
    if vcs:
        url = f"{vcs['vcs']}+{url}@{vcs['commit_id']}"
    if "subdirectory" in origin:
        url += "#subdirectory=" + origin["subdirectory"]
    if origin.get("dir_info", {}).get("editable"):
        notes.append(f"{name} is editable, and left out: put -e {url} into a file for requirements")
    else:
        packages.append(f"{name} @ {url}" if url else f"{name}=={version}")


def read_packages(version: tuple) -> None:
    """Pins every package, as pip freeze does."""
    site = glob.escape(path) + "/lib/*%d.%d*/site-packages/" % version
    for info in sorted(glob.glob(site + "*.*-info"), key=str.lower):
        text = read(info + "/METADATA") or read(info + "/PKG-INFO") or read(info)
        fields = dict(re.findall(r"^(Name|Version): *(\S+)", text.partition("\n\n")[0], re.M))
        if len(fields) < 2:
            notes.append(f"{os.path.basename(info)} names no package, and is left out")
        elif fields["Name"] not in ("pip", "pkg_resources", "pkg-resources", "setuptools" if version < (3, 12) else ""):
            add_package(fields["Name"], fields["Version"], json.loads(read(info + "/direct_url.json") or "{}"))
    notes.extend(f"{os.path.basename(link)[:-9]} is editable, and left out" for link in sorted(glob.glob(site + "*.egg-link")))
    if not glob.glob(site + "pip"):
        notes.append("it has no pip, which an apply adds")


def read_index() -> "str | None":
    """Returns the index of pip.conf, and adds its other sources to the options. So the order of the two resources does not count."""
    parser = configparser.RawConfigParser(strict=False)
    parser.read_string(read(path + "/pip.conf"))
    found = {key.replace("_", "-"): text for part in ("global", "install") if part in parser for key, text in parser.items(part)}
    for key in "extra-index-url", "find-links", "trusted-host":
        options.extend(f"--{key}={word}" for word in found.get(key, "").split() if "@" not in word)  # options are on a command line
    if found.get("no-index", "").lower() in ("1", "true", "yes", "on"):
        options.append("--no-index")
    return found.get("index-url")


def describe() -> dict:
    owner = pwd.getpwuid(os.lstat(path + "/pyvenv.cfg").st_uid)
    if os.geteuid() == 0:  # a link of the owner may lead to a file of root
        os.initgroups(owner.pw_name, owner.pw_gid)
        os.setgid(owner.pw_gid)
        os.setuid(owner.pw_uid)
    settings = dict(re.findall(r"^(\S+) *= *(.*)", read(path + "/pyvenv.cfg"), re.M))
    major, minor = map(int, (settings.get("version") or settings["version_info"]).split(".")[:2])
    python = os.path.realpath(f"{settings['home']}/python{major}.{minor}")
    is_usual = python == os.path.realpath("/usr/bin/python3")
    if not os.path.exists(python):
        notes.append(f"its interpreter {python} is gone")
    if settings.get("include-system-site-packages") == "true":
        notes.append("it sees the packages of the system, and a new environment does not")
    read_packages((major, minor))
    index = read_index()
    own = {"bin", "include", "lib", "lib64", "share", "pyvenv.cfg", "settle-installed.txt", ".gitignore", "CACHEDIR.TAG", ".lock", "pip.conf"}
    others = sorted(set(os.listdir(path)) - own)
    if others:
        notes.append("not part of the environment: " + ", ".join(others[:5]) + (" and more" if others[5:] else ""))
    return {
        "name": path, "paths": [path + "/"], "files": glob.glob(glob.escape(path) + "/pip.conf"), "notes": notes, "data": bool(others),
        "packages": ["python3-venv"] if is_usual else [],
        "properties": {
            "packages": packages or None, "user": owner.pw_name if owner.pw_uid else None, "python": None if is_usual else python,
            "index_url": index, "options": options or None,
        },
    }


try:
    print(json.dumps(describe()))
except (OSError, ValueError, KeyError, TypeError, AttributeError, configparser.Error):  # their texts may quote a password
    print(json.dumps({"notes": [f"{path} is damaged, or has no owner who can read it"]}))
