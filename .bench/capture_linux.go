package main

import "fmt"

// captureCase benchmarks `settle capture` on the application server.
func captureCase() benchCase {
	var s *server
	return benchCase{"capture", "times the files in /etc of the application server: the list of settle capture", []int{1, 10}, func(l *lab, n int) ([]program, error) {
		if s == nil {
			s = &server{l.newBox(), appTools[1]}
			s.offline = true
		}
		err := s.convergeApp()
		if err == nil {
			err = s.shell(fmt.Sprintf("cp -rT /etc /tmp/etc; for n in $(seq 2 %d); do cp -r /tmp/etc /etc/copy$n; done", n))
		}
		return []program{
			{name: "md5sum of /etc", argv: []string{"/usr/bin/find", "/etc", "-type", "f", "-exec", "md5sum", "{}", "+"}, on: s.box},
			{name: settled, argv: []string{"/share/settle", "capture"}, want: "postgres_role#shop", on: s.box},
		}, err
	}}
}
