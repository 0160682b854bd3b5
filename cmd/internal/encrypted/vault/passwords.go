package vault

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/settle-cm/settle/cmd/internal/bounded"
	"github.com/settle-cm/settle/model"
)

// Prompt stands in place of a file for a password that the user types.
const Prompt = "prompt"

// longestScript is the size in bytes above which a password program is not searched for the names of files.
const longestScript = 1 << 20

// Locked is the error for a vault that no password opens.
type Locked struct {
	Err      error
	HasTried bool // there was a password, or its file or program has failed; and none was spared
	IsSpared bool // the command goes without a password that might open it
}

// Error returns the message of the advice.
func (l *Locked) Error() string { return l.Err.Error() }

// Unwrap returns the advice.
func (l *Locked) Unwrap() error { return l.Err }

// Defaults are the passwords that no flag gives.
type Defaults struct {
	IDs    []string // each [ID@]FILE or [ID@]prompt
	Unread []string // the same, of an ansible.cfg that does not count in this edition

	Identity          string // the id of each password that is named without one; "" for the usual id
	HasUnreadIdentity bool   // ansible.cfg has one that does not count for this manifest
	Sudo              string // the file with the password of sudo; "" for none
}

// Options say where passwords come from.
type Options struct {
	Given    []string                              // by flags, each [ID@]FILE or [ID@]prompt
	Defaults func() Defaults                       // is called once, if at all
	Ask      func(question string) (string, error) // reads a password
	CanAsk   bool                                  // a person is there, also for a prompt that no flag has asked for
}

// Passwords open vaults. Each password is read when a vault first needs it, and each vault is opened once.
type Passwords struct {
	given     []*source
	all       func() (used, unread []*source)
	defaults  func() Defaults
	sudo      func() []*source // at most one
	isQuiet   atomic.Bool
	needsNone atomic.Bool
	opened    sync.Map // func() ([]byte, error), by the ciphertext
	reading   sync.Mutex
}

// source is a place with a password.
type source struct {
	id, path string
	read     func() (string, error)
}

// errNotAsked stands for a password that StopAsking has spared.
var errNotAsked = errors.New("not asked by this command")

// New returns the passwords. It reads those of the flags at once, and reports the first that it cannot read.
func New(ctx context.Context, o Options) (*Passwords, error) {
	p := &Passwords{defaults: sync.OnceValue(o.Defaults)}
	p.sudo = sync.OnceValue(func() []*source {
		if p.defaults().Sudo == "" {
			return nil
		}
		return p.newSources(ctx, o, []string{"@" + p.defaults().Sudo}, false)
	})
	p.given = p.newSources(ctx, o, o.Given, true)
	p.all = sync.OnceValues(func() (used, unread []*source) {
		d := p.defaults()
		return slices.Concat(p.given, p.newSources(ctx, o, d.IDs, false)), p.newSources(ctx, o, d.Unread, false)
	})
	for _, s := range p.given {
		if _, err := s.read(); err != nil {
			return p, fmt.Errorf("read the vault password from %s: %w", s, err)
		}
	}
	return p, nil
}

func (p *Passwords) newSources(ctx context.Context, o Options, ids []string, isGiven bool) (list []*source) {
	for _, text := range ids {
		s := &source{id: cmp.Or(p.defaults().Identity, defaultID), path: text}
		if id, path, ok := strings.Cut(text, "@"); ok && !strings.Contains(id, "/") {
			s.id, s.path = cmp.Or(id, s.id), path
		}
		if home, err := os.UserHomeDir(); err == nil && strings.HasPrefix(s.path, "~/") {
			s.path = filepath.Join(home, s.path[2:])
		}
		s.read = sync.OnceValues(func() (password string, err error) {
			p.reading.Lock() // a question or a program may need the terminal
			defer p.reading.Unlock()
			switch mayAsk := isGiven || !p.isQuiet.Load(); {
			case !s.isPrompt():
				password, err = s.readFile(ctx, mayAsk)
			case mayAsk && !isGiven && !o.CanAsk:
				err = errors.New("there is no terminal")
			case mayAsk:
				password, err = o.Ask(strings.Replace("vault password ("+s.id+"): ", " ("+defaultID+")", "", 1))
				password = trim(password)
			default:
				err = errNotAsked
			}
			if err == nil && password == "" {
				err = errors.New("the password is empty")
			}
			return password, err
		})
		list = append(list, s)
	}
	return list
}

func (s *source) isPrompt() bool { return s.path == Prompt || s.path == "prompt_ask_vault_pass" }

// String names the source for a message.
func (s *source) String() string {
	if s.isPrompt() {
		return "the prompt"
	}
	return s.path
}

// trim removes the white space that Python knows in bytes.
func trim(text string) string { return strings.Trim(text, " \t\r\n\v\f") }

// readFile reads a file, or runs it if it is executable. As in Ansible, a program's output keeps its spaces.
func (s *source) readFile(ctx context.Context, mayRun bool) (string, error) {
	f, err := os.Open(s.path)
	if err != nil {
		return "", model.WithoutPath(err)
	}
	defer func() { _ = f.Close() }() // only read
	if info, err := f.Stat(); err != nil || !info.Mode().IsRegular() || info.Mode()&0o111 == 0 {
		data, err := bounded.Read(f, bounded.Text)
		return trim(string(data)), model.WithoutPath(err)
	}
	if !mayRun {
		return "", errNotAsked
	}
	program, _ := filepath.Abs(s.path) // it was opened from the working directory
	cmd := exec.CommandContext(ctx, program)
	if strings.HasSuffix(strings.TrimSuffix(program, filepath.Ext(program)), "-client") {
		cmd.Args = append(cmd.Args, "--vault-id", s.id)
	}
	cmd.Stdin, cmd.Stderr = os.Stdin, os.Stderr
	out, err := bounded.Output(cmd)
	if errors.Is(err, bounded.ErrTooLong) {
		return "", fmt.Errorf("%w: let it print only the password", err)
	}
	if _, hasRun := errors.AsType[*exec.ExitError](err); err != nil && !hasRun {
		return "", fmt.Errorf("it is executable, and does not start: %s; if it holds the password itself, run chmod -x %s", model.WithoutPath(err).Error(), s.path)
	}
	return strings.Trim(string(out), "\r\n"), err
}

// StopAsking makes the prompts and the programs that no flag has named count as missing.
func (p *Passwords) StopAsking() { p.isQuiet.Store(true) }

// SpareUnnamed makes a vault count as spared also when no password is named at all.
func (p *Passwords) SpareUnnamed() { p.needsNone.Store(true) }

// AreGiven reports whether a flag has given a password.
func (p *Passwords) AreGiven() bool { return len(p.given) > 0 }

// Files returns the files of all passwords, also of those that do not count in this edition.
func (p *Passwords) Files() (given, others []string) {
	used, unread := p.all()
	for i, s := range slices.Concat(used, unread) {
		switch {
		case s.isPrompt():
		case i < len(p.given):
			given = append(given, s.path)
		default:
			others = append(others, s.path)
		}
	}
	return given, others
}

// ListSuspects returns the files that the scripts for passwords name, and that of the password of sudo.
// Without isAll, only those of flags count.
func (p *Passwords) ListSuspects(isAll bool) (files []string) {
	used, unread := p.all()
	for i, s := range slices.Concat(used, unread) {
		if isAll || i < len(p.given) {
			files = append(files, s.listNamedFiles()...)
		}
	}
	return append(files, p.listSudoFiles()...)
}

var (
	relativePath = model.Pattern(`[\w.-]+(/[\w.-]+)*`)
	isYAML       = model.Pattern(`\.ya?ml$`) // a comment may name the manifest or a vault
)

// listNamedFiles returns the files that the text of a script may name. One of them may hold the password.
func (s *source) listNamedFiles() (files []string) {
	info, err := os.Stat(s.path)
	if err != nil || info.Mode()&0o111 == 0 {
		return nil
	}
	text := bounded.ReadSmall(s.path, longestScript) // its run reports the error
	_, body, _ := strings.Cut(string(text), "\n")    // the first line names the interpreter
	dir := filepath.Dir(s.path)
	for _, word := range relativePath().FindAllString(body, -1) {
		_, rest, _ := strings.Cut(word, "/") // the first part may be a variable
		files = append(files, word, "/"+word, filepath.Join(dir, word), filepath.Join(dir, rest), filepath.Join(dir, filepath.Base(word)))
	}
	return slices.DeleteFunc(files, func(file string) bool {
		named, err := os.Stat(file)
		return err != nil || !named.Mode().IsRegular() || isYAML().MatchString(file)
	})
}

// Decrypt returns the clear text of a vault, which the caller must not change. An error that is not *Locked means that the vault is damaged.
func (p *Passwords) Decrypt(data []byte) ([]byte, error) {
	open, isKnown := p.opened.Load(string(data))
	if !isKnown {
		open, _ = p.opened.LoadOrStore(string(data), sync.OnceValues(func() ([]byte, error) { return p.try(data) }))
	}
	return open.(func() ([]byte, error))()
}

// HasTried reports whether Decrypt has been called for a vault.
func (p *Passwords) HasTried(data []byte) bool {
	_, isKnown := p.opened.Load(string(data))
	return isKnown
}

// Prepare opens some vaults on all processors. Each has a salt of its own, and takes milliseconds.
func (p *Passwords) Prepare(vaults []string) {
	var all sync.WaitGroup
	turns := make(chan struct{}, runtime.GOMAXPROCS(0))
	for _, text := range vaults {
		turns <- struct{}{}
		all.Go(func() {
			_, _ = p.Decrypt([]byte(text)) // its use reports the error
			<-turns
		})
	}
	all.Wait()
}

// try tries the passwords with the id of a vault, and then the others, as Ansible does.
func (p *Passwords) try(data []byte) ([]byte, error) {
	e, damage := parse(data)
	sources, unread := p.all()
	others := slices.DeleteFunc(slices.Clone(sources), func(s *source) bool { return s.id == e.id })
	var tried []string
	locked := &Locked{IsSpared: len(sources) == 0 && p.needsNone.Load()}
	for _, s := range append(slices.DeleteFunc(slices.Clone(sources), func(s *source) bool { return s.id != e.id }), others...) {
		password, err := s.read()
		if err == nil && damage != nil {
			return nil, damage
		}
		if err == nil {
			var text []byte
			if text, err = e.open(password); !errors.Is(err, errMismatch) {
				return text, err
			}
		}
		isSpared := p.isQuiet.Load() && (errors.Is(err, errNotAsked) || errors.Is(err, fs.ErrNotExist)) // validate needs no password
		locked.IsSpared = locked.IsSpared || isSpared
		tried = append(tried, fmt.Sprintf("%s (%v)", s, err))
	}
	if locked.IsSpared && damage != nil { // no password would open it
		return nil, damage
	}
	locked.HasTried = len(tried) > 0 && !locked.IsSpared
	locked.Err = explain(e.id, tried, len(unread) > 0, p.defaults().HasUnreadIdentity)
	return nil, locked
}

func explain(id string, tried []string, hasUnread, hasUnreadIdentity bool) error {
	message, suggestion := "it is encrypted with ansible-vault, and there is no password", "give --vault-password-file or --ask-vault-pass"
	if len(tried) > 0 {
		message = "it is encrypted with ansible-vault, and no password opens it: tried " + strings.Join(tried, ", ")
	}
	if id != defaultID {
		suggestion = "give --vault-id " + id + "@FILE or --vault-id " + id + "@prompt"
	}
	if hasUnread {
		suggestion += ", or write edition: 3 for the password that ansible.cfg names"
	}
	if hasUnreadIdentity {
		suggestion += "; vault_identity of ansible.cfg counts only with the key ansible in the manifest"
	}
	return model.NewAdvice(message, suggestion)
}
