package model

// Manifest is a loaded and validated manifest. Package manifests returns a Manifest only if it found no errors.
type Manifest struct {
	Path           string // as the user gave it; "-" is standard input
	Dir            string // the absolute directory against which relative paths are resolved
	Name           string // the key `name`, or ""
	FormerName     string // the key `renamed_from`, or ""
	Identity       string // selects the journal: Name if set, else the absolute path; "" for "-" without a name
	Hash           string // digest of the files and of all inserted values; a saved plan is bound to it
	Description    string
	Parallel       int // how many resources may run at once; at least 1
	FailFast       bool
	KeepsGoing     bool // commands still start after a failure; set by `fail_fast: false` and by CCM's format
	CleanEnv       bool
	Prune          bool   // remove the objects that the manifest no longer declares
	OnMissingState string // "", "ignore", "refresh" or "fail"
	Secrets        []string
	SecretValues   []string // the values that the names in Secrets have in the resources' environment
	Tokens         []string // the SecretValues that are secrets only because of their names
	// Unstored has the long values that expressions have read from the environment, as NAME=VALUE. They may be secrets with
	// ordinary names, so neither the values of a report nor a state that travels contain them.
	Unstored []string

	PreMessage  string // PreMessage and PostMessage are the log lines of a manifest in CCM's format
	PostMessage string
	Resources   []Resource // in file order; a run identifies a resource by its index here
	Order       []int      // indexes into Resources, dependencies first; file order breaks ties

	// Settings are the external values that determine which objects the manifest declares. The key env.NAME has the
	// environment variable's value. The key var.NAME has the value that the run gives the variable, or "".
	Settings map[string]string
	// Refreshed maps an instance's id to the ids of the resources that are refreshed when the instance is refreshed.
	Refreshed map[string][]string
	// Library maps the name of each shipped type in use to the digest of its files. Hash covers these files too.
	Library map[string]string

	Instances []Instance // the uses of the types that the project's folders define

	DeclaresEdition bool // the main file has `edition: 3`

	MaxRemovals *int // the key `max` under `prune`, or nil

	Undo   UndoMode // the key `undo`; the default is UndoAuto
	Checks []Check  // the health checks of the manifest and its instances, unless their `when` is false
	Again  int      // the key `again`; raising it retries the held changes
	Access *Access  // the key `access`, or nil
	Alerts []Alert  // the alerts of the manifest and its instances, unless their `when` is false

	DeclaresUndo bool // the manifest has the key `undo`

	FileLoops []FileLoop
	// CommandIDTemplates are the unevaluated ids of the commands whose name combines literal text with a variable or
	// a fact. With other values, the manifest declares other commands whose ids match these templates.
	CommandIDTemplates []string

	Digests ManifestDigests
}
