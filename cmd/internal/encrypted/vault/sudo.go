package vault

import (
	"errors"
	"io/fs"
)

// ReadSudo returns the sudo password from Defaults.Sudo, which is a file or script, as for vault passwords. After
// StopAsking, a script or a missing file yields "" and no error.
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

// listSudoFiles returns the sudo password file and, if it is a script, the files that it mentions.
func (p *Passwords) listSudoFiles() (files []string) {
	for _, s := range p.sudo() {
		files = append(append(files, s.path), s.listNamedFiles()...)
	}
	return files
}
