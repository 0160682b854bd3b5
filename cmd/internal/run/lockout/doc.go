// Package lockout decides whether a run has closed a login, and what follows. The supervisor holds one [Policy], and an undo asks [RuleOnUndo].
//
// The policy has three sources. The key access gives a test (package tested). A run over ssh has a real login. Until
// an admin has passed that test, and without that login, it falls back on guesses (package guessed).
//
// Take the admin ana, and a timer whose run mistypes her name in AllowUsers:
//
//  1. [Policy.Begin] tests access before the first change. ana gets in, so the guesses stay off.
//  2. After the last change, [Policy.Judge] tests again. Nobody gets in, so [Policy.IsLockOut] holds.
//  3. [Policy.ListLayers] gives an order for each layer. In that of sshd, [RuleOnUndo] keeps all but the file.
//  4. [Policy.EndLayer] has sshd read the former file. Its test lets ana in, so no further layer goes back.
//  5. [Policy.Finish] reports the last rows, and [Policy.Save] stores what the next run has to know.
//
// The answers to these questions are in one file each:
//
//	When is the key access tested?                          access.go
//	When is it tested who must stay out?                    outsiders.go
//	When is the login of a run over ssh tried?              login.go
//	What counts while sshd has not read its files?          unread.go
//	When does a wrong file of sudoers get a note?           sudoers.go
//	What does an order for an undo say of logins?           orders.go
//	Which objects does an undo leave for the logins?        keep.go
//	What does settle undo say of access that returns?       reentries.go
package lockout
