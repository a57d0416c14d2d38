"""Reads Iceberg tables with the library that the argument names: pyiceberg or duckdb.

Takes a request from each line of input, and prints a line for it. test/support/tables/engines.ts
describes both.
"""

import datetime
import decimal
import json
import math
import os
import struct
import sys
import traceback

import pyarrow as pa

EPOCH = datetime.datetime(1970, 1, 1)


def plain(scalar):
    kind = scalar.type
    if not scalar.is_valid:
        return None
    if pa.types.is_struct(kind):
        return {field.name: plain(scalar[at]) for at, field in enumerate(kind)}
    if pa.types.is_map(kind):
        return [[plain(pair[0]), plain(pair[1])] for pair in scalar.values]
    if pa.types.is_list(kind) or pa.types.is_large_list(kind):
        return [plain(item) for item in scalar.values]
    if pa.types.is_temporal(kind):
        return str(scalar.value)
    value = scalar.as_py()
    if isinstance(value, decimal.Decimal):
        return str(int(value.scaleb(kind.scale, decimal.Context(prec=40))))
    if isinstance(value, float):
        return "NaN" if math.isnan(value) else struct.pack(">d", value).hex()
    if isinstance(value, bytes):
        return value.hex()
    return value if isinstance(value, bool) else str(value)


def rows_of(table):
    names = table.column_names
    return [{name: plain(table[name][at]) for name in names} for at in range(len(table))]


def literal(kind, text):
    if kind in ("int", "long"):
        return int(text)
    if kind in ("float", "double"):
        return struct.unpack(">d", bytes.fromhex(text))[0]
    if kind == "binary":
        return bytes.fromhex(text)
    if kind == "date":
        return (EPOCH + datetime.timedelta(days=int(text))).date()
    if kind.startswith("decimal"):
        return decimal.Decimal(f"{text}e-{kind[:-1].split(',')[1]}")
    if kind.startswith("time"):
        time = EPOCH + datetime.timedelta(microseconds=int(text))
        zone = datetime.UTC if kind == "timestamptz" else None
        return time.time() if kind == "time" else time.replace(tzinfo=zone)
    return text


class PyIceberg:
    def __init__(self, request):
        from pyiceberg.catalog import load_catalog

        # Without these two it would ask Amazon, whatever the variables say.
        names = {"s3.endpoint": "AWS_ENDPOINT_URL_S3", "s3.region": "AWS_REGION"}
        store = {key: os.environ[name] for key, name in names.items() if name in os.environ}
        catalog = load_catalog("samsa", **store, **request["catalog"])
        self.table = catalog.load_table(tuple(request["table"].split(".", 1)))

    def read(self):
        return self.table.scan().to_arrow()

    def delete(self, where):
        self.table.delete(where)

    def select(self, condition):
        from pyiceberg import expressions as e

        column, test = condition["column"], condition["test"]
        if "value" in condition:
            make = {"<": e.LessThan, "=": e.EqualTo, ">": e.GreaterThan}[test]
            where = make(column, literal(condition["type"], condition["value"]))
        else:
            where = {"null": e.IsNull, "not null": e.NotNull, "nan": e.IsNaN}[test](column)
        return self.table.scan(where, selected_fields=("record_offset",)).to_arrow()


class DuckDb:
    def __init__(self, request):
        import duckdb

        self.db = duckdb.connect(config={"autoinstall_known_extensions": False})
        self.db.execute(os.environ["DUCKDB_START"])
        uri, credential = request["catalog"]["uri"], request["catalog"].get("credential")
        log_in = "AUTHORIZATION_TYPE 'none'"
        if credential:
            name, secret = credential.split(":")
            log_in = f"CLIENT_ID '{name}', CLIENT_SECRET '{secret}'"
        self.db.execute(f"ATTACH '' AS samsa (TYPE iceberg, URI '{uri}', {log_in})")
        self.table = 'samsa.{}."{}"'.format(*request["table"].split(".", 1))

    def read(self):
        return self.db.execute(f"FROM {self.table}").to_arrow_table()

    def delete(self, where):
        self.db.execute(f"DELETE FROM {self.table} WHERE {where}")

    def select(self, condition):
        column, test, values = condition["column"], condition["test"], []
        if "value" in condition:
            where, values = f"{column} {test} ?", [literal(condition["type"], condition["value"])]
        else:
            where = f"{column} = 'NaN'" if test == "nan" else f"{column} IS {test}"
        query = f"SELECT record_offset FROM {self.table} WHERE {where}"
        return self.db.execute(query, values).to_arrow_table()


def offsets_of(reader, condition):
    try:
        return sorted(reader.select(condition)["record_offset"].to_pylist())
    except Exception as error:
        return repr(error)


for line in sys.stdin:
    try:
        request = json.loads(line)
        reader = {"pyiceberg": PyIceberg, "duckdb": DuckDb}[sys.argv[1]](request)
        if request["verb"] == "read":
            response = {"result": rows_of(reader.read())}
        elif request["verb"] == "delete":
            response = {"result": reader.delete(request["where"])}
        else:
            response = {"result": [offsets_of(reader, one) for one in request["conditions"]]}
    except Exception:
        response = {"error": traceback.format_exc()}
    print(json.dumps(response), flush=True)
