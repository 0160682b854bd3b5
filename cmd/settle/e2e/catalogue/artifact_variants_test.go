//go:build linux

package catalogue_test

import (
	"regexp"
	"strings"
	"testing"
)

// TestArtifactVariants has the rarer cases of artifacts and of settle-app. Only .ci/nightly runs it.
// Most applications have no command, because each start takes five seconds.
func TestArtifactVariants(t *testing.T) {
	t.Parallel()
	m := startArtifactHost(t).Machine
	for _, step := range []struct {
		name string
		run  func(project, *testing.T)
	}{
		{"missing", project.missArtifact},
		{"failures", project.failArtifacts},
		{"forms", project.changeFormOfCode},
		{"download", project.downloadArtifacts},
		{"rollback", project.rollBackDownloads},
		{"kept", project.keepGoodBuilds},
		{"assets", project.keepAssets},
		{"example", project.applyReleaseExample},
		{"commands", project.runInOtherApplications},
	} {
		t.Run(step.name, func(t *testing.T) { step.run(newProject(t, m, step.name, "app", "app_version"), t) })
	}
}

// pack writes dist/web.tar.gz, whose file top/version has the text, and returns its checksum.
func (p project) pack(t *testing.T, text string) string {
	t.Helper()
	return p.expect(t, "mkdir -p dist top; echo "+text+" >top/version; tar -czf dist/web.tar.gz top; sha256sum dist/web.tar.gz", 0)[:64]
}

func (p project) missArtifact(t *testing.T) {
	t.Helper()
	const apply = "settle apply; cat /opt/settle-app/miss/current/top/version"
	declare := func(code, more string) {
		p.declare(t, "app: [miss: {code: {file: dist/web.tar.gz, "+code+"}, migrate: '! grep bad top/version', "+more+"}]")
	}
	p.declare(t, "user: [leaver: {}]")
	p.expect(t, "settle apply", 0)
	declare("", "")
	p.expect(t, apply, 1, "dist/web.tar.gz is missing, and this host has no deployed artifact", "expired, because its removal has to wait")
	first := p.pack(t, "first")
	p.expect(t, apply, 0, "artifact "+first[:7]+" (web.tar.gz)", "with a migration", "\nfirst\n")
	second := p.pack(t, "second")
	p.expect(t, apply, 0, "\nsecond\n")

	t.Log("the name of an archive does not count, and --quiet reports a wrong path")
	p.declare(t, "app: [miss: {code: {file: dist/web-1.tar.gz}, migrate: '! grep bad top/version'}]")
	p.expect(t, "settle apply -q", 0, "no new artifact is deployed without dist/web-1.tar.gz")
	p.expect(t, "cp dist/web.tar.gz dist/web-1.tar.gz; settle apply --strict --detailed-exitcode", 0)
	p.declare(t, "app: [miss: {code: {file: missing.tgz, checksum: 'sha256:"+second+"'}, migrate: '! grep bad top/version'}]")
	p.expect(t, "settle apply --strict --detailed-exitcode", 0)

	declare("checksum: 'sha256:"+first+"'", "")
	p.expect(t, apply, 1, "dist/web.tar.gz has the checksum sha256:"+second+", but the manifest declares sha256:"+first, "move the file away")
	p.expect(t, "sed s/"+first+"/"+strings.Repeat("0", 64)+"/ settle.yaml >other.yaml; settle plan other.yaml", 1, "get the declared build")
	p.expect(t, "rm -r dist; "+apply, 0, "\nfirst\n", "!warning", "!with a migration")
	declare("checksum: 'sha256:"+strings.Repeat("0", 64)+"'", "")
	p.expect(t, apply, 1, "dist/web.tar.gz is missing, and this host keeps no build of artifact 0000000")
	declare("", "build: 'true'")
	p.expect(t, apply, 1, "dist/web.tar.gz is missing, and this host keeps no build of artifact "+first[:7])
	declare("", "environment: {TEXT: new}")
	p.expect(t, apply+"; settle-app miss printenv TEXT", 0, "stays", "\nfirst\nnew\n")

	t.Log("a failed migration stays held without the file, and a new artifact ends the hold")
	p.pack(t, "bad")
	p.expect(t, apply, 1, "is now held")
	p.expect(t, "mv dist away; "+apply, 1, "held: ", "!ends, because")
	p.expect(t, "mv away dist; "+apply, 1, "held: ", "!ends, because")
	p.pack(t, "third")
	p.expect(t, apply, 0, "ends, because", "\nthird\n")
	p.expect(t, "rm -r dist; settle undo --yes; cat /opt/settle-app/miss/current/top/version", 0, "\nfirst\n")
}

func (p project) keepGoodBuilds(t *testing.T) {
	t.Helper()
	const list = "settle-app kept --releases | cut -c -8,30-" // without the time
	p.expect(t, "settle-app kept --releases", 69, "no build of kept")
	p.declare(t, "app: [kept: {code: {file: dist/web.tar.gz}, migrate: '! grep bad top/version'}]")
	release := func(text, script string) string {
		line := "sha256:" + p.pack(t, text) + " dist/web.tar.gz\n"
		p.expect(t, script, 0)
		return line
	}
	first, second, undone := release("first", "settle apply"), release("second", "settle apply"), ""
	for _, text := range []string{"3", "4", "5", "6", "7"} {
		undone = release(text, "settle apply --again; settle undo --yes")
	}
	bad := release("bad", "! settle apply --again")
	p.expect(t, list, 0, "unused  "+bad+"undone  "+undone, "running "+second+"kept    "+first)

	p.declare(t, "app: [kept: {code: {file: dist/web.tar.gz, checksum: '"+strings.Fields(first)[0]+"'}}]")
	p.expect(t, "rm -r dist; settle apply --again; "+list, 0, "kept    "+second+"running "+first, "!unused")
}

func (p project) keepAssets(t *testing.T) {
	t.Helper()
	p.declare(t, "app:\n      - assets:\n          code: {file: web.tar}\n"+readExample(t, "sites.md", "## Assets"))
	p.expect(t, `mkdir static; for hash in 1 2; do touch static/$hash.css; tar -cf web.tar static/$hash.css; settle apply --strict; done
ls /var/lib/app-assets/static`, 0, "1.css\n2.css\n")
}

func (p project) failArtifacts(t *testing.T) {
	t.Helper()
	const show = "cd /opt/settle-app/fail; readlink version; ls commits; stat -c '%U %a' current/version; cat current/version"
	p.declare(t, "app: [fail: {code: {file: dist/web.tar.gz, strip: 1}}]")
	remains := "artifact " + p.pack(t, "first")[:7] + " remains the running version"
	before := p.expect(t, `mkdir -p /opt/settle-app/fail; mount -t tmpfs -o size=1m,mode=755 none /opt/settle-app/fail
chmod 600 dist/*; settle apply -q --strict; `+show, 0, "fail 444\nfirst\n")
	for _, c := range []struct{ script, want string }{
		{"truncate -s -9 dist/web.tar.gz", "unpack web.tar.gz: it is damaged"},
		{"head -c 2M /dev/zero >top/large; tar -czf dist/web.tar.gz top; rm top/large", "No space left on device"},
		{"ln -s /etc top/link; tar -czf dist/web.tar.gz top; rm top/link", "leads outside the directory"},
	} {
		p.expect(t, c.script+"; settle apply", 1, c.want, remains)
		if after := p.expect(t, show, 0); after != before {
			t.Errorf("after %s:\n%s\nbefore:\n%s", c.script, after, before)
		}
	}
}

func (p project) changeFormOfCode(t *testing.T) {
	t.Helper()
	const list = "; ls /opt/settle-app/form/current/"
	declare := func(code string) { p.declare(t, "app: [form: {code: {"+code+"}}]") }
	declare("url: /srv/git/form")
	p.expect(t, commitAll+"install -D /dev/null /srv/git/form/of-git; commit /srv/git/form; settle apply --strict", 0, "repository /srv/git/form")
	declare("file: program-1")
	p.expect(t, "echo 'echo it runs' >program-1; settle apply --strict; settle-app form ./program-1", 0, " → artifact ", "it runs")
	p.expect(t, "settle undo --yes"+list, 0, "\nof-git\n")
	declare("file: program-1, name: program")
	p.expect(t, "settle apply --again --strict"+list, 0, "\nprogram\n")
	declare("file: program-1, name: renamed")
	p.expect(t, "settle apply --strict"+list, 0, "has another name or strip", "\nrenamed\n")
	declare("url: /srv/git/form")
	p.expect(t, "settle apply --strict"+list, 0, " → commit ", "repository /srv/git/form", "\nof-git\n")
	p.expect(t, "settle undo --yes"+list, 0, "\nrenamed\n")

	t.Log("a zip archive stays whole if one of its names is that of a jar")
	declare("file: s.zip, name: shop")
	p.expect(t, "python3 -m zipfile -c s.zip program-1; settle apply --again --strict"+list, 0, "\nprogram-1\n")
	declare("file: s.jar, name: shop")
	p.expect(t, "mv s.zip s.jar; settle apply --strict"+list, 0, "\nshop\n")

	t.Log("the manifest itself builds the file")
	p.declare(t, "exec: [build: {command: cp program-1 built, creates: built}]", "app: [form: {code: {file: built}, require: exec#build}]")
	p.converge(t)
}

// releaseServer serves its directory, and logs each request. Below /private it needs a token, or ana's password.
const releaseServer = `import base64, http.server
class Handler(http.server.SimpleHTTPRequestHandler):
    def do_GET(self):
        logins = ("Bearer long-token", "Basic " + base64.b64encode(b"ana:long-token").decode())
        if self.path.startswith("/private") and self.headers["Authorization"] not in logins:
            return self.send_error(401)
        super().do_GET()
http.server.HTTPServer(("127.0.0.1", 8090), Handler).serve_forever()
`

// serveReleases serves the project at http://127.0.0.1:8090, in place of the previous project.
func (p project) serveReleases(t *testing.T) {
	t.Helper()
	p.save(t, "server.py", releaseServer)
	p.expect(t, `systemctl stop releases || true
systemd-run -q --collect --unit releases --same-dir -p "StandardError=file:$PWD/requests" python3 server.py
curl -fs --retry 60 --retry-delay 1 --retry-all-errors http://127.0.0.1:8090/`, 0)
}

func (p project) downloadArtifacts(t *testing.T) {
	t.Helper()
	p.serveReleases(t)
	const (
		apply = "settle apply --strict; cat /opt/settle-app/private/current/top/version"
		count = "; echo $(grep -c shop- requests) requests"
	)
	example := strings.Replace(readExample(t, "artifacts.md", "## In a team"), "https://downloads.example.org", "http://127.0.0.1:8090/private", 1)
	release := func(text string, edit *strings.Replacer) string {
		checksum := p.pack(t, text)
		code := regexp.MustCompile(`[0-9a-f]{64}`).ReplaceAllString(edit.Replace(example), checksum)
		p.save(t, "settle.yaml", "name: download\nprune: true\nvars: {token: {secret: true, default: long-token}}\n"+
			"resources:\n  - app:\n      - private:\n"+code)
		p.expect(t, "install -D dist/web.tar.gz private/shop-1.4.tar.gz", 0)
		return checksum[:7]
	}
	first := release("first", strings.NewReplacer())
	p.expect(t, "settle plan --strict"+count, 0, "artifact "+first+" (shop-1.4.tar.gz)", "\n0 requests")
	p.expect(t, apply+"; settle apply --detailed-exitcode"+count, 0, "\nfirst\n", "\n1 requests", "!long-token")

	second := release("second", strings.NewReplacer(".gz", ".gz?a=b/c", `headers: {Authorization: "Bearer ${var.token}"}`, "username: ana\n            password: ${var.token}"))
	p.expect(t, "settle plan --out plan.json; settle apply --plan plan.json; "+apply, 0, "artifact "+first+" → "+second+" (shop-1.4.tar.gz)", "\nsecond\n")
	p.expect(t, "rm -r private; settle undo --yes; cat /opt/settle-app/private/current/top/version", 0, "\nfirst\n", "!not undone")
	p.expect(t, "settle apply", 1, "app_version#private", "held since settle undo")

	release("third", strings.NewReplacer())
	p.expect(t, "echo more >>private/shop-1.4.tar.gz; settle apply --again || cat /opt/settle-app/private/current/top/version", 0, "download failed: sha256 is", "\nfirst\n")
}

func (p project) rollBackDownloads(t *testing.T) {
	t.Helper()
	p.serveReleases(t)
	const apply = "settle apply --strict; settle-app back ./program"
	declare := func(directory, content, more string) {
		checksum := p.expect(t, "mkdir -p "+content+"; echo echo runs "+content+" | tee "+content+"/program | sha256sum", 0)[:64]
		p.declare(t, "app: [back: {code: {archive: 'http://127.0.0.1:8090/"+directory+"/program#a/b', checksum: 'sha256:"+checksum+"'}, "+more+"}]")
	}
	declare("1", "1", "")
	p.expect(t, "umask 077; "+apply, 0, "(program)", "runs 1")
	declare("2", "2", "")
	p.expect(t, apply, 0, "runs 2", "!note:")
	t.Log("a new URL needs a new checksum")
	declare("1", "2", "")
	p.expect(t, "settle apply", 1, "sha256")

	t.Log("only a new artifact needs the server")
	declare("1", "1", "")
	p.expect(t, "systemctl stop releases; "+apply, 0, "runs 1", "!archive#")
	declare("1", "1", "build: echo echo built >>program")
	p.expect(t, apply, 0, "runs 1\nbuilt")
	declare("3", "3", "")
	p.expect(t, "settle apply", 1, "connection refused")

	t.Log("a download is removed with its last build")
	p.serveReleases(t)
	p.expect(t, "rm -r /opt/settle-app/back/commits/$(sha256sum 2/program | cut -c -12)-*; "+apply+"; ls /var/cache/settle-app/back | wc -l", 0, "runs 3\n2\n")
	p.declare(t)
	p.expect(t, "settle apply --prune", 0, "with the downloads in /var/cache/settle-app/back")
}

func (p project) applyReleaseExample(t *testing.T) {
	t.Helper()
	p.serveReleases(t)
	p.share(t, "../../../../manifests/examples/release/settle.yaml")
	p.save(t, "program", webProgram)
	p.expect(t, `cp /share/settle.yaml .; printf 'mirror: http://127.0.0.1:8090\nchecksums:\n' >values.yaml
install -D program app-1.0.0/bin/app; echo working >app-1.0.0/version; install -D /bin/false app-1.1.0/bin/app
for version in 1.0.0 1.1.0; do
  tar -czf app-$version.tar.gz app-$version
  echo "  $version: sha256:$(sha256sum <app-$version.tar.gz | cut -c -64)" >>values.yaml
done`, 0)
	const apply = "settle apply --var-file values.yaml"
	p.expect(t, apply+" --strict --var version=1.0.0", 0)
	p.expect(t, apply, 1, "answers passes again", "!partly undone")
	p.expect(t, apply, 1, "app_version#example", "would repeat")
	p.expect(t, apply+" --var version=1.0.0; curl -fsS http://127.0.0.1:8080/version", 0, "!restarted", "\nworking\n")
}

func (p project) runInOtherApplications(t *testing.T) {
	t.Helper()
	const (
		withoutCommand = "pages: {code: {file: dist/web.tar.gz}, cwd: top, user: daemon, environment: {TEXT: of pages}}"
		withoutCode    = `worker: {command: sleep infinity, cwd: /srv/100% $a, writable: /srv/100% $a, environment: {TEXT: "hidden \"$b\""}, require: app#pages}`
		show           = ` sh -c 'echo "$(id -un) $HOME $PWD $TEXT"'`
	)
	p.pack(t, "first")
	p.declare(t, "app: ["+withoutCommand+", "+withoutCode+"]")
	p.expect(t, "install -d -m 777 '/srv/100% $a'; settle apply --strict", 0)
	p.expect(t, "settle-app pages"+show, 0, "daemon /var/lib/app-pages /opt/settle-app/pages/commits/", "/code/top of pages\n")
	p.expect(t, "settle-app worker touch file; settle-app worker"+show, 0, `worker /var/lib/app-worker /srv/100% $a hidden "$b"`)

	t.Log("a drop-in counts, no command line has a variable, and the command ends with settle-app")
	p.expect(t, `printf '[Service]\n# A=1\nEnvironment = A=2 \\\n  B=3%%%% TOKEN=of-drop-in\nExecStartPost=/bin/false\n' | install -Dm 644 /dev/stdin /run/systemd/system/app-worker.service.d/a.conf
systemctl daemon-reload; settle-app worker printenv A B`, 0, "2\n3%\n")
	p.expect(t, `settle-app worker sleep 9999 >/dev/null 2>&1 &
timeout 60 sh -c 'until pgrep -xf "sleep 9999"; do sleep 0.1; done'
ps -eww -o args; systemctl show 'settle-app-*' | sed 's/TOKEN=[a-z-]*//' # systemd shows this line of the service too
kill $!; wait $! || ! pgrep -xf 'sleep 9999'`, 0, "systemd-run", "!hidden", "!of-drop-in")
	p.expect(t, "rm -r /run/systemd/system/app-worker.service.d; systemctl daemon-reload; ls /run/systemd/system", 0, "!settle-app")

	t.Log("the program stays until the last application is pruned")
	p.declare(t, "app: ["+withoutCommand+"]")
	p.expect(t, "settle apply; settle-app pages cat version; settle-app worker true", 69, "\nfirst\n", "no application worker")
}
