package secret

import (
	"slices"
	"strings"
	"testing"
)

func TestRate(t *testing.T) {
	const long = "k7Qm2xW9pL4vR8sT"
	for want, pairs := range map[Level][]string{
		Token: {
			"NPM_TOKEN", "db_password", "CLIENT_SECRET", "OPENAI_API_KEY", "AWS_SECRET_ACCESS_KEY=/k7Qm2xW9/pL4vR8sT", "PUBLIC_DB_PASSWORD",
			"JWT_SECRET=correct-horse-battery-staple",
			"SSH_PRIVATE_KEY=-----BEGIN OPENSSH PRIVATE KEY-----\nb3Bl",
		},
		Probable: {
			"DB_PASS", "MYSQL_PWD", "DEPLOY_KEY", "SECRET_KEY_BASE", "apiKey", "GH_PAT", "TOKEN_PROD", "SIGNING_KEY_BASE64", "APP_SALT",
			"DB_PASSWORD=Welcome2024", "image_pull_secret=registry-credentials", "NEXT_PUBLIC_MAP_TOKEN", "tls_private_key=/etc/ssl/private/app.key",
			"SLACK_WEBHOOK_URL=https://hooks.example.org/T0/B0/k7Qm",
		},
		Plain: {
			"POSTGRES_PASSWORD=postgres", "DB_PASS=12345678", "NPM_TOKEN=${{ secrets.NPM_TOKEN2 }}", "PWD", "OLDPWD", "GIT_AUTHOR_NAME",
			"STRIPE_PUBLISHABLE_KEY", "VAPID_PUBLIC_KEY", "SONAR_PROJECT_KEY", "SECRET_NAME", "AWS_ACCESS_KEY_ID", "PROXY_BYPASS",
			"ssh_key=ssh-ed25519 AAAAC3Nza", "SSH_KEY=~/.ssh/id_ed25519", "GOOGLE_APPLICATION_CREDENTIALS=keys/account.json",
			"proxy_pass=http://127.0.0.1:8080", "POSTGRES_PASSWORD=postgres16", "S3_KEY=releases/app-1.2.3.tar", "ITEM_KEY=PROJ-1234",
		},
	} {
		for _, pair := range pairs {
			name, value, hasValue := strings.Cut(pair, "=")
			if !hasValue {
				value = long
			}
			if got := Rate(name, value); got != want {
				t.Errorf("%s has the level %d, want %d", pair, got, want)
			}
		}
	}
}

func TestListInVariables(t *testing.T) {
	pairs := []string{"API_TOKEN=token-0123456789", "DB_PASS=pass-0123456789", "STAGE=production-0123"}
	if got := ListInVariables(pairs, Token); !slices.Equal(got, []string{"token-0123456789"}) {
		t.Errorf("the tokens are %q", got)
	}
	if got := ListInVariables(pairs, Probable); !slices.Equal(got, []string{"token-0123456789", "pass-0123456789"}) {
		t.Errorf("the probable secrets are %q", got)
	}
}
