package model

// Manifest is a valid manifest. Package manifests returns one only when it has no
// problems.
type Manifest struct {
	Path           string // as the user gave it; "-" is standard input
	Dir            string // absolute; the base of relative paths
	Name           string // the name key, "" when not given
	FormerName     string // the key renamed_from, "" when not given
	Identity       string // of the journal: Name, else the absolute path, "" for a nameless "-"
	Hash           string // of the files' bytes and of all inserted values, for saved plans
	Description    string
	Parallel       int // at least 1
	FailFast       bool
	KeepsGoing     bool // commands start after a failure too: the manifest has `fail_fast: false`, or CCM's format
	CleanEnv       bool
	Prune          bool   // remove the objects that have left the manifest
	OnMissingState string // "", ignore, refresh or fail
	Secrets        []string
	SecretValues   []string // the values of these names in the environment of resources
	PreMessage     string   // a ccm manifest's log lines
	PostMessage    string
	Resources      []Resource // in the order of the file; an index into it is a resource's identity in a run
	Order          []int      // indexes, upstream first; the file's order breaks ties

	// Settings are the values from outside that decide which objects the manifest has, by name:
	// env.NAME with its value, and var.NAME, which is "" unless the run gives it a value.
	Settings map[string]string
	// Refreshed has the ids of the resources that the refresh of an instance reaches, by the id of the instance.
	Refreshed map[string][]string
	// Library has a sum of the files of each shipped type that the manifest uses, by name. Hash covers them too.
	Library map[string]string

	Instances []Instance // of the types in the project's folders

	DeclaresEdition bool // the main file has `edition: 3`

	MaxRemovals *int // the key max under prune; nil without

	Undo   UndoMode // the key undo, else UndoAuto
	Checks []Check  // of the manifest and of its instances, without those whose when is false
	Again  int      // the key again; a higher number retries the held changes
	Access *Access  // nil without the key
	Alerts []Alert  // as Checks

	DeclaresUndo bool // the manifest has the key undo

	FileLoops []FileLoop
	// CommandIDTemplates are the unevaluated ids of the commands whose name has literal text, and a variable or a
	// fact. With other values, the manifest declares other commands that match them.
	CommandIDTemplates []string

	Digests ManifestDigests
}
