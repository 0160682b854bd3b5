$backends = ['10.0.0.1', '10.0.0.2', '10.0.0.3']

package { ['at', 'cowsay', 'figlet', 'htop', 'logrotate', 'ncdu', 'pv', 'sl', 'tree', 'whois']: ensure => installed }
user { ['ana', 'ben', 'cai', 'dev', 'eli']: ensure => present, managehome => true, shell => '/bin/bash', groups => ['adm'] }
file { '/etc/app': ensure => directory, mode => '0755' }
file { '/srv/static': ensure => directory, source => '/share/static', recurse => true, mode => '0644' }

Integer[1, 20].each |$item| {
  file { "/etc/app/site${item}.conf": content => template('/share/site.conf.erb'), mode => '0644' }
  file_line { "setting${item}": path => '/etc/environment', line => "SETTING_${item}=on", match => "^SETTING_${item}=" }
}
Integer[1, 5].each |$item| {
  file { "/etc/app/app${item}.conf": content => template('/share/site.conf.erb'), mode => '0644', notify => Service["app${item}"] }
  file { "/etc/systemd/system/app${item}.service": source => '/share/app.service', mode => '0644', notify => Service["app${item}"] }
  service { "app${item}": ensure => running, enable => true, provider => systemd }
}
