#!/usr/bin/python3
"""answer.py FILE: writes Ansible's answer after each template of a file of cases (packages ansible and python3-netaddr)."""
import json
import os
import sys

from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

here = os.path.dirname(os.path.abspath(__file__))
with open(os.path.join(here, "values.json")) as f:
    values = f.read()


def answer(template):
    templar = Templar(DataLoader(), variables=json.loads(values))
    templar.environment.loader.searchpath = [here]
    try:
        if template.startswith("value: "):
            templar.available_variables["it"] = template.removeprefix("value: ").replace("↵", "\n")
            template = "{{ [it] }}"
        text = templar.do_template(template.replace("↵", "\n"), preserve_trailing_newlines=True, escape_backslashes=False)
    except Exception:
        return "error"
    return json.dumps(text, ensure_ascii=False)


with open(sys.argv[1]) as f:
    lines = f.read().split("\n")
with open(sys.argv[1], "w") as f:
    for line in filter(None, lines):
        case = line.split("  →  ")[0]
        f.write(line + "\n" if line.startswith("## ") else case + "  →  " + answer(case.removeprefix("refused: ")) + "\n")
