package waggle

import (
	"bytes"
	"encoding/json"
)

// ID is a [StringID] or an [IntID]. The node returns every id as a string.
type ID interface{ isID() }

// StringID is an id of 1 to 256 bytes of UTF-8.
type StringID string

// IntID is an integer id.
type IntID uint64

func (StringID) isID() {}
func (IntID) isID()    {}

// MarshalJSON refuses invalid UTF-8.
func (id StringID) MarshalJSON() ([]byte, error) { return exactString(id).MarshalJSON() }

// Vector is a [Dense], a [Multi] or a [Sparse].
type Vector interface{ isVector() }

// Dense is a dense vector.
type Dense []float32

// Multi is a multivector, with one row per vector.
type Multi [][]float32

// Sparse is a sparse vector.
type Sparse struct {
	Indices []uint32  `json:"indices"`
	Values  []float32 `json:"values"`
}

func (Dense) isVector()  {}
func (Multi) isVector()  {}
func (Sparse) isVector() {}

// NamedVectors are a point's vectors by name.
type NamedVectors map[string]Vector

// UnmarshalJSON tells the three types of vectors apart by their shape.
func (n *NamedVectors) UnmarshalJSON(content []byte) error {
	var members map[string]json.RawMessage
	if err := json.Unmarshal(content, &members); err != nil {
		return err
	}
	*n = make(NamedVectors, len(members))
	for name, raw := range members {
		var err error
		switch {
		case raw[0] == 'n':
			(*n)[name] = nil
		case raw[0] == '{':
			(*n)[name], err = vectorOf[Sparse](raw)
		case bytes.IndexByte(raw[1:], '[') >= 0:
			(*n)[name], err = vectorOf[Multi](raw)
		default:
			(*n)[name], err = vectorOf[Dense](raw)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func vectorOf[T Vector](content []byte) (Vector, error) {
	var vector T
	err := json.Unmarshal(content, &vector)
	return vector, err
}

// Payload is a JSON object. Numbers are read as json.Number, so that 64-bit integers stay exact.
type Payload = map[string]any

// Filter is in the node's filter language, such as {"must": [{"key": "lang", "match": {"value": "en"}}]}.
type Filter = map[string]any

// Ptr returns a pointer to value, for the optional fields whose zero has a meaning.
//
//go:fix inline
func Ptr[T any](value T) *T { return new(value) }
