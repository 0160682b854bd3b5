package redact

import "testing"

func TestUnfinishedLineIsShownUpToAMask(t *testing.T) {
	filter := new(Set).CollectMasks(nil)()
	for _, step := range []struct{ chunk, want string }{
		{"10%\r", "10%\r"},
		{"20%\r::add-m", "20%\r::add-m"},
		{"ask::tok", "ask::"},
		{"en-1", ""},
		{"\nuse token-1.", "***\nuse ***."},
	} {
		if got := string(filter([]byte(step.chunk), false)); got != step.want {
			t.Errorf("after %q: got %q, want %q", step.chunk, got, step.want)
		}
	}
}

func TestUnfinishedLineIsShownUpToASecretOfAzure(t *testing.T) {
	filter := (&Set{ReadsAzure: true}).CollectMasks(nil)()
	for _, step := range []struct{ chunk, want string }{
		{"x ##vso[task.setsecret]tok", "x ##vso["},
		{"en-1", ""},
		{"\nuse token-1.", "task.setsecret]***\nuse ***."},
	} {
		if got := string(filter([]byte(step.chunk), false)); got != step.want {
			t.Errorf("after %q: got %q, want %q", step.chunk, got, step.want)
		}
	}
}
