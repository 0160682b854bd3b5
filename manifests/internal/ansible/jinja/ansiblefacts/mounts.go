package ansiblefacts

import (
	"strconv"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
)

// Keys of an ansible_mounts entry that settle may lack. A file that used one of changingKeys would change on every run.
const (
	mountKeys    = " uuid size_total block_size block_total inode_total dump passno "
	changingKeys = " size_available block_available block_used inode_available inode_used "
)

// convertMounts returns ansible_mounts. answer has one map of strings per mount.
func convertMounts(answer any) py.Value {
	mounts, ok := answer.([]map[string]string)
	if !ok {
		return lacking("ansible_mounts")
	}
	list := py.NewList()
	for _, mount := range mounts {
		list.Items = append(list.Items, &py.Object{What: "the partly known mount " + mount["mount"], IsMap: true, Get: func(key string) py.Value {
			name := key + " of the mount " + mount["mount"]
			switch text, isKnown := mount[key]; {
			case isKnown:
				return convertPart(key, text)
			case has(changingKeys, key):
				return unknown(name, "it changes between a plan and its apply")
			case has(mountKeys, key):
				return lacking(name)
			}
			return nil
		}})
	}
	return list
}

func convertSELinux(answer any) py.Value {
	parts, ok := answer.(map[string]string)
	if !ok {
		return lacking("ansible_selinux")
	}
	selinux := &py.Dict{}
	for _, key := range []string{"status", "policyvers", "config_mode", "mode", "type"} {
		if text, isKnown := parts[key]; isKnown {
			selinux.Set(py.Str(key), convertPart(key, text))
		}
	}
	return selinux
}

func convertPart(key, text string) py.Value {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil && has(" size_total policyvers ", key) {
		return py.Int(n)
	}
	return py.Str(text)
}
