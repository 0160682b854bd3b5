//go:build linux || darwin

package exec_test

import (
	"testing"

	"github.com/settle-cm/settle/model/engine"
)

const sameInputs = "stable: inputs are unchanged"

func TestFilesThatCountWithoutBeingListed(t *testing.T) {
	const script = "inputs: src, command: sh run.sh"
	for _, row := range []struct{ name, properties, edited, want string }{
		{"the command's script", script, "run.sh", "would_run: its script run.sh changed"},
		{"a sensitive script", script + ", sensitive: true", "run.sh", "would_run: its script changed"},
		{"a listed script", "inputs: run.sh, command: sh run.sh", "run.sh", "would_run: input run.sh changed"},
		{"not an excluded script", `inputs: [src, "!run.sh"], command: sh run.sh`, "run.sh", sameInputs},
		{"not an installed program", "inputs: src, command: sh vendor/run.sh", "vendor/run.sh", sameInputs},
		{"not a sourced file", "inputs: src, provider: shell, command: . ./run.sh", "run.sh", sameInputs},
		{"a hidden file", `inputs: "src/**", command: "true"`, "src/.rc", "would_run: hidden input src/.rc changed"},
		{"a hidden directory outside git", `inputs: "src/**", command: "true"`, "src/.d/a", "would_run: hidden input src/.d/a changed"},
		{"not a swap file in a directory", `inputs: src, command: "true"`, "src/.a.swp", sameInputs},
		{"not a hidden file below *", `inputs: "src/*", command: "true"`, "src/.rc", sameInputs},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			w := newWorkdir(t, "src/a").withState()
			w.write(row.edited, "true\n")
			w.expect(w.walk(oneExec(row.properties), engine.Apply), firstRun)
			w.expect(w.walk(oneExec(row.properties), engine.Preview), sameInputs)
			w.write(row.edited, "true # edited\n")
			w.expectStart(w.walk(oneExec(row.properties), engine.Preview), row.want)
		})
	}
}

func TestCommandThatEditsItsScriptRunsOnlyOnceMore(t *testing.T) {
	t.Parallel()
	w := newWorkdir(t, "src").withState()
	w.write("run.sh", "echo '# more' >>run.sh\n")
	yaml := oneExec("inputs: src, command: sh run.sh")
	w.expectMessage(w.walk(yaml, engine.Apply), "its script run.sh changed while it ran: it will run again")
	w.expectMessage(w.walk(yaml, engine.Apply), "changed during this run too, so it will not run again")
	w.expect(w.walk(yaml, engine.Apply), sameInputs)
}

func TestFilesThatACommandWritesDoNotRunItAgain(t *testing.T) {
	for name, properties := range map[string]string{
		"a script that it creates": `inputs: src, provider: shell, command: "echo true >get.sh; sh get.sh"`,
		"a hidden cache":           `inputs: "src/**", command: touch src/.cache`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorkdir(t, "src/a").withState()
			w.expect(w.walk(oneExec(properties), engine.Apply), firstRun)
			w.expect(w.walk(oneExec(properties), engine.Apply), sameInputs)
		})
	}
}

func TestInheritedVariableInAShellText(t *testing.T) {
	const runs = "would_run: $"
	for _, row := range []struct {
		name, next, excluded string
		isCI, isSecret       bool
		want                 string
	}{
		{name: "a new value runs the command", next: "STAGE=live", want: "would_run: $STAGE changed"},
		{name: "in CI too", next: "STAGE=live", isCI: true, want: "would_run: $STAGE changed"},
		{name: "an unset variable does not", next: "OTHER=1", want: sameInputs},
		{name: "nor does a secret", next: "STAGE=live", isSecret: true, want: sameInputs},
		{name: "nor an excluded variable", next: "STAGE=live", excluded: `, "!$STAGE"`, want: sameInputs},
		{name: "another exclusion", next: "STAGE=live", excluded: `, "!$other"`, want: runs},
		{name: "a variable of the job", next: "CI_JOB_ID=2", isCI: true, want: sameInputs},
		{name: "GitLab's environment", next: "CI_ENVIRONMENT_NAME=live", isCI: true, want: runs},
		{name: "a job's cluster login", next: "KUBECONFIG=/srv/2", isCI: true, want: sameInputs},
		{name: "a user's cluster login", next: "KUBECONFIG=/srv/2", want: runs},
		{name: "a job's temporary file", next: "STAGE=/job/temp/2", isCI: true, want: sameInputs},
		{name: "GitLab's file variable", next: "STAGE=/builds/shop.tmp/STAGE", isCI: true, want: sameInputs},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			w := newWorkdir(t, "src").withState()
			w.world.InPipeline, w.world.IsSecretVariable = row.isCI, func(string, string) bool { return row.isSecret }
			common := []string{"PATH=/usr/bin:/bin", "RUNNER_TEMP=/job/temp", "CI_PROJECT_DIR=/builds/shop"}
			w.world.Environ = append([]string{"STAGE=test", "KUBECONFIG=/srv/1", "CI_JOB_ID=1", "CI_ENVIRONMENT_NAME=test"}, common...)
			yaml := oneExec("inputs: [src" + row.excluded + "], provider: shell, command: echo $STAGE $KUBECONFIG $CI_JOB_ID $CI_ENVIRONMENT_NAME")
			w.expect(w.walk(yaml, engine.Apply), firstRun)
			w.world.Environ = append(common, row.next)
			w.expectStart(w.walk(yaml, engine.Preview), row.want)
		})
	}
}

func TestBuildRunsAgainAfterABuildThatItRequires(t *testing.T) {
	t.Parallel()
	const (
		lib   = "- exec: [lib: {inputs: lib.c, generates: lib.a, command: cp lib.c lib.a}]\n"
		alone = "inputs: app.c, generates: app, command: cp app.c app"
	)
	w := newWorkdir(t, "lib.c", "app.c").withState()
	yaml := lib + oneExec(alone+", require: exec#lib")
	w.expect(w.walk(yaml, engine.Apply), firstRun)
	w.write("lib.c", "newer")
	w.walk(lib, engine.Apply)
	w.expect(w.walk(yaml, engine.Preview), "would_run: the outputs of exec#lib changed")
	w.expect(w.walk(lib+oneExec(alone), engine.Preview), "would_run: the list of builds that it requires changed")
}

func TestAdviceOnInputsThatMatchNoFile(t *testing.T) {
	const runs = "would_run: no earlier success"
	for _, row := range []struct{ name, inputs, want, message string }{
		{"a misspelled directory", `"sorce/*.c"`, "failed: no input matches a file, and the directory sorce of " +
			`sorce/*.c is missing; did you mean "source/*.c"?`, ""},
		{"an unknown directory", `"lib/*.c"`, "failed: no input matches a file, and the directory lib of " +
			"lib/*.c is missing; correct the pattern", ""},
		{"another item matches", `["lib/*.c", source]`, runs, "inputs lib/*.c matches no file"},
		{"a guard tests for the directory", `"lib/*.c", onlyif: test -d lib`, "stable: onlyif", "matches no file"},
		{"an exclusion hides the files", `["source/*.c", "!source"]`, runs, "an item with ! excludes its files"},
		{"brackets in a name", `"pages/[id]/*.js"`, `failed: inputs pages/[id]/*.js matches no file, because brackets are wildcards; write 'pages/\[id\]/*.js'`, ""},
		{"only directories", `"pages/*"`, `failed: inputs pages/* matches no file, only directories; write "pages/*/**"`, ""},
		{"only subdirectories", `"pages/*.js"`, `failed: inputs pages/*.js matches no file, because * does not enter subdirectories; write "pages/**/*.js"`, ""},
		{"another item has those files", `["pages/*.js", "pages/*/*.js"]`, runs, "inputs pages/*.js matches no file"},
		{"those files are excluded", `["pages/*.js", "!pages/*/a.js"]`, runs, "inputs pages/*.js matches no file"},
		{"the top directory", `["*.js", source]`, runs, "inputs *.js matches no file"},
	} {
		t.Run(row.name, func(t *testing.T) {
			w := newWorkdir(t, "source/a.c", "pages/[id]/a.js").withState()
			o := w.walk(oneExec(`command: "true", inputs: `+row.inputs), engine.Preview)
			w.expectStart(o, row.want)
			if row.message != "" {
				w.expectMessage(o, row.message)
			}
		})
	}
}

func TestSelfDirInAListOfInputs(t *testing.T) {
	for _, row := range []struct{ name, properties, want string }{
		{"is relative in the project", `inputs: "${self.dir}/src/*"`, "would_run: input src/a changed"},
		{"can exclude", `inputs: ["src/*", "!${self.dir}/src/a"]`, sameInputs},
		{"stays absolute elsewhere", `cwd: /, inputs: "${self.dir}/src/*"`, "would_run: input DIR/src/a changed"},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			w := newWorkdir(t, "src/a", "src/b").withState()
			yaml := oneExec(`command: "true", ` + row.properties)
			w.expect(w.walk(yaml, engine.Apply), firstRun)
			w.write("src/a", "newer")
			w.expect(w.walk(yaml, engine.Preview), row.want)
		})
	}
}
