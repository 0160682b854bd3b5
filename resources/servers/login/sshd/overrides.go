package sshd

import (
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// accumulates matches the keywords for which sshd uses every line, not just the first.
var accumulates = model.Pattern(`^(port|listenaddress|hostkey|hostcertificate|acceptenv|(allow|deny)(users|groups))$`)

// synonyms replaces deprecated sshd keywords and values with their current names.
var synonyms = strings.NewReplacer("challengeresponseauthentication", "kbdinteractiveauthentication", "without-password", "prohibit-password")

// subject returns the line's normalized keyword, including the name of a Subsystem.
func (s Line) subject() string {
	if s.Key == "subsystem" {
		return s.Key + " " + s.words[0]
	}
	return synonyms.Replace(s.Key)
}

func (s Line) value() string {
	return synonyms.Replace(strings.ToLower(strings.Join(s.words, " ")))
}

// Foresee returns the planned contents of the sshd files in dir that a plan changes, or nil if any is unpredictable.
func Foresee(dir string, ahead *model.PlannedState) Overlay {
	left := Overlay{}
	for _, o := range ahead.ListBelow(dir) {
		switch {
		case o.Unknown && model.FindGrantor(o.Name) != "":
			return nil
		case o.Absent:
			left[o.Name] = model.Snapshot{}
		case o.Content != nil && model.FindGrantor(o.Name) != "":
			content, _ := o.Content() // the file's resource reports the error
			left[o.Name] = kit.DescribeContent(content)
		}
	}
	return left
}

// FindOverrides returns a message for each setting in file that another line overrides. If text is not nil, only that part
// of the file is checked. ahead is the planned state, or nil after an apply.
//
// A whole sshd_config has the defaults for its drop-ins, so a drop-in for which isDeclared returns true may override it.
func FindOverrides(
	file string, text *string, ahead *model.PlannedState, isDeclared func(string) bool,
) (findings []string) {
	dir := strings.TrimSuffix(path.Dir(file), "/sshd_config.d")
	left := Foresee(dir, ahead)
	if left == nil {
		return nil
	}
	all := left.Read(dir+"/sshd_config", dir)
	hasDefaults := text == nil && file == dir+"/sshd_config"
	for _, s := range selectOwn(all, file, text) {
		winner := findWinner(all, s)
		if hasDefaults && isDeclared(winner) {
			continue
		}
		if winner != "" && (winner != file || text != nil) {
			findings = append(findings, fmt.Sprintf("sshd ignores this %s, because it first reads another value in %s: change it there, or set it earlier", s.name, winner))
		}
	}
	return slices.Compact(findings)
}

// ListOwnPorts returns the Port values that sshd now reads from file. If text is not nil, they must also appear in text.
func ListOwnPorts(file string, text *string) (ports []uint16) {
	all := ReadOwn()
	for _, s := range selectOwn(all, file, text) {
		isWritten := slices.ContainsFunc(all, func(o Line) bool { return o.file == file && o.Key == s.Key && o.value() == s.value() })
		number, err := strconv.ParseUint(s.words[0], 10, 16)
		if s.Key == "port" && isWritten && err == nil {
			ports = append(ports, uint16(number))
		}
	}
	return ports
}

// selectOwn returns the settings in file, or only the settings in text if it is not nil.
func selectOwn(all Config, file string, text *string) Config {
	if text != nil {
		all = Overlay{file: kit.DescribeContent(*text)}.Read(file, path.Dir(file))
	}
	return slices.DeleteFunc(slices.Clone(all), func(s Line) bool { return s.file != file })
}

// findWinner returns the file that overrides the setting own, or "" if any occurrence of own in its file takes effect.
// Match blocks are deliberate exceptions, so they compete only with blocks that have the same criteria.
func findWinner(all Config, own Line) (file string) {
	for _, s := range all {
		if s.file != own.file || s.Key != own.Key || s.value() != own.value() || accumulates().MatchString(s.Key) {
			continue
		}
		competes := func(o Line) bool {
			return o.subject() == s.subject() && strings.EqualFold(strings.Join(o.match, " "), strings.Join(s.match, " "))
		}
		at := slices.IndexFunc(all, func(o Line) bool { return competes(o) && o.isForAll })
		if at < 0 {
			at = slices.IndexFunc(all, competes)
		}
		if all[at].value() == s.value() {
			return ""
		}
		file = all[at].file
	}
	return file
}
