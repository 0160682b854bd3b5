package apt

import (
	"errors"
	"strings"
	"testing"
)

func TestAKeyThatSqvRejectsIsNamed(t *testing.T) {
	const output = "W: OpenPGP signature verification failed: http://h ./ InRelease: Sub-process /usr/bin/sqv returned an error code (1), " +
		"error message is: Signing key on 0123ABCD is not bound: No binding signature at time 2026-01-19T15:27:46Z"
	if err := explainSignature(errors.New("it is not signed"), output); !strings.Contains(err.Error(), "does not accept the key 0123ABCD") {
		t.Error(err)
	}
}
