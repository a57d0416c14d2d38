// Command logins runs the attempts of log-ins.ts with franz-go, for each log-in method. Reads a JSON object
// of log-ins by user name, and prints one with the outcome of each attempt, as a Kafka error name.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

const elsewhere = "elsewhere"

type logIn struct {
	Bootstrap string
	Trusted   string
	// Key and certificate in one file; empty if the client presents none.
	Key       string
	Mechanism string
	User      string
	Password  string
	Token     string
}

func main() {
	logIns := map[string]logIn{}
	must(json.NewDecoder(os.Stdin).Decode(&logIns))
	outcomes := map[string]map[string]string{}
	var mutex sync.Mutex
	var all sync.WaitGroup
	for user, logIn := range logIns {
		all.Go(func() {
			outcome := attempt(user, logIn.options())
			mutex.Lock()
			defer mutex.Unlock()
			outcomes[user] = outcome
		})
	}
	all.Wait()
	must(json.NewEncoder(os.Stdout).Encode(outcomes))
}

func (l logIn) options() []kgo.Opt {
	authority, err := os.ReadFile(l.Trusted)
	must(err)
	config := &tls.Config{RootCAs: x509.NewCertPool()}
	config.RootCAs.AppendCertsFromPEM(authority)
	if l.Key != "" {
		certificate, err := tls.LoadX509KeyPair(l.Key, l.Key)
		must(err)
		config.Certificates = []tls.Certificate{certificate}
	}
	options := []kgo.Opt{kgo.SeedBrokers(l.Bootstrap), kgo.DialTLSConfig(config)}
	if l.Mechanism == "" {
		return options
	}
	return append(options, kgo.SASL(l.mechanism()))
}

func (l logIn) mechanism() sasl.Mechanism {
	switch l.Mechanism {
	case "PLAIN":
		return plain.Auth{User: l.User, Pass: l.Password}.AsMechanism()
	case "SCRAM-SHA-256":
		return scram.Auth{User: l.User, Pass: l.Password}.AsSha256Mechanism()
	case "SCRAM-SHA-512":
		return scram.Auth{User: l.User, Pass: l.Password}.AsSha512Mechanism()
	case "OAUTHBEARER":
		return oauth.Auth{Token: l.Token}.AsMechanism()
	}
	panic("no such mechanism: " + l.Mechanism)
}

func attempt(user string, options []kgo.Opt) map[string]string {
	client, err := kgo.NewClient(options...)
	must(err)
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	own := user + "-franz-go"
	return map[string]string{
		"create a topic":               create(ctx, client, own),
		"configure it":                 configure(ctx, client, own),
		"produce":                      produce(ctx, client, own),
		"consume in a group":           consume(ctx, options, own, own),
		"create a topic elsewhere":     create(ctx, client, elsewhere+"-franz-go"),
		"configure one elsewhere":      configure(ctx, client, elsewhere),
		"produce elsewhere":            produce(ctx, client, elsewhere),
		"consume elsewhere":            consume(ctx, options, elsewhere, own),
		"consume in a group elsewhere": consume(ctx, options, own, elsewhere),
	}
}

func create(ctx context.Context, client *kgo.Client, name string) string {
	topic := kmsg.NewCreateTopicsRequestTopic()
	topic.Topic, topic.NumPartitions, topic.ReplicationFactor = name, 1, 1
	request := kmsg.NewPtrCreateTopicsRequest()
	request.Topics = append(request.Topics, topic)
	response, err := request.RequestWith(ctx, client)
	if err != nil {
		return nameOf(err)
	}
	return nameOf(kerr.ErrorForCode(response.Topics[0].ErrorCode))
}

func configure(ctx context.Context, client *kgo.Client, name string) string {
	config := kmsg.NewIncrementalAlterConfigsRequestResourceConfig()
	config.Name, config.Value = "retention.ms", kmsg.StringPtr("3600000")
	resource := kmsg.NewIncrementalAlterConfigsRequestResource()
	resource.ResourceType, resource.ResourceName = kmsg.ConfigResourceTypeTopic, name
	resource.Configs = append(resource.Configs, config)
	request := kmsg.NewPtrIncrementalAlterConfigsRequest()
	request.Resources = append(request.Resources, resource)
	response, err := request.RequestWith(ctx, client)
	if err != nil {
		return nameOf(err)
	}
	return nameOf(kerr.ErrorForCode(response.Resources[0].ErrorCode))
}

func produce(ctx context.Context, client *kgo.Client, topic string) string {
	record := &kgo.Record{Topic: topic, Value: []byte("by franz-go")}
	return nameOf(client.ProduceSync(ctx, record).FirstErr())
}

// Polls until the first record or error.
func consume(ctx context.Context, options []kgo.Opt, topic, group string) string {
	client, err := kgo.NewClient(append(options[:len(options):len(options)],
		kgo.ConsumerGroup(group),
		kgo.ConsumeTopics(topic),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
	)...)
	must(err)
	defer client.Close()
	for {
		fetches := client.PollFetches(ctx)
		if err := fetches.Err(); err != nil {
			return nameOf(err)
		}
		if fetches.NumRecords() > 0 {
			return nameOf(nil)
		}
	}
}

func nameOf(err error) string {
	if err == nil {
		return "NONE"
	}
	var ofKafka *kerr.Error
	if errors.As(err, &ofKafka) {
		return ofKafka.Message
	}
	return err.Error()
}

func must(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
