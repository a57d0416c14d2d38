// Command timedout runs a transactional producer of franz-go whose transactions take longer than their
// timeout. Usage: timedout BOOTSTRAP TOPIC WAY...
// WAY is the call at which the producer notices the timeout (abort, commit or send). For each, it
// writes WAY-lost in the transaction that times out, and WAY in the next one. The topic has one partition.
package main

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

var bootstrap, topic = os.Args[1], os.Args[2]

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for _, way := range os.Args[3:] {
		client, err := kgo.NewClient(
			kgo.SeedBrokers(strings.Split(bootstrap, ",")...),
			kgo.TransactionalID(topic+"-franz-go-"+way),
			kgo.TransactionTimeout(time.Second),
			kgo.DefaultProduceTopic(topic),
		)
		must(err)
		overstay(ctx, client, way)
		must(client.BeginTransaction())
		must(send(ctx, client, way))
		must(client.EndTransaction(ctx, kgo.TryCommit))
		client.Close()
	}
}

func overstay(ctx context.Context, client *kgo.Client, way string) {
	must(client.BeginTransaction())
	must(send(ctx, client, way+"-lost"))
	// Waits for the abort marker, which follows the record.
	for before := end(ctx, client); end(ctx, client) == before; {
		time.Sleep(50 * time.Millisecond)
	}
	switch way {
	case "commit":
		fmt.Println(way, client.EndTransaction(ctx, kgo.TryCommit))
	case "send":
		fmt.Println(way, send(ctx, client, way+"-lost"))
	}
	must(client.EndTransaction(ctx, kgo.TryAbort))
}

func send(ctx context.Context, client *kgo.Client, value string) error {
	return client.ProduceSync(ctx, kgo.KeyStringRecord("key", value)).FirstErr()
}

func end(ctx context.Context, client *kgo.Client) int64 {
	partition := kmsg.NewListOffsetsRequestTopicPartition()
	partition.Timestamp = -1
	request := kmsg.NewPtrListOffsetsRequest()
	request.ReplicaID = -1
	request.Topics = []kmsg.ListOffsetsRequestTopic{{
		Topic:      topic,
		Partitions: []kmsg.ListOffsetsRequestTopicPartition{partition},
	}}
	response, err := request.RequestWith(ctx, client)
	must(err)
	return response.Topics[0].Partitions[0].Offset
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
