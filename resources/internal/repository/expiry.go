package repository

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"time"
)

// This file reads when a key of version 4 expires (RFC 9580, 5.2.3). The answer only decides
// whether the key is downloaded again, so no signature is verified for it.

// The types of the subpackets of a signature.
const (
	subpacketCreated  = 2
	subpacketLifetime = 9
)

// validity is the lifetime of a primary key or a subkey, in seconds.
type validity struct {
	created  uint32 // of the key, since 1970
	signed   uint32 // of the newest signature that the key has of its owner, since 1970
	lifetime uint32 // that this signature states; 0 is for ever
}

func (v validity) end() time.Time { return time.Unix(int64(v.created)+int64(v.lifetime), 0).UTC() }

func (v validity) isOver(now time.Time) bool { return v.lifetime > 0 && !now.Before(v.end()) }

// listValidities returns the validity of the primary key, and then those of its subkeys.
func (k publicKey) listValidities() (all []validity) {
	id, _ := hex.DecodeString(k.fingerprint[len(k.fingerprint)-16:]) // settle has encoded it
	for data := k.packets; len(data) > 0; {
		p, err := cutPacket(data)
		if err != nil {
			break
		}
		data = data[len(p.whole):]
		switch {
		case p.tag == tagPublicKey || p.tag == tagPublicSubkey:
			all = append(all, validity{created: readSeconds(p.body[min(1, len(p.body)):])})
		case p.tag == tagSignature && bytes.Contains(p.body, id): // it names the key as its issuer
			last := &all[len(all)-1]
			if signed, lifetime := readBinding(p.body); signed > last.signed {
				last.signed, last.lifetime = signed, lifetime
			}
		}
	}
	return all
}

// readBinding returns the time of a signature that binds a name or a subkey to a key, and the
// lifetime in it. Both are 0 for any other signature.
func readBinding(body []byte) (signed, lifetime uint32) {
	const head, firstCertification, lastCertification, subkeyBinding = 6, 0x10, 0x13, 0x18
	if len(body) < head || body[0] != 4 || (body[1] < firstCertification || body[1] > lastCertification) && body[1] != subkeyBinding {
		return 0, 0
	}
	area := body[head:min(len(body), head+int(binary.BigEndian.Uint16(body[4:])))]
	for subpacket, rest := cutSubpacket(area); len(subpacket) > 0; subpacket, rest = cutSubpacket(rest) {
		switch subpacket[0] & 0x7f { // the first bit marks it as critical
		case subpacketCreated:
			signed = readSeconds(subpacket[1:])
		case subpacketLifetime:
			lifetime = readSeconds(subpacket[1:])
		}
	}
	return signed, lifetime
}

// cutSubpacket returns the first subpacket from its type on, nil when there is no whole one.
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

// findEnd returns when the last key of a keyring has expired, the zero time while one is valid.
func findEnd(keyring string, now time.Time) (end time.Time) {
	keys, _ := parseKeys([]byte(keyring)) // a damaged keyring has none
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
