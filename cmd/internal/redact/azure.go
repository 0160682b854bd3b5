package redact

import (
	"strings"

	"github.com/settle-cm/settle/model"
)

// AzurePrefix begins the logging commands of Azure Pipelines that can declare a secret.
const AzurePrefix = "##vso["

// azureSecret matches the logging commands with which a script gives Azure Pipelines a secret. The group is the secret.
var azureSecret = model.Pattern(
	`##vso\[(?i:task\.setsecret|task\.setvariable [^]\n]*issecret=true)[^]\n]*]([^\r\n\x1b]+)`)

// decodeAzure decodes the percent escapes of a logging command.
var decodeAzure = strings.NewReplacer("%0D", "\r", "%0A", "\n", "%AZP25", "%").Replace

// FindAzureSecrets returns the secrets that text declares to Azure Pipelines, both decoded and as written.
func FindAzureSecrets(text []byte) (values []string) {
	for _, match := range azureSecret().FindAllSubmatch(text, -1) {
		if value := strings.TrimSpace(string(match[1])); value != "" {
			values = append(values, decodeAzure(value), value)
		}
	}
	return values
}
