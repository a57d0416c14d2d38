// Sends three records to the topic `greetings`.
package main

import (
	"cmp"
	"context"
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	brokers := cmp.Or(os.Getenv("SAMSA_BOOTSTRAP_SERVER"), "localhost:9092")
	client, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(brokers, ",")...),
		kgo.DefaultProduceTopic("greetings"),
		kgo.AllowAutoTopicCreation(),
	)
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()

	for number := 1; number <= 3; number++ {
		record := kgo.KeyStringRecord("go", fmt.Sprintf("hello %d", number))
		if err := client.ProduceSync(context.Background(), record).FirstErr(); err != nil {
			log.Fatal(err)
		}
		fmt.Printf("stored in partition %d at offset %d\n", record.Partition, record.Offset)
	}
}
