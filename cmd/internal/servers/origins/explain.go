package origins

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/manifests/catalogue"
	"github.com/settle-cm/settle/model"
)

func hasType(types []model.Type, name string) bool {
	return slices.ContainsFunc(types, func(t model.Type) bool { return t.Name == name })
}

// AppendCatalogue appends the catalogue roles that start with prefix and are not already in types.
func AppendCatalogue(types []model.Type, prefix string) []model.Type {
	names := slices.DeleteFunc(catalogue.ListNames(), func(name string) bool { return !strings.HasPrefix(name, prefix) || hasType(types, name) })
	return append(types, describeCatalogue(names...)...)
}

// Explain is like manifests.Explain but also covers catalogue roles that are not in the project.
func Explain(types []model.Type, what string) (string, error) {
	text, err := manifests.Explain(types, what)
	if what == "" {
		return text + "Roles to start from: settle type add\n", err
	}
	name, _, _ := strings.Cut(what, ".")
	if hasType(types, name) || !slices.Contains(catalogue.ListNames(), name) {
		return text, err
	}
	role, err := manifests.Explain(describeCatalogue(name), what)
	return role + "\nThe role " + name + " is not in this project yet: settle type add " + name + "\n", err
}
