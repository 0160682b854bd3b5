package user

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

// ageingFields pairs the password ageing properties with their chage flags, in the order of passwd.Ageing.
var ageingFields = [len(passwd.Ageing{})]struct{ property, flag string }{
	{"password_min_days", "--mindays"}, {"password_max_days", "--maxdays"}, {"password_warn_days", "--warndays"}, {"password_inactive_days", "--inactive"},
}

// ageing has the declared password ageing limits, in days. A nil element is not declared.
type ageing [len(ageingFields)]*int

func decodeAgeing(b *model.Body) (days ageing) {
	const largest = 99999
	for i, field := range ageingFields {
		switch v, ok := b.Values[field.property]; {
		case !ok:
		case v.Int < passwd.Never || v.Int > largest:
			b.Refuse(field.property, fmt.Sprintf("%d is not a valid number of days", v.Int), fmt.Sprintf("write a number from 0 to %d, or -1 for none", largest))
		default:
			days[i] = new(v.Int)
		}
	}
	if least, most := days[passwd.MinDays], days[passwd.MaxDays]; least != nil && most != nil && *most != passwd.Never && *least > *most {
		b.Refuse("password_min_days", "the password would expire before the user may change it", "write a number up to password_max_days")
	}
	return days
}

// setsLimit reports whether the declared ageing can eventually block logins.
func (a ageing) setsLimit() bool {
	return slices.ContainsFunc([]*int{a[passwd.MaxDays], a[passwd.InactiveDays]}, func(days *int) bool { return days != nil && *days != passwd.Never })
}

// compareAgeing compares the password ageing, and stores the new values in c.have for later checks. isRenewed means that
// this change sets the password, which resets its age.
func (c *comparison) compareAgeing(isRenewed bool) {
	if c.ageing == (ageing{}) {
		return
	}
	was := c.have
	var flags []string
	for i, field := range ageingFields {
		days := c.ageing[i]
		if !c.setsDays(i) {
			continue
		}
		c.Differs(field.property, strconv.Itoa(was.Ageing[i]), strconv.Itoa(*days))
		c.have.Ageing[i], flags = *days, append(flags, field.flag, strconv.Itoa(*days))
	}
	if isRenewed {
		c.have.PasswordSet = int(today())
	}
	if flags == nil {
		c.noteExpired()
		return
	}
	if c.have.PasswordSet == passwd.Never && c.have.Ageing[passwd.MaxDays] != passwd.Never { // PAM would count the age from 1970
		c.Differs("last change of the password", "unknown", "today")
		c.have.PasswordSet, flags = int(today()), append(flags, "--lastday", strconv.FormatInt(today(), 10))
	}
	c.Run(slices.Concat([]string{"chage"}, flags, []string{c.name})...)
	wasShut := isShutOut(was, isHash(was.Password))
	c.agesOut = isShutOut(c.have, c.keepsPassword()) && !wasShut
	c.expires = c.agesOut || stopsCommands(c.have, c.keepsPassword()) && !stopsCommands(was, isHash(was.Password))
	if c.changes("password_max_days") || c.changes("password_inactive_days") {
		c.warnOfAgeing()
	}
}

// setsDays reports whether chage must set an ageing field. If this chage cannot set it, an error is added to c.Obstacles.
func (c *comparison) setsDays(field int) bool {
	days := c.ageing[field]
	if days == nil {
		return false
	}
	differs := *days != c.have.Ageing[field]
	if !differs && c.Action != model.ActionCreate { // useradd fills the fields from login.defs
		return false
	}
	if field != passwd.MinDays || !c.lacksMinDays() {
		return true
	}
	if differs {
		c.Obstacles = append(c.Obstacles, errors.New("cannot set password_min_days: this system's chage has no --mindays, as in shadow 4.20; remove the property for this system"))
	}
	return differs
}

// lacksMinDays reports whether chage is known to have no flag for the minimum age.
func (c *comparison) lacksMinDays() bool {
	help := c.ReadHelp("chage")
	return strings.Contains(help, "--maxdays") && !strings.Contains(help, "--mindays")
}

// judgeRemovedPassword handles removing a password that keeps its maximum age: the user could not renew it, and would be
// locked out.
func (c *comparison) judgeRemovedPassword() {
	if !c.removesPassword() || c.expires {
		return
	}
	c.have.PasswordSet = int(today())
	c.expires = c.have.PasswordEnds() != 0
	if !c.changes("password_max_days") && !c.changes("password_inactive_days") { // otherwise compareAgeing has already warned
		c.warnOfAgeing()
	}
}

// keepsPassword reports whether the user will have a usable password. passwd requires the old password to set a new one.
func (c *comparison) keepsPassword() bool {
	return !c.wantsLock() && isHash(cmp.Or(c.password, strings.TrimLeft(c.have.Password, "!")))
}

// isShutOut reports whether a password has expired and the user can no longer change it.
func isShutOut(u passwd.User, hasPassword bool) bool {
	overdue, inactive := int(today())-u.PasswordEnds(), u.Ageing[passwd.InactiveDays]
	return u.PasswordEnds() != 0 && overdue > 0 && (!hasPassword || inactive != passwd.Never && overdue > inactive)
}

// stopsCommands reports whether password expiry blocks commands over ssh now, or will later because there is no password to
// renew.
func stopsCommands(u passwd.User, hasPassword bool) bool {
	return u.PasswordEnds() != 0 && (!hasPassword || int64(u.PasswordEnds()) < today())
}

// noteExpired adds a note if the password has already expired. checkExpiry covers accounts without a password.
func (c *comparison) noteExpired() {
	if c.keepsPassword() && stopsCommands(c.have, true) {
		c.Note("the password has expired, which also stops logins by key and cron jobs; " +
			"to start its age again, run: chage --lastday $(date +%F) " + c.name)
	}
}

// warnOfAgeing reports how a new maximum password age affects the user's logins. PAM also applies it to key logins and cron
// jobs.
func (c *comparison) warnOfAgeing() {
	ends := c.have.PasswordEnds()
	if ends == 0 || c.locked != nil && *c.locked {
		return
	}
	date := formatDay(ends)
	const renew = "; to start its age again, run first: chage --lastday $(date +%F) "
	switch hasPassword := c.keepsPassword(); {
	case !hasPassword:
		c.Warn(c.describeEndOfLogins(ends))
	case isShutOut(c.have, hasPassword):
		c.Warn(fmt.Sprintf("this locks %s out, also by key: the password counts as expired since %s, "+
			"which is more than the inactive days%s", c.name, date, renew+c.name))
	case int64(ends) < today():
		c.Warn(fmt.Sprintf("the password counts as expired since %s: commands over ssh, also by key, "+
			"and cron jobs fail until %s changes it%s", date, c.name, renew+c.name))
	default:
		c.Note("the password expires after " + date + "; a login by key then demands a new one too")
	}
}

func (c *comparison) describeEndOfLogins(day int) string {
	return fmt.Sprintf("%s has no password to change, so logins by key and cron jobs end after %s; set password_max_days: -1", c.name, formatDay(day))
}
