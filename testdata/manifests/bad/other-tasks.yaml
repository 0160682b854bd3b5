- name: sync
  become: true
  ansible.builtin.shell: sync
- name: deploy
  cron: {name: deploy}
- name: firewall
  ansible.posix.firewalld: {port: 80}
