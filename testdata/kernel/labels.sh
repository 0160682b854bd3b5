#!/bin/sh
# Runs inside the virtual machine of ./run, while SELinux is enforcing with Debian's policy.
# shellcheck disable=SC2016 # expect evaluates its argument
set -u
[ -e /etc/settle-disposable ] || { echo "this is only for the machine of testdata/kernel/run" >&2 && exit 64; }
[ "$(getenforce)" = Enforcing ] || { echo "SELinux is not enforcing" >&2 && exit 69; }
export NO_COLOR=1
work=$(mktemp -d -p /root) && cd "$work" || exit
failures=0 top=/srv/labels web=httpd_sys_content_t

failed() { failures=$((failures + 1)) && echo "FAILED: $1" && sed 's/^/    /' settle.yaml output; }
expect() { found=$(eval "$1") || failed "$1: $found"; }
says() { tr -s ' \n' '  ' <output | grep -qF -- "$1" || failed "want the words: $1"; }
manifest() { { printf 'name: trial\nresources:\n' && printf '  - %s\n' "$@"; } >settle.yaml; }
begin() { export SETTLE_STATE_DIR="$work/state-$1" && rm -rf $top && mkdir $top && echo "trying $1"; }
applies() { manifest "$@"; settle apply >output 2>&1 || failed "want success"; }
keeps() { settle apply --detailed-exitcode >output 2>&1 || failed "want no change"; }
undoes() { settle undo --yes >output 2>&1 || failed "want an undo"; }

# has TYPE PATH…
has() {
  want=$1 && shift
  found=$(stat -c '%C %n' "$@" 2>&1 | grep -v ":$want:") && failed "want $want: $found"
}

# follows_policy PATH…
follows_policy() {
  found=$(restorecon -nvR "$@" 2>&1)
  [ -z "$found" ] || failed "restorecon says: $found"
}

logs_in() { ssh -n -F none -i key -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=hosts "$1@127.0.0.1" true 2>&1; }

mkdir -p tree/bin tree/lib && echo 1 >tree/bin/tool && echo 1 >tree/index.html && ln -s tool tree/bin/other
tar -C tree -czf 1.tgz . && echo 2 >tree/new.html && tar -C tree -czf 2.tgz .

try_new_entries() {
  begin new
  ln -s /opt $top/link
  applies "file:
    - /etc/exports: {content: ''}
    - /opt/labels-a/bin/tool: {content: x, parents: true}
    - /opt/labels-b: {source: tree, recurse: true}
    - $top/link/labels-c/bin/link: {ensure: link, target: /bin/sh, parents: true}" \
    'line: [allow: {path: /etc/hosts.deny.labels, line: x, create: true}, host: {path: /etc/ethers, line: x, create: true}]' \
    "archive: [app: {url: 'file://$work/1.tgz', extract_parent: /opt/labels-d/app}]"
  has exports_t /etc/exports
  has bin_t /opt/labels-[abc]/bin /opt/labels-d/app/bin/tool
  follows_policy /etc/exports /etc/ethers /opt/labels-?
  keeps
  rm -rf /etc/exports /etc/ethers /etc/hosts.deny.labels /opt/labels-?
}

try_keys() {
  begin keys
  ssh-keygen -q -t ed25519 -N '' -f key
  user="user: [labels: {ssh_keys: ['$(cat key.pub)'], ssh_key_pair: ed25519}]"
  applies "$user"
  follows_policy /home/labels
  expect 'logs_in labels'
  chcon -R -t user_home_t /home/labels/.ssh # as settle 0.3 left it
  applies "$user"
  says 'label of .ssh user_home_t → ssh_home_t'
  expect 'logs_in labels'
  keeps
  undoes
  has user_home_t /home/labels/.ssh /home/labels/.ssh/authorized_keys
  applies "user: [labels2: {home: $top/home, ssh_keys: ['$(cat key.pub)']}]" "file: [$top/home/.ssh/: {setype: ssh_home_t}]"
  has ssh_home_t $top/home/.ssh $top/home/.ssh/authorized_keys
  keeps
  rm $top/home/.ssh/authorized_keys
  export SETTLE_STATE_DIR="$work/state-keys-by-hand"
  applies "user: [labels2: {home: $top/home, ssh_keys: ['$(cat key.pub)']}]"
  says 'declare a selinux_context'
  has ssh_home_t $top/home/.ssh $top/home/.ssh/authorized_keys
  keeps
  userdel -rf labels 2>/dev/null
  userdel -f labels2 2>/dev/null
}

try_labels_by_hand() {
  begin hand
  mkdir $top/hand $top/site && chcon -t $web $top/hand $top/site
  mkdir $top/hand/a && printf x >$top/hand/a/b && printf x >$top/hand/c && ln -s a $top/hand/l
  applies "archive: [site: {url: 'file://$work/1.tgz', extract_parent: $top/site, purge: true}]"
  has $web $top/site
  chcon -t etc_t $top/site/index.html
  applies "archive: [next: {url: 'file://$work/2.tgz', extract_parent: $top/site, purge: true}]"
  has etc_t $top/site/index.html
  follows_policy $top/site/new.html
  manifest "file: [$top/hand/a/b: {content: y}, $top/hand/l: {ensure: link, target: a}, $top/hand/c: {content: y, write: in_place}, $top/hand/d: {}]" \
    "archive: [other: {url: 'file://$work/1.tgz', extract_parent: $top/hand/e/f}]"
  settle plan >output 2>&1
  says "label $web → var_t"
  settle apply >output 2>&1 || failed "want success"
  follows_policy $top/hand/a/b $top/hand/[lcde]
  settle undo --yes >output 2>&1 # the archive stays
  has $web $top/hand/a/b $top/hand/[lc]
}

try_setype() {
  begin setype
  touch $top/old $top/shared && chcon -t public_content_t $top/shared
  applies "file:
    - $top/old: {setype: $web}
    - $top/shared: {content: x}
    - $top/tree: {source: tree, recurse: true, setype: $web}
    - $top/tree/index.html: {mode: '0600'}
    - $top/tree/bin/tool: {setype: bin_t}"
  has $web $top/old $top/tree $top/tree/index.html $top/tree/bin/other
  has bin_t $top/tree/bin/tool
  has public_content_t $top/shared
  keeps
  undoes
  has var_t $top/old
  manifest "file: [$top/typo: {setype: htpd_t}]"
  ! settle apply >output 2>&1 || failed "want a failure"
  says 'has no type htpd_t'
  expect '! ls -A $top | grep typo'
}

try_backups() {
  begin backups
  mkdir $top/d && echo 1 >$top/d/f && ln -s f $top/d/l && chcon -hR -t $web $top/d
  applies "file: [$top/d: {ensure: absent, force: true, backup: true}]"
  settle restore last $top/d >output 2>&1 || failed "want a restoration"
  has $web $top/d $top/d/f $top/d/l
}

try_new_context() {
  begin context
  contexts=/etc/selinux/default/contexts/files/file_contexts.local
  echo "$top/late system_u:object_r:$web:s0" >rule
  applies "file: [$top/early: {}]" "exec: [add: {command: [sh, -c, 'cat rule >>$contexts'], require: 'file#$top/early'}]" \
    "file: [$top/late: {require: exec#add}]"
  has $web $top/late
  sed -i "\\|^$top/|d" $contexts
}

try_limits() {
  begin limits
  mkdir $top/fixed $top/own && mount -t tmpfs -o context=system_u:object_r:$web:s0 tmpfs $top/fixed
  applies "file: [$top/fixed/a: {content: x}, $top/fixed/b: {setype: $web}]" "archive: [a: {url: 'file://$work/1.tgz', extract_parent: $top/fixed/c}]"
  keeps
  umount $top/fixed
  manifest "file: [$top/own/a: {content: x}, $top/own/b: {setype: $web}]"
  cp settle.yaml "$(command -v settle)" $top/own && chown nobody $top/own && chcon -t etc_t $top/own
  (cd $top/own && setpriv --reuid nobody --regid nogroup --clear-groups ./settle apply --no-state) >output 2>&1 || failed "want success"
  follows_policy $top/own/a
  has $web $top/own/b
  # Only this command misses the program.
  manifest "file: [$top/bare: {content: x}]"
  unshare -m sh -c 'mount --bind /dev/null /usr/sbin/matchpathcon && settle apply --strict' >output 2>&1 || failed "want success"
  says 'matchpathcon is missing'
}

count_questions() {
  : >calls
  printf '#!/bin/sh\necho >>%s/calls\nexec %s/matchpathcon "$@"\n' "$work" "$work" >counter
  cp /usr/sbin/matchpathcon . && chmod +x counter
  unshare -m sh -c 'mount --bind counter /usr/sbin/matchpathcon && settle apply' >output 2>&1 || failed "want success"
  [ "$(wc -l <calls)" = "$1" ] || failed "want $1 processes, not $(wc -l <calls)"
}

try_many_files() {
  begin many
  manifest "file: [$top/d/: {}, $top/l: {ensure: link, target: d}, $top/tree: {source: tree, recurse: true}, $(seq -f "$top/%g: {content: x}," -s ' ' 1000)]"
  for n in $(seq 900); do printf x >$top/"$n"; done
  count_questions 4 # for the entries that exist, and for the new ones of each kind
  count_questions 1
}

[ $# -gt 0 ] || set -- new_entries keys labels_by_hand setype backups new_context limits many_files
for trial; do "try_$trial"; done
rm -rf $top "$work"
[ $failures = 0 ]
