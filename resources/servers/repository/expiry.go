package repository

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"time"
)

// This file reads the expiry time of version 4 OpenPGP keys (RFC 9580, 5.2.3). No signature is verified, because the result
// only decides whether to download the key again.

// Signature subpacket types.
const (
	subpacketCreated  = 2
	subpacketLifetime = 9
)

// validity is the lifetime of a primary key or a subkey, in seconds.
type validity struct {
	created  uint32 // key creation, in Unix time
	signed   uint32 // newest self-signature, in Unix time
	lifetime uint32 // from that signature; 0 means no expiry
}

func (v validity) end() time.Time { return time.Unix(int64(v.created)+int64(v.lifetime), 0).UTC() }

func (v validity) isOver(now time.Time) bool { return v.lifetime > 0 && !now.Before(v.end()) }

// listValidities returns the validity of the primary key, followed by each subkey's.
func (k publicKey) listValidities() (all []validity) {
	id, _ := hex.DecodeString(k.fingerprint[len(k.fingerprint)-16:])
	for data := k.packets; len(data) > 0; {
		p, err := cutPacket(data)
		if err != nil {
			break
		}
		data = data[len(p.whole):]
		switch {
		case p.tag == tagPublicKey || p.tag == tagPublicSubkey:
			all = append(all, validity{created: readSeconds(p.body[min(1, len(p.body)):])})
		case p.tag == tagSignature && bytes.Contains(p.body, id): // a self-signature
			last := &all[len(all)-1]
			if signed, lifetime := readBinding(p.body); signed > last.signed {
				last.signed, last.lifetime = signed, lifetime
			}
		}
	}
	return all
}

// readBinding returns the creation time and key lifetime from a user ID certification or subkey binding signature. Both are
// 0 for any other signature.
func readBinding(body []byte) (signed, lifetime uint32) {
	const head, firstCertification, lastCertification, subkeyBinding = 6, 0x10, 0x13, 0x18
	if len(body) < head || body[0] != 4 || (body[1] < firstCertification || body[1] > lastCertification) && body[1] != subkeyBinding {
		return 0, 0
	}
	area := body[head:min(len(body), head+int(binary.BigEndian.Uint16(body[4:])))]
	for subpacket, rest := cutSubpacket(area); len(subpacket) > 0; subpacket, rest = cutSubpacket(rest) {
		switch subpacket[0] & 0x7f { // the high bit is the "critical" flag
		case subpacketCreated:
			signed = readSeconds(subpacket[1:])
		case subpacketLifetime:
			lifetime = readSeconds(subpacket[1:])
		}
	}
	return signed, lifetime
}

// cutSubpacket splits off the first subpacket, without its length prefix. It returns nil if the data is truncated.
func cutSubpacket(area []byte) (subpacket, rest []byte) {
	var head [5]byte
	copy(head[:], area)
	start, length := uint64(1), uint64(head[0])
	if head[0] == 255 {
		start, length = 5, uint64(binary.BigEndian.Uint32(head[1:]))
	} else if head[0] >= 192 {
		start, length = 2, uint64(head[0]-192)<<8+uint64(head[1])+192
	}
	if start+length > uint64(len(area)) {
		return nil, nil
	}
	return area[start : start+length], area[start+length:]
}

func readSeconds(data []byte) uint32 {
	if len(data) < 4 {
		return 0
	}
	return binary.BigEndian.Uint32(data)
}

// countExpired returns how many keys and subkeys have expired.
func countExpired(keys []publicKey, now time.Time) (n int) {
	for _, k := range keys {
		for _, v := range k.listValidities() {
			if v.isOver(now) {
				n++
			}
		}
	}
	return n
}

// findEnd returns when the keyring's last primary key expired, or the zero time if any is still valid.
func findEnd(keyring string, now time.Time) (end time.Time) {
	keys, _ := parseKeys([]byte(keyring)) // a damaged keyring yields no keys
	for _, k := range keys {
		primary := k.listValidities()[0]
		if !primary.isOver(now) {
			return time.Time{}
		}
		if primary.end().After(end) {
			end = primary.end()
		}
	}
	return end
}
