// For `npm run bench -- tables`: Iceberg's Java library writes the values of a file into Parquet
// files with the columns that Samsa gives them. It reads no log, and commits nothing. Prints its
// processor time in seconds, without its start, and its peak memory in MB.

import static org.apache.iceberg.types.Types.NestedField.optional;
import static org.apache.iceberg.types.Types.NestedField.required;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.avro.AvroSchemaUtil;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.data.parquet.GenericParquetWriter;
import org.apache.iceberg.io.DataWriter;
import org.apache.iceberg.parquet.Parquet;
import org.apache.iceberg.types.Types;

public class Writer {
  static final int FRAME_BYTES = 5;
  static final long FILE_BYTES = 30 << 20;

  /** The file of values, each after its length; their number; and an Avro schema, or nothing. */
  public static void main(String[] args) throws Exception {
    var avro = args.length > 2 ? new org.apache.avro.Schema.Parser().parse(args[2]) : null;
    var schema = schemaOf(avro);
    var reader = new GenericDatumReader<org.apache.avro.generic.GenericRecord>(avro);
    var input = new DataInputStream(new BufferedInputStream(Files.newInputStream(Path.of(args[0]))));
    var empty = GenericRecord.create(schema);
    open(schema, args[0] + ".warm").close();
    double before = cpuSeconds();
    DataWriter<Record> writer = open(schema, args[0] + ".0");
    BinaryDecoder decoder = null;
    for (long offset = 0, count = Long.parseLong(args[1]); offset < count; offset++) {
      byte[] value = input.readNBytes(input.readInt());
      var row = empty.copy();
      row.set(0, 0);
      row.set(1, offset);
      row.set(2, OffsetDateTime.now(ZoneOffset.UTC));
      row.set(3, ByteBuffer.wrap(("k" + offset * 7919 % 1_000_000).getBytes()));
      row.set(4, false);
      row.set(5, List.of());
      if (avro == null) row.set(6, new String(value, StandardCharsets.UTF_8));
      else {
        int length = value.length - FRAME_BYTES;
        decoder = DecoderFactory.get().binaryDecoder(value, FRAME_BYTES, length, decoder);
        var decoded = reader.read(null, decoder);
        for (int at = 0; at < avro.getFields().size(); at++) {
          row.set(6 + at, decoded.get(at) instanceof CharSequence text ? text.toString() : decoded.get(at));
        }
      }
      writer.write(row);
      if (offset % 1000 == 0 && writer.length() > FILE_BYTES) {
        writer.close();
        writer = open(schema, args[0] + "." + offset);
      }
    }
    writer.close();
    var peak = Files.readString(Path.of("/proc/self/status")).replaceAll("(?s).*VmHWM:\\s*(\\d+).*", "$1");
    System.out.println((cpuSeconds() - before) + " " + Long.parseLong(peak) / 1024);
  }

  static Schema schemaOf(org.apache.avro.Schema avro) {
    var header =
        Types.StructType.of(
            optional(8, "key", Types.StringType.get()), optional(9, "value", Types.BinaryType.get()));
    var fields =
        new ArrayList<>(
            List.of(
                required(1, "record_partition", Types.IntegerType.get()),
                required(2, "record_offset", Types.LongType.get()),
                required(3, "record_time", Types.TimestampType.withZone()),
                optional(4, "record_key", Types.BinaryType.get()),
                required(5, "record_is_tombstone", Types.BooleanType.get()),
                optional(6, "record_headers", Types.ListType.ofOptional(7, header))));
    if (avro == null) fields.add(optional(10, "record_value", Types.StringType.get()));
    else {
      for (var field : avro.getFields()) {
        fields.add(optional(10 + field.pos(), field.name(), AvroSchemaUtil.convert(field.schema())));
      }
    }
    return new Schema(fields);
  }

  static DataWriter<Record> open(Schema schema, String path) throws Exception {
    return Parquet.writeData(org.apache.iceberg.Files.localOutput(path))
        .schema(schema)
        .withSpec(PartitionSpec.unpartitioned())
        .createWriterFunc(GenericParquetWriter::create)
        .set("write.parquet.compression-codec", "snappy")
        .overwrite()
        .build();
  }

  static double cpuSeconds() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis() / 1000.0;
  }
}
