package importer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/ansiblecfg"
)

func convertDatabaseRole(c *conversion) {
	for flag := range strings.FieldsSeq(strings.ToLower(strings.ReplaceAll(c.text("role_attr_flags"), ",", " "))) {
		property, isOff := strings.CutPrefix(flag, "no")
		if !slices.Contains([]string{"superuser", "createdb", "createrole", "login", "replication", "inherit", "bypassrls"}, property) {
			c.decide("settle cannot read its role_attr_flags: write a property for each flag, such as createdb")
		}
		c.main.set(property, word(fmt.Sprint(!isOff)))
	}
}

func convertDatabase(c *conversion) {
	if c.text("lc_ctype") != c.text("lc_collate") {
		c.decide("a postgres_database has one locale for lc_collate and lc_ctype")
	}
}

// convertDatabaseUser converts the `priv` parameter of mysql_user, such as shop.*:SELECT,GRANT/log.*:ALL.
func convertDatabaseUser(c *conversion) {
	var grants []string
	for part := range strings.SplitSeq(c.text("priv"), "/") {
		object, rights, ok := strings.Cut(part, ":")
		if !ok || ansiblecfg.IsTemplate(rights) || strings.ContainsAny(rights, "(}") {
			grants = nil
			break
		}
		if strings.ContainsAny(tag().ReplaceAllString(c.guess(object), ""), "_%") && !strings.Contains(object, "`") {
			c.remark("To settle, _ and % in the name of a database are no wildcards, so the first apply replaces this grant.")
		}
		rights = strings.TrimSuffix(strings.ReplaceAll(strings.ToLower(rights)+",", "grant,", "grant option,"), ",")
		grants = append(grants, strings.ReplaceAll(rights, ",", ", ")+" on "+object)
	}
	switch {
	case grants != nil:
		c.main.set("grants", oneOrList(grants, 0))
	case c.Argument("priv") != nil:
		c.decide(`settle cannot read its priv: list the rights under grants, such as "all on shop.*"`)
	}
}

// convertGrant converts the forms of postgresql_privs that the `grants` property can express.
func convertGrant(c *conversion) {
	rights, objects := strings.ToLower(c.text("privs", "priv")), c.text("objs", "obj")
	schema, kind := cmp.Or(c.text("schema"), "public"), cmp.Or(c.text("type"), "table")
	var on string
	switch {
	case rights == "" || ansiblecfg.IsTemplate(rights) || strings.Contains(objects, ","):
	case kind == "database" && (objects == "" || objects == c.main.name):
		on = "database " + c.main.name
	case kind == "schema":
		on = "schema " + objects
	case (kind == "table" || kind == "sequence") && objects == "ALL_IN_SCHEMA":
		on = "all " + kind + "s in schema " + schema
		c.remark("settle also grants this on the " + kind + "s that are created later.")
	case kind == "table" || kind == "sequence":
		on = kind + " " + schema + "." + objects
	}
	if on == "" {
		c.decide("it is unknown which rights it grants: write grants of the postgres_database")
	}
	c.main.set("grants", str(strings.ReplaceAll(rights, ",", ", ")+" on "+on+" to "+strings.ReplaceAll(c.text("roles", "role"), ",", ", ")))
}
