#!/usr/bin/python3
"""answer.py FILE: writes Ansible's answer after each template of a file of cases (packages ansible and python3-netaddr).

cases.txt needs ansible-core 2.14, and cases-2.19.txt needs 2.19 or later.
"""
import json
import os
import sys

import ansible.template
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

here = os.path.dirname(os.path.abspath(__file__))
with open(os.path.join(here, "values.json")) as f:
    values = f.read()


def answer_native(template):
    trust, variables = ansible.template.trust_as_template, json.loads(values)
    template = template.replace("↵", "\n")
    if template.startswith("value: "):
        variables["it"], template = trust(template.removeprefix("value: ")), "{{ [it] }}"
    templar = Templar(DataLoader(), variables=variables).copy_with_new_env(searchpath=[here])
    try:
        result = templar.template(trust(template), escape_backslashes=False)
    except Exception:
        return "error"
    return json.dumps("" if result is None else str(result), ensure_ascii=False)


def answer(template):
    if hasattr(ansible.template, "trust_as_template"):
        return answer_native(template)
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
