package encrypted

import (
	"errors"
	"strings"
	"testing"

	"filippo.io/age"

	"github.com/settle-cm/settle/model"
)

func TestMixedKindsOfKeysAreRefusedWithLinesAndRemedy(t *testing.T) {
	classic, classicErr := age.GenerateX25519Identity()
	hybrid, hybridErr := age.GenerateHybridIdentity()
	if err := errors.Join(classicErr, hybridErr); err != nil {
		t.Fatal(err)
	}
	recipients, err := parseRecipients(".recipients", "# ana\n"+classic.Recipient().String()+"\n\n"+hybrid.Recipient().String())
	if err != nil {
		t.Fatal(err)
	}
	if _, err = Encrypt(nil, recipients); err == nil {
		t.Fatal("the keys were accepted")
	}
	for _, want := range []string{".recipients:4: ", "on line 2", "age-keygen -pq=false"} {
		if got := model.AdviceOf(err).String(); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q in it", got, want)
		}
	}
}
