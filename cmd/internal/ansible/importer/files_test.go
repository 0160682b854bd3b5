package importer

import "testing"

func TestCopyOfADirectoryOnTheHostIsADecision(t *testing.T) {
	const directory = "it copies a directory on the host"
	for _, c := range []struct{ name, before, src, loop, decision string }{
		{name: "a final slash", src: "/opt/a/", decision: directory},
		{name: "a slash in a variable", src: "{{ app }}", decision: directory},
		{name: "a directory of the system", src: "/etc/default", decision: directory},
		{name: "a declared directory", before: "file: {path: /opt/a/, state: directory}", src: "/opt/a", decision: directory},
		{name: "a checkout", before: "git: {repo: /srv/a.git, dest: /opt/a}", src: "/opt/a", decision: directory},
		{name: "it contains a file", before: "copy: {content: x, dest: /opt/a/b/c.txt}", src: "/opt/a", decision: directory},
		{name: "a file is copied into it", before: "copy: {src: site.yml, dest: /opt/a/}", src: "/opt/a", decision: directory},
		{name: "declared with a variable", before: `file: {path: "{{ app }}b", state: directory}`, src: "/opt/a/b", decision: directory},
		{name: "declared in a loop", before: `file: {path: "/opt/{{ item }}", state: directory}, loop: [b, a]`, src: "/opt/a", decision: directory},
		{name: "copied in a loop", before: "file: {path: /opt/a, state: directory}", src: "/opt/{{ item }}", loop: "loop: [b.txt, a]", decision: directory},
		{name: "two loops with unknown items", before: `file: {path: "{{ item }}", state: directory}, loop: "{{ dirs }}"`, src: "{{ item }}", loop: `loop: "{{ texts }}"`},
		{name: "a declared file", before: "copy: {content: x, dest: /opt/a}", src: "/opt/a"},
		{name: "a file in a declared directory", before: "file: {path: /opt/a, state: directory}", src: "/opt/a/b"},
		{name: "a relative path", src: "a", decision: "a relative path on the host"},
	} {
		t.Run(c.name, func(t *testing.T) {
			tasks := `{copy: {src: "` + c.src + `", dest: /srv/, remote_src: true}, ` + c.loop + "}"
			if c.before != "" {
				tasks = "{" + c.before + "}, " + tasks
			}
			checkDecision(t, convertPlay(t, "vars: {app: /opt/a/}, tasks: ["+tasks+"]", nil), c.decision)
		})
	}
}

func TestLoopCopiesOnlyTheFilesOfItsItems(t *testing.T) {
	const secret = "may copy the secret files/tls.key"
	for _, c := range []struct{ src, loop, decision string }{
		{src: "{{ item }}", loop: "loop: [a.html, b.html]"},
		{src: "{{ item }}", loop: "loop: [a.html, tls.key]", decision: secret},
		{src: "{{ item.src }}", loop: "with_items: [{src: a.html}, {src: b.html, not: tls.key}]"},
		{src: "{{ item.src }}", loop: "with_items: [{src: a.html}, {src: tls.key}]", decision: secret},
		{src: "{{ item['a'].src }}", loop: "loop: [{a: {src: a.html}}]"},
		{src: "{{ page }}", loop: "loop: [a.html], loop_control: {loop_var: page}"},
		{src: "{{ item }}", loop: `loop: ["{{ 'a' }}.html"]`},
		{src: "{{ item }}", loop: `with_fileglob: "*.html"`},
		{src: "{{ item }}", loop: `with_fileglob: ["*.html", "*.key"]`, decision: secret},

		// The file is not known, so each file counts.
		{src: "{{ item }}", loop: `loop: "{{ pages }}"`, decision: secret},
		{src: "{{ item }}", loop: "with_items: [[tls.key], a.html]", decision: secret},
		{src: "{{ item }}", loop: "loop: [a.html, missing]", decision: secret},
		{src: "{{ item | lower }}", loop: "loop: [TLS.KEY]", decision: secret},
		{src: "{{ other }}", loop: "loop: [a.html]", decision: secret},
	} {
		t.Run(c.src+c.loop, func(t *testing.T) {
			site := files{"files/a.html": "a", "files/b.html": "b", "files/tls.key": "-----BEGIN PRIVATE KEY-----"}
			checkDecision(t, convertPlay(t, `tasks: [{copy: {src: "`+c.src+`", dest: /srv/}, `+c.loop+"}]", site), c.decision)
		})
	}
}

func TestLoopReadsOnlyTheTemplatesOfItsItems(t *testing.T) {
	for item, decision := range map[string]string{"plain": "", "late": "it reads built"} {
		t.Run(item, func(t *testing.T) {
			tasks := `tasks: [{command: build, register: built}, {template: {src: "{{ item }}.j2", dest: /srv/}, loop: [` + item + "]}]"
			checkDecision(t, convertPlay(t, tasks, files{"templates/plain.j2": "a", "templates/late.j2": "{{ built.stdout }}"}), decision)
		})
	}
}
