package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"syscall"
)

const usage = `usage: hack/kube/kube.sh COMMAND

  up                       start the cluster and print the path of its kubeconfig
  check                    check that this machine can run a cluster
  down                     stop the cluster and remove everything
  status                   show the nodes and pods
  exec -- COMMAND...       run a command in the cluster's network, where pods and Services are reachable
  expose ADDRESS TARGET    forward an ADDRESS on the host to a TARGET in the cluster's network; run it again to
                           change the target
  load TARBALL...          load images from docker or OCI archives on all nodes
  image TARBALL REF FILE[:PATH]...
                           write an image that contains only these files; the first is the entry point
  node list                list the nodes, their addresses and states (running, cut or stopped)
  node stop|start NAME     power a node off or on; it keeps its disk
  node cut|heal NAME       disconnect or reconnect a node's network
  node ctr NAME ARGS...    run ctr, the containerd client, on a node: tasks kill -s SIGKILL ID
  logs [NAME]              print the logs of all programs, or of one

KUBE_NAME is the name of the cluster (default: "default"), and KUBE_NODES its number of nodes (default: 1).
If KUBECONFIG is set, up uses that cluster.
`

// errUsage is returned for invalid arguments.
var errUsage = errors.New("wrong arguments")

func main() {
	if os.Args[0] == pauseProgram {
		pause()
		return
	}
	if len(os.Args) < 2 {
		fmt.Fprint(os.Stderr, usage)
		os.Exit(2)
	}
	// Pdeathsig applies when the thread that started a child exits, so keep this thread.
	runtime.LockOSThread()
	err := command(os.Args[1], os.Args[2:])
	var exit *exec.ExitError
	switch {
	case err == nil:
	case errors.Is(err, errUsage):
		fmt.Fprint(os.Stderr, usage)
		os.Exit(2)
	case errors.As(err, &exit) && exit.ExitCode() > 0 && (os.Args[1] == "exec" || os.Args[1] == "node"):
		os.Exit(exit.ExitCode())
	default:
		fmt.Fprintln(os.Stderr, "error:", err)
		os.Exit(1)
	}
}

// pauseProgram is the name of this program in the containers that hold the namespaces of a pod.
const pauseProgram = "/pause"

// pause waits for a signal.
func pause() {
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGINT, syscall.SIGTERM)
	<-stop
}

func command(name string, args []string) error {
	c, err := newCluster()
	if err != nil {
		return err
	}
	switch name {
	case "up":
		return c.up()
	case "check":
		return c.check()
	case "down":
		return c.down()
	case "status":
		return c.status()
	case "exec":
		return c.exec(args)
	case "expose":
		return c.expose(args)
	case "load":
		return c.load(args)
	case "node":
		return c.nodeCommand(args)
	case "image":
		return image(args)
	case "logs":
		return c.logs(args)
	case "_init":
		return initNamespace(args)
	case "_control":
		return runControl(c, args)
	case "_worker":
		return runWorker(c, args)
	case "_forward":
		return forwardInside(args)
	}
	return fmt.Errorf("command %q: %w", name, errUsage)
}
