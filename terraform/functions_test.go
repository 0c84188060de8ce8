package terraform

import (
	"encoding/base64"
	"math/big"
	"net"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/apparentlymart/go-cidr/cidr"
	"github.com/hashicorp/hcl/v2/ext/tryfunc"
	ctyyaml "github.com/zclconf/go-cty-yaml"
	"github.com/zclconf/go-cty/cty"
	"github.com/zclconf/go-cty/cty/function"
	"github.com/zclconf/go-cty/cty/function/stdlib"
)

// functions are those of Terraform's that the modules call.
var functions = map[string]function.Function{
	"alltrue": of(cty.Bool, func(args []cty.Value) (cty.Value, error) {
		for _, v := range args[0].AsValueSlice() {
			if v.False() {
				return cty.False, nil
			}
		}
		return cty.True, nil
	}, cty.List(cty.Bool)),
	"base64encode": text(func(s string) (string, error) { return base64.StdEncoding.EncodeToString([]byte(s)), nil }),
	"can":          tryfunc.CanFunc,
	"cidrhost": of(cty.String, func(args []cty.Value) (cty.Value, error) {
		_, network, err := net.ParseCIDR(args[0].AsString())
		if err != nil {
			return cty.NilVal, err
		}
		host, err := cidr.HostBig(network, integer(args[1]))
		return cty.StringVal(host.String()), err
	}, cty.String, cty.Number),
	"cidrsubnet": of(cty.String, func(args []cty.Value) (cty.Value, error) {
		_, network, err := net.ParseCIDR(args[0].AsString())
		if err != nil {
			return cty.NilVal, err
		}
		sub, err := cidr.SubnetBig(network, int(integer(args[1]).Int64()), integer(args[2]))
		if err != nil {
			return cty.NilVal, err
		}
		return cty.StringVal(sub.String()), nil
	}, cty.String, cty.Number, cty.Number),
	"chunklist": stdlib.ChunklistFunc,
	"concat":    stdlib.ConcatFunc,
	"contains":  stdlib.ContainsFunc,
	"dirname":   text(func(s string) (string, error) { return path.Dir(s), nil }),
	"distinct":  stdlib.DistinctFunc,
	"endswith": of(cty.Bool, func(args []cty.Value) (cty.Value, error) {
		return cty.BoolVal(strings.HasSuffix(args[0].AsString(), args[1].AsString())), nil
	}, cty.String, cty.String),
	"file": text(func(s string) (string, error) {
		data, err := os.ReadFile(s)
		return string(data), err
	}),
	"fileset": of(cty.Set(cty.String), func(args []cty.Value) (cty.Value, error) {
		files, err := filepath.Glob(filepath.Join(args[0].AsString(), args[1].AsString()))
		names := []cty.Value{}
		for _, file := range files {
			names = append(names, cty.StringVal(filepath.Base(file)))
		}
		if len(names) == 0 {
			return cty.SetValEmpty(cty.String), err
		}
		return cty.SetVal(names), err
	}, cty.String, cty.String),
	"flatten": stdlib.FlattenFunc,
	"floor":   stdlib.FloorFunc,
	"index": of(cty.Number, func(args []cty.Value) (cty.Value, error) {
		for i, v := range args[0].AsValueSlice() {
			if v.RawEquals(args[1]) {
				return cty.NumberIntVal(int64(i)), nil
			}
		}
		return cty.NilVal, function.NewArgErrorf(1, "is not in the list")
	}, cty.List(cty.String), cty.String),
	"join":       stdlib.JoinFunc,
	"jsonencode": stdlib.JSONEncodeFunc,
	"keys":       stdlib.KeysFunc,
	"length": of(cty.Number, func(args []cty.Value) (cty.Value, error) {
		if args[0].Type() == cty.String {
			return stdlib.Strlen(args[0])
		}
		return stdlib.Length(args[0])
	}, cty.DynamicPseudoType),
	"max":   stdlib.MaxFunc,
	"merge": stdlib.MergeFunc,
	"min":   stdlib.MinFunc,
	"one": function.New(&function.Spec{
		Params: []function.Parameter{{Name: "list", Type: cty.DynamicPseudoType}},
		Type: func(args []cty.Value) (cty.Type, error) {
			if all := args[0].AsValueSlice(); len(all) == 1 {
				return all[0].Type(), nil
			} else if len(all) > 1 {
				return cty.NilType, function.NewArgErrorf(0, "want one element at most")
			}
			return cty.DynamicPseudoType, nil
		},
		Impl: func(args []cty.Value, of cty.Type) (cty.Value, error) {
			for _, v := range args[0].AsValueSlice() {
				return v, nil
			}
			return cty.NullVal(of), nil
		},
	}),
	"range":   stdlib.RangeFunc,
	"regex":   stdlib.RegexFunc,
	"replace": stdlib.ReplaceFunc,
	"slice":   stdlib.SliceFunc,
	"split":   stdlib.SplitFunc,
	"startswith": of(cty.Bool, func(args []cty.Value) (cty.Value, error) {
		return cty.BoolVal(strings.HasPrefix(args[0].AsString(), args[1].AsString())), nil
	}, cty.String, cty.String),
	"tonumber":   stdlib.MakeToFunc(cty.Number),
	"tostring":   stdlib.MakeToFunc(cty.String),
	"toset":      stdlib.MakeToFunc(cty.Set(cty.DynamicPseudoType)),
	"trimspace":  stdlib.TrimSpaceFunc,
	"try":        tryfunc.TryFunc,
	"values":     stdlib.ValuesFunc,
	"yamldecode": ctyyaml.YAMLDecodeFunc,
	"yamlencode": ctyyaml.YAMLEncodeFunc,
}

// of makes a function that returns a value of a type, from arguments that are all known.
func of(result cty.Type, f func([]cty.Value) (cty.Value, error), params ...cty.Type) function.Function {
	spec := &function.Spec{
		Type: function.StaticReturnType(result),
		Impl: func(args []cty.Value, _ cty.Type) (cty.Value, error) { return f(args) },
	}
	for _, param := range params {
		spec.Params = append(spec.Params, function.Parameter{Name: "value", Type: param})
	}
	return function.New(spec)
}

func text(f func(string) (string, error)) function.Function {
	return of(cty.String, func(args []cty.Value) (cty.Value, error) {
		s, err := f(args[0].AsString())
		return cty.StringVal(s), err
	}, cty.String)
}

func integer(v cty.Value) *big.Int {
	n, _ := v.AsBigFloat().Int(nil) // a fraction is nothing that anybody writes here
	return n
}

// object makes an object from names, each with its value.
func object(pairs ...any) cty.Value {
	all := make(map[string]cty.Value)
	for i := 0; i < len(pairs); i += 2 {
		all[pairs[i].(string)] = pairs[i+1].(cty.Value)
	}
	return cty.ObjectVal(all)
}
