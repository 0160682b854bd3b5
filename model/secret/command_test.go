package secret_test

import (
	"cmp"
	"testing"

	"github.com/settle-cm/settle/model/secret"
)

func TestHideInID(t *testing.T) {
	for id, want := range map[string]string{ // "" means unchanged
		"exec#git clone https://ci:pw@h/a.git":            "exec#git clone https://***@h/a.git",
		"exec#cp https://token@h/a ftp://u:p@h/b":         "exec#cp https://***@h/a ftp://***@h/b",
		"exec#psql 'postgres://h/db?password=pw' -c x":    "exec#psql 'postgres://h/db?password=***' -c x",
		"exec#a db://h?password=pw db://h?password=pw2&x": "exec#a db://h?password=*** db://h?password=***&x",
		"exec#curl 'https://ci:pa$$word@h'":               "exec#curl 'https://***@h'",
		"exec#git clone https://***@h/a.git":              "",
		"exec#git clone https://ci:${TOKEN}@h/a.git":      "",
		"exec#git clone https://$TOKEN@h/a.git":           "",
		"exec#psql db://h?password=$PW":                   "",
		"exec#psql db://h?password='pw'":                  "",
		"exec#git clone ssh://git@h/a.git":                "",
		"exec#skopeo inspect docker://alpine:3@sha256:ab": "",
		"git#https://ci:pw@h/a.git":                       "",
	} {
		if got := secret.HideInID(id); got != cmp.Or(want, id) {
			t.Errorf("%s becomes %s", id, got)
		}
	}
}
