package ansiblefacts

import (
	"fmt"
	"slices"
	"strings"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/model/value"
)

// Machine computes and caches the Ansible facts of one machine.
type Machine struct {
	Host  value.Map
	Given value.Map             // the facts in Host that the user supplied, such as with --fact
	Ask   func(name string) any // reads a fact not derivable from Host, or returns nil; may be nil

	Interpreter func() string // returns ansible_python_interpreter, or ""; may be nil

	derived value.Map
	found   map[string]py.Value
}

// Names that Ansible defines on every machine. If settle lacks one, using it is an error, because a test such as `is
// defined` would otherwise take a different branch than in Ansible.
const (
	factNames = " all_ipv4_addresses all_ipv6_addresses apparmor architecture bios_date bios_vendor bios_version board_asset_tag board_name board_serial" +
		" board_vendor board_version chassis_asset_tag chassis_serial chassis_vendor chassis_version cmdline date_time device_links devices distribution" +
		" distribution_file_parsed distribution_file_path distribution_file_variety distribution_major_version distribution_release distribution_version dns" +
		" domain effective_group_id effective_user_id env fibre_channel_wwn fips form_factor fqdn hostname hostnqn is_chroot iscsi_iqn kernel kernel_version" +
		" loadavg lsb lvm machine machine_id memfree_mb memory_mb memtotal_mb mounts nodename os_family pkg_mgr proc_cmdline processor" +
		" processor_cores processor_count processor_nproc processor_threads_per_core processor_vcpus product_name product_serial product_uuid product_version" +
		" python_version real_group_id real_user_id selinux selinux_python_present service_mgr swapfree_mb swaptotal_mb system system_capabilities" +
		" system_capabilities_enforced system_vendor uptime_seconds user_dir user_gecos user_gid user_id user_shell user_uid userspace_architecture" +
		" userspace_bits virtualization_role virtualization_tech_guest virtualization_tech_host virtualization_type "
	runNames = " ansible_check_mode ansible_config_file ansible_connection ansible_dependent_role_names ansible_diff_mode ansible_forks ansible_host" +
		" ansible_inventory_sources ansible_play_batch ansible_play_hosts ansible_play_hosts_all ansible_play_name ansible_play_role_names" +
		" ansible_playbook_python ansible_role_name ansible_role_names ansible_run_tags ansible_search_path ansible_skip_tags ansible_ssh_host" +
		" ansible_verbosity ansible_version group_names groups hostvars inventory_dir inventory_file play_hosts playbook_dir role_name role_names role_path" +
		" template_destpath template_fullpath template_host template_mtime template_path template_run_date template_uid "
	partNames = " active alias broadcast description gateway ipv4_secondaries ipv6 module pciid promisc scope speed type features timestamping" +
		" hw_timestamp_filters phc_index id interfaces slaves stp mode "
)

func has(names, name string) bool {
	return !strings.Contains(name, " ") && strings.Contains(names, " "+name+" ")
}

// MayHave reports whether name could be an Ansible fact.
func MayHave(name string) bool {
	return strings.HasPrefix(name, "ansible_") && !has(runNames, name) || name == "inventory_hostname" || name == "inventory_hostname_short"
}

// OfThisRun is like OfRun, but also defines variables such as ansible_check_mode for the current host. isNative selects
// ansible-core 2.19.
func OfThisRun(name string, isNative bool) py.Value {
	switch name {
	case "ansible_check_mode", "ansible_diff_mode": // false even in a plan, which must render what apply would
		return py.Bool(false)
	case "ansible_verbosity":
		return py.Int(0)
	case "ansible_connection":
		return py.Str("ssh")
	case "ansible_version":
		return describeVersion(isNative)
	}
	return OfRun(name)
}

// OfRun returns a value that fails on use if name is a special variable that only Ansible defines, such as
// ansible_play_hosts. Otherwise it returns nil.
func OfRun(name string) py.Value {
	if name == "vars" {
		return &py.Undefined{Name: py.Str(name), Hint: "only Ansible defines vars: write lookup('vars', NAME)", Lacking: true}
	}
	if has(runNames, name) {
		return lacking(name)
	}
	return nil
}

// describeVersion returns ansible_version for the emulated ansible-core release.
func describeVersion(isNative bool) py.Value {
	minor, revision := 14, 18
	if isNative {
		minor, revision = 20, 3
	}
	full, version := py.Str(fmt.Sprintf("2.%d.%d", minor, revision)), &py.Dict{}
	version.Set(py.Str("string"), full)
	version.Set(py.Str("full"), full)
	version.Set(py.Str("major"), py.Int(2))
	version.Set(py.Str("minor"), py.Int(minor))
	version.Set(py.Str("revision"), py.Int(revision))
	return version
}

// convertEnvironment returns ansible_env. Only a few variables such as HOME are available; reading any other is an error.
func convertEnvironment(v any) py.Value {
	variables, isKnown := v.(map[string]string)
	if !isKnown {
		return lacking("ansible_env")
	}
	return &py.Object{What: "the partly known ansible_env", IsMap: true, Get: func(name string) py.Value {
		if text, ok := variables[name]; ok {
			return py.Str(text)
		}
		return lacking("ansible_env." + name)
	}}
}

func lacking(name string) py.Value {
	return &py.Undefined{Name: py.Str(name), Hint: "only Ansible defines " + name, Lacking: true}
}

func unknown(name, reason string) py.Value {
	return &py.Undefined{Name: py.Str(name), Hint: name + " is not known: " + reason, Lacking: true}
}

// Lookup returns the fact with the given name, or nil. MayHave(name) must be true.
func (m *Machine) Lookup(name string) py.Value {
	switch name {
	case "ansible_facts":
		return &py.Object{What: "the set of facts", IsMap: true, Get: m.fact}
	case "ansible_local": // keeps its prefix under ansible_facts too
		return m.fact(name)
	case "inventory_hostname":
		return m.fact("nodename")
	case "inventory_hostname_short":
		return m.fact("hostname")
	}
	return m.fact(strings.TrimPrefix(name, "ansible_"))
}

func (m *Machine) fact(name string) py.Value {
	if m.found == nil {
		m.derived, m.found = derive(m.Host), map[string]py.Value{}
	}
	if _, known := m.found[name]; !known {
		m.found[name] = m.find(name)
	}
	if (name == "python" || name == "python_version") && m.Interpreter != nil {
		if chosen := m.Interpreter(); chosen != "" && chosen != "/usr/bin/python3" && !strings.HasPrefix(chosen, "auto") {
			return unknown("ansible_"+name, "ansible_python_interpreter names another Python than the system's")
		}
	}
	return py.Copy(m.found[name]) // copy, because a template may mutate a list
}

func (m *Machine) find(name string) py.Value {
	switch name {
	case "ansible_local":
		return convertLocal(m.ask("local"))
	case "local":
		return nil
	case "python":
		return convertPython(m.ask(name))
	case "mounts":
		return convertMounts(m.ask(name))
	case "selinux":
		return convertSELinux(m.ask(name))
	case "env":
		return convertEnvironment(m.ask(name))
	case "fips":
		if on, isKnown := m.ask(name).(string); isKnown {
			return py.Bool(on == "1")
		}
	case "domain":
		if fqdn, ok := m.fact("fqdn").(py.Str); ok {
			_, domain, _ := strings.Cut(string(fqdn), ".")
			return py.Str(domain)
		}
	}
	v := m.ask(name)
	if v == nil {
		v, _ = m.derived.At(name)
	}
	switch {
	case v != nil:
		return convert("ansible_"+name, v)
	case has(factNames, name) || strings.HasPrefix(name, "ssh_host_key_"):
		return lacking("ansible_" + name)
	}
	return nil
}

// ask reads a fact from the machine. It returns nil if the user overrode a related fact, and so describes a different
// machine.
func (m *Machine) ask(name string) any {
	topic, _, _ := strings.Cut(name, "_")
	replacedBy := map[string][]string{
		"fqdn": {"fqdn", "hostname"}, "distribution": {"distribution", "version"}, "processor": {"cpus"}, "virtualization": {"virtualization"},
		"python": {"distribution", "version"}, "local": {"hostname"}, "mounts": {"hostname"}, "selinux": {"hostname", "family", "distribution"},
	}[topic]
	if m.Ask == nil || slices.ContainsFunc(m.Given.Keys(), func(key string) bool { return slices.Contains(replacedBy, key) }) {
		return nil
	}
	return m.Ask(name)
}

// convert converts a fact to a template value. Maps have fewer keys than in Ansible, so templates may read single keys but
// not iterate.
func convert(name string, v any) py.Value {
	switch v := v.(type) {
	case int:
		return py.Int(v)
	case []string:
		return py.Strings(v)
	case value.Map:
		if len(v) == 0 {
			return &py.Dict{}
		}
		return &py.Object{What: "the partly known " + name, IsMap: true, Get: func(key string) py.Value {
			if part, ok := v.At(key); ok {
				return convert(name+"."+key, part)
			}
			if has(partNames, key) {
				return lacking(name + "." + key)
			}
			return nil
		}}
	}
	text, _ := value.Text(v)
	return py.Str(text)
}
