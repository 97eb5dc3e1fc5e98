package stepped

import (
	"io"
	"syscall"
	"unsafe"
)

var stdin, stdout io.ReadWriter = pipe(0), pipe(1)

// A pipe makes raw system calls. When an ordinary call blocks, Go's scheduler wakes a second thread,
// which takes longer than most steps.
type pipe uintptr

func (p pipe) Read(into []byte) (int, error) {
	size, err := p.call(syscall.SYS_READ, into)
	if size == 0 && err == nil {
		return 0, io.EOF
	}
	return size, err
}

func (p pipe) Write(data []byte) (written int, err error) {
	for size := 0; written < len(data) && err == nil; written += size {
		size, err = p.call(syscall.SYS_WRITE, data[written:])
	}
	return written, err
}

func (p pipe) call(number uintptr, data []byte) (int, error) {
	for {
		size, _, err := syscall.RawSyscall(number, uintptr(p), uintptr(unsafe.Pointer(unsafe.SliceData(data))), uintptr(len(data)))
		if err == 0 {
			return int(size), nil
		}
		if err != syscall.EINTR {
			return 0, err
		}
	}
}
