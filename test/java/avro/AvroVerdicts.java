// For each line with a reader's and a writer's schema, split by a tab, prints what Apache Avro
// makes of them: both printed forms, and whether they are compatible. The library's check takes any
// default for a good one, so those that its reader cannot use are removed before.

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.generic.GenericData;
import org.apache.avro.util.internal.Accessor;

public class AvroVerdicts {
  public static void main(String[] args) throws Exception {
    var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    var out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    for (String line; (line = in.readLine()) != null; ) {
      String[] texts = line.split("\t");
      Schema reader = parse(texts[0]);
      Schema writer = parse(texts[1]);
      out.println(reader + "\t" + writer + "\t" + verdict(reader, writer));
    }
  }

  static Schema parse(String text) {
    try {
      return new Schema.Parser().setValidateDefaults(false).parse(text);
    } catch (RuntimeException invalid) {
      return null;
    }
  }

  static void collect(Schema type, Set<String> seen, List<Schema.Field> fields) {
    switch (type.getType()) {
      case ARRAY -> collect(type.getElementType(), seen, fields);
      case MAP -> collect(type.getValueType(), seen, fields);
      case UNION -> type.getTypes().forEach(one -> collect(one, seen, fields));
      case RECORD -> {
        if (!seen.add(type.getFullName())) return;
        fields.addAll(type.getFields());
        type.getFields().forEach(one -> collect(one.schema(), seen, fields));
      }
      default -> {}
    }
  }

  static boolean hasUsableDefault(Schema.Field field) {
    try {
      new GenericData().getDefaultValue(field);
      return field.schema().isValidDefault(Accessor.defaultValue(field));
    } catch (RuntimeException | StackOverflowError unusable) {
      return false;
    }
  }

  static String verdict(Schema reader, Schema writer) throws ReflectiveOperationException {
    if (reader == null || writer == null) return "INVALID";
    var fields = new ArrayList<Schema.Field>();
    collect(reader, new HashSet<>(), fields);
    fields.removeIf(AvroVerdicts::hasUsableDefault);
    var defaultValue = Schema.Field.class.getDeclaredField("defaultValue");
    defaultValue.setAccessible(true);
    for (var field : fields) defaultValue.set(field, null);
    try {
      return SchemaCompatibility.checkReaderWriterCompatibility(reader, writer).getType().name();
    } catch (AvroRuntimeException ambiguousAlias) {
      return "INCOMPATIBLE";
    }
  }
}
