// Command porcupine reads a JSON history of operations on registers from standard input, and prints Ok if it is
// linearizable, Illegal if it is not, or Unknown if the search takes too long. Its argument names an HTML file, to
// which it draws an illegal history.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"math"
	"os"
	"time"

	"github.com/anishathalye/porcupine"
)

// A register holds 0 at first, and no value is written twice.
type operation struct {
	Client   int
	Key      string
	Kind     string // read, write or cas
	Value    int64  // that was read, or is to be written
	Expected int64  // by a cas
	Outcome  string // ok, mismatch (of a cas) or unknown
	Call     int64
	Return   int64
}

func step(state, input, _ any) (bool, any) {
	op, value := input.(operation), state.(int64)
	switch {
	case op.Kind == "read":
		return op.Value == value, value
	case op.Kind == "cas" && op.Expected != value:
		return op.Outcome != "ok", value
	default:
		return op.Outcome != "mismatch", op.Value
	}
}

func byKey(history []porcupine.Operation) (parts [][]porcupine.Operation) {
	grouped := map[string][]porcupine.Operation{}
	for _, op := range history {
		key := op.Input.(operation).Key
		grouped[key] = append(grouped[key], op)
	}
	for _, part := range grouped {
		parts = append(parts, part)
	}
	return parts
}

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: porcupine DRAWING.html <HISTORY.json")
	}
	var recorded []operation
	decoder := json.NewDecoder(os.Stdin)
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&recorded); err != nil {
		log.Fatal(err)
	}
	var history []porcupine.Operation
	for _, op := range recorded {
		// It may take effect at any later time. After all others is the same as never.
		if op.Outcome == "unknown" {
			op.Return = math.MaxInt64 / 2
		}
		history = append(history, porcupine.Operation{ClientId: op.Client, Input: op, Call: op.Call, Return: op.Return})
	}
	model := porcupine.Model{Partition: byKey, Init: func() any { return int64(0) }, Step: step}
	verdict, details := porcupine.CheckOperationsVerbose(model, history, 5*time.Minute)
	if verdict == porcupine.Illegal {
		if err := porcupine.VisualizePath(model, details, os.Args[1]); err != nil {
			log.Fatal(err)
		}
	}
	fmt.Println(verdict)
}
