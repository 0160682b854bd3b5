// Package health has the data of settle status and settle check, and the rules that need nothing else. It does no IO.
//
// The two commands are one pipeline, which passes through the state of a host:
//
//	an apply       stores the [Questions]: its checks, alerts, services and objects with health. [Apply.Update] decides which.
//	settle check   asks them, and looks at the runs. It returns [Faults], and stores its [Answers].
//	settle status  asks no question. It returns a [Status]: how the last apply has ended, and the faults of the last check.
//
// Package examine does the work of both commands on a host, and package timer asks systemd. They are packages of their
// own, because the run and the reports import this one. Over ssh, the operator receives the JSON of each host.
// The reports only word and arrange it: [Status.Judge] and [Faults.Judge] choose the word for a host.
//
// Questions and Answers are stored, and the JSON of Status and Faults is public. So only new keys may be added.
package health
