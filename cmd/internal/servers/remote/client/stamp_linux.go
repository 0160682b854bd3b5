package client

import (
	"fmt"
	"io/fs"
	"os"
	"syscall"
	"time"
)

func readStamp(file *os.File) stamp {
	var stat syscall.Stat_t
	if syscall.Fstat(int(file.Fd()), &stat) != nil {
		return stamp{}
	}
	if stat.Ctim.Sec <= 1 { // reproducible images give every version of a file this ctime
		return stamp{}
	}
	return stamp{
		text:    fmt.Sprint(stat.Dev, stat.Ino, stat.Size, stat.Mtim.Nano(), stat.Ctim.Nano()),
		changed: time.Unix(stat.Ctim.Unix()),
	}
}

func isOwn(info fs.FileInfo) bool {
	stat, ok := info.Sys().(*syscall.Stat_t)
	return ok && int(stat.Uid) == os.Geteuid()
}
