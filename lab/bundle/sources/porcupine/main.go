// Checks that a history of one register is linearizable. Reads a JSON list of operations, and prints Ok, Illegal, or Unknown after two minutes.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/anishathalye/porcupine"
)

// As in tests/long/harness/faults/history.py.
type operation struct {
	Kind, Value, Expected string
	Began, Ended          int64
}

func step(state, input, _ any) (bool, any) {
	switch one := input.(operation); one.Kind {
	case "read":
		return state == one.Value, state
	case "written":
		return state == one.Expected, one.Value
	case "conflict":
		return state != one.Expected, state
	default:
		panic("unknown kind of operation: " + one.Kind)
	}
}

func main() {
	var operations []operation
	if err := json.NewDecoder(os.Stdin).Decode(&operations); err != nil {
		log.Fatal(err)
	}
	var history []porcupine.Operation
	for _, one := range operations {
		history = append(history, porcupine.Operation{Input: one, Call: one.Began, Return: one.Ended})
	}
	register := porcupine.Model{Init: func() any { return "initial" }, Step: step}
	fmt.Println(porcupine.CheckOperationsTimeout(register, history, 2*time.Minute))
}
