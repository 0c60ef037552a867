package waggle

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"strconv"
	"strings"
	"time"
)

const maxParamDepth = 200

// Params are the parameters of a Cypher statement: nil, booleans, numbers, strings, values that implement
// json.Marshaler, and slices and maps of these. A float stays a float, even if it is whole.
type Params = map[string]any

// CypherOptions are the optional parts of a call to [Client.Cypher].
type CypherOptions struct {
	// Timeout, if not zero, makes the node stop the statement after this long.
	Timeout time.Duration
	// ReadOnly makes a statement that writes fail with ErrPermissionDenied.
	ReadOnly bool
}

// Counters say what a Cypher statement changed.
type Counters struct {
	NodesCreated         int64 `json:"nodes_created"`
	NodesDeleted         int64 `json:"nodes_deleted"`
	RelationshipsCreated int64 `json:"relationships_created"`
	RelationshipsDeleted int64 `json:"relationships_deleted"`
	PropertiesSet        int64 `json:"properties_set"`
	LabelsAdded          int64 `json:"labels_added"`
	LabelsRemoved        int64 `json:"labels_removed"`
	IndexesAdded         int64 `json:"indexes_added"`
	IndexesRemoved       int64 `json:"indexes_removed"`
	ConstraintsAdded     int64 `json:"constraints_added"`
	ConstraintsRemoved   int64 `json:"constraints_removed"`
}

// CypherResult has a value for each column in each row: nil, bool, int64, float64, string, []any or map[string]any.
// Nodes, relationships and paths are maps.
type CypherResult struct {
	Columns  []string `json:"columns"`
	Rows     [][]any  `json:"rows"`
	Counters Counters `json:"counters"`
}

// Position is a place in a Cypher statement. Lines and columns count from 1, and columns count code points.
type Position struct {
	Line   int `json:"line"`
	Column int `json:"column"`
	// Offset is the number of bytes before it.
	Offset int `json:"offset"`
}

type cypherReply struct {
	Columns []string
	Rows    [][]any
	Stats   *Counters
}

func (r cypherReply) complete() bool { return r.Columns != nil && r.Rows != nil && r.Stats != nil }

// Cypher runs one statement on the tenant's graph, as one transaction. An error in the statement has a Position.
func (c *Client) Cypher(ctx context.Context, query string, params Params, statement CypherOptions, options ...WriteOption) (CypherResult, error) {
	if statement.Timeout < 0 {
		return CypherResult{}, refuse("the timeout must not be negative")
	}
	members := map[string]any{"query": exactString(query)}
	if params != nil {
		converted, err := paramOf(reflect.ValueOf(params), 0)
		if err != nil {
			return CypherResult{}, refuse("the parameters cannot be sent: %v", err)
		}
		members["params"] = converted
	}
	if statement.Timeout > 0 {
		members["timeout_ms"] = (statement.Timeout - 1).Milliseconds() + 1
	}
	next := post("/cypher", members)
	next.deadlineIsFinal = true
	var body cypherReply
	var err error
	if statement.ReadOnly {
		members["read_only"] = true
		body, err = read[cypherReply](c.send(ctx, next))
	} else {
		body, err = read[cypherReply](c.write(ctx, next, options))
	}
	if err != nil {
		return CypherResult{}, err
	}
	for _, row := range body.Rows {
		withNativeNumbers(row)
	}
	return CypherResult{body.Columns, body.Rows, *body.Stats}, nil
}

// paramOf prepares a value for encoding/json, which would write the float 1.0 as the integer 1.
func paramOf(value reflect.Value, depth int) (converted any, err error) {
	if !value.IsValid() {
		return nil, nil
	}
	if depth > maxParamDepth {
		return nil, errors.New("a value contains itself, or is nested too deeply")
	}
	switch value.Interface().(type) {
	case json.Marshaler, json.Number:
		return value.Interface(), nil
	}
	switch kind := value.Kind(); {
	case kind == reflect.Bool, value.CanInt(), value.CanUint():
		return value.Interface(), nil
	case value.CanFloat():
		return floatOf(value.Float(), value.Type().Bits())
	case kind == reflect.String:
		return exactString(value.String()), nil
	case kind == reflect.Interface, kind == reflect.Pointer:
		return paramOf(value.Elem(), depth+1)
	case kind == reflect.Slice, kind == reflect.Array:
		items := make([]any, value.Len())
		for n := 0; n < len(items) && err == nil; n++ {
			items[n], err = paramOf(value.Index(n), depth+1)
		}
		return items, err
	case kind == reflect.Map && value.Type().Key().Kind() == reflect.String:
		members := make(map[string]any, value.Len())
		for each := value.MapRange(); err == nil && each.Next(); {
			members[each.Key().String()], err = paramOf(each.Value(), depth+1)
		}
		return members, err
	}
	return nil, fmt.Errorf("Cypher has no value of type %s; use a map with string keys", value.Type())
}

func floatOf(value float64, bits int) (json.Number, error) {
	if math.IsNaN(value) || math.IsInf(value, 0) {
		return "", fmt.Errorf("JSON has no %v", value)
	}
	text := strconv.FormatFloat(value, 'g', -1, bits)
	if !strings.ContainsAny(text, ".e") {
		text += ".0"
	}
	return json.Number(text), nil
}

// withNativeNumbers changes lists and maps in place. The node writes every float with a point or an exponent.
func withNativeNumbers(value any) any {
	switch typed := value.(type) {
	case json.Number:
		if integer, err := typed.Int64(); err == nil {
			return integer
		}
		if float, err := typed.Float64(); err == nil {
			return float
		}
	case []any:
		for n, item := range typed {
			typed[n] = withNativeNumbers(item)
		}
	case map[string]any:
		for name, member := range typed {
			typed[name] = withNativeNumbers(member)
		}
	}
	return value
}

func positionOf(response *Response) *Position {
	var body struct{ Details struct{ Position *Position } }
	if decode(response.Body, &body) != nil {
		return nil
	}
	return body.Details.Position
}
