// Command failoverprobe is franz-go with its default settings: see bench/failover/probes.ts.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	seeds, topic := kgo.SeedBrokers(strings.Split(os.Args[1], ",")...), os.Args[2]
	partitions, pauseMs := must(strconv.Atoi(os.Args[3])), must(strconv.Atoi(os.Args[4]))
	go consume(must(kgo.NewClient(seeds, kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic))))
	producer := must(kgo.NewClient(seeds, kgo.RecordPartitioner(kgo.ManualPartitioner())))
	for range time.Tick(time.Duration(pauseMs) * time.Millisecond) {
		for partition := range int32(partitions) {
			record := &kgo.Record{Topic: topic, Partition: partition, Value: []byte("x")}
			producer.Produce(context.Background(), record, func(sent *kgo.Record, err error) {
				if err == nil {
					fmt.Println("produce", sent.Partition)
				}
			})
		}
	}
}

func consume(consumer *kgo.Client) {
	for {
		consumer.PollFetches(context.Background()).EachRecord(func(record *kgo.Record) {
			fmt.Println("consume", record.Partition)
		})
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
