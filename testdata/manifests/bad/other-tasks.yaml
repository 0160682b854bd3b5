- name: sync
  become: true
  ansible.builtin.shell: sync
- name: deploy
  docker_container: {name: deploy}
- name: firewall
  ansible.posix.firewalld: {port: 80}
