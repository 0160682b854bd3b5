package proc

import (
	"fmt"
	"os"
	"os/exec"
	"testing"
)

// Between its fork and its exec, each child of settle has a copy of the pipes of all running commands. A test cannot stop
// a child there, so this child gets the copies as ExtraFiles.
func TestAStartingCommandIsNotNamedAsHolder(t *testing.T) {
	t.Parallel()
	read, write, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer read.Close()
	defer write.Close()

	dir := t.TempDir()
	leaving := exec.Command("/bin/sh", "-c", "sleep 60 & echo $! >pid")
	leaving.Dir, leaving.Stdout = dir, write
	if err := leaving.Run(); err != nil {
		t.Fatal(err)
	}
	left := pidIn(t, dir+"/pid")
	until(t, "the exec of sleep", func() bool {
		name, _ := os.ReadFile(fmt.Sprintf("/proc/%d/comm", left))
		return string(name) == "sleep\n"
	})

	starting := exec.Command("sleep", "60")
	starting.ExtraFiles = []*os.File{read, write}
	if err := starting.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = starting.Process.Kill()
		_ = starting.Wait()
	})

	if got, want := describeHolders(int(read.Fd())), fmt.Sprintf("sleep (pid %d)", left); got != want {
		t.Errorf("the holders are %q, want %q", got, want)
	}
}
