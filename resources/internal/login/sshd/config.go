// Package sshd reads the settings of the ssh server. [Settings] are what holds for one user. They come from the
// files ([Config.Judge]), which a plan or an undo can foresee, or from sshd -T ([Parse]), which knows the client too.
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
	"github.com/settle-cm/settle/resources/internal/kit"
)

// Dir has the configuration of the machine's own sshd, which begins in ConfigFile.
const (
	Dir        = "/etc/ssh"
	ConfigFile = Dir + "/sshd_config"
)

const queryLimit = time.Minute

// Config has the lines of a configuration, in the order in which sshd reads them.
type Config []Line

// Line is a setting, with the criteria of the Match block that holds it.
type Line struct {
	Key          string // in lower case
	words, match []string
	name, file   string // the keyword as it is written, and where
	isForAll     bool   // it follows Match all, so it wins over the lines outside of blocks
	line         string // as it is written
}

// ReadOwn returns the configuration of the machine's own sshd.
func ReadOwn() Config { return Read(ConfigFile, Dir) }

// Cache has the result of ReadOwn. The zero value is empty.
type Cache struct {
	mutex  sync.Mutex
	config *Config
	readAt model.Moment
}

// Read reads the files again if the run has changed something since the last call.
func (c *Cache) Read(now model.Moment) Config {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.config == nil || now.IsAfter(c.readAt) {
		c.config, c.readAt = new(ReadOwn()), now
	}
	return *c.config
}

// Read returns the settings of a file and of those that it includes from dir.
func Read(file, dir string) Config { return Overlay(nil).Read(file, dir) }

// Overlay has files that take the place of those on the disk.
type Overlay map[string]model.Description

// Read is the function Read, with these files.
func (p Overlay) Read(file, dir string) Config { return p.read(file, dir, nil, 0) }

func (p Overlay) read(file, dir string, match []string, depth int) (settings Config) {
	const deepest = 16
	text, _ := os.ReadFile(file) // the defaults hold then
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
		found, _ := filepath.Glob(pattern) // a malformed pattern finds none
		for name := range p {
			if ok, _ := path.Match(pattern, name); ok {
				found = append(found, name)
			}
		}
		files = append(files, slices.Compact(slices.Sorted(slices.Values(found)))...)
	}
	return files
}

// Check returns why sshd refuses its configuration. Its directory in /run may be missing while it is stopped, which it checks last.
func Check(ctx context.Context, env *kit.Env) error {
	test := env.System([]string{"/usr/sbin/sshd", "-t"})
	test.Timeout = queryLimit
	exit, _ := env.Run(ctx, test) // without an answer, nothing is known to be wrong
	if exit.Code <= 0 || exit.Output == "" || strings.Contains(exit.Output, "privilege separation directory") {
		return nil
	}
	return errors.New("sshd refuses its configuration: " + strings.Join(strings.Fields(exit.Output), " "))
}
