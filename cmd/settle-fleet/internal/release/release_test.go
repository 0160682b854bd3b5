package release

import (
	"encoding/json"
	"strings"
	"testing"
	"time"
)

var digest = "sha256:" + strings.Repeat("ab", 32)

func example() *Release {
	return &Release{
		Schema: Schema, Fleet: "prod", Name: "web", Version: 17, Digest: digest, Size: 10,
		Created: time.Date(2026, 11, 1, 0, 0, 0, 0, time.UTC), Expires: time.Date(2027, 2, 1, 0, 0, 0, 0, time.UTC),
	}
}

func TestParseReturnsWhatWasEncoded(t *testing.T) {
	t.Parallel()
	want := example()
	want.MayRevertTo, want.Notes, want.Settle = 16, "commit 1", ">=0.3"
	got, err := Parse(want.Encode())
	if err != nil || *got != *want {
		t.Errorf("%+v, %v", got, err)
	}
}

// changed returns a JSON object with some of its keys changed, or removed when their value is nil.
func changed(t *testing.T, text []byte, change map[string]any) []byte {
	t.Helper()
	var fields map[string]any
	if err := json.Unmarshal(text, &fields); err != nil {
		t.Fatal(err)
	}
	for key, value := range change {
		if fields[key] = value; value == nil {
			delete(fields, key)
		}
	}
	text, err := json.Marshal(fields)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func TestParseRefuses(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change map[string]any
		want   string
	}{
		"another schema":  {map[string]any{"schema": "settle.release/v2"}, `its schema is "settle.release/v2", not settle.release/v1`},
		"an unknown key":  {map[string]any{"when": "later"}, `unknown field "when": a newer settle-fleet may understand it`},
		"a bad name":      {map[string]any{"name": "a/b"}, `name "a/b": use up to 64 letters, digits, - and _`},
		"a bad fleet":     {map[string]any{"fleet": ""}, `fleet "": use up to 64 letters, digits, - and _`},
		"no version":      {map[string]any{"version": 0}, "version 0: use 1 to 9007199254740991"},
		"a huge version":  {map[string]any{"version": MaxVersion + 1}, "version 9007199254740992: use 1 to 9007199254740991"},
		"a bad digest":    {map[string]any{"digest": "sha256:xyz"}, `digest "sha256:xyz" is not sha256: and 64 hex digits`},
		"no size":         {map[string]any{"size": 0}, "size 0 is not a number of bytes"},
		"no expiry":       {map[string]any{"expires": nil}, "it does not say when it expires"},
		"a newer revert":  {map[string]any{"may_revert_to": 17}, "may_revert_to 17 is not an older version"},
		"a bad minimum":   {map[string]any{"settle": "<2"}, `settle "<2": write a minimum such as >=0.3`},
		"a version range": {map[string]any{"settle": ">=1.2,<2"}, `settle ">=1.2,<2": write a minimum such as >=0.3`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if _, err := Parse(changed(t, example().Encode(), c.change)); err == nil || err.Error() != "read release: "+c.want {
				t.Errorf("says %v", err)
			}
		})
	}
	for _, again := range []string{"version", "Version"} {
		text := strings.Replace(string(example().Encode()), "}", `,"`+again+`":18}`, 1)
		if _, err := Parse([]byte(text)); err == nil || err.Error() != "read release: the key "+again+" is given twice" {
			t.Errorf("with another %s it says %v", again, err)
		}
	}
	for _, text := range []string{"", "[]", "null", `{"schema":"settle.release/v1"} x`, string(example().Encode()) + "{}"} {
		if _, err := Parse([]byte(text)); err == nil {
			t.Errorf("%q is accepted", text)
		}
	}
	if _, err := Parse([]byte(strings.Repeat(" ", MaxText+1))); err == nil || !strings.Contains(err.Error(), "longer than 65536 bytes") {
		t.Errorf("says %v", err)
	}
}

func TestParseRollout(t *testing.T) {
	t.Parallel()
	text := OpenAll("prod", "web", 17, 16, 5).Encode()
	if r, err := ParseRollout(text); err != nil || r.Open != EverythingOpen || r.State != Done || !strings.Contains(string(text), `"open":"ffffffffffffffff"`) {
		t.Errorf("%s is read as %+v, %v", text, r, err)
	}
	for want, change := range map[string]map[string]any{
		`its schema is "settle.release/v1", not settle.rollout/v1`:                              {"schema": Schema},
		`unknown field "when": a newer settle-fleet may understand it`:                          {"when": "later"},
		`open "0.1037" is not 16 hex digits: a newer settle-fleet may understand it`:            {"open": "0.1037"},
		`open "1ffffffffffffffff" is not 16 hex digits: a newer settle-fleet may understand it`: {"open": "1ffffffffffffffff"},
		`fleet "": use up to 64 letters, digits, - and _`:                                       {"fleet": ""},
		`name "a.b": use up to 64 letters, digits, - and _`:                                     {"name": "a.b"},
		"n and version begin with 1, before with 0":                                             {"n": 0},
		"wave 2 is not one of its 1 waves":                                                      {"wave": 2, "waves": []string{"100%"}},
		`state "over" is unknown`:                                                               {"state": "over"},
		`selector "a b": write NAME, NAME* or LABEL=VALUE, joined by commas, with ! for not`:    {"first": []string{"a b"}},
	} {
		if _, err := ParseRollout(changed(t, text, change)); err == nil || err.Error() != "read rollout: "+want {
			t.Errorf("says %v, want %s", err, want)
		}
	}
}

func TestAccept(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC)
	other := "sha256:" + strings.Repeat("cd", 32)
	for name, c := range map[string]struct {
		known  Known
		change func(*Release)
		now    time.Time
		revert bool
		want   string
	}{
		"the first":                 {now: now},
		"a newer":                   {known: Known{Highest: 16}, now: now},
		"the same again":            {known: Known{Highest: 17, Digest: digest}, now: now},
		"another bundle":            {known: Known{Highest: 17, Digest: other}, now: now, want: "web@17 names a different bundle than before: a version is never used twice"},
		"an older":                  {known: Known{Highest: 18}, now: now, want: "web@17 is older than web@18, which this machine has had: to go back, use settle-fleet publish --renew web@17"},
		"an older that is reverted": {known: Known{Highest: 18, MayRevert: 17, Kept: map[int64]string{17: digest}}, now: now, revert: true},
		"a revert not allowed":      {known: Known{Highest: 18, MayRevert: 16}, now: now, revert: true, want: "web@17 is older than web@18, which this machine has had: to go back, use settle-fleet publish --renew web@17"},
		"an older without a revert": {known: Known{Highest: 18, MayRevert: 17, Kept: map[int64]string{17: digest}}, now: now, want: "web@17 is older than web@18, which this machine has had: to go back, use settle-fleet publish --renew web@17"},
		"expired":                   {now: now.AddDate(1, 0, 0), want: "web@17 expired at 2027-02-01T00:00:00Z: publish it again"},
		"expired and kept":          {known: Known{Highest: 18, MayRevert: 17, Kept: map[int64]string{17: digest}}, now: now.AddDate(1, 0, 0), revert: true},
		"kept with another digest":  {known: Known{Highest: 18, MayRevert: 17, Kept: map[int64]string{17: other}}, now: now, revert: true, want: "web@17 names a different bundle than before: a version is never used twice"},
		"a clock a year behind":     {now: now.AddDate(-1, 0, 0)},
		"another fleet":             {now: now, change: func(r *Release) { r.Fleet = "test" }, want: "web@17 is for fleet test, not for web of fleet prod"},
		"another name":              {now: now, change: func(r *Release) { r.Name = "base" }, want: "base@17 is for fleet prod, not for web of fleet prod"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := example()
			if c.change != nil {
				c.change(r)
			}
			err := c.known.Accept(r, "prod", "web", c.now, c.revert)
			if c.want == "" && err != nil || c.want != "" && (err == nil || err.Error() != c.want) {
				t.Errorf("says %v", err)
			}
		})
	}
}

func TestTakeRemembersTheHighest(t *testing.T) {
	t.Parallel()
	newer, older := example(), example()
	newer.Version, newer.MayRevertTo = 18, 17
	k := Known{}.Take(older).Take(newer).Take(older)
	if k.Highest != 18 || k.MayRevert != 17 {
		t.Errorf("%+v", k)
	}
}

func TestAcceptRollout(t *testing.T) {
	t.Parallel()
	r := OpenAll("prod", "web", 17, 16, 5)
	text := r.Encode()
	k := Known{}.FollowRollout(text, r)
	if err := k.AcceptRollout(text, r, "prod", "web"); err != nil {
		t.Error(err)
	}
	older, changed, foreign := *r, *r, *r
	older.N, changed.Version, foreign.Fleet = 4, 18, "test"
	for want, r := range map[string]*Rollout{
		"the rollout has n 4, older than 5, which this machine has seen":       &older,
		"the rollout with n 5 differs from the one that this machine has seen": &changed,
		"the rollout is for web of fleet test, not for web of fleet prod":      &foreign,
	} {
		if err := k.AcceptRollout(r.Encode(), r, "prod", "web"); err == nil || err.Error() != want {
			t.Errorf("says %v, want %s", err, want)
		}
	}
}

func TestPick(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change  func(*Rollout)
		inForce int64
		want    int64 // 0: it keeps what it has
	}{
		"open to it":                           {func(*Rollout) {}, 10, 13},
		"not selected":                         {func(r *Rollout) { r.Selector = "web2" }, 12, 0},
		"not selected, and off for long":       {func(r *Rollout) { r.Selector = "web2" }, 10, 12},
		"not selected, with a newer one":       {func(r *Rollout) { r.Selector, r.Version = "web2", 14 }, 13, 0},
		"not selected, with nothing":           {func(r *Rollout) { r.Selector = "web2" }, 0, 12},
		"its wave is closed":                   {func(r *Rollout) { r.State, r.Open = Running, 0 }, 12, 0},
		"its wave is closed, and off for long": {func(r *Rollout) { r.State, r.Open = Running, 0 }, 10, 12},
		"its wave is closed, with nothing":     {func(r *Rollout) { r.State, r.Open = Running, 0 }, 0, 12},
		"halted before it took it":             {func(r *Rollout) { r.State = Halted }, 12, 0},
		"halted while it was off for long":     {func(r *Rollout) { r.State = Halted }, 10, 12},
		"halted after it took it":              {func(r *Rollout) { r.State = Halted }, 13, 13},
		"reverted":                             {func(r *Rollout) { r.State, r.Revert = Halted, true }, 13, 12},
		"reverted before it took it":           {func(r *Rollout) { r.State, r.Revert = Halted, true }, 12, 0},
		"reverted, with nothing":               {func(r *Rollout) { r.State, r.Revert = Halted, true }, 0, 12},
		"with nothing, and nothing was before": {func(r *Rollout) { r.Selector, r.Before = "web2", 0 }, 0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := OpenAll("prod", "web", 13, 12, 5)
			r.Wave = 1
			c.change(r)
			if got := Pick("web3", nil, r, c.inForce); got.Version != c.want {
				t.Errorf("picks %d, want %d: %s", got.Version, c.want, got.Why)
			}
		})
	}
}

func TestSelector(t *testing.T) {
	t.Parallel()
	labels := map[string]string{"role": "web", "host.family": "debian"}
	for text, want := range map[string]bool{
		"": true, "web1.example.com": true, "web1": false, "web*": true, "*.example.com": true, "db*": false,
		"role=web": true, "role=db": false, "role=w*": true, "site=fra": false, "!site=fra": true, "!role=web": false,
		"host.family=debian": true, "role=web,host.family=rhel": false, "role=web,!db*": true,
		"db1,web*": true, "db1,db2": false, "db1,web*,role=db": false, "db1,web*,!web1*": false,
	} {
		s, err := ParseSelector(text)
		if err != nil || s.Matches("web1.example.com", labels) != want {
			t.Errorf("%q: %v, %v", text, !want, err)
		}
	}
	for _, text := range []string{",", "a b", "a,,b", "=x", "a=b=c", "[a", "!"} {
		if _, err := ParseSelector(text); err == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}

func TestNeededSettle(t *testing.T) {
	t.Parallel()
	for written, want := range map[string]string{"": ">=0.12", ">=0.4": ">=0.12", ">=0.12.1": ">=0.12.1", ">=1": ">=1"} {
		if got := (&Release{Settle: written}).NeededSettle(); got != want {
			t.Errorf("a release with %q needs %s, want %s", written, got, want)
		}
	}
}

func TestSatisfiesSettle(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		version, minimum string
		want             bool
	}{
		{"0.3.0", ">=0.3", true},
		{"0.2.9", ">=0.3", false},
		{"1.0.0-rc1", ">=1", true},
		{"0.3", "", true},
		{"what", ">=0.1", false},
		{"0.10.0", ">=0.9", true},
		{"0.10.0-rc1", ">=0.4", true},
		{"0.9.0", ">=0.10", false},
		{"0.1.0", ">=0.10", false},
	} {
		if err := CheckMinimum(c.minimum); err != nil || SatisfiesSettle(c.version, c.minimum) != c.want {
			t.Errorf("%s %s: %v", c.version, c.minimum, err)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add(example().Encode())
	f.Add(OpenAll("prod", "web", 17, 16, 5).Encode())
	f.Fuzz(func(t *testing.T, text []byte) {
		if r, err := Parse(text); err == nil {
			if again, err := Parse(r.Encode()); err != nil || again.Digest != r.Digest || again.Version != r.Version {
				t.Errorf("%v, %v", again, err)
			}
		}
		if r, err := ParseRollout(text); err == nil {
			r.IsOpen("web1", nil)
		}
	})
}
