package provision

import "testing"

func TestAHeaderOfAnEarlierReleaseIsAsDeclared(t *testing.T) {
	t.Parallel()
	const old = "# written by settle from what the helper answers; changes made here are lost\n"
	want := configurationTarget("server.conf", map[string]string{"identity": "web1"})
	for have, isGood := range map[string]bool{
		old + "identity = web1\n":      true,
		old + "identity = web2\n":      false,
		"# by hand\nidentity = web1\n": false,
		"identity = web1\n":            false,
	} {
		if good, err := want.good(have); good != isGood || err != nil {
			t.Errorf("%q: as declared is %v, %v", have, good, err)
		}
	}
}
