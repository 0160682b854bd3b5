package importer

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// writeSite writes a playbook with roles of 20 tasks each into the working directory. One task in ten is a decision.
func writeSite(b *testing.B, tasks int) {
	b.Helper()
	forms := []string{
		"apt: name=p@", "template: src=a.j2 dest=/srv/@\n  notify: restart", "file: path=/srv/@{{ item }} state=directory\n  loop: [a, b]",
		"command: cat /@\n  register: read_%", "command: make @\n  when: read_%.stdout == 'x'", "lineinfile: path=/etc/@ line=a",
		"set_fact: set_@=1", "uri: url=http://localhost/@", "service: name=@ state=started", "user: name=@",
	}
	files := map[string]string{"inventory": "[web]\nweb[1:5]\n[db]\ndb1\n", "site.yml": "- hosts: all\n  roles:\n"}
	for i := range tasks {
		role := fmt.Sprint("r", i/20)
		if i%20 == 0 {
			files["site.yml"] += "    - " + role + "\n"
			files["roles/"+role+"/defaults/main.yml"] = role + "_port: 80\n"
			files["roles/"+role+"/templates/a.j2"] = "port {{ " + role + "_port }}\n"
			files["roles/"+role+"/handlers/main.yml"] = "- name: restart\n  service: name=" + role + " state=restarted\n"
		}
		files["roles/"+role+"/tasks/main.yml"] += "- " + strings.NewReplacer("@", fmt.Sprint("t", i), "%", fmt.Sprint(i/10)).Replace(forms[i%10]) + "\n"
	}
	for path, text := range files {
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			b.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			b.Fatal(err)
		}
	}
}

func BenchmarkConvert(b *testing.B) {
	for _, tasks := range []int{1000, 2000, 4000} {
		b.Run(fmt.Sprint(tasks), func(b *testing.B) {
			b.Chdir(b.TempDir())
			writeSite(b, tasks)
			for b.Loop() {
				p, err := Convert(b.Context(), Options{Path: "site.yml", Manifest: "settle.yaml", Ansible: "2.19"})
				if err != nil {
					b.Fatal(err)
				}
				if summary := p.Summary(); !strings.Contains(summary, fmt.Sprintf(" %d\nmade", tasks/10)) {
					b.Fatal(summary)
				}
			}
		})
	}
}
