// The load of `npm run bench -- mqtt`: clients of MQTT 5.0 on loopback that cost less than the
// broker. It answers each line of its input with its counters as JSON, and ends with its input.
package main

import (
	"bufio"
	"encoding/binary"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

var (
	ports       = flag.String("ports", "", "of the nodes, with commas; clients take them in turn")
	publishers  = flag.Int("publishers", 0, "")
	subscribers = flag.Int("subscribers", 0, "each gets every message")
	idle        = flag.Int("idle", 0, "clients that log in, subscribe, and return after a close")
	users       = flag.Int("users", 1, "of the idle clients")
	retained    = flag.Int("retained", 0, "publish only this many, retained under different names")
	qos         = flag.Int("qos", 1, "0 or 1")
	size        = flag.Int("bytes", 100, "of a payload, at least 16")
	window      = flag.Int("window", 1, "unacknowledged messages of a publisher")
	ahead       = flag.Int64("ahead", 5000, "messages by which publishers may lead the subscribers")
	rate        = flag.Int("rate", 0, "messages a second in all; 0 for as many as arrive")
	persistent  = flag.Bool("persistent", false, "sessions outlive their connections")

	start                                      = time.Now()
	logIns, sent, acknowledged, received, lost atomic.Int64
	// Of the first subscriber, since the last report.
	latencies []time.Duration
	mutex     sync.Mutex
)

func main() {
	flag.Parse()
	if *ports == "" || *size < 16 || *qos > 1 {
		log.Fatal("give -ports, at least 16 -bytes, and a -qos of 0 or 1")
	}
	for index := range *idle {
		go stay(index)
	}
	for index := range *subscribers {
		go receive(must(connect("subscriber", index+1, "", "bench/#")), index == 0)
	}
	var writers []*client
	for index := range *publishers {
		writers = append(writers, must(connect("publisher", index, "", "")))
	}
	permits := make(chan struct{}, 100)
	for index, writer := range writers {
		go publish(writer, index, permits)
	}
	if *publishers > 0 {
		go pace(permits)
	}
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		report()
	}
}

// Publishers wait for the subscribers, so that the rate is not that of a growing queue.
func pace(permits chan<- struct{}) {
	began := time.Now()
	for count := int64(0); *retained == 0 || count < int64(*retained); {
		isAhead := *subscribers > 0 && count-(received.Load()+lost.Load())/int64(*subscribers) > *ahead
		if isAhead || *rate > 0 && float64(count) > time.Since(began).Seconds()*float64(*rate) {
			time.Sleep(time.Millisecond)
			continue
		}
		permits <- struct{}{}
		count++
	}
}

// A payload begins with its time, its publisher and its number.
func publish(c *client, index int, permits <-chan struct{}) {
	name, first := text(fmt.Sprint("bench/", index)), byte(0x30|*qos<<1)
	payload := make([]byte, *size)
	binary.BigEndian.PutUint32(payload[8:], uint32(index))
	for number, open := uint32(0), 0; ; number++ {
		for open == *window || open > 0 && (len(permits) == 0 || c.in.Buffered() > 0) {
			if body := must(c.read(0x40)); len(body) > 2 && body[2] >= 0x80 {
				log.Fatalf("a message was refused: %q", body[2:])
			}
			acknowledged.Add(1)
			open--
		}
		select {
		case <-permits:
		default:
			must(0, c.out.Flush())
			<-permits
		}
		if total := sent.Add(1); *retained > 0 {
			name, first = text(fmt.Sprint("bench/", total, "/config")), first|1
		}
		binary.BigEndian.PutUint64(payload, uint64(time.Since(start)))
		binary.BigEndian.PutUint32(payload[12:], number)
		id := number%65535 + 1
		c.write(first, name, []byte{byte(id >> 8), byte(id)}[:2**qos], []byte{0}, payload)
		open += *qos
	}
}

func receive(c *client, isTimed bool) {
	next := make([]uint32, *publishers)
	names := map[string]bool{}
	for {
		body := must(c.read(0x30))
		nameEnd := 2 + int(binary.BigEndian.Uint16(body))
		if *qos > 0 {
			c.write(0x40, body[nameEnd:nameEnd+2])
		}
		if *publishers == 0 {
			names[string(body[2:nameEnd])] = true
			received.Store(int64(len(names)))
			continue
		}
		payload := body[len(body)-*size:]
		from, number := binary.BigEndian.Uint32(payload[8:]), binary.BigEndian.Uint32(payload[12:])
		if number < next[from] {
			log.Fatalf("message %d of publisher %d came again, or late", number, from)
		} else if number > next[from] {
			lost.Add(int64(number - next[from]))
		}
		next[from] = number + 1
		received.Add(1)
		if isTimed {
			mutex.Lock()
			latencies = append(latencies, time.Since(start)-time.Duration(binary.BigEndian.Uint64(payload)))
			mutex.Unlock()
		}
	}
}

func stay(index int) {
	for {
		time.Sleep(rand.N(4 * time.Second))
		user, filter := fmt.Sprint("device", index%*users), fmt.Sprint("commands/", index)
		if c, err := connect("idle", index, user, filter); err == nil {
			logIns.Add(1)
			c.read(0xe0)
			c.socket.Close()
		}
	}
}

func report() {
	mutex.Lock()
	sorted := append(latencies, 0)
	latencies = nil
	mutex.Unlock()
	counters := map[string]any{
		"seconds": time.Since(start).Seconds(), "logIns": logIns.Load(), "pid": os.Getpid(),
		"acknowledged": acknowledged.Load(), "received": received.Load(), "lost": lost.Load(),
	}
	slices.Sort(sorted)
	counters["p50Ms"] = sorted[len(sorted)/2].Seconds() * 1000
	counters["p99Ms"] = sorted[len(sorted)*99/100].Seconds() * 1000
	must(0, json.NewEncoder(os.Stdout).Encode(counters))
}

func address(index int) string {
	all := strings.Split(*ports, ",")
	return "127.0.0.1:" + all[index%len(all)]
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
