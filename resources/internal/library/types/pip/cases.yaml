- name: an environment of a user
  offline: true
  packages: python3-venv
  files:
    wheel.py: |
      import sys, zipfile
      name, version = sys.argv[1:]
      with zipfile.ZipFile(f"wheels/{name}-{version}-py3-none-any.whl", "w") as z:
          info = f"{name}-{version}.dist-info/"
          z.writestr(name + ".py", f"print({version})")
          z.writestr(info + "METADATA", f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n")
          z.writestr(info + "WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")
          z.writestr(info + "RECORD", "")
    requirements.txt: "# the application\n-r base.txt\n"
    base.txt: "one==1\r\n"
  setup: |
    mkdir wheels; for version in 1 2; do python3 wheel.py one $version; python3 wheel.py two $version; done
    useradd -M shop
  resources: |
    - pip:
        - /srv/it's 5% $env:
            user: shop
            requirements: "@DIR@/requirements.txt"
            packages: [two==1]
            options: [--no-index, --find-links, "@DIR@/wheels"]
  shows: [two==1]
  rights: only root may
  waives:
    edit: a saved plan binds the lines of the requirements file that differ, as it binds other drift
    secret: it has no secret property
  verify: test "$(/srv/it*/bin/python -B -c 'import one, two' | xargs)" = "1 1" && test -z "$(find /srv/it* ! -user shop)"
  drift: rm -r /srv/it*/lib/*/site-packages/two*
  then:
    - do: echo one==2 >base.txt; sed -i s/two==1/two==2/ settle.yaml
      shows: [one==1 → one==2, two==1 → two==2]
      verify: test "$(/srv/it*/bin/python -B -c 'import one, two' | xargs)" = "2 2"
    - {do: mv base.txt gone.txt, refused: cannot read @DIR@/base.txt}
  kept: [pip#/srv/it's 5% $env]

- name: one environment twice
  resources: |
    - pip:
        - a: {virtualenv: /srv/env, packages: [one]}
        - b: {virtualenv: /srv/env, packages: [one]}
  conflict: [pip#a, pip#b]
