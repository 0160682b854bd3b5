package cmdline

import (
	"fmt"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/settle-cm/settle/model"
)

// CheckPaths rejects a path flag that begins with an unexpanded ~ or $HOME, which would be taken as relative to the working
// directory. Shells leave these unexpanded in quotes, and ~ also after "=".
func CheckPaths(ctx *kong.Context) error {
	for _, flag := range ctx.Flags() {
		if flag.PlaceHolder != "DIR" && !strings.HasSuffix(flag.PlaceHolder, "FILE") {
			continue
		}
		for _, path := range givenTo(ctx.Args, "--"+flag.Name) {
			if strings.Contains(flag.PlaceHolder, "=") {
				_, path, _ = strings.Cut(path, "=")
			}
			if word := model.FindUnexpanded(path); word != "" {
				return fmt.Errorf("--%s: the shell did not expand %s in %q; write $HOME without single quotes, or the whole path", flag.Name, word, path)
			}
		}
	}
	return nil
}

// givenTo returns the values of a flag as they were typed.
func givenTo(args []string, flag string) (values []string) {
	for i, arg := range args {
		if value, ok := strings.CutPrefix(arg, flag+"="); ok {
			values = append(values, value)
		} else if arg == flag && i+1 < len(args) {
			values = append(values, args[i+1])
		}
	}
	return values
}
