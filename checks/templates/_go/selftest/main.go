//go:build stepped_goroutines && go1.22

// This program tests the patched runtime in a release of Go that Strategos does not know. It fails
// if the runtime lacks a feature. Its output depends on each order that the seed must decide, so
// Strategos compares the outputs of several processes.
package main

import (
	cryptorand "crypto/rand"
	"fmt"
	"math/rand"
	randv2 "math/rand/v2"
	"os"
	"runtime"
	"runtime/debug"
	"sync"
	"time"
)

const seeds = 50

func main() {
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(-1)

	names := []string{"selects", "timers", "wake-ups", "maps", "random numbers"}
	for at, draw := range []func() string{selects, timers, wakeUps, maps, numbers} {
		name := names[at]
		results := map[string]bool{}
		for seed := range uint64(seeds) {
			result := runNode(seed, draw)
			require(result == runNode(seed, draw), "one seed gives different "+name)
			results[result] = true
			fmt.Println(name, result)
		}
		require(len(results) > 1, "the seed does not decide the "+name)
		runtime.GC()
		runtime.Gosched()
	}
	require(runNode(1, stallPoints) == "[lock select]", "goroutines cannot stall")
	require(runNode(1, recoveredPanic) == "boom", "a panic is not caught")
}

func require(holds bool, mistake string) {
	if !holds {
		fmt.Fprintln(os.Stderr, mistake)
		os.Exit(1)
	}
}

// runNode steps a new node through its timers, until draw has returned.
func runNode(seed uint64, draw func() string) (result string) {
	bubble := runtime.NewSteppedBubble()
	next := bubble.Run(0, seed, func() { result = draw() })
	for steps := 0; result == "" && steps < 100; steps++ {
		next = bubble.Run(next, seed, func() {})
	}
	require(result != "", "the clock is not simulated")
	return result
}

func selects() (order string) {
	a, b := make(chan bool), make(chan bool)
	close(a)
	close(b)
	for range 8 {
		select {
		case <-a:
			order += "a"
		case <-b:
			order += "b"
		}
	}
	return order
}

func timers() (order string) {
	var all sync.WaitGroup
	for i := range 4 {
		all.Add(1)
		time.AfterFunc(time.Hour, func() { order += fmt.Sprint(i); all.Done() })
	}
	all.Wait()
	return fmt.Sprint(order, time.Now().Unix())
}

// wakeUps has goroutines compete for a mutex, whose holder sleeps.
func wakeUps() (order string) {
	var all sync.WaitGroup
	var mutex sync.Mutex
	for i := range 4 {
		all.Add(1)
		go func() {
			defer all.Done()
			mutex.Lock()
			defer mutex.Unlock()
			time.Sleep(time.Second)
			order += fmt.Sprint(i)
		}()
	}
	all.Wait()
	return order
}

func maps() (order string) {
	for _, size := range []int{4, 40} {
		table := map[string]bool{}
		for i := range size {
			table[fmt.Sprint(i)] = true
		}
		for key := range table {
			order += key
		}
	}
	return order
}

func numbers() string {
	return fmt.Sprint(rand.Int(), randv2.Int(), cryptorand.Text())
}

func stallPoints() string {
	var points []string
	runtime.SteppedOnStallPoint = func(_ uintptr, selected int, _ bool) {
		points = append(points, map[bool]string{true: "lock", false: "select"}[selected < 0])
	}
	var mutex sync.RWMutex
	mutex.Lock()
	mutex.Unlock()
	ready := make(chan bool, 1)
	select {
	case ready <- true:
	case <-time.After(time.Hour):
	}
	runtime.SteppedOnStallPoint = nil
	return fmt.Sprint(points)
}

func recoveredPanic() string {
	values := make(chan string, 1)
	runtime.SteppedOnPanic = func(value any) { values <- fmt.Sprint(value) }
	go func() { panic("boom") }()
	return <-values
}
