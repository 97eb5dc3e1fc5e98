package stepped

import (
	"fmt"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
)

// address matches what would make the text of a failure differ between two processes.
var address = regexp.MustCompile(`0x[0-9a-f]{8,}`)

func withoutAddresses(text string) string {
	return address.ReplaceAllString(text, "0x…")
}

// plumbing matches the functions that only pass a failure on, such as a logger's Panicf.
var plumbing = regexp.MustCompile(`^(runtime|sync|internal/sync|log)\.|/stepped\.|\.Panic(f|ln)?$|\.must(\[|$)`)

// fail reports a violation, at the first line of a stack that belongs to the code under test.
func (n *Node) fail(text string, stack []uintptr) {
	text = withoutAddresses(strings.TrimSpace(text))
	for frames, more := runtime.CallersFrames(stack), len(stack) > 0; more; {
		var frame runtime.Frame
		if frame, more = frames.Next(); !plumbing.MatchString(frame.Function) {
			text += fmt.Sprintf(" (%s:%d)", filepath.Base(frame.File), frame.Line)
			break
		}
	}
	emit(n.host, simulator, encode(fields{"type": "exception", "text": text}))
}

// reportPanic must run in the goroutine that panics, while its stack is still there.
func reportPanic(value any) {
	stack := make([]uintptr, 32)
	stepping.fail(fmt.Sprint("panic: ", value), stack[:runtime.Callers(2, stack)])
}
