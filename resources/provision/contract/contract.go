// Package contract holds the contract with the helper of a provision: Input is
// encoded for the helper, ParseReply reads its answer, and Judge decides what
// the answer asks for. It takes bytes and returns values; it touches nothing of
// the machine.
//
// The reply has a reader of its own. encoding/json accepts duplicate keys, repairs invalid text and reports no path. A
// reply decides how a server is configured, so all of these must be errors.
package contract
