- name: the code gets its user, its settings and its text unchanged
  offline: true
  packages: php-fpm libfcgi-bin
  setup: |
    echo '<?php ob_start(); echo exec("id -un"), "|", getenv("TEXT"), "|", getenv("DEBUG"), "|", ini_get("memory_limit"), "|", error_reporting(), "|", ini_get("post_max_size"), "|", $_ENV["DEBUG"], "|", session_start(), ini_get("session.gc_probability");' >/srv/case.php
  resources: |
    - php:
        - notes:
            environment: {TEXT: 'a "b" \n $c $${var.d} ; é', DEBUG: off}
            settings: {memory_limit: 256M, error_reporting: (E_ERROR | E_PARSE | E_NOTICE) & ~8, upload_max_filesize: 50M}
  may_run: ["*"]
  verify: |
    REQUEST_METHOD=GET SCRIPT_FILENAME=/srv/case.php cgi-fcgi -bind -connect /run/php/php*-pool-notes.sock |
      grep -Fx 'notes|a "b" \n $c ${var.d} ; é|off|256M|5|50M|off|11'
    ls /var/lib/php/sessions-notes-notes/sess_*
  then:
    - do: |
        cp settle.yaml right.yaml
        sed -i s/memory_limit/memory_limt/ settle.yaml; settle apply 2>&1 | grep 'PHP has no setting memory_limt'
        sed s/256M/256MB/ right.yaml >settle.yaml; settle apply 2>&1 | grep 'PHP cannot use a setting: .*memory'
        sed 's|memory_limit: 256M|error_log: /var/log/notes.log|' right.yaml >settle.yaml; settle apply --undo never 2>&1 | grep 'cannot write /var/log/notes.log'
        mv right.yaml settle.yaml
    - do: for dir in /etc/php/*/fpm/pool.d; do echo 'wrong = 1' >"$dir/other.conf"; done
      faults: [alert:php#notes/starts]
    - do: rm /etc/php/*/fpm/pool.d/other.conf
      faults: []
  pruned: test -z "$(find /etc/php -name notes.conf)"
