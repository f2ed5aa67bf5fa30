// Flannel's VXLAN backend, subnet manager and iptables rules, without the backends for clouds and their SDKs.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"net/http"
	"sync"

	"github.com/flannel-io/flannel/pkg/backend"
	_ "github.com/flannel-io/flannel/pkg/backend/vxlan"
	"github.com/flannel-io/flannel/pkg/ip"
	"github.com/flannel-io/flannel/pkg/ipmatch"
	"github.com/flannel-io/flannel/pkg/subnet/kube"
	"github.com/flannel-io/flannel/pkg/trafficmngr/iptables"
)

const resyncSeconds = 5

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func main() {
	// The flags of flanneld that its chart and the collection set.
	masquerade := flag.Bool("ip-masq", false, "masquerade what leaves the pod network")
	flag.Bool("kube-subnet-mgr", true, "always on")
	health := flag.Int("healthz-port", 8081, "port of /healthz and /readyz")
	reachable := flag.String("iface-can-reach", "", "without --iface, use the interface and source of the route to this address")
	var interfaces []string
	flag.Func("iface", "an interface or its address; the first that exists counts", func(name string) error {
		interfaces = append(interfaces, name)
		return nil
	})
	flag.Parse()

	ctx, running := context.Background(), &sync.WaitGroup{}
	subnets := must(kube.NewSubnetManager(ctx, "", "", "flannel.alpha.coreos.com", "/etc/kube-flannel/net-conf.json", true))
	config := must(subnets.GetNetworkConfig(ctx))
	families := must(ipmatch.GetIPFamily(config.EnableIPv4, config.EnableIPv6))
	if len(interfaces) == 0 {
		interfaces = []string{""}
	}
	var outward *backend.ExternalInterface
	var err error
	for _, name := range interfaces {
		if outward, err = ipmatch.LookupExtIface(name, "", *reachable, families, ipmatch.PublicIPOpts{}); err == nil {
			break
		}
	}
	check(err)
	network := must(must(backend.NewManager(ctx, subnets, outward).GetBackend(config.BackendType)).RegisterNetwork(ctx, running, config))
	lease := network.Lease()

	rules := &iptables.IPTablesManager{}
	check(rules.Init(ctx))
	if *masquerade {
		none, none6 := ip.IP4Net{}, ip.IP6Net{}
		check(rules.SetupAndEnsureMasqRules(ctx, config.Network, none, none, config.IPv6Network, none6, none6, lease, resyncSeconds, false))
	}
	rules.SetupAndEnsureForwardRules(ctx, config.Network, config.IPv6Network, resyncSeconds)
	check(subnets.HandleSubnetFile("/run/flannel/subnet.env", config, *masquerade, lease.Subnet, lease.IPv6Subnet, network.MTU()))
	go network.Run(ctx)
	check(subnets.CompleteLease(ctx, lease, running))
	log.Fatal(http.ListenAndServe(fmt.Sprintf(":%d", *health), http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})))
}
