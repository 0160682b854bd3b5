package typetable

import (
	"path/filepath"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/providers/bounded"
)

// OriginsFile records where the types in its directory were copied from. Package servers/origins writes and validates it.
const OriginsFile = "origins.lock"

// CatalogueSource is the source of the embedded roles in OriginsFile.
const CatalogueSource = "catalogue"

// ReadCatalogueVersion returns the version of settle that copied a role from the catalogue into dir. It returns "" for
// any other type, and if OriginsFile is missing or invalid.
func ReadCatalogueVersion(dir, role string) string {
	var origins map[string]struct{ Source, Version string }
	data, err := bounded.ReadFile(filepath.Join(dir, OriginsFile), bounded.Text)
	if err != nil || yaml.Unmarshal(data, &origins) != nil || origins[role].Source != CatalogueSource {
		return ""
	}
	return origins[role].Version
}
