#!/bin/sh -e
# Makes the files of KeyMaterialTest with OpenSSL 3, as people make them. They are worth nothing: keys of tests only.
cd "$(dirname "$0")"
days=36500
openssl ecparam -name prime256v1 -genkey -out sec1.key # with EC PARAMETERS in front
openssl req -x509 -new -key sec1.key -days $days -subj "/C=DE/O=Example/CN=authority" -out authority.crt
openssl genrsa -traditional -out pkcs1.key 2048
openssl req -new -key pkcs1.key -subj "/C=DE/O=Example, Inc./CN=server" -out server.csr
openssl x509 -req -in server.csr -CA authority.crt -CAkey sec1.key -set_serial 2 -days $days -out server.crt
openssl pkcs8 -topk8 -nocrypt -in pkcs1.key -out pkcs8.key
openssl pkcs8 -topk8 -in pkcs1.key -passout pass:secret -out encrypted.key
openssl rsa -in pkcs1.key -traditional -aes128 -passout pass:secret -out old-encrypted.key
openssl pkcs12 -export -inkey pkcs1.key -in server.crt -certfile authority.crt -passout pass:secret -out server.p12
openssl pkcs12 -in server.p12 -passin pass:secret -nodes -out bag.pem
openssl x509 -in server.crt -outform DER -out server.der
openssl rsa -in pkcs1.key -outform DER -traditional -out pkcs1.der
openssl rsa -in pkcs1.key -pubout -out public.pem
openssl crl2pkcs7 -nocrl -certfile server.crt -certfile authority.crt -out server.p7b
openssl genpkey -algorithm ed25519 -out ed25519.key
openssl req -x509 -new -key ed25519.key -days $days -subj "/CN=edwards" -out ed25519.crt
openssl pkcs8 -topk8 -in pkcs1.key -v2 des3 -passout pass:secret -out des3.key # as openssl req -newkey does
openssl pkcs8 -topk8 -in pkcs1.key -v2 aes192 -v2prf hmacWithSHA1 -passout pass:secret -outform DER -out aes192.der
openssl pkcs8 -topk8 -in pkcs1.key -v1 PBE-SHA1-3DES -passout pass:secret -out pbes1.key
openssl pkcs8 -topk8 -in pkcs1.key -scrypt -passout pass:secret -out scrypt.key
openssl rsa -in pkcs1.key -traditional -des3 -passout pass:secret -out old-des3.key
