package survey

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/fetch"
	"github.com/settle-cm/settle/providers/proc"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// virtualHost is a name that a web server serves on a port.
type virtualHost struct{ name, port string }

// ListSites returns a URL for each nginx or Apache virtual host that currently responds. If a name responds on port 443,
// port 80 is omitted.
func ListSites(ctx context.Context, env *kit.Env) (sites []model.Site) {
	ask := func(argv ...string) string {
		cmd := env.System(argv)
		cmd.Reply, cmd.Timeout = 16<<20, time.Minute
		exit, _ := proc.Run(ctx, cmd) // a server that is not installed has no sites
		return string(exit.Reply)
	}
	hosts := slices.Concat(readNginxHosts(ask("nginx", "-T")), readApacheHosts(ask("apache2ctl", "-S")))
	slices.SortFunc(hosts, func(a, b virtualHost) int { return cmp.Or(cmp.Compare(a.name, b.name), cmp.Compare(a.port, b.port)) })
	hosts = slices.Compact(hosts)

	found := make([]model.Site, len(hosts))
	var all errgroup.Group
	all.SetLimit(8)
	for n, h := range hosts {
		all.Go(func() error {
			found[n] = h.probe(ctx, hosts)
			return nil
		})
	}
	_ = all.Wait() // no probe returns an error
	for n, h := range hosts {
		secure := slices.Index(hosts, virtualHost{h.name, "443"})
		if isTwin := h.port == "80" && secure >= 0 && found[secure].URL != ""; found[n].URL != "" && !isTwin {
			sites = append(sites, found[n])
		}
	}
	return sites
}

// probe returns the first URL and status with which the virtual host responds, or the zero Site. It accepts a followed
// redirect only to a name in all.
func (h virtualHost) probe(ctx context.Context, all []virtualHost) model.Site {
	urls := []string{"http://" + h.name + ":" + h.port + "/", "https://" + h.name + ":" + h.port + "/"}
	switch h.port {
	case "80":
		urls = []string{"http://" + h.name + "/"}
	case "443":
		urls = []string{"https://" + h.name + "/"}
	}
	for _, url := range urls {
		for _, statuses := range [][]int{nil, {401}, {301}, {302}} {
			p := fetch.Probe{URL: url, Address: "127.0.0.1", Statuses: statuses, Timeout: 5 * time.Second}
			site := model.Site{URL: url, Status: cmp.Or(statuses...)}
			isServed := true
			if statuses == nil { // record the title, since the default site would still respond for a removed site
				p.Read = func(host string, body []byte) {
					site.Title = string(pageTitle().Find(body))
					isServed = slices.ContainsFunc(all, func(other virtualHost) bool { return strings.EqualFold(other.name, host) })
				}
			}
			if new(fetch.Client).Probe(ctx, p) == nil && isServed {
				return site
			}
		}
	}
	return model.Site{}
}

var (
	nginxComment   = model.Pattern(`(?m)(^|\s)#.*`)
	nginxServer    = model.Pattern(`(^|[\s;{}])server\s*\{`)
	nginxDirective = model.Pattern(`(?:^|[\s;{}])(listen|server_name)\s+([^;]*)`)
	listenPort     = model.Pattern(`^(?:(?:\*|0\.0\.0\.0|127\.0\.0\.1|localhost|\[::\]):)?([0-9]+)(?:\s|$)`)
	apacheHost     = model.Pattern(`(?m)(?:^\S+:([0-9]+)|port ([0-9]+) namevhost)\s+(\S+) \(`)
	pageTitle      = model.Pattern(`(?i)<title>[^<$\x00-\x1f\x{fffd}]{1,100}</title>`)
	domainName     = model.Pattern(`^[A-Za-z0-9-]+(\.[A-Za-z0-9-]+)*$`)
)

// readNginxHosts returns the first name of each server block with each of its ports on 127.0.0.1. A block without a name counts as localhost.
func readNginxHosts(config string) (hosts []virtualHost) {
	for _, block := range nginxServer().Split(nginxComment().ReplaceAllString(config, ""), -1)[1:] {
		var names, ports []string
		hasListen := false
		for _, found := range nginxDirective().FindAllStringSubmatch(block, -1) {
			if found[1] == "server_name" {
				names = append(names, strings.Fields(strings.ReplaceAll(found[2], `"`, ""))...)
				continue
			}
			hasListen = true
			if port := listenPort().FindStringSubmatch(found[2]); port != nil {
				ports = append(ports, port[1])
			}
		}
		name := cmp.Or(cmp.Or(slices.DeleteFunc(names, func(name string) bool { return !domainName().MatchString(name) })...), "localhost")
		if !hasListen { // it listens on port 80, or an included file names the port
			ports = []string{"80", "443"}
		}
		for _, port := range ports {
			hosts = append(hosts, virtualHost{name, port})
		}
	}
	return hosts
}

// readApacheHosts reads the output of apache2ctl -S.
func readApacheHosts(list string) (hosts []virtualHost) {
	for _, found := range apacheHost().FindAllStringSubmatch(list, -1) {
		if domainName().MatchString(found[3]) {
			hosts = append(hosts, virtualHost{found[3], found[1] + found[2]})
		}
	}
	return hosts
}
