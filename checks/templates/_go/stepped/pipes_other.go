//go:build !linux

package stepped

import (
	"io"
	"os"
)

var stdin, stdout io.ReadWriter = os.Stdin, os.Stdout
