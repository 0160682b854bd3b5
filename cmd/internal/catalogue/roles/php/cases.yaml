- name: the code gets its user, its settings and its text unchanged
  edition: 3
  offline: true
  packages: php-fpm libfcgi-bin
  setup: |
    echo '<?php echo exec("id -un"), "|", getenv("TEXT"), "|", getenv("DEBUG"), "|", ini_get("memory_limit"), "|", error_reporting(), "|", ini_get("post_max_size");' >/srv/case.php
  resources: |
    - php:
        - notes:
            environment: {TEXT: 'a "b" \n $c $${var.d} ; é', DEBUG: off}
            settings: {memory_limit: 256M, error_reporting: E_ERROR | E_PARSE, upload_max_filesize: 50M}
  may_run: ["*"]
  verify: |
    REQUEST_METHOD=GET SCRIPT_FILENAME=/srv/case.php cgi-fcgi -bind -connect /run/php/php*-pool-notes.sock |
      grep -Fx 'notes|a "b" \n $c ${var.d} ; é|off|256M|5|50M'
  then:
    - do: |
        cp settle.yaml right.yaml
        sed -i s/memory_limit/memory_limt/ settle.yaml; settle apply 2>&1 | grep 'PHP has no setting memory_limt'
        sed 's|memory_limit: 256M|error_log: /var/log/notes.log|' right.yaml >settle.yaml; settle apply --undo never 2>&1 | grep 'cannot write /var/log/notes.log'
        mv right.yaml settle.yaml
  pruned: test -z "$(find /etc/php -name notes.conf)"
