package model

// An EditionRule is a behaviour that depends on the manifest's `edition`. Its value is the first edition with that
// behaviour, so different rules may compare equal. Code tests a named rule, never the edition number:
//
//	if model.ExpiresLeavers.In(manifest.Edition) {
//
// The rules follow the tables in the manual's upgrading.md. Script types read the edition from SETTLE_EDITION.
type EditionRule int

// In reports whether the rule applies in an edition. 0 counts as edition 1.
func (r EditionRule) In(edition int) bool { return edition >= int(r) }

// Edition 3: undo and health checks.
const (
	// UndoesByDefault makes `undo: auto` the default.
	UndoesByDefault EditionRule = 3
	// RestartsSSHDBehindSocket restarts a socket-activated sshd even with `refresh: reload`.
	RestartsSSHDBehindSocket EditionRule = 3
	// AsksShippedChecks runs the health checks that the built-in library's types define.
	AsksShippedChecks EditionRule = 3
	// ComparesSSHSources requires a firewall change to keep ssh open to addresses that could reach it before, not just to
	// any address.
	ComparesSSHSources EditionRule = 3
)

// Edition 3: types and roles.
const (
	// ImposesEditionOnTypes applies the manifest's edition to the resources inside a type, even if the type has `edition:
	// 1`.
	ImposesEditionOnTypes EditionRule = 3
	// EnforcesDemands reports a conflict if one declaration of a shared resource relies on a default that requests a state,
	// such as a running service, and another sets a different value.
	EnforcesDemands EditionRule = 3
	// ReadsOutputs evaluates ${output.…} references, and expressions that use only outputs.
	ReadsOutputs EditionRule = 3
	// SeparatesSharingInstances lets role instances that share a resource continue if a dependency of only one of them
	// fails.
	SeparatesSharingInstances EditionRule = 3
	// SharedResourcesAwaitFacts delays a resource shared by role instances until the facts in each declaration's `when` are
	// read.
	SharedResourcesAwaitFacts EditionRule = 3
	// RolesSeePlay makes the manifest's `vars` and other roles' values visible in an Ansible-style role.
	RolesSeePlay EditionRule = 3
	// RanksRoleVars reads a role's vars/main.yml along with its defaults, and lets the files in vars/ override the
	// inventory.
	RanksRoleVars EditionRule = 3
	// ChoosesValuesByFact lets the name of a type's variable file depend on a fact.
	ChoosesValuesByFact EditionRule = 3
	// UsesNewHostname gives host.hostname and host.fqdn the name that the run is about to set.
	UsesNewHostname EditionRule = 3
	// FailsOnSecondLook fails a script type's resource if a recheck at the end of the run finds that it needs a change
	// again.
	FailsOnSecondLook EditionRule = 3
	// RefusesUnsavedLosses refuses a change that destroys more data than fits into a backup.
	RefusesUnsavedLosses EditionRule = 3
	// OrdersByShippedNeeds turns the `needs` of a built-in library type into dependencies.
	OrdersByShippedNeeds EditionRule = 3
	// RefusesContradictions fails the later of two resources that manage the same object (per their script's @object
	// output) with different property values.
	RefusesContradictions EditionRule = 3
)

// Edition 3: vaults and secrets.
const (
	// StopsForClosedVaults refuses to run on a host if an inventory vault cannot be decrypted with the given password, or
	// has no password and may override a value.
	StopsForClosedVaults EditionRule = 3
	// RefusesEncryptedCopies refuses to write a vault from `template` or `source` still encrypted, unless `decrypt: false`
	// is set.
	RefusesEncryptedCopies EditionRule = 3
	// KeepsPasswordFilesBehind does not send hosts the files that contain, or may contain, a vault password.
	KeepsPasswordFilesBehind EditionRule = 3
	// DecryptsByDefaults decrypts a vault in `source` even if `decrypt` is set only under `defaults`.
	DecryptsByDefaults EditionRule = 3
	// SparesClearTexts redacts only the secret in a list that Jinja computes, not the list's keys and other strings.
	SparesClearTexts EditionRule = 3
	// HidesDecryptedLines redacts from command output any string of a decrypted `source` that looks like a password or a
	// key.
	HidesDecryptedLines EditionRule = 3
	// HidesURLCredentials treats the credentials in a URL as a secret, including in resource names, identities and the
	// state.
	HidesURLCredentials EditionRule = 3
	// NotesSpareSecrets prints a note if a host is sent secrets that it may not need.
	NotesSpareSecrets EditionRule = 3
	// NotesSecretObjects prints a note that an object cannot be pruned if its name contains a secret.
	NotesSecretObjects EditionRule = 3
)

// Edition 3: logins.
const (
	// RefusesLockOuts refuses a lockout through password ageing or after `sudo su -`, even if the user resource has no
	// ageing properties.
	RefusesLockOuts EditionRule = 3
	// TestsAccess enables the `access` key, which tests that the admins can log in.
	TestsAccess EditionRule = 3
	// WarnsOfEndedLogins warns if a file's new owner, group or mode breaks an account's ssh key login.
	WarnsOfEndedLogins EditionRule = 3
)

// Edition 3: hosts.
const (
	// RefusesOlderCheckouts refuses to run on a host if the git checkout lacks the commit last applied there.
	RefusesOlderCheckouts EditionRule = 3
	// JoinsCheckouts treats two git checkouts of one manifest as the same project, such as the controller's and a timer's.
	JoinsCheckouts EditionRule = 3
	// GuardsHostIdentity disables pruning on a host last applied under another inventory name, and refuses two names for
	// the same ssh login.
	GuardsHostIdentity EditionRule = 3
	// WarnsOfUnknownGroups warns if the manifest names a host group that is not in the inventory.
	WarnsOfUnknownGroups EditionRule = 3
	// ReadsAnsibleConfig reads the settings of ansible.cfg.
	ReadsAnsibleConfig EditionRule = 3
	// ReadsBecomePassword reads ansible_become_password.
	ReadsBecomePassword EditionRule = 3
	// JoinsConvergedHosts prints all hosts without changes on one line of the report.
	JoinsConvergedHosts EditionRule = 3
	// LeavesOutForeignHosts skips hosts whose connection type is for Windows or a network device.
	LeavesOutForeignHosts EditionRule = 3
	// KeepsSudoOff does not use sudo on a host whose inventory disables it, even with --ask-sudo.
	KeepsSudoOff EditionRule = 3
	// RefusesMissingHostValues refuses a local apply that lacks the inventory variables which the host normally gets over
	// ssh.
	RefusesMissingHostValues EditionRule = 3
)

// Edition 3: pruning.
const (
	// ExpiresLeavers expires a removed user's account if its deletion is delayed, or if it owns files that are kept.
	ExpiresLeavers EditionRule = 3
	// PrunesAccess prunes the group memberships and ssh keys that settle added, once they are no longer declared.
	PrunesAccess EditionRule = 3
	// ComparesFacts allows pruning an orphaned object whose resource used a declared fact, if the fact's value is
	// unchanged.
	ComparesFacts EditionRule = 3
	// KeepsForTwins keeps a script type's orphaned object if its resource now names another existing object, which may be
	// the same one spelled differently.
	KeepsForTwins EditionRule = 3
	// PrunesAfterDependents prunes a script type's object only after the resources that the type lists in `before` have
	// run.
	PrunesAfterDependents EditionRule = 3
	// KeepsDaemonsForGuards keeps an orphaned daemon while `onlyif` blocks a new service, even without `on_refresh: check`.
	KeepsDaemonsForGuards EditionRule = 3
	// KeepsFormerPaths keeps a resource's previous path while its `onlyif` blocks creating the new one.
	KeepsFormerPaths EditionRule = 3
	// WaitsForFailedEdits delays pruning a type's objects while an edited resource of that type keeps failing.
	WaitsForFailedEdits EditionRule = 3
	// ValidatesPrunedEdits runs `validate` on a file when pruning removes a line or block from it.
	ValidatesPrunedEdits EditionRule = 3
	// SparesDaemonsInRepeatedRuns stops an orphaned daemon to retry its failing replacement only if something changed since
	// the last try.
	SparesDaemonsInRepeatedRuns EditionRule = 3
)

// Edition 3: files, services and reports.
const (
	// ReportsWithheldRefreshes reports a refresh that a guard blocked even with -q, and counts it for --detailed-exitcode.
	ReportsWithheldRefreshes EditionRule = 3
	// LabelsByPolicy gives files the SELinux type that the policy specifies, and treats any other type as drift.
	LabelsByPolicy EditionRule = 3
	// WarnsOfSockets warns if an undeclared systemd socket would start a stopped or disabled service.
	WarnsOfSockets EditionRule = 3
	// WarnsOfReviews reports the findings of Footprint.Review, such as an overridden sshd setting, as warnings instead of
	// notes.
	WarnsOfReviews EditionRule = 3
)

// Edition 2: expressions and templates.
const (
	// ComputesAnyOperand evaluates every ${…} that has a reference among its operands, such as ${2 * host.cpus}.
	ComputesAnyOperand EditionRule = 2
	// RefusesStrayTemplateCode rejects Jinja syntax in a settle template, and settle syntax in a Jinja template.
	RefusesStrayTemplateCode EditionRule = 2
	// KeepsComputedWords treats a computed "no" or "off" in a template as a string, and so as true.
	KeepsComputedWords EditionRule = 2
	// IncludesAsAnsible uses Ansible's search order for {% include %}.
	IncludesAsAnsible EditionRule = 2
)

// Edition 2: services.
const (
	// OwesGuardedRefreshes keeps a refresh pending if the `onlyif` of a service with `on_refresh: check` fails.
	OwesGuardedRefreshes EditionRule = 2
	// ForeseesUnits plans a service with a missing unit according to what earlier resources may install, with or without
	// `require`.
	ForeseesUnits EditionRule = 2
)

// Edition 2: hosts.
const (
	// ReadsInventoryValues uses the variables and connection settings of an Ansible inventory.
	ReadsInventoryValues EditionRule = 2
	// ShowsInventory defines `inventory` in expressions, and `groups`, `hostvars` and `inventory_hostname` in Jinja.
	ShowsInventory EditionRule = 2
	// JoinsHostSpellings treats deploy@db1 and db1 as one host in an inventory with groups.
	JoinsHostSpellings EditionRule = 2
	// LimitsByPosition reads web[0:1] in --limit as positions in a group, even if it could also be a range of host names.
	LimitsByPosition EditionRule = 2
	// KeepsIgnoredFilesBehind does not send hosts git-ignored files or other inventories, unless the manifest names them.
	KeepsIgnoredFilesBehind EditionRule = 2
	// AwaitsReboots starts no resource after a command with `reboots` until the host has rebooted.
	AwaitsReboots EditionRule = 2
)
