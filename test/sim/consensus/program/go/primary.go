// A stepped program in which n1 always leads, and sends its whole log to the others. The variable
// VARIANT adds one feature or one mistake to each proposal.
package main

import (
	"context"
	cryptorand "crypto/rand"
	"fmt"
	"log"
	"math/rand"
	randv2 "math/rand/v2"
	"os"
	"strings"
	"sync"
	"time"

	"example.org/app/sim/stepped"
)

type replica struct {
	node  *stepped.Node
	mutex sync.Mutex
	other sync.Mutex
	gate  sync.RWMutex
	count int
}

type misdeclared struct{ *replica }

func (misdeclared) Read() {}

type withPointerReceiver struct{ *replica }

func (*withPointerReceiver) Compact(*stepped.Request) {}

// These are made before the first step.
var (
	table         = largeMap()
	secrets       = cryptorand.Reader
	timerPool     = sync.Pool{New: func() any { return time.NewTimer(time.Hour) }}
	sharedChannel chan bool
	isCached      [3]bool
	cacheLock     sync.Mutex
)

func main() {
	rand.Seed(time.Now().UnixNano())
	stepped.Run(func(node *stepped.Node) stepped.Replica {
		switch r := (&replica{node: node}); os.Getenv("VARIANT") {
		case "signature":
			return misdeclared{r}
		case "value":
			return withPointerReceiver{r}
		default:
			return r
		}
	})
}

func (r *replica) Status() stepped.Status {
	if os.Getenv("VARIANT") == "blocked-status" && r.node.ID == "n2" {
		select {}
	}
	return stepped.Status{Term: 1, IsLeader: r.node.ID == "n1"}
}

func (r *replica) Tick() {
	// If this stalls, the goroutines of the next messages pile up at the gate.
	if os.Getenv("VARIANT") == "needs-order-at-gate" && r.node.ID != "n1" {
		r.gate.Lock()
		r.other.Lock()
		r.other.Unlock()
		r.gate.Unlock()
	}
	if r.node.ID == "n1" {
		for _, peer := range r.node.Peers {
			r.node.Send(peer, r.node.Applied())
		}
	}
}

func (r *replica) Receive(_ string, message stepped.Message) {
	var commands []string
	message.Decode(&commands)
	if strings.HasPrefix(os.Getenv("VARIANT"), "needs-order") {
		r.gate.RLock()
		r.gate.RUnlock()
		r.mutex.Lock()
		defer r.mutex.Unlock()
		if len(commands) < len(r.node.Applied()) {
			panic("a message has overtaken another")
		}
	}
	for _, command := range commands[min(len(commands), len(r.node.Applied())):] {
		r.apply(command)
	}
}

func (r *replica) apply(command string) {
	r.node.Apply(command)
	if os.Getenv("VARIANT") == "diverges" {
		r.node.ReportState(r.node.ID)
	} else {
		r.node.ReportState(command)
	}
}

func (r *replica) Propose(command string, request *stepped.Request) {
	if variant, ok := variants[os.Getenv("VARIANT")]; ok {
		variant(r)
	}
	r.apply(command)
	request.OK()
}

var variants = map[string]func(r *replica){
	"prints":    func(*replica) { fmt.Println("no JSON") },
	"panics":    func(r *replica) { _ = r.node.Peers[len(r.node.Members)] },
	"exits":     func(*replica) { log.Fatal("giving up") },
	"unlocks":   func(r *replica) { r.mutex.Unlock() },
	"goroutine": func(*replica) { go time.Sleep(time.Hour) },
	"clock":     func(r *replica) { r.node.Log(time.Now().String()) },

	"stops-at-failed-write": func(r *replica) {
		r.node.BeginWrite("key", 1, func(err error) {
			if err != nil {
				panic(fmt.Errorf("cannot write: %w", err))
			}
		})
	},
	"panics-after-failed-write": func(r *replica) {
		r.node.BeginWrite("key", 1, func(err error) {
			if err != nil {
				panic("a bug of its own")
			}
		})
	},

	"panics-later": func(*replica) { time.AfterFunc(70*time.Millisecond, func() { panic("too late") }) },
	"deadlocks": func(*replica) {
		var first, second sync.Mutex
		lockBoth := func(a, b *sync.Mutex) {
			a.Lock()
			time.Sleep(time.Millisecond)
			b.Lock()
		}
		go lockBoth(&first, &second)
		go lockBoth(&second, &first)
	},
	// Most of the time some goroutine waits for the mutex, but each gets it in the end.
	"contends": func(r *replica) {
		go func() {
			r.mutex.Lock()
			defer r.mutex.Unlock()
			for range 10 {
				_ = r.node.SlowWrite("key", 1)
			}
			time.Sleep(10 * time.Millisecond)
		}()
	},
	"stale-check": func(r *replica) {
		count := r.increment()
		r.mutex.Lock()
		defer r.mutex.Unlock()
		r.assertCount(count)
	},
	"stale-select": func(r *replica) {
		r.count++
		count, a, b := r.count, make(chan bool, 1), make(chan bool)
		select {
		case a <- true:
		case <-b:
		}
		r.assertCount(count)
	},
	"lock-order": func(r *replica) {
		first, second := &r.mutex, &r.other
		if r.count++; r.count%2 == 0 {
			first, second = second, first
		}
		first.Lock()
		second.Lock()
		second.Unlock()
		first.Unlock()
	},
	// Only the first run of a process takes the lock of the cache.
	"lazy-locks": func(r *replica) {
		if at := len(r.node.Applied()); at < len(isCached) && !isCached[at] {
			cacheLock.Lock()
			isCached[at] = true
			cacheLock.Unlock()
		}
		r.increment()
	},
	"chance": func(r *replica) { r.node.Log(drawOrders()) },
	"shares": func(*replica) {
		if sharedChannel == nil {
			sharedChannel = make(chan bool, 1000)
		}
		sharedChannel <- true
	},
	"select": func(*replica) {
		if firstReadyCase() == "b" {
			panic("the second case has won")
		}
	},
	"wake-up": func(*replica) {
		if wakeUpOrder() == "210" {
			panic("the first goroutine has run last")
		}
	},
}

func (r *replica) increment() int {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.count++
	return r.count
}

func (r *replica) assertCount(count int) {
	if r.count != count {
		panic("the count has changed")
	}
}

// drawOrders uses each source of nondeterminism that the patched runtime controls.
func drawOrders() string {
	keys := ""
	for _, large := range []map[string]bool{table, largeMap()} {
		for key := range large {
			keys += key
		}
	}

	pooled := timerPool.Get().(*time.Timer)
	pooled.Reset(time.Millisecond)
	<-pooled.C
	timerPool.Put(pooled)

	var timers sync.WaitGroup
	fired := ""
	for _, name := range []string{"x", "y", "z"} {
		timers.Add(1)
		time.AfterFunc(time.Millisecond, func() { fired += name; timers.Done() })
	}
	timers.Wait()

	timeout, cancel := context.WithTimeout(context.Background(), 2*time.Millisecond)
	defer cancel()
	<-timeout.Done()
	secret := make([]byte, 4)
	_, _ = secrets.Read(secret)
	return fmt.Sprint(keys, fired, firstReadyCase(), wakeUpOrder(), rand.Int(), randv2.Int(), secret, time.Now())
}

func largeMap() map[string]bool {
	large := map[string]bool{}
	for i := range 100 {
		large[fmt.Sprint(i)] = true
	}
	return large
}

func firstReadyCase() string {
	a, b := make(chan bool), make(chan bool)
	close(a)
	close(b)
	select {
	case <-a:
		return "a"
	case <-b:
		return "b"
	}
}

func wakeUpOrder() string {
	numbers := make(chan string, 3)
	for i := range 3 {
		go func() { numbers <- fmt.Sprint(i) }()
	}
	return <-numbers + <-numbers + <-numbers
}
