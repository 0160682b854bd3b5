- name: an environment of a user
  offline: true
  packages: python3-venv python3-pip
  shares: checkouts
  files:
    wheel.py: &wheel |
      import sys, zipfile
      name, version = sys.argv[1:]
      with zipfile.ZipFile(f"wheels/{name}-{version}-py3-none-any.whl", "w") as z:
          info = f"{name}-{version}.dist-info/"
          z.writestr(name + ".py", f"print({version})")
          z.writestr(info + "METADATA", f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n")
          z.writestr(info + "WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")
          z.writestr(info + "RECORD", "")
    requirements.txt: "\uFEFF-r 'base.txt' # the application\n"
    backend.py: |
      import zipfile
      def build_wheel(directory, *_, **__):
          with zipfile.ZipFile(f"{directory}/lib-1-py3-none-any.whl", "w") as z:
              z.write("lib.py")
              z.writestr("lib-1.dist-info/METADATA", "Metadata-Version: 2.1\nName: lib\nVersion: 1\n")
              z.writestr("lib-1.dist-info/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")
              z.writestr("lib-1.dist-info/RECORD", "")
          return "lib-1-py3-none-any.whl"
    lib/pyproject.toml: "[build-system]\nrequires = []\nbuild-backend = 'backend'\nbackend-path = ['.']\n"
    base.txt: "one==1\r\n"
  setup: |
    mkdir wheels; for version in 1 2; do python3 wheel.py one $version; python3 wheel.py two $version; done
    useradd -M pip-shop
    git init -qb main lib; cp backend.py lib
    for tag in v1 v2; do echo "print('$tag')" >lib/lib.py; git -C lib add .; git -C lib -c user.name=t -c user.email=t@example.org commit -qm $tag; git -C lib tag $tag; done
    chown -R pip-shop lib
  resources: |
    - pip:
        - /srv/it's 5% $env:
            user: pip-shop
            requirements: "@DIR@/requirements.txt"
            packages: [two==1]
            options: [--no-index, --find-links, "@DIR@/wheels"]
  shows: [two==1]
  rights: only root may
  waives:
    edit: a saved plan binds the lines of the requirements file that differ, as it binds other drift
    secret: it has no secret property
  verify: test "$(/srv/it*/bin/python -B -c 'import one, two' | xargs)" = "1 1" && test -z "$(find /srv/it* ! -user pip-shop)"
  drift: rm -r /srv/it*/lib/*/site-packages/two*
  then:
    - {do: "sed -i 's/user:/python: python3.99\\n        &/' settle.yaml", refused: python3.99 is not installed}
    - do: "sed -i 's/python: python3.99/upgrade: true/; s/two==1/two/' settle.yaml"
      shows: [two==1 → two==2]
      verify: test "$(/srv/it*/bin/python -B -c 'import one, two' | xargs)" = "1 2"
    - do: | # both tags have the same version
        setpriv --reuid pip-shop /srv/it*/bin/python -m pip install -q --no-cache-dir --no-index git+file://localhost@DIR@/lib@v1
        printf '%s\n' one==2 'lib @ git+file://localhost@DIR@/lib@v2' >base.txt; sed -i /upgrade:/d settle.yaml
      shows: [one==1 does not satisfy one==2, is not installed from there]
      verify: test "$(/srv/it*/bin/python -B -c 'import one, lib' | xargs)" = "2 v2"
    - {do: "echo ./lib >base.txt; setpriv --reuid pip-shop /srv/it*/bin/python -m pip install -q --no-cache-dir --no-index ./lib; echo 'print(3)' >lib/lib.py", shows: [lib/lib.py is not installed], verify: test "$(/srv/it*/bin/python -B -c 'import lib')" = 3}
    - {do: mv base.txt gone.txt, refused: Could not open requirements file}
  kept: [pip#/srv/it's 5% $env]

- name: an environment made by hand
  offline: true
  packages: python3-venv python3-pip
  shares: checkouts
  files: {wheel.py: *wheel, limits.txt: "pip<2\nthree<2\n"}
  setup: mkdir wheels; python3 wheel.py three 1
  resources: |
    - pip: [/srv/by-hand: {packages: ["Three>=1", "four; python_version < '3'"], options: [--no-index, -c, "@DIR@/limits.txt"]}]
  by_hand: /usr/bin/python3 -m venv /srv/by-hand; /srv/by-hand/bin/pip install -q --no-index -f wheels three
  verify: test ! -e /srv/by-hand/settle-installed.txt && test -z "$(find ~/.cache/settle -name 'pip-*' -newer limits.txt)"
  then:
    - do: "sed -i 's/packages:/ensure: absent, &/' settle.yaml"
      verify: /srv/by-hand/bin/python -c 'import pip' && ! /srv/by-hand/bin/python -c 'import three'
    - do: | # an environment in a project's directory, whose interpreter is gone
        cd /srv/by-hand; echo only-script >bin/deploy; echo only-rule >.gitignore; rm bin/python*
        sed -i 's/, packages:.*/}]/' @DIR@/settle.yaml
      verify: test ! -e /srv/by-hand && grep -rq only-script state && grep -rq only-rule state
    - resources: |
        - pip: [tools: {system: true, python: /usr/bin/python3, packages: [three], options: [--no-index, -f, "@DIR@/wheels"]}]
      do: touch "$(/usr/bin/python3 -c 'import sysconfig; print(sysconfig.get_path("stdlib"))')/EXTERNALLY-MANAGED"
      refused: externally managed
    - {do: rm -f /usr/lib*/python3*/EXTERNALLY-MANAGED, shows: [three is missing], verify: /usr/bin/python3 -c 'import three'}

- name: one environment twice
  resources: |
    - pip:
        - a: {virtualenv: /srv/env, packages: [one]}
        - b: {virtualenv: /srv/env, packages: [one]}
  conflict: [pip#a, pip#b]
