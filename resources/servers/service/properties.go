package service

import "github.com/settle-cm/settle/model"

// example has the uses that most people come for.
const example = `- nginx:
    enable: true
    refresh: reload
    subscribe: file#/etc/nginx/nginx.conf
- apt-daily.timer: {ensure: stopped, enable: false}`

const more = `settle looks at the service itself, in a plan too: no creates, onlyif or unless is needed. With systemd it runs systemctl show, and systemctl is-enabled for units that are not enabled, once for all services; with OpenRC it runs rc-service status.

A service that is as declared is left alone. Only a change of a resource to which it subscribes restarts it. It waits for files of the manifest that are its unit file or drop-ins. systemd loads such a file as soon as settle has changed it (daemon-reload), also when no service is declared. That needs root and a running systemd, and restarts nothing. If it fails, or the run is killed first, the next apply begins with it.

If a plan finds no unit, the service "may run" after a package or a command that has work, and fails otherwise. Without require on that resource, it also fails if its name looks like a typo for an existing unit, or if parallel is above 1.

To start or restart a socket whose service runs, settle restarts that service and its dependents. A plan names them, unless the socket is new. A service with a refresh of its own then restarts twice.

A failure shows the last lines that the service wrote.`

var properties = []model.Property{
	{
		Name: "unit", Kind: model.Line, Default: "the name", Meaning: "the unit; .service is added to a unit without a suffix",
		More:    `Any kind of unit: nginx, backup@daily.timer, app.socket, srv.mount. A template needs an instance: app@blue.`,
		Example: "backup@daily.timer",
	},
	{
		Name: "ensure", Kind: model.Choice, Choices: []string{"running", "stopped", "any"}, Default: "running", Demand: true, Neutral: "any",
		Meaning: "whether the service must run; with any, only the other properties count",
		More: `systemd's words active, reloading and refreshing count as running. So does a oneshot with RemainAfterExit that has finished; one without it never runs, and is an error. settle waits for a unit that is starting. A unit that systemd restarts again and again does not run.

A failed unit counts as stopped.

Where no service manager runs, as in a container or while an image is built, only any is possible: enable and masked then change files alone.`,
		Example: "stopped",
	},
	{
		Name: "enable", Kind: model.Bool, Default: "unchanged", Meaning: "whether the service starts at boot",
		More: `A static unit has no [Install] section, and a generated one comes from another file such as /etc/fstab. Neither can be enabled. That is a warning, but a static unit of your own that no timer, socket or path starts is unmet. With true, settle also enables a unit that is only linked or enabled-runtime.

When the [Install] section of an enabled unit changes, settle makes the links that it newly asks for, and removes those that it no longer asks for. Other links stay, such as those of systemctl add-wants.

systemd does not report whether an indirect unit is enabled (its [Install] section names other units). Each run enables it, and a plan says "may run". It counts as changed only when systemctl made a link. With false, settle disables the units under its Also=, unless the manifest enables one of them.

With OpenRC a service is added to the runlevel default. One in boot or sysinit is enabled, too.`,
		Example: "true",
	},
	{
		Name: "masked", Kind: model.Bool, Default: "unchanged", Meaning: "whether the service is masked, so that nothing can start it (systemd only)",
		More:    `A masked unit has to be stopped, too: masked: true needs ensure: stopped or any. A unit whose file is in /etc/systemd/system cannot be masked; remove the file instead.`,
		Example: "true",
	},
	{
		Name: "refresh", Kind: model.Choice, Choices: []string{"restart", "reload", "reload_or_restart"}, Default: "restart",
		Meaning: "what a refresh does with a running service, after a resource that it subscribes to has changed",
		More: `A unit that does not run is started instead, which makes it read its configuration as well. With ensure: stopped a refresh does nothing, and with ensure: any it starts nothing.

With on_refresh: check the guards decide: the service takes the refresh when they pass. When onlyif fails, the refresh stays owed.

A refresh that fails stays owed: the next run tries it again.

A refresh of a unit such as postgresql fails if it brings down a running part, such as postgresql@15-main. With undo: auto, the run is then rolled back if the part had been up for ten seconds. Otherwise the next apply repeats the refresh.

While sshd gets its ports from ssh.socket, it is restarted instead of reloaded, because a reload would close those ports on Debian.`,
		Example: "reload",
	},
	{
		Name: "restart_on", Kind: model.Refs, Meaning: "like subscribe, and a change of these resources restarts the service, whatever refresh says",
		More:    `A restart covers a reload, so the service acts once. It is also restarted for a refresh that is owed by a resource to which it no longer subscribes.`,
		Example: "file#/etc/systemd/system/app.service",
	},
	{
		Name: "steady", Kind: model.Duration, Default: "1s", Meaning: "how long the service must keep running after a start, restart or reload; 0 turns this check off",
		More:    `For the service manager, a program that dies right after its start has succeeded. settle watches it for this time, and the resource fails when the unit has stopped or was restarted meanwhile. Other resources run in this time, unless fail_fast is set. A unit that the service manager restarted by itself less than ten seconds ago is watched too.`,
		Example: "5s",
	},
	{
		Name: "provider", Kind: model.Choice, Choices: []string{"systemd", "openrc"}, Default: "detected automatically", Meaning: "the service manager",
		Example: "systemd",
	},
}
