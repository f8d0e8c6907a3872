// A plug-in on go-plugin for tests. The name of its file says which kind and generation it is.
package main

import (
	"bytes"
	"context"
	"fmt"
	"net/rpc"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/hashicorp/go-plugin"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/types/known/emptypb"
	"google.golang.org/protobuf/types/known/timestamppb"
)

func main() {
	config := &plugin.ServeConfig{HandshakeConfig: plugin.HandshakeConfig{
		ProtocolVersion:  1,
		MagicCookieKey:   "DKRON_PLUGIN_MAGIC_COOKIE",
		MagicCookieValue: "b29a76488b6f3ca7955c5f769b50641f0fcd88748d8cedecda313d516320ca19",
	}}
	name := strings.TrimPrefix(filepath.Base(os.Args[0]), "dkron-")
	kind, _, _ := strings.Cut(name, "-")
	config.Plugins = plugin.PluginSet{kind: plugin.PluginSet{
		"executor-v4":  &executor{service: "types.v1.ExecutorService", status: "types.v1.StatusHelperService"},
		"executor-v2":  &executor{service: "types.Executor", status: "types.StatusHelper"},
		"executor-v1":  &executor{service: "dkron.Executor"},
		"processor-v2": processor{Upper{}},
		"processor-v1": processor{Old{}},
	}[name]}
	if kind == "executor" {
		config.GRPCServer = plugin.DefaultGRPCServer
	}
	plugin.Serve(config)
}

type executor struct {
	plugin.NetRPCUnsupportedPlugin
	service, status string
	broker          *plugin.GRPCBroker
}

func (e *executor) GRPCServer(broker *plugin.GRPCBroker, server *grpc.Server) error {
	e.broker = broker
	methods := []grpc.MethodDesc{{MethodName: "Execute", Handler: e.execute}}
	server.RegisterService(&grpc.ServiceDesc{ServiceName: e.service, Methods: methods}, nil)
	return nil
}

func (*executor) GRPCClient(context.Context, *plugin.GRPCBroker, *grpc.ClientConn) (any, error) {
	return nil, nil
}

func (e *executor) execute(_ any, call context.Context, read func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
	request := &emptypb.Empty{}
	if err := read(request); err != nil {
		return nil, err
	}
	given, id := fields(request.ProtoReflect().GetUnknown())
	entry, _ := fields([]byte(given[2]))
	config := map[string]string{entry[1]: entry[2]}
	first := fmt.Sprintln(os.Getpid())
	if e.status != "" {
		node, err := e.broker.Dial(uint32(id))
		if err != nil {
			return nil, err
		}
		defer node.Close()
		if err := node.Invoke(call, "/"+e.status+"/Update", message("", first), &emptypb.Empty{}); err != nil {
			return nil, err
		}
	}
	if config["wait"] != "" {
		<-call.Done()
		os.WriteFile(config["wait"], nil, 0o600)
	}
	return message(first+given[1]+" "+config["say"], config["fail"]), nil
}

// The texts of a message by their field, and its only number.
func fields(encoded []byte) (texts map[protowire.Number]string, number uint64) {
	texts = map[protowire.Number]string{}
	for len(encoded) > 0 {
		field, kind, length := protowire.ConsumeField(encoded)
		if kind == protowire.BytesType {
			texts[field], _ = protowire.ConsumeString(encoded[1:])
		} else {
			number, _ = protowire.ConsumeVarint(encoded[1:])
		}
		encoded = encoded[length:]
	}
	return
}

func message(texts ...string) *emptypb.Empty {
	var encoded []byte
	for i, text := range texts {
		encoded = protowire.AppendString(protowire.AppendTag(encoded, protowire.Number(i+1), protowire.BytesType), text)
	}
	result := &emptypb.Empty{}
	result.ProtoReflect().SetUnknown(encoded)
	return result
}

type processor struct{ receiver any }

func (p processor) Server(*plugin.MuxBroker) (any, error) { return p.receiver, nil }

func (processor) Client(*plugin.MuxBroker, *rpc.Client) (any, error) { return nil, nil }

type Execution struct {
	JobName, NodeName     string
	Success               bool
	Output                []byte
	Group                 int64
	Attempt               uint32
	StartedAt, FinishedAt *timestamppb.Timestamp
}

type Upper struct{}

func (Upper) Process(given struct {
	Execution Execution
	Config    map[string]string
}, e *Execution) error {
	*e = given.Execution
	e.Output = fmt.Appendln(bytes.ToUpper(e.Output), "", e.JobName, e.NodeName, e.Success, e.Group, e.Attempt, e.FinishedAt.AsTime(), given.Config)
	return nil
}

type Old struct{}

func (Old) Process(struct{ Execution struct{ StartedAt time.Time } }, *bool) error { return nil }
