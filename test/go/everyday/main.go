// Command everyday is a client that lives as long as its cluster (franz-go): it writes and reads all the
// time and never restarts. Its input and output are described in test/support/month/everyday-client.ts.
// Usage: everyday BOOTSTRAP NAME PLAIN_TOPIC COMPACTED_TOPIC RECREATED_TOPIC
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

const timeBetweenRecords = 100 * time.Millisecond

var writing sync.Mutex

func tell(words ...any) {
	writing.Lock()
	defer writing.Unlock()
	fmt.Println(words...)
}

func main() {
	bootstrap, name, plain, compacted, recreated := os.Args[1], os.Args[2], os.Args[3], os.Args[4], os.Args[5]
	quiet, stopWriting := context.WithCancel(context.Background())
	ending, stopReading := context.WithCancel(context.Background())
	// A stopping node also closes new connections. By default franz-go treats that as missing authentication.
	common := []kgo.Opt{kgo.SeedBrokers(strings.Split(bootstrap, ",")...), kgo.ClientID(name), kgo.AlwaysRetryEOF()}
	var all sync.WaitGroup
	all.Go(func() { produce(quiet, common, name, []string{plain, compacted, recreated}, compacted) })
	all.Go(func() { consume(ending, common, name, plain, compacted, recreated) })
	input := bufio.NewReader(os.Stdin)
	_, _ = input.ReadString('\n')
	stopWriting()
	_, _ = io.Copy(io.Discard, input)
	stopReading()
	all.Wait()
	tell("E")
}

func produce(quiet context.Context, common []kgo.Opt, name string, topics []string, compacted string) {
	client, err := kgo.NewClient(append(common, kgo.ProducerBatchCompression(kgo.SnappyCompression()))...)
	must(err)
	defer client.Close()
	for number := 0; quiet.Err() == nil; number++ {
		for _, topic := range topics {
			record := &kgo.Record{Topic: topic, Value: fmt.Appendf(nil, "%s %d", name, number)}
			if topic == compacted {
				record.Key = fmt.Appendf(nil, "%s-%d", name, number%7)
			}
			client.Produce(context.Background(), record, func(sent *kgo.Record, err error) {
				if err == nil {
					tell("A", sent.Topic, sent.Partition, sent.Offset, number)
					return
				}
				tell("F", sent.Topic, strings.ReplaceAll(err.Error(), " ", "-"))
				if errors.Is(err, kerr.UnknownTopicID) {
					// franz-go requires this after a topic was deleted and re-created.
					go client.PurgeTopicsFromProducing(sent.Topic)
				}
			})
		}
		time.Sleep(timeBetweenRecords)
	}
	flushing, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	_ = client.Flush(flushing)
	tell("Q", client.BufferedProduceRecords())
}

func consume(ending context.Context, common []kgo.Opt, name string, topics ...string) {
	client, err := kgo.NewClient(append(common,
		kgo.ConsumerGroup(name+"-group"),
		kgo.InstanceID(name),
		kgo.ConsumeTopics(topics...),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
	)...)
	must(err)
	defer client.Close()
	for ending.Err() == nil {
		fetches := client.PollFetches(ending)
		fetches.EachError(func(topic string, _ int32, err error) {
			if ending.Err() != nil {
				return
			}
			tell("W", topic, err)
			if errors.Is(err, kerr.UnknownTopicID) {
				client.PurgeTopicsFromConsuming(topic)
				client.AddConsumeTopics(topic)
			}
		})
		fetches.EachRecord(func(read *kgo.Record) {
			tell("R", read.Topic, read.Partition, read.Offset, string(read.Value))
		})
	}
}

func must(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
