// cert-manager's webhook server, with its own flags. Its main package is not in the published module.
package main

import (
	"github.com/cert-manager/cert-manager/internal/webhook"
	"github.com/cert-manager/cert-manager/pkg/webhook/options"
	"github.com/spf13/pflag"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
)

func main() {
	config, err := options.NewWebhookConfiguration()
	if err != nil {
		klog.Exit(err)
	}
	options.AddConfigFlags(pflag.CommandLine, config)
	pflag.Parse()
	ctrl.SetLogger(klog.Background())
	server, err := webhook.NewCertManagerWebhookServer(klog.Background(), *config)
	if err != nil {
		klog.Exit(err)
	}
	if err := server.Run(ctrl.SetupSignalHandler()); err != nil {
		klog.Exit(err)
	}
}
