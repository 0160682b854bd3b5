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

// accumulates matches the keywords of which sshd takes every line.
var accumulates = model.Pattern(`^(port|listenaddress|hostkey|hostcertificate|acceptenv|(allow|deny)(users|groups))$`)

// synonyms has the former words of sshd, each with the present one.
var synonyms = strings.NewReplacer("challengeresponseauthentication", "kbdinteractiveauthentication", "without-password", "prohibit-password")

// subject returns what a setting decides, and value how.
func (s Line) subject() string {
	if s.Key == "subsystem" {
		return s.Key + " " + s.words[0]
	}
	return synonyms.Replace(s.Key)
}

func (s Line) value() string {
	return synonyms.Replace(strings.ToLower(strings.Join(s.words, " ")))
}

// Foresee returns the files of sshd in dir that a plan changes, and nil when it does not know one.
func Foresee(dir string, ahead *model.Foresight) Overlay {
	left := Overlay{}
	for _, o := range ahead.ListBelow(dir) {
		switch {
		case o.Unknown && model.FindGrantor(o.Name) != "":
			return nil
		case o.Absent:
			left[o.Name] = model.Description{}
		case o.Content != nil && model.FindGrantor(o.Name) != "":
			content, _ := o.Content() // its resource reports the error
			left[o.Name] = kit.DescribeContent(content)
		}
	}
	return left
}

// FindOverrides names the settings of a file of sshd that have no effect, each with the file that wins. With a
// text, only the settings in that part of the file count. ahead is what a plan will leave, and nil after an apply.
func FindOverrides(file string, text *string, ahead *model.Foresight) (findings []string) {
	dir := strings.TrimSuffix(path.Dir(file), "/sshd_config.d")
	left := Foresee(dir, ahead)
	if left == nil {
		return nil
	}
	all := left.Read(dir+"/sshd_config", dir)
	for _, s := range selectOwn(all, file, text) {
		winner := findWinner(all, s)
		if winner != "" && (winner != file || text != nil) {
			findings = append(findings, fmt.Sprintf("sshd ignores this %s, because it first reads another value in %s: change it there, or set it earlier", s.name, winner))
		}
	}
	return slices.Compact(findings)
}

// ListOwnPorts returns the values of Port that sshd reads in a file now. With a text, only those that it has too.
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

// selectOwn returns the settings of a file, or those of a text that is a part of it.
func selectOwn(all Config, file string, text *string) Config {
	if text != nil {
		all = Overlay{file: kit.DescribeContent(*text)}.Read(file, path.Dir(file))
	}
	return slices.DeleteFunc(slices.Clone(all), func(s Line) bool { return s.file != file })
}

// findWinner returns the file with the value that overrides a setting in each place where its file has it, else "".
// A Match block is an exception that is meant, so it competes only with blocks of the same criteria.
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
