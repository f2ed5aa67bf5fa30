// Command gotypes prints the type declarations of a Go package as encoding/json sees them.
//
//	gotypes IMPORT_PATH DIRECTORY
//
// It only parses the package, so none of the package's dependencies is needed or compiled.
package main

import (
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"log"
	"os"
	"path"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
)

// A declaration has Fields if it is a struct, and otherwise Type. Custom says that it has its own UnmarshalJSON.
type declaration struct {
	// Pairs of name and type. The name of an inlined struct is empty.
	Fields [][2]string `json:"fields,omitempty"`
	Type   string      `json:"type,omitempty"`
	Custom bool        `json:"custom,omitempty"`
}

// A scope maps the package names of one file to import paths; the empty name is the file's own package.
type scope map[string]string

func scopeOf(own string, file *ast.File) scope {
	names := scope{"": own}
	for _, spec := range file.Imports {
		imported, _ := strconv.Unquote(spec.Path.Value)
		if spec.Name != nil {
			names[spec.Name.Name] = imported
		} else {
			names[path.Base(imported)] = imported
		}
	}
	return names
}

// name writes a type with full import paths and without pointers.
func (s scope) name(expression ast.Expr) string {
	switch node := expression.(type) {
	case *ast.StarExpr:
		return s.name(node.X)
	case *ast.ArrayType:
		return "[]" + s.name(node.Elt)
	case *ast.MapType:
		return "map[string]" + s.name(node.Value)
	case *ast.SelectorExpr:
		return s[types.ExprString(node.X)] + "." + node.Sel.Name
	case *ast.Ident:
		if types.Universe.Lookup(node.Name) == nil {
			return s[""] + "." + node.Name
		}
	}
	return types.ExprString(expression)
}

func (s scope) fields(structure *ast.StructType) (fields [][2]string) {
	for _, field := range structure.Fields.List {
		tagged := ""
		if field.Tag != nil {
			tag, _ := strconv.Unquote(field.Tag.Value)
			tagged, _, _ = strings.Cut(reflect.StructTag(tag).Get("json"), ",")
		}
		if tagged == "-" {
			continue
		}
		if tagged != "" || len(field.Names) == 0 {
			fields = append(fields, [2]string{tagged, s.name(field.Type)})
			continue
		}
		for _, name := range field.Names {
			if name.IsExported() {
				fields = append(fields, [2]string{name.Name, s.name(field.Type)})
			}
		}
	}
	return fields
}

func main() {
	log.SetFlags(0)
	if len(os.Args) != 3 {
		log.Fatal("usage: gotypes IMPORT_PATH DIRECTORY")
	}
	own := os.Args[1]
	entries, err := os.ReadDir(os.Args[2])
	if err != nil {
		log.Fatal(err)
	}
	declarations := map[string]declaration{}
	for _, entry := range entries {
		if !strings.HasSuffix(entry.Name(), ".go") || strings.HasSuffix(entry.Name(), "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(os.Args[2], entry.Name()), nil, parser.SkipObjectResolution)
		if err != nil {
			log.Fatal(err)
		}
		names := scopeOf(own, file)
		ast.Inspect(file, func(node ast.Node) bool {
			switch node := node.(type) {
			case *ast.FuncDecl:
				if node.Recv != nil && node.Name.Name == "UnmarshalJSON" {
					name := names.name(node.Recv.List[0].Type)
					found := declarations[name]
					found.Custom = true
					declarations[name] = found
				}
				return false
			case *ast.TypeSpec:
				name := names.name(node.Name)
				found := declarations[name]
				if structure, ok := node.Type.(*ast.StructType); ok {
					found.Fields = names.fields(structure)
				} else {
					found.Type = names.name(node.Type)
				}
				declarations[name] = found
				return false
			}
			return true
		})
	}
	if err := json.NewEncoder(os.Stdout).Encode(declarations); err != nil {
		log.Fatal(err)
	}
}
