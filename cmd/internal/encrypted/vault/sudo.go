package vault

import (
	"errors"
	"io/fs"
)

// ReadSudo returns the password in Defaults.Sudo, which is a file or a program like that of a vault.
// It returns "" without an error for a command that needs no password.
func (p *Passwords) ReadSudo() (string, error) {
	for _, s := range p.sudo() {
		password, err := s.read()
		isSpared := errors.Is(err, errNotAsked) || errors.Is(err, fs.ErrNotExist)
		if !isSpared || !p.isQuiet.Load() {
			return password, err
		}
	}
	return "", nil
}

// listSudoFiles returns the file with the password of sudo, and the files that it names if it is a script.
func (p *Passwords) listSudoFiles() (files []string) {
	for _, s := range p.sudo() {
		files = append(append(files, s.path), s.listNamedFiles()...)
	}
	return files
}
