package secret_test

import (
	"testing"

	"github.com/settle-cm/settle/model/secret"
)

func TestOmitPasswords(t *testing.T) {
	for text, want := range map[string]string{
		"postgres://app:word@db/shop":                      "postgres://app@db/shop",
		"redis://:word@a,redis://:other@b":                 "redis://@a,redis://@b",
		"https://token@example.org/app":                    "https://token@example.org/app",
		"https://0123456789abcdefghij:x@example.org/app":   "https://0123456789abcdefghij@example.org/app",
		"postgres://db/shop?password=word&sslmode=require": "postgres://db/shop?password=&sslmode=require",
		"ssh://git@example.org/app":                        "ssh://git@example.org/app",
		"docker://alpine:3@sha256:12":                      "docker://alpine:3@sha256:12",
	} {
		if got := secret.OmitPasswords(text); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}
