package guess

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/servers/login/sshd"
)

func TestAUserKeepsTheFormerAddresses(t *testing.T) {
	read := func(text string) *reach {
		verb, users, _ := strings.Cut(strings.TrimSpace(text), " ")
		config := sshd.Overlay{"config": kit.DescribeContent(verb + "users " + users)}.Read("config", "")
		return &reach{Access: &Access{config: config}, user: "ana", keys: []string{"*"}}
	}
	for change, want := range map[string]bool{
		"allow ana > allow ana@10.*":                false,
		"allow ana > allow ana@10.0.0.x":            false,
		"allow ana > deny *@10.0.0.1":               false,
		"allow ana@10.0.0.0/8 > allow ana@10.0.*":   false,
		"allow ana@10.0.0.1,::1 > allow ana@::1":    false,
		"allow ana@10.0.0.* > allow *@10.0.0.0/24":  true,
		"allow ana@10.0.0.0/24 > allow ana":         true,
		"allow ana@a.example > allow ana@*.example": true,
		"allow ana@*,!10.* > deny ana@10.0.0.1":     true,
		"allow ana ben > allow ana ben@10.0.0.1":    true,
	} {
		before, after, _ := strings.Cut(change, ">")
		if read(after).Keeps(read(before).ListSources()) != want {
			t.Errorf("%s: want %v", change, want)
		}
	}
}
