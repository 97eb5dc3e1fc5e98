package stepped

import (
	"fmt"
	"os"
	"path"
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
var plumbing = regexp.MustCompile(`^(runtime|sync|internal/sync|log|testing)\.|/stepped\.|\.Panic(f|ln)?$|\.must(\[|$)`)

// fail reports a violation, at the first line of a stack that belongs to the code under test. It
// prints the stack to stderr, whose lines the report shows.
func (n *Node) fail(text string, stack []uintptr) {
	text = withoutAddresses(strings.TrimSpace(text))
	printed, place := text+"\n", ""
	for frames, more := runtime.CallersFrames(stack), len(stack) > 0; more; {
		var frame runtime.Frame
		if frame, more = frames.Next(); plumbing.MatchString(frame.Function) {
			continue
		}
		printed += fmt.Sprintf("  %s (%s:%d)\n", path.Base(frame.Function), frame.File, frame.Line)
		if place == "" {
			place = fmt.Sprintf(" (%s:%d)", path.Base(frame.File), frame.Line)
		}
	}

	fmt.Fprint(os.Stderr, printed)
	text += place
	emit(n.host, simulator, encode(fields{"type": "exception", "text": text}))
}

// reportPanic must run in the goroutine that panics, while its stack is still there.
func reportPanic(value any) {
	stack := make([]uintptr, 32)
	stepping.fail(fmt.Sprint("panic: ", value), stack[:runtime.Callers(2, stack)])
}
