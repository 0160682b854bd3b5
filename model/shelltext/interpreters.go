package shelltext

import (
	"regexp"
	"strings"
)

const asCodeVariable = `set environment: {NAME: "EXPR"} and read the variable NAME in the code; ` +
	`docker exec also needs -e NAME`

// interpreters has the rules of the programs that run an argument as code, by name without a version.
var interpreters = map[string]rule{
	"python": newInterpreter(`-[bBdEiIOPqsSuv]*c`, `-[WX]`, false),
	"node":   newInterpreter(`-pe|-[ep]|--eval=?|--print=?`, `-[rC]|--require|--import`, true),
	"perl":   newInterpreter(`-[0-9aclnpstTwW]*[eE]`, `-I|-[0-9aclnpstTwW]*[eE]`, true),
	"php":    newInterpreter(`-r`, `-[cdz]`, true),
	"ruby":   newInterpreter(`-[0-9aclnpsw]*e`, `-[rICE]|-[0-9aclnpsw]*e`, true),
}

// takesName matches the options whose argument is often the name of an interpreter, as in docker run -u node -e A=1.
var takesName = pattern(`^(-[hpuvw]|--(name|hostname|user|volume|workdir|network|entrypoint))$`)

// isLauncher reports whether word may start a program that a later word names, as in docker exec, bundle exec or npx.
func isLauncher(word string) bool { return word == "exec" || word == "npx" }

// findRule returns the rule of a program, or the zero rule.
func findRule(program string) rule {
	if found, ok := rules[program]; ok {
		return found
	}
	return interpreters[strings.TrimRight(program, "0123456789.")]
}

// newInterpreter returns the rule of an interpreter. code matches the options whose argument is code. withArgument
// matches the options that take the next word, and that further options may follow.
func newInterpreter(code, withArgument string, joins bool) rule {
	isCode, startsCode := pattern(`^(`+code+`)$`), pattern(`^(`+code+`)`)
	takesWord := pattern(`^(` + withArgument + `)$`)
	reads := func(before []string, front string) bool {
		return readsCode(before, isCode(), takesWord(), startsCode().MatchString(front))
	}
	return rule{reads: reads, way: asCodeVariable, joins: joins, isInterpreter: true}
}

// readsCode reports whether the word after the arguments in before is code. hasOption means that this word itself
// begins with an option for code. The options of the interpreter end at a script, a module or --.
func readsCode(before []string, isCode, takesWord *regexp.Regexp, hasOption bool) bool {
	if len(before) > maxOptions {
		return false
	}
	for i := 0; i < len(before); i++ {
		switch word := before[i]; {
		case i == len(before)-1 && isCode.MatchString(word):
			return true
		case takesWord.MatchString(word):
			i++
		case !strings.HasPrefix(word, "-"), word == "--":
			return false
		}
	}
	return hasOption
}
