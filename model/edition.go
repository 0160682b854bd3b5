package model

// An EditionRule is a difference of behaviour between two editions. Its value is the first edition in which it
// holds, so rules cannot be told apart by comparing them. Code asks for a rule, and never for the number:
//
//	if model.ExpiresLeavers.In(manifest.Edition) {
//
// The rules follow the tables of the page editions.md. The library's types are programs, which
// read their edition from SETTLE_EDITION.
type EditionRule int

// In reports whether the rule holds in an edition. 0 counts as edition 1.
func (r EditionRule) In(edition int) bool { return edition >= int(r) }

// Edition 3: undo and checks.
const (
	// UndoesByDefault makes auto the default of the key undo.
	UndoesByDefault EditionRule = 3
	// RestartsSSHDBehindSocket restarts an sshd behind its socket, also with refresh: reload.
	RestartsSSHDBehindSocket EditionRule = 3
	// AsksShippedChecks asks the checks of the library's types.
	AsksShippedChecks EditionRule = 3
	// ComparesSSHSources judges a firewall by the sources from which it admitted ssh before the run.
	ComparesSSHSources EditionRule = 3
)

// Edition 3: types and roles.
const (
	// ImposesEditionOnTypes gives the resources of a type the manifest's edition, also if the type says edition: 1.
	ImposesEditionOnTypes EditionRule = 3
	// EnforcesDemands makes a conflict of a default that is a demand and another value in a second declaration.
	EnforcesDemands EditionRule = 3
	// ReadsOutputs evaluates ${output.…}, and code that names only outputs.
	ReadsOutputs EditionRule = 3
	// SeparatesSharingInstances lets the other instances of a shared resource go on when a requirement of one fails.
	SeparatesSharingInstances EditionRule = 3
	// SharedResourcesAwaitFacts makes a shared resource wait for a fact in the when of any of its declarations.
	SharedResourcesAwaitFacts EditionRule = 3
	// RolesSeePlay shows a role the vars of the manifest and the values of the other roles.
	RolesSeePlay EditionRule = 3
	// RanksRoleVars reads vars/main.yml with a role's defaults, and lets the files in vars win over the inventory.
	RanksRoleVars EditionRule = 3
	// ChoosesValuesByFact lets a type choose a file of values by a fact.
	ChoosesValuesByFact EditionRule = 3
	// UsesNewHostname gives host.hostname and host.fqdn the name that the run is about to set.
	UsesNewHostname EditionRule = 3
	// FailsOnSecondLook fails a resource whose object differs again at the end of the run.
	FailsOnSecondLook EditionRule = 3
	// RefusesUnsavedLosses refuses a change that destroys more than a backup takes.
	RefusesUnsavedLosses EditionRule = 3
	// OrdersByShippedNeeds orders a resource of a shipped type by its needs.
	OrdersByShippedNeeds EditionRule = 3
	// RefusesContradictions fails the later of two resources that print one @object and differ in a property.
	RefusesContradictions EditionRule = 3
)

// Edition 3: vaults and secrets.
const (
	// StopsForClosedVaults stops a host whose vault a password does not open, or whose closed vault may replace a value.
	StopsForClosedVaults EditionRule = 3
	// RefusesEncryptedCopies refuses to write a vault as it is, under template or source, without decrypt: false.
	RefusesEncryptedCopies EditionRule = 3
	// KeepsPasswordFilesBehind sends no host a file that holds, or may hold, the password of a vault.
	KeepsPasswordFilesBehind EditionRule = 3
	// DecryptsByDefaults decrypts a vault under source when decrypt is only in the defaults.
	DecryptsByDefaults EditionRule = 3
	// SparesClearTexts keeps the keys and clear texts readable in a list with a secret that Jinja has computed.
	SparesClearTexts EditionRule = 3
	// HidesDecryptedLines hides what looks like a password or a key of a decrypted source in the output of commands.
	HidesDecryptedLines EditionRule = 3
	// HidesURLCredentials makes a secret of the credentials of a URL, also in a name, an identity or a record.
	HidesURLCredentials EditionRule = 3
	// NotesSpareSecrets notes the secrets that a host gets although it may not use them.
	NotesSpareSecrets EditionRule = 3
	// NotesSecretObjects notes that pruning cannot remove an object whose name has a secret.
	NotesSecretObjects EditionRule = 3
)

// Edition 3: logins.
const (
	// RefusesLockOuts refuses a lock-out by the age of a password or after sudo su -, also without declared ageing.
	RefusesLockOuts EditionRule = 3
	// TestsAccess accepts the key access.
	TestsAccess EditionRule = 3
	// WarnsOfEndedLogins warns of a file whose new owner, group or mode ends an account's logins by key.
	WarnsOfEndedLogins EditionRule = 3
)

// Edition 3: hosts.
const (
	// RefusesOlderCheckouts stops a host to which a commit was applied that the checkout lacks.
	RefusesOlderCheckouts EditionRule = 3
	// JoinsCheckouts counts two checkouts of one manifest as one project, such as an operator's and a timer's.
	JoinsCheckouts EditionRule = 3
	// GuardsHostIdentity prunes nothing on a host under another name, and refuses two names for one login.
	GuardsHostIdentity EditionRule = 3
	// WarnsOfUnknownGroups warns of a group that the manifest names and the inventory lacks.
	WarnsOfUnknownGroups EditionRule = 3
	// ReadsAnsibleConfig reads the settings of ansible.cfg.
	ReadsAnsibleConfig EditionRule = 3
	// ReadsBecomePassword reads ansible_become_password.
	ReadsBecomePassword EditionRule = 3
	// JoinsConvergedHosts prints the converged hosts of a report in one line.
	JoinsConvergedHosts EditionRule = 3
	// LeavesOutForeignHosts leaves out a host with a connection to Windows or to a network device.
	LeavesOutForeignHosts EditionRule = 3
	// KeepsSudoOff uses no sudo with --ask-sudo on a host whose inventory turns sudo off.
	KeepsSudoOff EditionRule = 3
	// RefusesMissingHostValues refuses a local apply without the values that the inventory gives the host over ssh.
	RefusesMissingHostValues EditionRule = 3
)

// Edition 3: pruning.
const (
	// ExpiresLeavers expires a departing account whose removal waits, or that owns files that stay.
	ExpiresLeavers EditionRule = 3
	// PrunesAccess prunes the memberships and keys that settle has given, and that have left the manifest.
	PrunesAccess EditionRule = 3
	// ComparesFacts prunes an object that depends on a fact with the same value as before.
	ComparesFacts EditionRule = 3
	// KeepsForTwins keeps the object of a program whose resource now finds another one present, or may do so.
	KeepsForTwins EditionRule = 3
	// PrunesAfterDependents prunes the object of a program after the resources that its type names in before.
	PrunesAfterDependents EditionRule = 3
	// KeepsDaemonsForGuards keeps a departing daemon while onlyif stops a new service, also without on_refresh: check.
	KeepsDaemonsForGuards EditionRule = 3
	// KeepsFormerPaths keeps the former path of a resource while its onlyif stops it from making the new one.
	KeepsFormerPaths EditionRule = 3
	// WaitsForFailedEdits delays the removals of a type while a resource of that type fails to apply an edit.
	WaitsForFailedEdits EditionRule = 3
	// ValidatesPrunedEdits makes a file pass the validate of a line or block that pruning removes from it.
	ValidatesPrunedEdits EditionRule = 3
	// SparesDaemonsInRepeatedRuns stops a departing daemon for a failing successor only after a change.
	SparesDaemonsInRepeatedRuns EditionRule = 3
)

// Edition 3: files, services and reports.
const (
	// ReportsWithheldRefreshes shows a refresh that a guard withholds with -q, and counts it for --detailed-exitcode.
	ReportsWithheldRefreshes EditionRule = 3
	// LabelsByPolicy gives files the SELinux type of the policy, and counts another type as drift.
	LabelsByPolicy EditionRule = 3
	// WarnsOfSockets warns of a stopped or disabled service that an undeclared socket would start.
	WarnsOfSockets EditionRule = 3
	// WarnsOfReviews makes a warning of each finding of Footprint.Review, such as an overridden setting of sshd.
	WarnsOfReviews EditionRule = 3
)

// Edition 2: expressions and templates.
const (
	// ComputesAnyOperand makes an expression of every ${…} with a path among its operands.
	ComputesAnyOperand EditionRule = 2
	// RefusesStrayTemplateCode refuses code in the syntax of one template language where the other one is read.
	RefusesStrayTemplateCode EditionRule = 2
	// KeepsComputedWords treats a computed no or off as a string, and so as true, in a template.
	KeepsComputedWords EditionRule = 2
	// IncludesAsAnsible searches the file of {% include %} in Ansible's order.
	IncludesAsAnsible EditionRule = 2
)

// Edition 2: services.
const (
	// OwesGuardedRefreshes keeps the refresh owed when the onlyif of a service with on_refresh: check fails.
	OwesGuardedRefreshes EditionRule = 2
	// ForeseesUnits plans a service with a missing unit by what earlier resources may install, required or not.
	ForeseesUnits EditionRule = 2
)

// Edition 2: hosts.
const (
	// ReadsInventoryValues makes values of the variables of an Ansible inventory, and follows its connection settings.
	ReadsInventoryValues EditionRule = 2
	// ShowsInventory gives a manifest inventory, and its Jinja groups, hostvars and inventory_hostname.
	ShowsInventory EditionRule = 2
	// JoinsHostSpellings makes one host of deploy@db1 and db1 in a file of hosts with groups.
	JoinsHostSpellings EditionRule = 2
	// LimitsByPosition reads web[0:1] in --limit as positions in a group, also where it could name other hosts.
	LimitsByPosition EditionRule = 2
	// KeepsIgnoredFilesBehind sends no file that git ignores, and no other inventory, unless the manifest names it.
	KeepsIgnoredFilesBehind EditionRule = 2
	// AwaitsReboots starts nothing after a command with reboots until the host has booted again.
	AwaitsReboots EditionRule = 2
)
