package repository

import (
	"bytes"
	"crypto/sha1"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// This file parses OpenPGP key files (RFC 9580) and computes fingerprints, because minimal servers have no gpg. Signatures
// are verified by the package manager, not here.

const (
	armorBegin = "-----BEGIN PGP PUBLIC KEY BLOCK-----"
	armorEnd   = "-----END PGP PUBLIC KEY BLOCK-----"
)

// OpenPGP packet tags.
const (
	tagSignature    = 2
	tagSecretKey    = 5
	tagPublicKey    = 6
	tagSecretSubkey = 7
	tagUserID       = 13
	tagPublicSubkey = 14
	tagAttribute    = 17
)

var (
	errNoKey   = errors.New("it is not an OpenPGP public key")
	errDamaged = errors.New("the key is damaged or cut short")
	errSecret  = errors.New("it is a secret key: export the public one with gpg --export")
)

// publicKey is a primary key with its subkeys, names and signatures.
type publicKey struct {
	fingerprint string
	packets     []byte
}

// parseKeys parses binary or ASCII-armored keys. It drops packets that are not part of a key, such as gpg's trust packets.
func parseKeys(content []byte) (keys []publicKey, err error) {
	data, err := dearmor(content)
	for err == nil && len(data) > 0 {
		var p packet
		if p, err = cutPacket(data); err != nil {
			break
		}
		data = data[len(p.whole):]
		switch {
		case p.tag == tagSecretKey || p.tag == tagSecretSubkey:
			err = errSecret
		case p.tag == tagPublicKey:
			found := publicKey{packets: slices.Clone(p.whole)}
			found.fingerprint, err = fingerprintOf(p.body)
			keys = append(keys, found)
		case len(keys) == 0:
			err = errNoKey
		case slices.Contains([]byte{tagSignature, tagUserID, tagPublicSubkey, tagAttribute}, p.tag):
			last := &keys[len(keys)-1]
			last.packets = append(last.packets, p.whole...)
		}
	}
	if err != nil {
		return nil, err
	}
	return keys, nil
}

// dearmor decodes all ASCII-armored blocks in content. Binary content is returned unchanged.
func dearmor(content []byte) ([]byte, error) {
	text := model.DecodeText(string(content))
	switch {
	case len(content) > 12 && bytes.Equal(content[8:12], []byte("KBXf")):
		return nil, errors.New("it is a keybox of gpg: export the key with gpg --export")
	case len(text) > 0 && text[0]&0x80 != 0:
		return content, nil
	case strings.Contains(text, "-----BEGIN PGP PRIVATE KEY BLOCK-----"):
		return nil, errSecret
	case !strings.Contains(text, armorBegin):
		return nil, errNoKey
	}
	var data []byte
	for _, block := range strings.Split(text, armorBegin)[1:] {
		block, _, isWhole := strings.Cut(block, armorEnd)
		packets, err := decodeBlock(block)
		if !isWhole || err != nil {
			return nil, errDamaged
		}
		data = append(data, packets...)
	}
	return data, nil
}

// decodeBlock decodes the text between an armored block's BEGIN and END lines.
func decodeBlock(block string) ([]byte, error) {
	var digits strings.Builder
	sum := ""
	for _, line := range strings.FieldsFunc(block, func(c rune) bool { return c == '\n' || c == '\r' }) {
		switch line = strings.TrimSpace(line); {
		case strings.Contains(line, ":"): // a header
		case len(line) == len("=abcd") && line[0] == '=':
			sum = line
		default:
			digits.WriteString(line)
		}
	}
	data, err := base64.StdEncoding.DecodeString(digits.String())
	if err == nil && (len(data) == 0 || sum != "" && sum != checksumLine(data)) {
		err = errDamaged
	}
	return data, err
}

type packet struct {
	tag         byte
	whole, body []byte
}

// cutPacket returns the first packet. It rejects indefinite and partial lengths, which keys never use.
func cutPacket(data []byte) (packet, error) {
	var head [6]byte
	copy(head[:], data)
	var start int
	tag, length := head[0]&0x3f, uint64(0)
	switch isOld := head[0]&0x40 == 0; {
	case head[0]&0x80 == 0, isOld && head[0]&3 == 3:
		return packet{}, errDamaged
	case isOld:
		tag, start = tag>>2, 1+1<<(head[0]&3)
		for _, digit := range head[1:start] {
			length = length<<8 | uint64(digit)
		}
	case head[1] < 192:
		start, length = 2, uint64(head[1])
	case head[1] < 224:
		start, length = 3, uint64(head[1]-192)<<8+uint64(head[2])+192
	case head[1] == 255:
		start, length = 6, uint64(binary.BigEndian.Uint32(head[2:]))
	default:
		return packet{}, errDamaged
	}
	end := uint64(start) + length
	if end > uint64(len(data)) {
		return packet{}, errDamaged
	}
	return packet{tag, data[:end], data[start:end]}, nil
}

// fingerprintOf returns the fingerprint of the body of a key packet.
func fingerprintOf(body []byte) (string, error) {
	if len(body) == 0 {
		return "", errDamaged
	}
	size := binary.BigEndian.AppendUint32(nil, uint32(len(body)))
	switch body[0] {
	case 4:
		return fmt.Sprintf("%X", sha1.Sum(slices.Concat([]byte{0x99}, size[2:], body))), nil
	case 5:
		return fmt.Sprintf("%X", sha256.Sum256(slices.Concat([]byte{0x9a}, size, body))), nil
	case 6:
		return fmt.Sprintf("%X", sha256.Sum256(slices.Concat([]byte{0x9b}, size, body))), nil
	}
	return "", fmt.Errorf("it is a key of version %d, which package managers do not accept", body[0])
}

// armor returns keys in ASCII armor, which both apt and rpm read. Each key gets its own block, because older rpm versions
// import only one key per block.
func armor(keys []publicKey, comment string) string {
	const width = 64
	var b strings.Builder
	for _, k := range keys {
		b.WriteString(armorBegin + "\nComment: " + comment + "\n\n")
		for line := range slices.Chunk([]byte(base64.StdEncoding.EncodeToString(k.packets)), width) {
			b.WriteString(string(line) + "\n")
		}
		b.WriteString(checksumLine(k.packets) + "\n" + armorEnd + "\n")
	}
	return b.String()
}

// checksumLine returns the CRC-24 line of an armored block.
func checksumLine(data []byte) string {
	crc := uint32(0xb704ce)
	for _, c := range data {
		crc ^= uint32(c) << 16
		for range 8 {
			if crc <<= 1; crc&0x1000000 != 0 {
				crc ^= 0x1864cfb
			}
		}
	}
	return "=" + base64.StdEncoding.EncodeToString(binary.BigEndian.AppendUint32(nil, crc)[1:])
}
