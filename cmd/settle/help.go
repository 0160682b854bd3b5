package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/alecthomas/kong"
)

// purpose describes settle in one line.
const purpose = "run commands and set up servers as a YAML manifest declares"

// description is the head of the help of settle.
const description = `settle runs commands and sets up servers from YAML: locally, in CI or over ssh.`

// beginning follows the description in settle --help.
const beginning = "To begin, run settle init. settle help lists the pages of the manual."

// about is the description in the manual page.
var about = []string{
	`A manifest lists resources, such as packages, users, files, services and commands; settle explain lists all types. settle applies them from top to bottom, and each after the resources that it depends on. A resource that subscribes to others is refreshed when one of them changes.`,
	`settle plan shows what settle apply would do. It follows the same rules and changes nothing, but runs guards, checks and other commands that read the machine. settle apply does the work once and exits. An owed refresh survives failures, interrupts and kills.`,
	`Standard output contains only the result, in the format of --output. Progress, warnings and errors go to standard error.`,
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
	k.Model.HelpFlag.Help = "Show help: one screen with -h, and all with --help."
	k.Model.HelpFlag.Group = &helpGroups[len(helpGroups)-1]
	return nil
}

// printHelp prints the short help for -h. For --help it prints the whole help of a command with its page,
// or of settle with all exit codes.
func printHelp(options kong.HelpOptions, ctx *kong.Context) error {
	if !slices.Contains(ctx.Args, "--help") {
		_, err := fmt.Fprintln(ctx.Stdout, formatShortHelp(cmp.Or(ctx.Selected(), ctx.Model.Node)))
		return err
	}
	if command := ctx.Selected(); command != nil && (command.Name == "apply" || command.Name == "plan") {
		command.Flags = groupFlags(command.Flags)
	}
	if err := kong.DefaultHelpPrinter(options, ctx); err != nil {
		return err
	}
	end := "Exit codes:" + formatColumns(exitCodes)
	if ctx.Selected() != nil {
		end = "More: settle help " + findCommandTopic(ctx.Selected())
	}
	_, err := fmt.Fprintln(ctx.Stdout, "\n"+end)
	return err
}

// findCommandTopic returns the page of a command.
func findCommandTopic(command *kong.Node) string {
	name, _, _ := strings.Cut(command.Path(), " ")
	return cmp.Or(commandTopics[command.Path()], commandTopics[name], "reference")
}
