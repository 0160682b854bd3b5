package supervisor_test

import (
	"os"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/settletest"
)

func TestMain(m *testing.M) { os.Exit(settletest.RunIsolated(m)) }
