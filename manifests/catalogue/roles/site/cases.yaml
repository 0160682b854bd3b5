- name: static files with a long domain
  offline: true
  packages: nginx ufw curl
  setup: |
    mkdir -p "/srv/my pages/.git" "/srv/my pages/.well-known"
    cd "/srv/my pages"
    echo text | tee index.html .env .git/config .well-known/security.txt .well-known/.env
  resources: |
    - site:
        - a-name-that-is-too-long-for-the-hash-table-of-nginx.example.org: {aliases: pages.example.org, root: /srv/my pages, https: false}
  verify: |
    for path in '' .well-known/security.txt .env .git/config .well-known/.env; do
      curl -s --noproxy '*' -o /dev/null -w '%{http_code} ' -H 'Host: pages.example.org' "http://127.0.0.1/$path"
    done | grep -x '200 200 404 404 404 '
  then:
    - do: echo 'server { listen 80; server_name pages.example.org; return 200; }' >/etc/nginx/conf.d/a.conf; systemctl reload nginx
      faults: [check:site#a-name-that-is-too-long-for-the-hash-table-of-nginx.example.org/reached]
    - do: rm /etc/nginx/conf.d/a.conf; systemctl reload nginx; echo 'wrong;' >/etc/nginx/conf.d/a.conf
      faults: [alert:site#a-name-that-is-too-long-for-the-hash-table-of-nginx.example.org/starts]
    - do: rm /etc/nginx/conf.d/a.conf
      faults: []
  pruned: |
    test -s "/srv/my pages/index.html"
    ! curl -s --noproxy '*' -H 'Host: pages.example.org' http://127.0.0.1/ | grep -x text
