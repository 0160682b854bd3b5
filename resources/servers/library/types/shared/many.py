"""The verb get_many: runs main.py for each present resource, in one Python."""
import json
import os
import sys

from system import read


def to_text(value: object) -> str:
    if isinstance(value, list):
        return "\n".join(map(to_text, value))
    return value if isinstance(value, str) else json.dumps(value)


path = os.path.join(os.path.dirname(__file__), "main.py")
main = compile(read(path), path, "exec")
sys.argv[1] = "get"
for number, resource in enumerate(map(json.loads, sys.stdin), 1):
    if resource["properties"]["ensure"] != "present":  # the other modules read ensure once
        continue
    variables = {"SETTLE_PROP_" + name: to_text(value) for name, value in dict(resource["properties"], name=resource["name"]).items()}
    os.environ.update(variables)
    print(f"@resource={number}")
    try:
        exec(main, {"__name__": "__main__"})
    except SystemExit:
        print("@refuse=")  # settle then calls get
    for name in variables:
        del os.environ[name]
