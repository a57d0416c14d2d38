#!/usr/bin/env bash
# Creates the test stores with keytool 17 and OpenSSL 3.4 or newer. `root` signs `middle`, which signs
# `node`: an RSA key for localhost and node 1. The keys protect nothing.
set -euo pipefail
cd "$(dirname "$0")"
rm -f ./*.jks ./*.p12 ./*.jceks
pass=canary-store
new() { openssl req -x509 -nodes -days 36500 -keyout "$1.key" -out "$1.crt" -subj "/CN=$1" "${@:2}"; }
curve=(-newkey ec -pkeyopt ec_paramgen_curve:P-256)
new root "${curve[@]}"
new middle "${curve[@]}" -CA root.crt -CAkey root.key
new node -newkey rsa:2048 -CA middle.crt -CAkey middle.key -addext basicConstraints=CA:FALSE \
  -addext subjectAltName=DNS:localhost,DNS:samsa-node-1,IP:127.0.0.1
cat node.key node.crt middle.crt root.crt > node.pem
cat root.crt ../ca.pem middle.crt > unordered.crt

p12() {
  openssl pkcs12 -export -inkey node.key -in node.crt -certfile unordered.crt -name node \
    -out "$1.p12" -passout "pass:$2" "${@:3}"
}
p12 openssl $pass
p12 openssl-legacy $pass -legacy
p12 rare-ciphers $pass -legacy -keypbe PBE-SHA1-2DES -certpbe PBE-SHA1-RC2-128 -macalg sha512
p12 other-ciphers $pass -keypbe camellia-256-cbc -certpbe aria-192-cbc -macalg sha224
p12 pbmac1 $pass -pbmac1_pbkdf2
p12 rc4 $pass -legacy -certpbe PBE-SHA1-RC4-128
p12 unicode 'pä€'
p12 empty-password '' -legacy
p12 unencrypted '' -keypbe NONE -certpbe NONE -nomac
openssl pkcs12 -export -in ../alice.pem -name alice -out alice.p12 -passout pass:$pass
openssl pkcs12 -export -nokeys -in root.crt -out root-openssl.p12 -passout pass:$pass

copy() { # FROM TO TYPE
  keytool -importkeystore -srckeystore "$1" -srcstorepass $pass -destkeystore "$2" \
    -deststorepass $pass -deststoretype "$3" "${@:4}"
}
copy openssl.p12 node.jks JKS -srcalias node -destkeypass canary-key
copy openssl.p12 keytool.p12 PKCS12
keytool -genseckey -keystore keytool.p12 -storepass $pass -keyalg AES -keysize 128 -alias other
copy openssl.p12 keytool-legacy.p12 PKCS12 -J-Dkeystore.pkcs12.legacy
copy alice.p12 alice.jceks JCEKS
copy alice.p12 alice.jks JKS
cp alice.jks two-keys.jks
keytool -genkeypair -keystore two-keys.jks -storepass $pass -keypass $pass -keyalg EC -dname CN=two

trust() { # CERTIFICATE STORE TYPE
  keytool -importcert -noprompt -file "$1" -keystore "$2" -storetype "$3" -storepass $pass
}
trust root.crt root.jks JKS
trust root.crt root.p12 PKCS12
trust middle.crt middle.jks JKS
trust ../ca.pem ca.jks JKS
rm ./*.key ./*.crt
