package digests

import "gopkg.in/yaml.v3"

// Declaration is the input for model.ResourceDigests.Unevaluated.
type Declaration struct {
	Properties map[string]*yaml.Node // as written, including the defaults
	Templates  map[string]string     // the evaluated paths under `template` and `jinja`, by property
	Secrets    []string              // the names under the manifest's key `secrets`
}
