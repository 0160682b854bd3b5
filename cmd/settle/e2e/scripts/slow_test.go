package scripts

import (
	"path/filepath"
	"slices"
	"strings"
)

// slowScripts run only in the long tier, like the scripts with the line "[!long] skip". Each computes for half
// a second or more, and tests a detail of a feature that has another script in the usual tier.
var slowScripts = strings.Fields(`
	access_dropped_property access_of_types archive_foreign archive_new_source archive_new_url creates_protects creates_refreshed
	dotenv_inputs exec_corrected exec_default_environment exec_differing_outputs exec_implied_inputs exec_linked_inputs
	exec_orphaned_outputs exec_required_outputs exec_unexpanded file_large_foreign file_tree_foreign for_each_creates
	for_each_missed_output for_each_prune for_each_prune_failed for_each_prune_unverified for_each_prune_user_files
	graph_failure_holds graph_failure_removals guard_after_failure on_request_before on_request_fact on_request_values
	on_request_values_hold pipeline_goes_on provision_no_certificate saved_plan_bound_inputs ssh_log ssh_on_request_values
	ssh_plan_order state_environments state_travels_paths state_travels_tokens task_altered_output task_checks task_concurrent
	task_fact_moment task_form_lock task_github task_lists task_messages task_namespaces task_reloads task_require
	task_required_variables task_steps_later task_streams task_two_checkouts task_undo_records task_values_state task_values_undo
	task_wait type_data undo_access undo_database_access undo_narrowed_rule undo_release_parts undo_release_retries undo_release_rule
	undo_rolled_back undo_task_before_refresh undo_unseen_sources undo_unverified upgrade_stop
`)

// isSlow reports whether slowScripts lists the script that runs in the directory work.
func isSlow(work string) bool {
	return slices.Contains(slowScripts, strings.TrimPrefix(filepath.Base(work), "script-"))
}
