package main

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/alecthomas/kong"
)

// purpose describes settle in one line.
const purpose = "bring one machine into the state that a YAML manifest declares"

// description is the head of settle --help.
const description = `settle brings one machine into the state that a YAML manifest declares.

To begin, run settle init.`

// about is the description in the manual page.
var about = []string{
	`A manifest lists resources, such as packages, users, files, services and commands; settle explain lists all types. settle applies them from top to bottom, and each after the resources that it depends on. A resource that subscribes to others is refreshed when one of them changes.`,
	`settle plan shows what settle apply would do. It follows the same rules and changes nothing, but runs guards, checks and other commands that read the machine. settle apply does the work once and exits. An owed refresh survives failures, interrupts and kills.`,
	`Standard output holds only the result, in the format of --output. Progress, warnings and errors go to standard error.`,
}

// helpGroups are the groups of commands and flags in help.
var helpGroups = []kong.Group{
	{Key: "run", Title: "Run:"},
	{Key: "look", Title: "Look at manifests and runs:"},
	{Key: "state", Title: "State:"},
	{Key: "write", Title: "Write manifests:"},
	{Key: "helpers", Title: "Helpers:"},
	{Key: "program", Title: "This program:"},
	{Key: "ssh", Title: "On other machines:"},
	{Key: "general", Title: "Flags of every command:"},
}

// describeHelpFlag replaces kong's description of --help and puts the flag last.
func describeHelpFlag(k *kong.Kong) error {
	k.Model.HelpFlag.Help = "Show help of settle or of a command."
	k.Model.HelpFlag.Group = &helpGroups[len(helpGroups)-1]
	return nil
}

// printHelp prints the help of a command with its page, or of settle with all exit codes.
func printHelp(options kong.HelpOptions, ctx *kong.Context) error {
	if err := kong.DefaultHelpPrinter(options, ctx); err != nil {
		return err
	}
	end := "Exit codes:" + formatColumns(exitCodes)
	if ctx.Selected() != nil {
		name, _, _ := strings.Cut(ctx.Selected().Path(), " ")
		end = "More: settle help " + cmp.Or(commandTopics[name], "reference")
	}
	_, err := fmt.Fprintln(ctx.Stdout, "\n"+end)
	return err
}
