#!/bin/bash
# Makes this machine an HTTP proxy, and behind it a registry with a login and a CA of its own that has the images of /var/tmp/images.
# Usage: outside.sh PASSWORD
set -e

# Upstream's registry is not there, wherever this runs: containerd would ask it after ours.
echo '127.0.0.1 packages.outside.test registry.outside.test registry.k8s.io' >> /etc/hosts

cd /etc/docker/registry
key=(-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes)
for ca in ca stranger; do openssl req -x509 "${key[@]}" -days 30 -subj "/CN=$ca" -keyout "$ca.key" -out "$ca.pem"; done
openssl req "${key[@]}" -subj /CN=registry -keyout server.key -out server.csr
openssl x509 -req -in server.csr -CA ca.pem -CAkey ca.key -CAcreateserial -days 30 -extfile <(echo 'subjectAltName = DNS:registry.outside.test') -out server.pem
htpasswd -Bbc htpasswd lab "$1"
cat > config.yml << 'END'
version: 0.1
storage: {filesystem: {rootdirectory: /var/lib/docker-registry}}
http: {addr: ":5000", tls: {certificate: /etc/docker/registry/server.pem, key: /etc/docker/registry/server.key}}
auth: {htpasswd: {realm: lab, path: /etc/docker/registry/htpasswd}}
END
chown docker-registry server.key htpasswd
systemctl restart docker-registry containerd

cat > /etc/tinyproxy/tinyproxy.conf << 'END'
User tinyproxy
Group tinyproxy
Port 3128
Timeout 600
Allow 198.18.64.0/24
LogFile "/var/log/tinyproxy/tinyproxy.log"
LogLevel Connect
END
# It opens its log as this user, to whom the package does not give the directory.
chown tinyproxy /var/log/tinyproxy
systemctl restart tinyproxy

for archive in /var/tmp/images/*; do ctr images import --no-unpack "$archive"; rm "$archive"; done
for image in $(ctr images ls --quiet | grep -v '^sha256'); do
    there=registry.outside.test:5000/${image#*/}
    ctr images tag "$image" "$there"
    ctr images push --skip-verify --user "lab:$1" "$there"
done
