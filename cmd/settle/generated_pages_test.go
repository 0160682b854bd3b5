package main

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/servers/builtin"
	"github.com/settle-cm/settle/cmd/internal/servers/origins"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
)

// The pages of the types, roles, keys, flags and the action's inputs are generated from their sources. -update writes them.
func TestGeneratedPagesAreCurrent(t *testing.T) {
	types, roles := builtin.All.Types(), origins.AppendCatalogue(nil, "")
	pages := map[string]string{
		"reference/types.md": generateTypeList(types, roles), "reference/manifest.md": generateKeys(listGuards(types)),
		"reference/cli.md": generateCommands(commandModel()), "reference/action.md": generateAction(t),
	}
	for _, typ := range types {
		pages[nameTypePage(typ.Name)] = generateType(&typ, listGuards(types), "")
	}
	for _, role := range roles {
		pages[nameTypePage(role.Name)] = generateType(&role, listGuards(types), "`settle type add "+role.Name+"` copies this role into your project.")
	}
	for name, text := range pages {
		title, rest, _ := strings.Cut(strings.TrimSpace(text), "\n")
		want := title + "\n\n<!-- generated from the sources: go test ./cmd/settle -run Generated -update -->\n" + rest + "\n"
		file := filepath.Join("docs", name)
		if *update {
			if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if got, err := os.ReadFile(file); string(got) != want {
			t.Errorf("%s differs from its sources (%v): run go test ./cmd/settle -run Generated -update", name, err)
		}
	}
	stored, _ := fs.Glob(os.DirFS("docs"), "types/*") // the pattern is valid
	for _, name := range slices.DeleteFunc(stored, func(name string) bool { return pages[name] != "" }) {
		t.Errorf("%s belongs to no type or role", name)
	}
}

// nameTypePage returns the file of a type's page. Page names are unique across folders, and the guide has a provision.md.
func nameTypePage(name string) string {
	if name == "provision" {
		name += "-type"
	}
	return "types/" + name + ".md"
}

// listGuards returns the usual texts of `onlyif` and `unless`. manifest.md lists these guards with the common properties.
func listGuards(types []model.Type) []model.Property {
	file := types[slices.IndexFunc(types, func(t model.Type) bool { return t.Name == "file" })]
	return []model.Property{*schema.Find(file.Properties, "onlyif"), *schema.Find(file.Properties, "unless")}
}

// addProperty appends the text that `settle explain` prints for a property.
func (m *markdown) addProperty(heading string, p *model.Property) {
	m.add("%s", heading)
	m.add("%s", toSentence(p.Meaning))
	m.addText(p.More)
	value := p.Kind.String()
	if p.Kind == model.Choice {
		value = schema.Either(p.Choices)
	}
	facts := []string{"- Value: " + markCode(value)}
	if p.Required {
		facts[0] += "; required"
	}
	if p.Default != "" {
		facts = append(facts, "- Default: "+markCode(p.Default))
	}
	if p.Example != "" && p.Example != "…" && !strings.Contains(p.Example, "\n") {
		facts = append(facts, "- Example: `"+p.Name+": "+p.Example+"`")
	}
	m.add("%s", strings.Join(facts, "\n"))
	if strings.Contains(p.Example, "\n") {
		m.add("<!-- syntax only: it is a part of a manifest -->\n```yaml\n%s:\n  %s\n```", p.Name, strings.ReplaceAll(p.Example, "\n", "\n  "))
	}
}

// generateType returns the page of a type, or of a role with the step that installs the role.
func generateType(t *model.Type, guards []model.Property, install string) string {
	var m markdown
	m.add("# %s", t.Name)
	m.add("%s", toSentence(t.Meaning))
	m.addText(t.More)
	m.add("%s", strings.TrimSpace(install+" It also takes [the properties of every type](../reference/manifest.md#properties-of-every-type)."))
	if install != "" || strings.Contains(t.Example, "subscribe: file#") {
		m.WriteString("<!-- syntax only: it needs the role or another resource -->\n")
	}
	m.add("```yaml\n%s\n```", strings.ReplaceAll("\n"+schema.FormatExample(t), "\n  ", "\n")[1:])
	for _, p := range t.Properties {
		if !slices.ContainsFunc(guards, func(guard model.Property) bool { return guard.Meaning == p.Meaning }) {
			m.addProperty("## "+p.Name, &p)
		}
	}
	return m.String()
}

func generateTypeList(types, roles []model.Type) string {
	var m markdown
	m.add("# Types and roles")
	m.add("Each page has what `settle explain NAME` prints, and `settle help NAME` shows it. To write a type of your own, see [the format of a type](../servers/type-format.md).")
	for i, heading := range []string{"Types", "Roles"} {
		m.add("## %s", heading)
		m.WriteString("| name | manages |\n|---|---|\n")
		for _, t := range [][]model.Type{types, roles}[i] {
			fmt.Fprintf(&m, "| [%s](../%s) | %s |\n", t.Name, nameTypePage(t.Name), markCode(t.Meaning))
		}
		m.WriteString("\n")
	}
	return m.String()
}

func generateKeys(guards []model.Property) string {
	var m markdown
	m.add("# The keys of a manifest")
	m.add("An unknown key is an error, unless it begins with `x-`, which can hold YAML anchors. [Types and roles](types.md) has the properties of each type.")
	maps := map[string][]model.Property{"hosts": schema.HostsProperties, "access": schema.AccessProperties}
	for _, key := range schema.QuestionKeys {
		maps[key.Name] = key.Properties
	}
	for _, key := range schema.ListEffectiveKeys() {
		m.addProperty("## "+key.Name, &key)
		for _, p := range maps[key.Name] {
			m.addProperty("### "+key.Name+": "+p.Name, &p)
		}
	}
	m.add("## Properties of every type")
	for _, p := range slices.Concat(model.Common, guards) {
		heading := "### " + p.Name
		if schema.Find(schema.Keys, p.Name) != nil { // two headings must not have one anchor
			heading += " of a resource"
		}
		m.addProperty(heading, &p)
	}
	m.add("## A manifest in CCM's format")
	for _, key := range schema.CCMKeys {
		m.addProperty("### ccm: "+key.Name, &key)
	}
	return m.String()
}

// flagUse is a meaning of a flag, and the commands in which the flag has that meaning.
type flagUse struct {
	flag     *kong.Flag
	commands []string
}

// generateCommands returns the page of the commands. Many commands share their flags, so each flag has one section.
func generateCommands(root *kong.Node) string {
	var m markdown
	m.add("# Commands and flags")
	m.add("`settle COMMAND -h` shows the common flags of a command, and `--help` shows all. Here each [flag](#flags) names its commands.")
	var uses []*flagUse
	var visit func(node *kong.Node)
	visit = func(node *kong.Node) {
		flags := slices.DeleteFunc(slices.Clone(node.Flags), func(f *kong.Flag) bool { return f.Hidden })
		if node != root {
			m.addCommand(node)
		}
		for _, flag := range flags {
			i := slices.IndexFunc(uses, func(u *flagUse) bool { return u.flag.Name == flag.Name && u.flag.Help == flag.Help })
			if i < 0 {
				i, uses = len(uses), append(uses, &flagUse{flag: flag})
			}
			uses[i].commands = append(uses[i].commands, cmp.Or(node.Path(), "every command"))
		}
		for _, child := range node.Children {
			if !child.Hidden {
				visit(child)
			}
		}
	}
	visit(root)
	m.add("## Flags")
	slices.SortStableFunc(uses, func(a, b *flagUse) int { return cmp.Compare(a.flag.Name, b.flag.Name) })
	for i, use := range uses {
		if i == 0 || uses[i-1].flag.Name != use.flag.Name {
			m.add("### --%s", use.flag.Name)
		}
		m.add("`%s`, for %s: %s", use.flag.String(), strings.Join(use.commands, ", "), markCode(use.flag.Help))
	}
	return m.String()
}

func (m *markdown) addCommand(node *kong.Node) {
	m.add("## settle %s", node.Path())
	m.add("%s Usage: `settle %s`", markCode(node.Help), node.Summary())
	m.addText(node.Detail)
	for _, argument := range node.Positional {
		m.add("`%s`: %s", argument.Summary(), markCode(argument.Help))
	}
}

func generateAction(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(top, "action.yml"))
	if err != nil {
		t.Fatal(err)
	}
	var action struct{ Inputs, Outputs yaml.Node } // nodes keep the order
	if err := yaml.Unmarshal(text, &action); err != nil {
		t.Fatal(err)
	}
	var m markdown
	m.add("# The GitHub action: inputs and outputs")
	m.add("[CI](../ci.md) has workflows that use the action.")
	for i, entries := range []yaml.Node{action.Inputs, action.Outputs} {
		m.add("## %s", []string{"Inputs", "Outputs"}[i])
		for pair := range slices.Chunk(entries.Content, 2) {
			var entry struct{ Description, Default string }
			if err := pair[1].Decode(&entry); err != nil {
				t.Fatal(err)
			}
			if entry.Default != "" {
				entry.Description += ". Default: `" + entry.Default + "`"
			}
			fmt.Fprintf(&m, "- `%s`: %s.\n", pair[0].Value, markCode(entry.Description))
		}
		m.WriteString("\n")
	}
	return m.String()
}
