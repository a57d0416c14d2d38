// Command delayed sends and reads delayed records with Sarama, kafka-go and franz-go, each on the
// topic `delays-CLIENT`. Takes the address, and prints a JSON object with the values that each client
// has read: with a reader that waits for them, and with one that starts after they are due.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

const patience = 60 * time.Second

// A record has a header x-delay-ms unless its delay is empty.
type record struct{ value, delayMs string }

type client struct {
	// Sends the records together.
	send func(records ...record)
	// Starts a reader at the first offset; its result returns the next value.
	open func() func() string
}

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	clients := map[string]func(context.Context, string, string) client{
		"sarama": withSarama, "kafka-go": withKafkaGo, "franz-go": withFranzGo,
	}
	seen := map[string][][]string{}
	var lock sync.Mutex
	var all sync.WaitGroup
	for name, connect := range clients {
		all.Go(func() {
			values := round(connect(ctx, os.Args[1], "delays-"+name))
			lock.Lock()
			defer lock.Unlock()
			seen[name] = values
		})
	}
	all.Wait()
	must(json.NewEncoder(os.Stdout).Encode(seen))
}

// Sends a batch whose first and last records are delayed, between batches that are entirely delayed.
func round(c client) [][]string {
	never := record{"never", "3600000"}
	c.send(never)
	next := c.open()
	c.send(never, record{"now", ""}, record{"later", "2000"})
	c.send(never)
	waiting := []string{next(), next()}
	c.send(never)
	c.send(record{"last", ""})
	waiting = append(waiting, next())
	next = c.open()
	return [][]string{waiting, {next(), next(), next()}}
}

func withSarama(ctx context.Context, address, topic string) client {
	config := sarama.NewConfig()
	config.Producer.Return.Successes = true
	config.Producer.Flush.Frequency = 20 * time.Millisecond
	producer, err := sarama.NewSyncProducer([]string{address}, config)
	must(err)
	send := func(records ...record) {
		var messages []*sarama.ProducerMessage
		for _, one := range records {
			message := &sarama.ProducerMessage{Topic: topic, Value: sarama.StringEncoder(one.value)}
			if one.delayMs != "" {
				header := sarama.RecordHeader{Key: []byte("x-delay-ms"), Value: []byte(one.delayMs)}
				message.Headers = []sarama.RecordHeader{header}
			}
			messages = append(messages, message)
		}
		must(producer.SendMessages(messages))
	}
	open := func() func() string {
		consumer, err := sarama.NewConsumer([]string{address}, config)
		must(err)
		partition, err := consumer.ConsumePartition(topic, 0, sarama.OffsetOldest)
		must(err)
		return func() string {
			select {
			case message := <-partition.Messages():
				return string(message.Value)
			case <-ctx.Done():
				return ctx.Err().Error()
			}
		}
	}
	return client{send, open}
}

// kafka-go cannot read a topic that delays records in place: it returns control records as messages, and
// goes back to offset 1 after a response that has only an empty batch. So it sends to a topic with
// delivery.target.
func withKafkaGo(ctx context.Context, address, topic string) client {
	writer := &kafka.Writer{
		Addr:         kafka.TCP(address),
		Topic:        topic + ".later",
		RequiredAcks: kafka.RequireAll,
		BatchTimeout: 20 * time.Millisecond,
	}
	send := func(records ...record) {
		var messages []kafka.Message
		for _, one := range records {
			message := kafka.Message{Value: []byte(one.value)}
			if one.delayMs != "" {
				message.Headers = []kafka.Header{{Key: "x-delay-ms", Value: []byte(one.delayMs)}}
			}
			messages = append(messages, message)
		}
		must(writer.WriteMessages(ctx, messages...))
	}
	open := func() func() string {
		config := kafka.ReaderConfig{Brokers: []string{address}, Topic: topic, MaxWait: time.Second}
		reader := kafka.NewReader(config)
		return func() string {
			message, err := reader.ReadMessage(ctx)
			if err != nil {
				return err.Error()
			}
			return string(message.Value)
		}
	}
	return client{send, open}
}

func withFranzGo(ctx context.Context, address, topic string) client {
	producer, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.DefaultProduceTopic(topic))
	must(err)
	send := func(records ...record) {
		var messages []*kgo.Record
		for _, one := range records {
			message := kgo.StringRecord(one.value)
			if one.delayMs != "" {
				message.Headers = []kgo.RecordHeader{{Key: "x-delay-ms", Value: []byte(one.delayMs)}}
			}
			messages = append(messages, message)
		}
		must(producer.ProduceSync(ctx, messages...).FirstErr())
	}
	open := func() func() string {
		consumer, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.ConsumeTopics(topic))
		must(err)
		return func() string {
			for {
				fetches := consumer.PollRecords(ctx, 1)
				if err := fetches.Err(); err != nil {
					return err.Error()
				}
				for message := range fetches.RecordsAll() {
					return string(message.Value)
				}
			}
		}
	}
	return client{send, open}
}

func must(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
