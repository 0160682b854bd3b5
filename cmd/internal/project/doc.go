// Package project reads the head of a manifest, loads the manifest, and opens its state. Every command goes
// through it for these three steps, on the admin's machine and on a host. It runs no resource, and prints nothing.
//
// # The head
//
// Some keys count before a manifest is loaded: they say where it runs, by which rules, and whose state it has.
// ReadHead takes them from the parser, so YAML and JSON give the same head. Only after a syntax error does
// RecoverHead read them line by line, for the commands that have to work while a manifest is broken. No other
// package looks for a key in the text of a manifest.
//
// # The load
//
// Load reads the files, has the caller supply the values of a host, and decodes. It decodes once more if the
// manifest renames the machine. The loader reads no declared fact: a run reads those that are missing, and calls
// Loaded.Decode again. A Need says how much of a manifest has to be right for a command.
//
// Each load passes through read.go. That gives the loader its types and a new budget, and a watchdog ends the
// work that the budget misses. Package argfiles reads the files, and package typetable has the types.
//
// Each load evaluates the manifest anew. The process keeps only what follows from a text: the last head, and the
// trees and programs of the packages manifests/parse and model/condition.
// A kept tree or program costs the budget of a load as much as a new one.
//
// # The state
//
// The state is stored under the name of the manifest, or else under its path. After a rename it stays under the
// former name until an apply takes it over. Loaded.LocateState knows that, also for a manifest that does not load.
package project
