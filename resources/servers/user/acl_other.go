//go:build !linux

package user

func hasAccessList(string) bool { return false }
