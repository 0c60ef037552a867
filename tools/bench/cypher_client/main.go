// The load generator of the graph benchmark: cypher_client bolt://HOST:PORT|http://HOST:PORT [API_KEY].
//
// Each JSON object on standard input is a job. Its outcome is a line on standard output. The first error ends the program.
package main

import (
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"io"
	"log"
	"math"
	"net/url"
	"os"
	"runtime"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// A job runs the statement once for each set of parameters.
type job struct {
	Statement   string
	Parameters  []map[string]any
	Connections int
}

type outcome struct {
	Seconds       float64 `json:"seconds"`
	ClientSeconds float64 `json:"client_seconds"` // of CPU
	Answers       []any   `json:"answers"`        // the rows of each run
}

type connection interface {
	// run sends one auto-commit statement, and returns all its rows in a form that can be encoded as JSON.
	run(statement string, parameters map[string]any) (any, error)
}

// asParameter replaces the numbers of a decoded value, which are integers, and its vectors, which are {"float32s": BASE64}.
func asParameter(value any) any {
	switch typed := value.(type) {
	case json.Number:
		integer, err := typed.Int64()
		check(err)
		return integer
	case []any:
		for i, item := range typed {
			typed[i] = asParameter(item)
		}
	case map[string]any:
		if packed, found := typed["float32s"].(string); found {
			return unpackFloats(packed)
		}
		for key, member := range typed {
			typed[key] = asParameter(member)
		}
	}
	return value
}

func unpackFloats(packed string) []float64 {
	bytes, err := base64.StdEncoding.DecodeString(packed)
	check(err)
	numbers := make([]float64, len(bytes)/4)
	for i := range numbers {
		numbers[i] = float64(math.Float32frombits(binary.LittleEndian.Uint32(bytes[4*i:])))
	}
	return numbers
}

func cpuSeconds() float64 {
	var usage syscall.Rusage
	check(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano()).Seconds()
}

func measure(work job, connections []connection) outcome {
	answers := make([]any, len(work.Parameters))
	var taken atomic.Int64
	var running sync.WaitGroup
	runtime.GC()
	began, spent := time.Now(), cpuSeconds()
	for _, one := range connections {
		running.Add(1)
		go func(one connection) {
			defer running.Done()
			for i := taken.Add(1) - 1; i < int64(len(answers)); i = taken.Add(1) - 1 {
				rows, err := one.run(work.Statement, work.Parameters[i])
				if err != nil {
					log.Fatalf("%s: %s: %v", os.Args[1], work.Statement, err)
				}
				answers[i] = rows
			}
		}(one)
	}
	running.Wait()
	return outcome{time.Since(began).Seconds(), cpuSeconds() - spent, answers}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	log.SetFlags(0)
	if len(os.Args) < 2 {
		log.Fatal("usage: cypher_client URL [API_KEY]")
	}
	address, err := url.Parse(os.Args[1])
	check(err)
	key := ""
	if len(os.Args) > 2 {
		key = os.Args[2]
	}
	connect := connectBolt
	if address.Scheme == "http" {
		connect = connectHTTP
	}
	debug.SetGCPercent(800) // Memory is cheaper here than the client's CPU.
	jobs, outcomes := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	jobs.UseNumber()
	var connections []connection
	for {
		var work job
		if err = jobs.Decode(&work); errors.Is(err, io.EOF) {
			return
		}
		check(err)
		for _, parameters := range work.Parameters {
			asParameter(parameters)
		}
		for len(connections) < work.Connections {
			opened, err := connect(address, key)
			check(err)
			connections = append(connections, opened)
		}
		check(outcomes.Encode(measure(work, connections[:work.Connections])))
	}
}
