package survey

import (
	"fmt"
	"testing"
)

func TestWhichHostsAWebServerNames(t *testing.T) {
	for name, row := range map[string]struct {
		read func(string) []virtualHost
		text string
		want string
	}{
		"no server":       {readNginxHosts, "", "[]"},
		"a default":       {readNginxHosts, "http { server { listen [::]:80 default_server; server_name _; } }", "[{localhost 80}]"},
		"comments":        {readNginxHosts, "#server { listen 81; }\nserver {\n listen 443 ssl; # listen 82;\n server_name *.a.org \"a.org\" b.org;\n}", "[{a.org 443}]"},
		"an upstream":     {readNginxHosts, "upstream a { server 127.0.0.1:8000; } server{server_name a.org;}", "[{a.org 80} {a.org 443}]"},
		"a socket":        {readNginxHosts, "server { listen unix:/run/a.sock; listen 127.0.0.1:8080; }", "[{localhost 8080}]"},
		"another address": {readNginxHosts, "server { listen 203.0.113.5:80; server_name a.org; }", "[]"},
		"one of Apache":   {readApacheHosts, "*:80                   a.org (/etc/apache2/a.conf:1)\nServerRoot: \"/etc/apache2\"\n", "[{a.org 80}]"},
		"more of Apache":  {readApacheHosts, "*:443   is a NameVirtualHost\n   default server a.org (/a:1)\n   port 443 namevhost a.org (/a:1)\n   port 443 namevhost b.org (/b:1)\n", "[{a.org 443} {b.org 443}]"},
	} {
		if got := fmt.Sprint(row.read(row.text)); got != row.want {
			t.Errorf("%s: got %s, want %s", name, got, row.want)
		}
	}
}
