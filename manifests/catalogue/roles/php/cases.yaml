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
    # A script in a writable directory does not run, unless the root is writable. The site keeps its prepended file.
    - do: |
        mkdir -p /srv/site/admin; install -d -o notes /srv/site/uploads /srv/data; ln -s /srv/data /srv/site/shared
        echo '<?php echo $seen, "ran";' | tee /srv/site/index.php /srv/site/admin/a.php /srv/site/uploads/a.php /srv/data/a.php
        echo '<?php $seen = "pool ";' >/srv/pool.php; echo '<?php $seen = "admin ";' >/srv/admin.php
        echo 'auto_prepend_file = /srv/admin.php' >/srv/site/admin/.user.ini
        ask() { REQUEST_METHOD=GET DOCUMENT_ROOT=/srv/site SCRIPT_FILENAME=/srv/site/$1 cgi-fcgi -bind -connect /run/php/php*-pool-notes.sock; }
        cp settle.yaml right.yaml
        sed -i 's|settings: {|&open_basedir: /srv, auto_prepend_file: /srv/pool.php, |' settle.yaml; settle apply
        ask index.php | grep -x 'pool ran'
        ask admin/a.php | grep -x 'admin ran'
        ask uploads/a.php | grep 'Status: 403'
        ask shared/a.php | grep 'Status: 403'
        chown notes /srv/site; ask uploads/a.php | grep -x 'pool ran'
        mv right.yaml settle.yaml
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
