package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/ansible/importer"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/report/publish"
	"github.com/settle-cm/settle/model"
)

// importCommands are the subcommands of `settle import`, which convert the files of other tools.
type importCommands struct {
	Ansible importAnsibleCommand `cmd:"" help:"Convert a playbook with all that it uses, or the folder of one role."`
}

type importAnsibleCommand struct {
	Path     string `arg:"" name:"path" help:"The playbook, or the folder of a role."`
	Ansible  string `enum:"2.14,2.19" default:"2.19" placeholder:"VERSION" help:"2.19 for ansible-core 2.19 and later, 2.14 for earlier versions."`
	Manifest string `default:"settle.yaml" placeholder:"NAME" help:"The name of the new manifest. Default: settle.yaml."`

	Hosts []string `sep:"none" placeholder:"FILE" help:"The inventory: a file, a directory, or an ansible.cfg. The manifest names it under hosts. Default: the inventory of ansible.cfg, or a file called inventory or hosts, beside the playbook or in the working directory. Repeatable."`
}

// Help is shown by settle import ansible --help.
func (*importAnsibleCommand) Help() string {
	return `Writes a manifest beside the playbook, and in types/ a type for each play and role. It runs nothing, contacts no host and replaces no file, so Ansible keeps working. A task that cannot be converted with the same result becomes a decision, which settle validate lists.

For a role by itself, the files go into the working directory, and without --hosts the manifest is for the local machine. The import writes all of its files or none, and the same input gives the same bytes. A second playbook needs --manifest, and shares the types of the roles that are already there.

The printed table counts the tasks that can change a host, and all decisions. A task that only reads the result of a decision follows from it, and is counted apart.

settle validate skips a host with ansible_connection=local, and so refuses its variables. Delete that setting, and give plan and apply the name of the host, as in --as localhost.

Examples:

    settle import ansible site.yml
    settle import ansible site.yml --hosts inventories/production
    settle import ansible --ansible 2.14 roles/web
    settle import ansible db.yml --manifest db.settle.yaml

Exits 0 also when there are decisions, 65 for a playbook that Ansible would refuse, a missing role, an encrypted file of tasks or files that include each other, 66 when the playbook or the inventory cannot be read, and 73 when the manifest exists or a file cannot be written. Behind the condition of an include, a missing file and a cycle are decisions.`
}

func (c *importAnsibleCommand) run(a *app) []exit.Ending {
	if filepath.Base(c.Manifest) != c.Manifest {
		return a.printRefusal(exit.Refuse(exit.Usage, "--manifest: the manifest lies beside the playbook, so give a name without a directory"))
	}
	if _, err := os.Stat(c.Path); err != nil {
		return a.printRefusal(exit.Refuse(exit.Unreadable, "%s: %w; name a playbook, or the folder of a role", c.Path, model.WithoutPath(err)))
	}
	for _, path := range c.Hosts {
		if refused := checkInventory(path); refused != nil {
			return a.printRefusal(refused)
		}
	}
	project, err := importer.Convert(context.Background(), importer.Options{Path: c.Path, Manifest: c.Manifest, Ansible: c.Ansible, Hosts: c.Hosts})
	if problems, ok := errors.AsType[model.Problems](err); ok {
		publish.PrintProblems(a.err, &model.Report{Problems: problems}, a.Quiet)
		err = errors.New(c.Path + ": " + model.CountNoun(len(problems), "problem") + ", so nothing was written")
	}
	if err != nil {
		return a.printRefusal(&exit.Refusal{Code: exit.Invalid, Err: err})
	}
	if err := project.Write(); err != nil {
		return a.printRefusal(&exit.Refusal{Code: exit.Unwritten, Err: err})
	}
	for line := range strings.Lines(project.Summary()) {
		a.say(strings.TrimSuffix(line, "\n"))
	}
	return nil
}

// checkInventory rejects a --hosts value that the generated manifest could not refer to, such as a pipe.
func checkInventory(path string) *exit.Refusal {
	const advice = "name the file or the directory of the inventory"
	switch info, err := os.Stat(path); {
	case path == "":
		return exit.Refuse(exit.Usage, "--hosts is empty: %s", advice)
	case path == "-", err == nil && !info.IsDir() && !info.Mode().IsRegular():
		return exit.Refuse(exit.Usage, "--hosts %s: the manifest cannot name a stream: %s", path, advice)
	}
	f, err := os.Open(path)
	if err != nil {
		return exit.Refuse(exit.Unreadable, "--hosts %s: %w; %s", path, model.WithoutPath(err), advice)
	}
	_ = f.Close() // opened only to test that it is readable
	return nil
}
