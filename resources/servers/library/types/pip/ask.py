"""Compares the declaration with what is installed. It runs in the interpreter of the environment.

pip reads the requirements, so they mean what they mean to pip. Each answer is a line KIND=TEXT.
"""
import filecmp
import json
import os
import re
import sys
import sysconfig
import zlib
from importlib import metadata
from pathlib import Path

del sys.path[0]  # pip would look for packages in the program's folder, which is closed to the user

from pip._internal.commands import create_command
from pip._internal.exceptions import InstallationError
from pip._internal.network.session import PipSession
from pip._internal.req import constructors, req_file
from pip._vendor.packaging.requirements import Requirement
from pip._vendor.packaging.utils import canonicalize_name

INDEX_OPTION = re.compile(r"-[if]|--(index-url|extra-index-url|no-index|find-links|trusted-host)\b")


def say(kind, text):
    print(f"{kind}={text}".replace("\n", " "))


def declared(name):
    return list(filter(None, os.environ.get("SETTLE_PROP_" + name, "").split("\n")))


def without_login(text):
    return re.sub(r"://[^/ ]*@", "://", text)


def read_requirements(options):
    """Returns each requirement with its line, and names the files that pip reads for them."""
    read_file = req_file.get_file_content

    def watch(url, *args, **kwargs):
        location, content = read_file(url, *args, **kwargs)
        if not re.match("https?:", url):
            say("watch", os.path.abspath(re.sub("^file:(//)?", "", url)))
        for _, line in req_file.preprocess(content):
            if INDEX_OPTION.match(line):
                say("index", line)
        return location, content

    req_file.get_file_content = watch
    found = [(constructors.install_req_from_line(line), line) for line in (re.sub(r"\s#.*", "", p) for p in declared("packages"))]
    files = [(name, False) for name in declared("requirements") + options.requirements] + [(name, True) for name in options.constraints]
    for name, constraint in files:
        for line in req_file.parse_requirements(name, session=PipSession(), constraint=constraint):
            found.append((constructors.install_req_from_parsed_requirement(line), line.requirement))
    return found + [(constructors.install_req_from_editable(line), line) for line in options.editables]


def read_origin(dist):
    """Returns the URL and the revisions that pip has recorded for a package, or None."""
    origin = json.loads(dist.read_text("direct_url.json") or "null")
    if not origin:
        return None
    vcs = origin.get("vcs_info", {})
    place = (without_login(origin["url"]).rstrip("/"), origin.get("subdirectory"))
    return place, vcs.get("requested_revision"), vcs.get("commit_id", ""), origin.get("dir_info", {}).get("editable", False)


def split_link(link):
    """Returns a link in the form of read_origin: its place and its revision."""
    url, revision = without_login(link.url_without_fragment), None
    if link.is_vcs:
        url, _, revision = url.split("+", 1)[1].partition("@")
    return (url.rstrip("/"), link.subdirectory_fragment), revision or None


def find_changed_source(dist, project):
    """Returns a file of a project's directory that is not installed as it is, and names the sources."""
    tops = (dist.read_text("top_level.txt") or "").split() + [file.parts[0] for file in dist.files or []]
    changed = []
    for top in sorted({name for top in tops if top != ".." for name in (top, top + ".py")}):
        copy = Path(dist.locate_file(top))
        source = next((p for p in (project / "src" / top, project / top) if p.exists()), None)
        if not source or not copy.exists() or top == "__pycache__" or top.endswith("-info"):
            continue
        say("watch", source)
        for file in sorted(source.rglob("*")) if source.is_dir() else [source]:
            installed = copy / file.relative_to(source)
            if not file.is_file() or file.suffix == ".pyc":
                continue
            if installed.is_file() and not filecmp.cmp(file, installed, shallow=False):
                changed.append(file)
            elif not installed.exists() and file.suffix == ".py" and file.stat().st_mtime > copy.stat().st_mtime:
                changed.append(file)
    return next(iter(changed), None)


class Comparison:
    """Says what pip has to install, with the dependencies."""

    def __init__(self, options, record):
        self.options, self.record, self.seen, self.required = options, record, set(), set()
        self.installed = {}
        for dist in metadata.distributions():
            self.installed.setdefault(canonicalize_name(dist.metadata["Name"] or ""), dist)

    def check(self, requirement):
        dist = self.installed.get(canonicalize_name(requirement.name))
        self.required.add(canonicalize_name(requirement.name))
        wanted = f"{requirement.name}{requirement.specifier}"
        if not dist:
            say("due", f"{wanted} is missing")
        elif requirement.specifier and not requirement.specifier.contains(dist.version, prereleases=True):
            say("due", f"{requirement.name}=={dist.version} does not satisfy {wanted}")
        else:
            self.check_dependencies(dist, requirement.extras)

    def check_dependencies(self, dist, extras):
        for extra in ["", *sorted(extras)]:
            if self.options.ignore_dependencies or (dist, extra) in self.seen:
                continue
            self.seen.add((dist, extra))
            for requirement in map(Requirement, dist.requires or []):
                if not requirement.marker or requirement.marker.evaluate({"extra": extra}):
                    self.check(requirement)

    def find_linked(self, wanted, place):
        """Returns the installed package that a link stands for, or None."""
        if wanted.name:
            return self.installed.get(canonicalize_name(wanted.name))
        for dist in self.installed.values():
            if (read_origin(dist) or [None])[0] == place:
                return dist
        if wanted.link.is_existing_dir():  # setup.py install records no origin, but leaves the name
            for pattern in "*.egg-info", "src/*.egg-info":
                for info in Path(wanted.link.file_path).glob(pattern):
                    return self.installed.get(canonicalize_name(info.stem))
        return None

    def check_link(self, wanted, line):
        """pip skips a link whose version is installed, so its origin decides."""
        place, revision = split_link(wanted.link)
        dist = self.find_linked(wanted, place)
        origin = dist and read_origin(dist)
        is_project, line_shown = wanted.link.is_existing_dir(), without_login(line)
        say("link", line_shown)
        if origin and not (wanted.editable and wanted.link.is_vcs):
            has_revision = revision == origin[1] or bool(revision) and len(revision) > 6 and origin[2].startswith(revision)
            fits = origin[0] == place and has_revision and origin[3] == wanted.editable
        else:
            fits = bool(dist or not wanted.name) and any(f"{kind}={line_shown}" in self.record for kind in ("link", "packages", "requirement"))
            fits = fits or bool(dist) and wanted.editable and is_project
        if not fits:
            say("due", f"{line_shown} is not installed from there" if dist else f"{line_shown} is missing")
            if not is_project and not wanted.editable and (dist or not wanted.name):
                say("force", line)
        if dist:
            self.check_dependencies(dist, wanted.extras)
            for file in dist.files or []:
                if file.name == "direct_url.json":
                    say("watch", dist.locate_file(file))
        if is_project:
            self.check_project(Path(wanted.link.file_path), None if wanted.editable else dist)

    def check_project(self, project, dist):
        changed = dist and find_changed_source(dist, project)
        if changed:
            say("due", f"{changed} is not installed as it is")
        for name in "pyproject.toml", "setup.cfg", "setup.py":  # they name the version and the dependencies
            if (project / name).exists():
                build = f"{project / name} {zlib.crc32((project / name).read_bytes())}"
                say("watch", project / name)
                say("link", build)
                if f"link={build}" not in self.record and any(line.startswith(f"link={project / name} ") for line in self.record):
                    say("due", f"{project / name} has changed")


def compare(options):
    record = [without_login(line).replace("=-e ", "=") for line in sys.stdin.read().splitlines()]
    comparison = Comparison(options, record)
    for wanted, line in sorted(read_requirements(options), key=lambda pair: pair[0].constraint):
        if not wanted.match_markers():
            continue
        if wanted.link and not wanted.constraint:
            comparison.check_link(wanted, line)
        elif wanted.req and (not wanted.constraint or canonicalize_name(wanted.name) in comparison.required):
            comparison.check(wanted.req)
    if options.upgrade:
        say("upgrades", "yes")


def list_present(options):
    """Names the declared packages that are installed."""
    comparison = Comparison(options, [])
    for wanted, _ in read_requirements(options):
        dist = None if wanted.constraint else comparison.find_linked(wanted, wanted.link and split_link(wanted.link)[0])
        if dist:
            say("present", dist.metadata["Name"])


def list_upgrades(options):
    """Reads the report of a dry run."""
    installed = Comparison(options, []).installed
    for item in json.load(sys.stdin)["install"]:
        name, version = item["metadata"]["name"], item["metadata"]["version"]
        dist = installed.get(canonicalize_name(name))
        if dist and dist.version != version:
            say("due", f"{name}=={dist.version} → {name}=={version}")


def list_strangers(_):
    """Names the files in the directories of the environment that neither venv nor pip has put there."""
    known = {os.path.normpath(dist.locate_file(file)) for dist in metadata.distributions() for file in dist.files or []}
    for top in "bin", "include", "lib", "share":
        for directory, subdirectories, files in os.walk(os.path.join(sys.prefix, top)):
            subdirectories[:] = sorted(set(subdirectories) - {"__pycache__", "site-packages"})
            for file in sorted(files):
                is_own = top == "bin" and re.match("python|[Aa]ctivate|\U0001d70bthon", file)
                if not is_own and os.path.join(directory, file) not in known:
                    say("stranger", os.path.join(directory, file))


def main():
    options, _ = create_command("install").parse_args(declared("options"))
    is_marked = Path(sysconfig.get_path("stdlib"), "EXTERNALLY-MANAGED").exists()
    if is_marked and sys.prefix == sys.base_prefix and not getattr(options, "override_externally_managed", False):
        say("managed", "yes")
    questions = {"compare": compare, "present": list_present, "upgrades": list_upgrades, "strangers": list_strangers}
    try:
        questions[sys.argv[1]](options)
    except InstallationError as error:
        say("error", error)


main()
