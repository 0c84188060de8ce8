package shard

import "github.com/parley-chat/parley/region/querypb"

// message is a pointer to a protobuf message M that has the code of vtprotobuf.
type message[M any] interface {
	*M
	MarshalVT() ([]byte, error)
	UnmarshalVT([]byte) error
}

// declare declares a query whose arguments and result are protobuf messages. It panics if the name is taken.
func declare[A, R any, PA message[A], PR message[R]](name string, read func(leader, PA) (PR, error)) *query[PA, PR] {
	return register(query[PA, PR]{
		encodeRequest: func(args PA) *request {
			named := &querypb.NamedQuery{Name: name, Arguments: marshal(args)}
			return &request{Of: &querypb.AskRequest_Named{Named: named}}
		},
		decodeRequest: func(r *request) (PA, error) { return unmarshal[A, PA](r.GetNamed().GetArguments()) },
		read:          read,
		encodeReply:   func(result PR) *reply { return &reply{Named: marshal(result)} },
		decodeReply:   func(a *reply) (PR, error) { return unmarshal[R, PR](a.GetNamed()) },
	})
}

func marshal[M any, P message[M]](m P) []byte {
	data, _ := m.MarshalVT() // fails only for a message from another generator
	return data
}

func unmarshal[M any, P message[M]](data []byte) (P, error) {
	m := P(new(M))
	return m, m.UnmarshalVT(data)
}
