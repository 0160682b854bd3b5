package pkg

import (
	"errors"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model/packages"
)

func TestOnlyADeclaredPackageIsProposedForRemoval(t *testing.T) {
	for _, tt := range []struct {
		ensure, broken string
		want           bool
	}{{"present", "sudo", true}, {"present", "libc-bin", false}, {"absent", "sudo", false}} {
		a := attempt{r: &resource{ensure: tt.ensure, targets: []target{{name: "sudo"}}}}
		err := a.explain(errors.New("exit 1"), packages.Table{tt.broken: {{State: packages.Broken}}})
		if got := strings.Contains(err.Error(), "ensure: absent"); got != tt.want {
			t.Errorf("sudo is to be %s, and %s is half-way: %v", tt.ensure, tt.broken, err)
		}
	}
}
