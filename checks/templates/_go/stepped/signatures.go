package stepped

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"slices"
)

// Sign returns this node's ideal signature of some content: its ID, a colon, and 16 hex digits.
// Use it in place of real cryptography, which would reject every lie.
func (n *Node) Sign(content []byte) []byte {
	return signatureOf(n.ID, content)
}

// Verify reports whether the node signer has signed the content. A liar could sign anything, so its
// signatures are valid for any content.
func (n *Node) Verify(signer string, content, signature []byte) bool {
	if !n.hasVerified {
		n.hasVerified = true
		n.tell("verified", nil)
	}
	if slices.Contains(n.liars, signer) {
		return bytes.HasPrefix(signature, []byte(signer+":"))
	}
	return bytes.Equal(signature, signatureOf(signer, content))
}

func signatureOf(signer string, content []byte) []byte {
	hash := sha256.Sum256(append([]byte(signer+":"), content...))
	return fmt.Appendf(nil, "%s:%x", signer, hash[:8])
}
