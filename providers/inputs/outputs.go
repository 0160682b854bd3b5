package inputs

import (
	"crypto/hmac"
	"crypto/sha256"
	"slices"
)

// outputsSuffix follows the id of a command in the key of its stored outputs. No id contains a zero byte.
const outputsSuffix = "\x00generates"

// listKey returns the key under which the files of q are stored.
func (q *Query) listKey() string {
	if q.AreOutputs {
		return q.ID + outputsSuffix
	}
	return q.ID
}

// recordKey returns the key under which Found.Record is stored.
func (q *Query) recordKey() string { return q.listKey() + "\x00record" }

// noun returns what errors call a file of q.
func (q *Query) noun() string {
	if q.AreOutputs {
		return "output"
	}
	return "input"
}

// listDiffering returns the digests of the files that are new or changed since last, by path. Both lists are sorted.
func listDiffering(last, now []file) map[string]string {
	digests := map[string]string{}
	for i := range now {
		f := &now[i]
		for len(last) > 0 && last[0].path < f.path {
			last = last[1:]
		}
		if len(last) == 0 || last[0].path != f.path || last[0].sum != f.sum {
			digests[f.path] = string(f.sum[:])
		}
	}
	return digests
}

// listOnlyIn returns the paths of the files that others lacks. Both lists are sorted.
func listOnlyIn(files, others []file) (paths []string) {
	for i := range files {
		if !hasPath(others, files[i].path) {
			paths = append(paths, files[i].path)
		}
	}
	return paths
}

// sumEmpty returns the sum of an empty file.
func sumEmpty(key []byte) [sumLen]byte { return [sumLen]byte(hmac.New(sha256.New, key).Sum(nil)) }

// allEmpty reports whether no file has any content.
func allEmpty(key []byte, files []file) bool {
	empty := sumEmpty(key)
	return !slices.ContainsFunc(files, func(f file) bool { return f.sum != empty })
}
