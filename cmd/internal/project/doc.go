// Package project loads a manifest and locates its state. cmd/settle, package run and the remote packages use it, both on
// the controller and on target hosts. It runs no resources and prints nothing. Start reading at [Load].
//
// # The head
//
// The "head" is the top-level keys that are needed before loading, such as `hosts` and `name`. ReadHead uses the
// parser, so YAML and JSON give the same result. After a syntax error, RecoverHead reads the keys line by line, for
// commands that must work with a broken manifest. No other package searches a manifest's text for keys.
//
// # Loading
//
// Load reads the files, lets the caller supply a host's values, and decodes the manifest. It decodes a second time if the
// manifest changes the hostname. The loader reads no declared facts: a run reads the missing ones, and calls Loaded.Reload.
// A Need specifies how much of a manifest must be valid for a command.
//
// Every load goes through read.go, which supplies the resource types, a fresh budget (a limit on the loader's work), and a
// watchdog for work that the budget does not count. Package argfiles reads the files, and package typetable provides the
// types.
//
// Each load evaluates the manifest from scratch. Only parse results are cached: the last head, and the syntax trees and
// compiled expressions in manifests/parse and model/condition. A cache hit is charged to the budget like a miss.
//
// # The state
//
// The state is stored under the manifest's name, or under its path if it has no name. After a rename, it stays under the
// previous name until an apply migrates it. Loaded.LocateState handles this, even if the manifest does not load.
package project
