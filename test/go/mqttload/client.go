// As much of MQTT 5.0 as the load needs. Writes are gathered until a read would wait.
package main

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"slices"
)

type client struct {
	socket net.Conn
	in     *bufio.Reader
	out    *bufio.Writer
	body   []byte
}

// A user's password is its name. The user and the filter may be empty.
func connect(role string, index int, user, filter string) (*client, error) {
	socket, err := (&net.Dialer{KeepAlive: -1}).Dial("tcp", address(index))
	if err != nil {
		return nil, err
	}
	bytes := map[string]int{"idle": 128, "publisher": 4096, "subscriber": 65536}[role]
	c := &client{socket: socket, out: bufio.NewWriterSize(socket, min(bytes, 4096))}
	c.in = bufio.NewReaderSize(c, bytes)
	flags, expiry, fields := byte(0x02), byte(0), text(fmt.Sprint(role, index))
	if *persistent {
		flags, expiry = 0, 0xff
	}
	if user != "" {
		flags, fields = flags|0xc0, slices.Concat(fields, text(user), text(user))
	}
	// A Receive Maximum of 1,024, and the session's expiry. The keep-alive is too long to need pings.
	properties := []byte{8, 0x21, 4, 0, 0x11, 0, 0, expiry, 0}
	c.write(0x10, text("MQTT"), []byte{5, flags, 0xff, 0xff}, properties, fields)
	body, err := c.read(0x20)
	if err == nil && body[1] != 0 {
		err = fmt.Errorf("CONNECT was refused: %q", body)
	}
	if err == nil && filter != "" {
		c.write(0x82, []byte{0, 1, 0}, text(filter), []byte{byte(*qos)})
		if body, err = c.read(0x90); err == nil && body[len(body)-1] >= 0x80 {
			err = fmt.Errorf("SUBSCRIBE was refused: %q", body)
		}
	}
	if err != nil {
		socket.Close()
	}
	return c, err
}

func (c *client) Read(into []byte) (int, error) {
	if err := c.out.Flush(); err != nil {
		return 0, err
	}
	return c.socket.Read(into)
}

// The body of the next packet, which must be of this type. It is valid until the next call.
func (c *client) read(wanted byte) ([]byte, error) {
	first, err := c.in.ReadByte()
	if err != nil {
		return nil, err
	}
	length, err := binary.ReadUvarint(c.in)
	if err != nil {
		return nil, err
	}
	c.body = slices.Grow(c.body[:0], int(length))[:length]
	if _, err = io.ReadFull(c.in, c.body); err == nil && first&0xf0 != wanted {
		err = fmt.Errorf("expected packet %#x, got %#x: %q", wanted, first, c.body)
	}
	return c.body, err
}

// The next flush reports errors.
func (c *client) write(first byte, parts ...[]byte) {
	length := 0
	for _, part := range parts {
		length += len(part)
	}
	packet := binary.AppendUvarint(append(c.out.AvailableBuffer(), first), uint64(length))
	for _, part := range parts {
		packet = append(packet, part...)
	}
	c.out.Write(packet)
}

func text(value string) []byte {
	return append(binary.BigEndian.AppendUint16(nil, uint16(len(value))), value...)
}
