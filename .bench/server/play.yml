- hosts: localhost
  vars:
    ansible_python_interpreter: /usr/bin/python3
    ansible_pipelining: true
    backends: [10.0.0.1, 10.0.0.2, 10.0.0.3]
  tasks:
    - apt: {name: [at, cowsay, figlet, htop, logrotate, ncdu, pv, sl, tree, whois]}
    - user: {name: "{{ item }}", shell: /bin/bash, groups: [adm], append: true}
      loop: [ana, ben, cai, dev, eli]
    - file: {path: /etc/app, state: directory, mode: "0755"}
    - copy: {src: static/, dest: /srv/static, mode: "0644"}
    - template: {src: site.conf.j2, dest: "/etc/app/site{{ item }}.conf", mode: "0644"}
      loop: "{{ range(1, 21) }}"
    - template: {src: site.conf.j2, dest: "/etc/app/app{{ item }}.conf", mode: "0644"}
      loop: "{{ range(1, 6) }}"
      register: configurations
      notify: restart
    - copy: {src: app.service, dest: "/etc/systemd/system/app{{ item }}.service", mode: "0644"}
      loop: "{{ range(1, 6) }}"
    - lineinfile: {path: /etc/environment, line: "SETTING_{{ item }}=on", regexp: "^SETTING_{{ item }}="}
      loop: "{{ range(1, 21) }}"
    - systemd: {name: "app{{ item }}", state: started, enabled: true}
      loop: "{{ range(1, 6) }}"
  handlers:
    - name: restart
      systemd: {name: "app{{ item.item }}", state: restarted}
      loop: "{{ configurations.results | select('changed') }}"
