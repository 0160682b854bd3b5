package manifests_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

const varsOfCode = `secrets: [TOKEN]
vars:
  sites: [blue, green]
  ports: [80, 443]
  tls: true
  workers: 4
  my-name: shop
  unset: {type: string}
  loud: True
  quoted: "True"
  users: [{name: anna, admin: True}, {name: bernd, admin: false}, {name: carla, admin: FALSE}]
  password: {secret: true, default: "user:hunter22"}
  db: {host: db.example.org, url: "pg://${var.password}"}
  twice: ${var.workers * 2}
`

// loadContent loads a manifest with one file whose description is a text.
func loadContent(text, more string) (m *model.Manifest, problems, warnings model.Problems) {
	src := machine(varsOfCode+"resources:\n- file:\n  - a:\n      path: /a\n      content: x\n      description: |-\n        "+text+"\n      "+more+"\n", false)
	src.Environ = append(src.Environ, "TOKEN=token-of-ci")
	return manifests.Load(src, types())
}

func TestExpressionsCompute(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		`${join(var.sites, " ")};`:                              "blue green;",
		`${join(var.ports, "}")}`:                               "80}443",
		`${var.tls ? "on" : "off"}`:                             "on",
		`${int(host.memory_mb / 5)} ${host.memory_mb / 4}`:      "102 128",
		`${var.workers / 8} ${int(var.workers-1)} ${var.twice}`: "0.5 3 8",
		`${upper(var.sites.0)} ${var.sites[-1]}`:                "BLUE green",
		`${var.my-name + "-" + self.name | upper()}`:            "SHOP-A",
		`${var.workers-host.cpus + 1}`:                          "1",
		`${var.unset ?? "none"} ${var.db?.port ?? 5432}`:        "none 5432",
		`${env.NO == "x" ? 1 : 2} ${env.NO ?? "dev"}`:           "2 dev",
		`${get({a: "x", b: "y"}, var.tls ? "a" : "b")}`:         "x",
		`${join(map(filter(var.users, .admin), .name), "")}`:    "anna",
		`${join(sort(concat(var.sites, ["a"])), "/")}`:          "a/blue/green",
		`${replace(var.db.host, ".", "_")}`:                     "db_example_org",
		`$${join(var.sites, " ")} $${var.tls ? 1 : 2}`:          `${join(var.sites, " ")} ${var.tls ? 1 : 2}`,
		`${HOME} ${foo(bar)} ${max(1, 2)} $${len(x)}`:           "${HOME} ${foo(bar)} ${max(1, 2)} $${len(x)}",
		`${2 * host.cpus} ${-var.workers}`:                      "8 -4",
		`${string(host.memory_mb * 1048576 / 4) + "B"}`:         "134217728B",
		`${string(var.loud)} ${var.my-name + "://"}`:            "True shop://",
		`${var.loud} ${var.loud ? 1 : 2} ${upper(var.loud)}`:    "True 1 TRUE",

		`${var.db.host + "/a/b/" | dirname()} ${var.my-name + "/c/" | basename()}`:                  "db.example.org/a c",
		`${var.db.host | regexReplace("^(\\w+)\\.", '$1x\\1$$')}`:                                   "dbxdb$example.org",
		`${var.db.host | regexFind("\\.(\\w+)")} ${string(regexFind(var.db.host, "^x") ?? "none")}`: "example none",
		`${var.my-name | toBase64()} ${var.my-name | toBase64() | fromBase64()}`:                    "c2hvcA== shop",
		`${var.db.host | regexEscape()} ${var.my-name + " a+b/ü@~" | urlencode()}`:                  `db\.example\.org shop%20a%2Bb%2F%C3%BC%40~`,
		`${var.my-name | sha256() | regexFind(".{8}")}`:                                             "8d9001d3",
		`${string(toJSON([var.loud, var.ports, "<", nil]))}`:                                        `[true,[80,443],"<",null]`,
		`${int(fromJSON(toJSON(var.ports))[1] + 1)}`:                                                "444",
		`${join(map(2..int(var.workers), # * 2), " ")}`:                                             "4 6 8",
	} {
		m, problems, warnings := loadContent(text, "")
		if m == nil || len(warnings) > 0 {
			t.Errorf("%s: %v %v", text, problems, warnings)
		} else if got := m.Resources[0].Description; got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func TestCodeOfOtherLanguagesIsRefusedWithItsEscape(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		`${join(var.sitez, " ")}`:      "var.sitez is not defined; did you mean var.sites? Write $${ to keep the text",
		`${join(var.glue, var.sites)}`: "var.glue is not defined; declare it under vars; write $${ to keep the text",
		`${upper(each.key)}`:           "each is only available with for_each; write $${ to keep the text",
		`${uppr(var.my-name)}`:         `did you mean "upper"? Write $${ to keep the text`,
		`${upper(host.hostnme)}`:       "did you mean host.hostname? Write $${ to keep the text",
		`${urlencode(${var.my-name})}`: `has another "${" in it`,
	} {
		if _, problems, _ := loadContent(text, ""); len(problems) != 1 || !strings.Contains(problems.Error(), want) {
			t.Errorf("%s: got %v, want %q", text, problems, want)
		}
	}
}

func TestWrongExpressions(t *testing.T) {
	t.Parallel()
	for text, c := range map[string]struct {
		want     string
		ofValues bool // no problem in a resource that is off
	}{
		`${var.tsl ? 1 : 2}`:                {"var.tsl is not defined; did you mean var.tls?", false},
		`${var.workers-1}`:                  {"to subtract, write ${var.workers - 1}", false},
		`${var.tls ? 1}`:                    {"the expression ends too early", false},
		`${var.tls + "}`:                    {"has no end", false},
		`${var.workers + now()}`:            {"an expression has no clock", false},
		`${join(var.sites)}`:                {"join takes a list and a separator", false},
		`${var.unset | default(1)}`:         {"write VALUE ?? DEFAULT", false},
		`x ${sort(var.sites)}`:              {`join its items: ${join(sort(var.sites), " ")}`, false},
		`${var.workers // 2}`:               {"write int(A / B)", false},
		`${string(var.sites)}`:              {"string cannot convert a list", true},
		`${string(var.users[0].uid)}`:       {"string got null or a missing key", true},
		`${join(map(var.users, .uid), "")}`: {"join cannot join null or a missing key", true},
		`${var.workers % (var.twice - 8)}`:  {"do not divide by zero", true},
		`${var.unset + "x"}`:                {"the variable unset has no value", true},
		`${var.db.port + 1}`:                {`has no key "port"`, true},
		`${env.NO + "x"}`:                   {"the environment has no NO", true},
		`${var.workers / 0}`:                {"the result is not a number", true},
		`${var.db?.port}`:                   {"the result is nothing", true},
		`${var.workers + "x"}`:              {`"+" does not go with an integer and a text`, true},
		`${join(var.users, "")}`:            {"join cannot join a map", true},
		`${int(upper(var.password))}`:       {"the cause is hidden", true},
		`${len(var.password) / 0}`:          {"the result is not a number", true},
		`${var.my-name ? 1 : 2}`:            {"want true or false before ?, got a text", true},
		`${count(var.users, .root)}`:        {"write ?? false after a key", true},
	} {
		if _, problems, _ := loadContent(text, ""); len(problems) != 1 || !strings.Contains(problems.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", text, problems, c.want)
		}
		if m, problems, _ := loadContent(text, "when: false"); (m != nil) != c.ofValues {
			t.Errorf("%s in a resource that is off: %v", text, problems)
		}
	}
}

func TestResultsOfSecretsAreSecret(t *testing.T) {
	t.Parallel()
	for text, want := range map[string][]string{
		`${upper(var.password)}`:                          {"USER:HUNTER22"},
		`${split(var.db.url, ":")[2]}`:                    {"hunter22"},
		`${env.TOKEN | upper()}`:                          {"TOKEN-OF-CI"},
		`${upper(var.db.host)} ${join(keys(var.db), "")}`: nil,
		`${var.password != "" ? "present" : "absent"}`:    nil,
	} {
		m, problems, _ := loadContent(text, "")
		if m == nil {
			t.Fatal(problems)
		}
		got := slices.DeleteFunc(m.SecretValues, func(s string) bool { return s == "user:hunter22" || s == "token-of-ci" })
		if !slices.Equal(got, want) {
			t.Errorf("%s: the secrets are %q, want %q", text, got, want)
		}
	}
}

func TestWrongConditionShowsNoPartOfASecret(t *testing.T) {
	t.Parallel()
	_, problems, _ := loadContent("x", `when: int(split(var.password, "n")[1]) > 1`)
	if got := problems.Error(); !strings.Contains(got, "the cause is hidden") || strings.Contains(got, "ter22") {
		t.Errorf("got %s", got)
	}
}

func TestCapitalTrueIsABoolAndAString(t *testing.T) {
	t.Parallel()
	for when, want := range map[string]bool{
		`var.loud`: true, `not var.loud`: false, `var.loud == true && var.loud == "True"`: true, `var.loud != true`: false,
		`var.loud == "true"`: false, `var.loud in ["True"] and var.loud in [true]`: true, `var.loud not in [false]`: true,
		`var.loud startsWith "T" && len(var.loud) == 4 && var.loud + "!" == "True!" && var.loud matches "^T"`: true,
		`count(var.users, .admin == true) == 1 && count(var.users, not .admin) == 2`:                          true, `var.users[2].admin ?? true`: false,
		`var.loud && var.quoted == "True" && var.workers in 1..5 && version("2") > version("1") && "host" in var.db`: true,
		`var.loud && any([var.quoted, 1], # == true)`:                                                                false,
	} {
		m, problems, _ := loadContent("x", "when: |-\n        "+when)
		if m == nil {
			t.Errorf("%s: %v", when, problems)
		} else if got := m.Resources[0].Off == nil; got != want {
			t.Errorf("%s is %v", when, got)
		}
	}
}

func TestExplainListsEveryFunction(t *testing.T) {
	t.Parallel()
	at := slices.IndexFunc(model.Common, func(p model.Property) bool { return p.Name == "when" })
	_, list, _ := strings.Cut(model.Common[at].More, "Functions")
	words := strings.FieldsFunc(list, func(r rune) bool { return strings.ContainsRune(" ,;.", r) })
	for _, name := range value.Functions {
		if !slices.Contains(words, name) {
			t.Errorf("settle explain when lacks %s", name)
		}
	}
}
