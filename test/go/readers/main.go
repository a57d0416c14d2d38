// Command readers reads partition 0 of a topic from its start until it sees the key `last`, with clients that
// advance their offset only by the records they receive: Sarama 1.42 and kafka-go. Reads a JSON object with
// the address and the topic, and prints one with the keys that each client saw.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
)

const last = "last"
const patience = 60 * time.Second

func main() {
	var asked struct{ Address, Topic string }
	must(json.NewDecoder(os.Stdin).Decode(&asked))
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	seen := map[string][]string{
		"sarama":   withSarama(ctx, asked.Address, asked.Topic),
		"kafka-go": withKafkaGo(ctx, asked.Address, asked.Topic),
	}
	must(json.NewEncoder(os.Stdout).Encode(seen))
}

func withSarama(ctx context.Context, address, topic string) []string {
	config := sarama.NewConfig()
	config.Consumer.IsolationLevel = sarama.ReadCommitted
	consumer, err := sarama.NewConsumer([]string{address}, config)
	must(err)
	defer consumer.Close()
	partition, err := consumer.ConsumePartition(topic, 0, sarama.OffsetOldest)
	must(err)
	defer partition.Close()
	keys := []string{}
	for {
		select {
		case message := <-partition.Messages():
			keys = append(keys, string(message.Key))
			if string(message.Key) == last {
				return keys
			}
		case <-ctx.Done():
			return keys
		}
	}
}

func withKafkaGo(ctx context.Context, address, topic string) []string {
	reader := kafka.NewReader(kafka.ReaderConfig{
		Brokers: []string{address},
		Topic:   topic,
		MaxWait: time.Second,
	})
	defer reader.Close()
	keys := []string{}
	for {
		message, err := reader.ReadMessage(ctx)
		if err != nil {
			return keys
		}
		keys = append(keys, string(message.Key))
		if string(message.Key) == last {
			return keys
		}
	}
}

func must(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
