// Judges resources as Argo CD and Flux do. Reads {"scripts": {KIND: LUA}, "objects": [...]} from
// standard input, and writes a list of {"argo", "message", "flux"}.
package main

import (
	"encoding/json"
	"log"
	"os"

	lua "github.com/yuin/gopher-lua"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/cli-utils/pkg/kstatus/status"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func toLua(state *lua.LState, value any) lua.LValue {
	table := state.NewTable()
	switch known := value.(type) {
	case bool:
		return lua.LBool(known)
	case int64:
		return lua.LNumber(known)
	case string:
		return lua.LString(known)
	case []any:
		for _, item := range known {
			table.Append(toLua(state, item))
		}
	case map[string]any:
		for key, item := range known {
			table.RawSetString(key, toLua(state, item))
		}
	default:
		return lua.LNil
	}
	return table
}

// Argo CD runs a script by this interpreter, with the resource in obj and without the library string.
func argo(script string, object map[string]any) *lua.LTable {
	state := lua.NewState(lua.Options{SkipOpenLibs: true})
	defer state.Close()
	lua.OpenBase(state)
	state.SetGlobal("obj", toLua(state, object))
	check(state.DoString(script))
	return state.CheckTable(-1)
}

func main() {
	var input struct {
		Scripts map[string]string
		Objects []*unstructured.Unstructured
	}
	check(json.NewDecoder(os.Stdin).Decode(&input))
	verdicts := []map[string]string{}
	for _, object := range input.Objects {
		health := argo(input.Scripts[object.GetKind()], object.Object)
		result, err := status.Compute(object)
		check(err)
		verdicts = append(verdicts, map[string]string{
			"argo":    health.RawGetString("status").String(),
			"message": health.RawGetString("message").String(),
			"flux":    result.Status.String(),
		})
	}
	check(json.NewEncoder(os.Stdout).Encode(verdicts))
}
