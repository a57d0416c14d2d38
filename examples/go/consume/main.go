// Prints the records of the topic `greetings` until Ctrl-C. The next run continues after them.
package main

import (
	"cmp"
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	brokers := cmp.Or(os.Getenv("SAMSA_BOOTSTRAP_SERVER"), "localhost:9092")
	client, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(brokers, ",")...),
		kgo.ConsumerGroup("go-example"),
		kgo.ConsumeTopics("greetings"),
	)
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	for ctx.Err() == nil {
		fetches := client.PollFetches(ctx)
		if err := fetches.Err(); err != nil && ctx.Err() == nil {
			log.Print(err)
		}
		for record := range fetches.RecordsAll() {
			fmt.Printf("%s: %s\n", record.Key, record.Value)
		}
	}
	// The client commits in the background, but not yet the records of the last poll.
	if err := client.CommitUncommittedOffsets(context.Background()); err != nil {
		log.Print(err)
	}
}
