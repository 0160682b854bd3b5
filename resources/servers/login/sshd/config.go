// Package sshd reads the ssh server's configuration for package resources and the account and login packages.
//
// Start at [Settings], the effective settings for one user. [Config.Judge] computes them from the files, which also works
// for the files that a plan or an undo would write. [Parse] reads them from sshd -T, which also takes the client into
// account.
package sshd

import (
	"context"
	"errors"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/proc"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// Dir and ConfigFile locate the host's sshd configuration.
const (
	Dir        = "/etc/ssh"
	ConfigFile = Dir + "/sshd_config"
)

const queryLimit = time.Minute

// Config has the lines of a configuration, in the order in which sshd reads them.
type Config []Line

// Line is one setting, with the criteria of its enclosing Match block.
type Line struct {
	Key          string // in lower case
	words, match []string
	name, file   string // the keyword as written, and its file
	isForAll     bool   // follows "Match all", so it overrides lines outside Match blocks
	line         string // the raw line
}

// ReadOwn returns the configuration of the machine's own sshd.
func ReadOwn() Config { return Read(ConfigFile, Dir) }

// Cache caches the result of ReadOwn. The zero value is ready to use.
type Cache struct {
	mutex  sync.Mutex
	config *Config
	readAt model.Moment
}

// Read returns the configuration, rereading it if the run has made changes since the last call.
func (c *Cache) Read(now model.Moment) Config {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.config == nil || now.IsAfter(c.readAt) {
		c.config, c.readAt = new(ReadOwn()), now
	}
	return *c.config
}

// Read parses a configuration file and its includes. Relative includes are resolved against dir.
func Read(file, dir string) Config { return Overlay(nil).Read(file, dir) }

// Overlay maps paths to contents that are read instead of the files on disk.
type Overlay map[string]model.Snapshot

// Read is like the function [Read], but applies the overlay.
func (p Overlay) Read(file, dir string) Config { return p.read(file, dir, nil, 0) }

func (p Overlay) read(file, dir string, match []string, depth int) (settings Config) {
	const deepest = 16
	text, _ := os.ReadFile(file) // if unreadable, sshd's defaults apply
	if former, ok := p[file]; ok {
		text = kit.FormerContent(former)
	}
	isForAll := false
	for line := range strings.Lines(string(text)) {
		code, _, _ := strings.Cut(line, "#")
		words := strings.FieldsFunc(code, func(c rune) bool { return strings.ContainsRune(" \t\r\n=\"", c) })
		if len(words) < 2 {
			continue
		}
		switch key := strings.ToLower(words[0]); {
		case key == "match" && strings.EqualFold(words[1], "all"):
			match, isForAll = nil, true
		case key == "match":
			match, isForAll = words[1:], false
		case key == "include" && depth < deepest:
			for _, included := range p.listIncluded(words[1:], dir) {
				settings = append(settings, p.read(included, dir, match, depth+1)...)
			}
		default:
			settings = append(settings, Line{key, words[1:], match, words[0], file, isForAll, line})
		}
	}
	return settings
}

func (p Overlay) listIncluded(patterns []string, dir string) (files []string) {
	for _, pattern := range patterns {
		if !path.IsAbs(pattern) {
			pattern = path.Join(dir, pattern)
		}
		found, _ := filepath.Glob(pattern) // a malformed pattern matches nothing
		for name := range p {
			if ok, _ := path.Match(pattern, name); ok {
				found = append(found, name)
			}
		}
		files = append(files, slices.Compact(slices.Sorted(slices.Values(found)))...)
	}
	return files
}

// Check runs sshd -t, and returns an error if the configuration is invalid. It ignores a missing /run/sshd, which is normal
// while sshd is stopped, and which sshd checks last.
func Check(ctx context.Context, env *kit.Env) error {
	test := env.System([]string{"/usr/sbin/sshd", "-t"})
	test.Timeout = queryLimit
	exit, _ := proc.Run(ctx, test) // if sshd cannot be run, assume no error
	if exit.Code <= 0 || exit.Output == "" || strings.Contains(exit.Output, "privilege separation directory") {
		return nil
	}
	return errors.New("sshd refuses its configuration: " + strings.Join(strings.Fields(exit.Output), " "))
}
