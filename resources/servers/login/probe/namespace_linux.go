package probe

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"syscall"
)

// namespace is an OS thread in its own Linux namespace. Sockets and processes created on the thread inherit the namespace.
type namespace struct {
	thread int
	work   chan func()
}

// newNetwork returns an empty network namespace.
func newNetwork() (*namespace, error) { return newNamespace(syscall.CLONE_NEWNET) }

// newMountsWithout returns a mount namespace in which the given Unix sockets are hidden.
func newMountsWithout(sockets []string) (*namespace, error) {
	return newMounts(func() (err error) {
		for _, socket := range sockets {
			if err == nil && exists(socket) {
				err = syscall.Mount("/dev/null", socket, "", syscall.MS_BIND, "")
			}
		}
		return err
	})
}

// newMountsWith returns a mount namespace in which dir is a tmpfs containing only the given files.
func newMountsWith(dir string, files map[string]string) (*namespace, error) {
	return newMounts(func() error {
		err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "mode=0755")
		for name, text := range files {
			if err == nil {
				err = os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644)
			}
		}
		return err
	})
}

func newMounts(mount func() error) (*namespace, error) {
	n, err := newNamespace(syscall.CLONE_NEWNS)
	if err != nil {
		return nil, err
	}
	err = n.do(func() error {
		if err := syscall.Mount("", "/", "", syscall.MS_SLAVE|syscall.MS_REC, ""); err != nil { // keep mounts from propagating to the host
			return err
		}
		return mount()
	})
	if err != nil {
		n.close()
		return nil, fmt.Errorf("mount in a namespace: %w", err)
	}
	return n, nil
}

func newNamespace(kind int) (*namespace, error) {
	n, made := &namespace{work: make(chan func())}, make(chan error)
	go n.serve(kind, made)
	if err := <-made; err != nil {
		return nil, fmt.Errorf("this machine allows no namespaces: %w", err)
	}
	return n, nil
}

// serve creates the namespace and runs the functions sent to n.work. It leaves the thread locked, so that the thread exits
// with the goroutine.
func (n *namespace) serve(kind int, made chan<- error) {
	runtime.LockOSThread()
	if syscall.Gettid() == syscall.Getpid() { // avoid the main thread: it never exits, and /proc/self shows its namespaces
		defer runtime.UnlockOSThread()
		madeElsewhere := make(chan error)
		go n.serve(kind, madeElsewhere)
		made <- <-madeElsewhere
		return
	}
	n.thread = syscall.Gettid()
	err := syscall.Unshare(kind)
	made <- err
	if err != nil {
		return
	}
	for work := range n.work {
		work()
	}
}

// do runs work on the namespace's thread.
func (n *namespace) do(work func() error) error {
	done := make(chan error)
	n.work <- func() { done <- work() }
	return <-done
}

func (n *namespace) close() { close(n.work) }

// isolate runs cmd in its own session, so that cancellation also kills its children.
func isolate(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
}
