# The server of manifests/examples/app, for Ansible. It gathers no facts, which would only take time.
- hosts: all
  gather_facts: false
  vars:
    ansible_python_interpreter: /usr/bin/python3
    ansible_become_method: sudo
    database_password: "{{ lookup('env', 'SETTLE_VAR_database_password') }}"
  tasks:
    - apt: {name: [git, python3-venv, openssl, cron, ufw, postgresql, nginx], install_recommends: false}
    - user: {name: shop, system: true, shell: /usr/sbin/nologin}
    - systemd: {name: postgresql, state: started}
    - {postgresql_user: {name: shop, password: "{{ database_password }}"}, become: true, become_user: postgres}
    - {postgresql_db: {name: shop, owner: shop, encoding: UTF8, template: template0}, become: true, become_user: postgres}
    - file: {path: "{{ item }}", state: directory, owner: shop, group: shop}
      loop: [/srv/shop, /srv/shop-venv]
    - {git: {repo: /var/lib/origin/shop.git, dest: /srv/shop, version: v1}, become: true, become_user: shop, notify: shop}
    - pip: {requirements: /srv/shop/requirements.txt, virtualenv: /srv/shop-venv, virtualenv_command: python3 -m venv}
      become: true
      become_user: shop
      notify: shop
    - openssl_privatekey: {path: /etc/ssl/private/shop.key, size: 2048}
    - openssl_csr: {path: /etc/ssl/shop.csr, privatekey_path: /etc/ssl/private/shop.key, common_name: shop.example.org}
    - community.crypto.x509_certificate:
        {path: /etc/ssl/certs/shop.crt, csr_path: /etc/ssl/shop.csr, privatekey_path: /etc/ssl/private/shop.key, provider: selfsigned}
      notify: nginx
    - file: {path: /etc/shop, state: directory, mode: "0755"}
    - copy:
        dest: /etc/shop/settings.json
        group: shop
        mode: "0640"
        content: "{{ {'secret_key': lookup('password', '/etc/shop/key length=48'), 'database_password': database_password} | to_json }}"
      notify: shop
    - {copy: {src: shop.service, dest: /etc/systemd/system/shop.service, mode: "0644"}, notify: shop}
    - {copy: {src: shop.conf, dest: /etc/nginx/conf.d/shop.conf, mode: "0644"}, notify: nginx}
    - systemd: {name: "{{ item }}", state: started, enabled: true}
      loop: [shop, nginx]
    - cron: {name: cleanup, cron_file: cleanup, minute: "30", hour: "2", user: shop, job: /srv/shop-venv/bin/python -B /srv/shop/app.py cleanup}
    - ufw: {rule: allow, port: "{{ item }}", proto: tcp}
      loop: ["22", "80", "443"]
    - ufw: {state: enabled, default: deny}
  handlers:
    - {name: shop, systemd: {name: shop, state: restarted, daemon_reload: true}}
    - {name: nginx, systemd: {name: nginx, state: reloaded}}
