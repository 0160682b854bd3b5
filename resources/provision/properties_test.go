//go:build unix

package provision_test

import (
	"testing"
	"time"

	"github.com/settle-cm/settle/resources/internal/testdata/effects"
	"github.com/settle-cm/settle/resources/provision"
)

// showHelper writes what the helper gets from settle to the file "seen". Its reply defers the server, so no file is written.
const showHelper = `{ echo "$@"; id; pwd; env | grep -v ^SETTLE_RUN_ID= | sort; cat; } >seen; echo '{"defer": true, "msg": "later"}'`

const (
	onlyInInput  = "the value is part of the helper's input, which a plan does not show"
	machineState = "the file describes the server, and is read when the helper is called; a saved plan binds no helper's input or reply"
)

var (
	notInRow = map[string]string{"row": onlyInInput}
	notBound = map[string]string{"row": onlyInInput, "plan": machineState}

	pkiOnly     = map[string]string{"features": "[pki]"}
	withJWT     = map[string]string{"features": "[jwt]", "jwt": "provisioning.jwt", "jwt_verify": "issuer.public"}
	withSigning = map[string]string{"jwt_signing_key": "issuer.seed"}
	noInventory = map[string]string{"inventory": ""}
)

// edits has a row for each property of provision. The process is the helper. Package effects explains the fields.
var edits = map[string]effects.Edit{
	"helper":    {From: "./helper a", To: "./helper b", Effects: "process plan row"},
	"helper_on": {To: "controller", Effects: "plan"},
	"identity":  {From: "a.example.net", To: "b.example.net", Effects: "process plan", Gaps: notInRow},
	"timeout":   {To: "30s", Effects: "plan"},
	"environment": {
		To: "{A_TOKEN: a-secret}", Effects: "process plan row",
		Gaps: map[string]string{"waiting": "only an exec marks the properties that need a fact"},
	},
	"site":                {To: "london", Effects: "plan"},
	"features":            {To: "[pki]", Effects: "process plan", Gaps: notInRow},
	"directory":           {From: "a", To: "b", With: pkiOnly, Effects: "process plan", Gaps: notInRow},
	"config_file":         {To: "other.conf", Effects: "plan"},
	"ssldir":              {To: "keys", With: pkiOnly, Effects: "process plan", Gaps: notInRow},
	"owner":               {To: "nobody", Effects: "plan"},
	"group":               {To: "daemon", Effects: "plan"},
	"jwt":                 {From: "provisioning.jwt", To: "other.jwt", With: withJWT, Effects: "process plan", Gaps: notInRow},
	"jwt_verify":          {From: "issuer.public", To: "copy.public", With: withJWT, Effects: "plan"},
	"jwt_signing_key":     {To: "issuer.seed", Effects: "plan"},
	"jwt_signing_token":   {To: "other.jwt", With: withSigning, Effects: "plan"},
	"server_jwt_validity": {To: "90d", Effects: "plan"},
	"cert_deny_list":      {To: "admin", Effects: "plan"},
	"inventory":           {From: "{facts: {rack: 1}}", To: "{facts: {rack: 2}}", Effects: "process plan", Gaps: notInRow},
	"inventory_file": {
		From: "facts.json", To: effects.File, Content: [2]string{`{"rack": 2}`, `{"rack": 3}`}, With: noInventory,
		Effects: "process plan", Gaps: notBound,
	},
	"inventory_command": {From: `"echo {}"`, To: "cat facts.json", With: noInventory, Effects: "process plan", Gaps: notInRow},
	"version":           {To: "0.30.0", Effects: "process plan", Gaps: notInRow},
	"version_command":   {To: "echo 0.30.0", Effects: "process plan", Gaps: notInRow},
	"on_shutdown":       {To: "echo stop", Effects: "plan"},
	"on_upgrade":        {To: "echo upgrade", Effects: "plan"},
	"upgrade_optional":  {To: "true", Effects: "plan"},
	"pause_file":        {To: "paused", Effects: "plan"},
	"creates":           {To: "out", Effects: "plan"},
	"onlyif":            {To: `"true"`, Effects: "plan"},
	"unless":            {To: `"false"`, Effects: "plan"},
	"refreshonly":       {To: "true", With: map[string]string{"subscribe": "exec#other"}, Effects: "plan"},
}

func TestEveryPropertyDeclaresItsEffects(t *testing.T) {
	effects.Type{
		Name: "provision", Properties: provision.Type(provision.Options{}).Properties, Edits: edits,
		EditsIn: "edits in resources/provision/properties_test.go",
		Base:    map[string]string{"helper": "./helper", "identity": identity, "directory": "etc", "inventory": "{facts: {}}"},
		Lacks:   []string{"rerun", "undo"}, // it has no `inputs`, and cannot be undone
		NewDir: func(t *testing.T) string {
			t.Helper()
			s := newSite(t)
			s.script(showHelper)
			i := newIssuer(s)
			s.write("copy.public", i.public)
			s.write("other.jwt", provisioningToken(t, i.seed, 2*time.Hour))
			s.write("facts.json", `{"rack": 1}`)
			return s.dir
		},
	}.Test(t)
}
