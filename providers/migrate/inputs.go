package migrate

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"strings"

	"github.com/settle-cm/settle/model/secret"
)

// The file `inputs` has a header, the CRC-32 of its body, and the body. Each string in the body follows its length, a varint.
const (
	// inputs1 is the header of releases before 0.12. The body has pairs of a key and a value.
	inputs1 = "settle inputs 1\n"
	// inputs2 precedes a body with the number of entries, a pool of shared bytes, and the entries. An entry that does not use
	// the pool is a key, the number 0 and a value.
	inputs2 = "settle inputs 2\n"
)

// Inputs converts the file `inputs` from version 1 to version 2. It returns nil if a file of version 1 is damaged.
func Inputs(text []byte) []byte {
	rest, isOld := bytes.CutPrefix(text, []byte(inputs1))
	if !isOld {
		return text
	}
	if len(rest) < crc32.Size || crc32.ChecksumIEEE(rest[crc32.Size:]) != binary.BigEndian.Uint32(rest) {
		return nil
	}
	var entries []byte
	var count uint64
	for rest = rest[crc32.Size:]; len(rest) > 0; count++ {
		key, afterKey, hasKey := cutString(rest)
		value, afterValue, hasValue := cutString(afterKey)
		if !hasKey || !hasValue {
			return nil
		}
		entries = append(appendString(entries, hideInKey(key)), 0)
		entries, rest = appendString(entries, value), afterValue
	}
	body := append(appendString(binary.AppendUvarint(nil, count), ""), entries...)
	return append(binary.BigEndian.AppendUint32([]byte(inputs2), crc32.ChecksumIEEE(body)), body...)
}

// hideInKey hides the URL credentials in the command id that begins a key; see IDs.
func hideInKey(key string) string {
	id, _, _ := strings.Cut(key, "\x00")
	return secret.HideInID(id) + key[len(id):]
}

func cutString(text []byte) (first string, rest []byte, ok bool) {
	length, size := binary.Uvarint(text)
	if size <= 0 || length > uint64(len(text)-size) {
		return "", nil, false
	}
	return string(text[size:][:length]), text[size:][length:], true
}

func appendString(to []byte, text string) []byte {
	return append(binary.AppendUvarint(to, uint64(len(text))), text...)
}
