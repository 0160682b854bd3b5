package probe

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"golang.org/x/crypto/ssh"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/servers/login/sshd"
	"github.com/settle-cm/settle/resources/servers/passwd"
	"github.com/settle-cm/settle/resources/servers/user"
)

// Survey reads the admins' authorized keys, and the firewall rules that open sshd to specific addresses. It omits what it
// cannot read.
func Survey(ctx context.Context, env *kit.Env, admins []string) model.AccessSurvey {
	t, config := newTester(ctx, env, admins), sshd.ReadOwn()
	survey := model.AccessSurvey{Keys: map[string][]string{}, NarrowRules: t.listNarrowRules()}
	for _, name := range admins {
		switch u, err := t.findUser(name); {
		case err == nil && user.ExplainClosed(u) == "":
			places := t.listKeyPlaces(config, u)
			survey.Keys[name] = listFingerprints(places)
			survey.Places = append(survey.Places, places...)
		case err == nil || isRefusal(err):
			survey.Keys[name] = nil
		}
	}
	return survey
}

// listKeyPlaces returns a user's authorized keys and their files, without running sshd.
func (t *tester) listKeyPlaces(config sshd.Config, u *passwd.User) (places []model.KeyPlace) {
	keys, _ := readKeys(config.Judge(u.Name, t.listGroups(u)), u)
	for _, key := range keys {
		places = append(places, model.KeyPlace{Account: u.Name, Key: ssh.FingerprintSHA256(key), File: key.file})
	}
	return places
}

func listFingerprints(places []model.KeyPlace) (fingerprints []string) {
	for _, place := range places {
		fingerprints = append(fingerprints, place.Key)
	}
	return fingerprints
}

func (t *tester) listGroups(u *passwd.User) []string {
	table, _ := t.accounts() // succeeded when u was looked up
	return append([]string{table.GroupName(u.GID)}, table.Memberships(u.Name)...)
}

// FindOpenings returns the unwanted access that q searches for: first accounts that can become root over ssh, then
// addresses that the firewall admits.
func FindOpenings(ctx context.Context, env *kit.Env, q model.OpeningQuery) model.Openings {
	t := newTester(ctx, env, q.Accounts)
	networks := q.Addresses
	if q.TriesInternet {
		networks = slices.Concat(internet, networks)
	}
	found := make([]model.Openings, 1+len(networks))
	var all sync.WaitGroup
	all.Go(func() { found[0] = t.testOthers(ctx, q) })
	for i, network := range networks {
		all.Go(func() { found[1+i] = t.testStranger(ctx, network, q.From) })
	}
	all.Wait()
	return slices.Concat(found...)
}

// conclude converts a test result into an opening (unwanted access), or into nothing if access was refused.
func conclude(o model.Opening, answer error) model.Openings {
	switch {
	case isRefusal(answer):
		return nil
	case answer != nil:
		o.Result, o.Reason, o.Suggestion = model.AccessUnknown, answer.Error(), ""
	default:
		o.Result = model.AccessOpen
	}
	return model.Openings{o}
}

// testStranger tests that the firewall blocks ssh from an address in network that is not one of the admins' addresses.
func (t *tester) testStranger(ctx context.Context, network string, from []string) model.Openings {
	client, isFound := chooseClient(network, from)
	if !isFound {
		return nil
	}
	o := model.Opening{From: client.String()}
	r, err := findRouteOfStranger(ctx, client, from)
	if err != nil {
		return conclude(o, err)
	}
	if r.device == "lo" { // the client is the host itself
		return nil
	}
	doors, err := t.listPresentDoors(r.dropInner())
	if err == nil {
		doors, err = t.passFirewall(ctx, r, doors)
	}
	if err != nil {
		return conclude(o, err)
	}
	rule := t.findAdmittingRule(ctx, r, doors[0])
	o.Reason, o.Suggestion = fmt.Sprintf("port %d is open %s", doors[0].at.Port(), rule.Message), rule.Suggestion
	return conclude(o, nil)
}
