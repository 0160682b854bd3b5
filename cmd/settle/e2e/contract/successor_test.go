//go:build linux

package contract_test

import (
	"testing"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/servers/typetest"
)

// A file resource that takes over the file of a repository keeps it.
func TestARepositoryStaysForItsSuccessor(t *testing.T) {
	const file = "/etc/apt/sources.list.d/taken.sources"
	p := newPlace(t, typetest.Case{Machine: true, Resources: typetest.Resources{Text: `- repository: [taken: {url: "http://127.0.0.1:9/debian"}]`}})
	p.settle(exit.OK, "apply")
	p.write("settle.yaml", "name: contract\nresources: [file: ["+file+": {}]]\n")
	p.settle(exit.OK, "apply --prune --detailed-exitcode")
	p.script("grep URIs " + file)
}
