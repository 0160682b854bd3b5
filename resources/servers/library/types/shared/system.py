"""What the programs in Python share: properties, files, other programs and refusals."""
import os
import sys


def prop(name: str) -> "str | None":
    return os.environ.get("SETTLE_PROP_" + name)


def read(path: "str | int") -> str:
    try:
        with open(path, encoding="utf-8", errors="surrogateescape") as file:
            return file.read()
    except (FileNotFoundError, ProcessLookupError):
        return ""


def run(*words: str, feed: str = "") -> tuple:
    """Returns whether a program succeeds, and its output."""
    import subprocess
    try:
        done = subprocess.run(words, input=feed, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding="utf-8", errors="surrogateescape")
    except FileNotFoundError as error:
        return False, str(error)
    return done.returncode == 0, done.stdout


def require(*words: str) -> None:
    """Runs a program, and fails with its output."""
    succeeded, output = run(*words)
    if not succeeded:
        sys.exit(output.strip())


def refuse(text: str, waits: str = "") -> None:
    """Ends the program with a refusal. waits names the object whose creation would end the refusal."""
    if sys.argv[1] != "get":
        sys.exit(text)
    print("@refuse=" + text + (waits and "\n@waits=" + waits))
    sys.exit()


def suggest(word: str, known: list, otherwise: str) -> str:
    from difflib import get_close_matches
    return next((f'did you mean "{near}"?' for near in get_close_matches(word, known, 1, 0.8)), otherwise)
