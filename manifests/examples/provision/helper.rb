#!/usr/bin/env ruby
# A helper in Ruby: it reads all of its input, parses the inventory in it a second
# time, and defers on any exception with exit 0.
# It serves the feature pki: it signs the server's request with work/ca.key, which settle.yaml makes.
# It defers a server without that feature, because Choria does not start without credentials.
require "json"
require "open3"

BROKER = "nats://broker.example.net:4222"

def sign(csr, identity)
  certificate, status = Open3.capture2(
    "openssl", "req", "-in", "/dev/stdin", "-config", "/dev/null", "-copy_extensions", "none", "-days", "90",
    "-CA", "work/ca.pem", "-CAkey", "work/ca.key", "-addext", "subjectAltName=DNS:#{identity}", stdin_data: csr
  )
  raise "openssl cannot sign with work/ca.key" unless status.success?

  certificate
end

def decide(request)
  identity = request.fetch("identity")
  return {"defer" => true, "msg" => "#{identity} has an unknown domain"} unless identity.end_with?(".example.net")
  return {"shutdown" => true, "msg" => "#{identity} was decommissioned"} if identity.start_with?("old")
  return {"defer" => true, "msg" => "this helper needs the feature pki"} unless request["csr"]

  facts = JSON.parse(request.fetch("inventory")).fetch("facts")
  ssldir = request["csr"].fetch("ssldir")
  reply = {
    "certificate" => sign(request["csr"].fetch("csr"), identity),
    "ca" => File.read("work/ca.pem"),
    "ssldir" => ssldir,
    "configuration" => {
      "identity" => identity,
      "loglevel" => "warn",
      "plugin.choria.middleware_hosts" => BROKER,
      "plugin.choria.server.provision" => "false",
      "plugin.security.provider" => "file",
      "plugin.security.file.ca" => "#{ssldir}/ca.pem",
      "plugin.security.file.certificate" => "#{ssldir}/certificate.pem",
      "plugin.security.file.key" => "#{ssldir}/private.pem"
    },
    # settle removes the policies of earlier replies that are not in this map. Without the key, they would stay.
    "action_policies" => {}
  }
  if facts["role"] == "web"
    reply["action_policies"] = {"rpcutil.policy" => "policy default deny\nallow\t*\tping\t*\t*\n"}
  end
  reply
end

begin
  reply = decide(JSON.parse($stdin.read))
rescue StandardError => e
  warn "deferred: #{e.class}: #{e.message.lines.first}"
  reply = {"defer" => true, "msg" => "#{e.class} in the helper"}
end
puts JSON.generate(reply)
