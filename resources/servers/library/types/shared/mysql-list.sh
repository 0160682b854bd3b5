# The start of the verb list of the MariaDB and MySQL types. It ends the program where there is no server to ask.
# shellcheck shell=sh disable=SC2034 # the programs use package
command -v mariadbd >/dev/null || command -v mysqld >/dev/null || exit 0
# shellcheck source=listing.sh
. "${0%/*}/listing.sh"

# A server that has not run since the image was made has nothing new.
[ -S /run/mysqld/mysqld.sock ] || [ ! -d /var/lib/mysql ] || is_new /var/lib/mysql /var/lib/mysql/* /etc/mysql/*/*.cnf || exit 0
# shellcheck source=mysql.sh
. "${0%/*}/mysql.sh"
package=$(first_installed default-mysql-server mariadb-server mysql-server) tab=$(printf '\t')

# is_packaged KEY NAME reports whether dbconfig-common has made a database or an account for a package.
is_packaged() { grep -lsxF "dbc_$1='$2'" /etc/dbconfig-common/*.conf | xargs -r grep -x "dbc_install='true'" | grep -q .; }
