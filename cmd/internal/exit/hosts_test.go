package exit

import "testing"

func TestLaterHidesNoErrorOfAnotherHost(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		codes     []int
		unreached bool
		want      int
	}{
		{[]int{Denied, Later}, true, Failed},
		{[]int{Invalid, Later}, true, Failed},
		{[]int{Denied, Later}, false, Denied}, // the second host was not started
		{[]int{Pending, Later}, true, Later},
		{[]int{OK, Later}, false, Later},
		{[]int{Stale, Failed}, false, Failed},
		{[]int{OK, Pending}, false, Pending},
	} {
		if got := OfHosts(c.codes, c.unreached).Refused.Code; got != c.want {
			t.Errorf("%v, unreached %t: exit %d, want %d", c.codes, c.unreached, got, c.want)
		}
	}
}
