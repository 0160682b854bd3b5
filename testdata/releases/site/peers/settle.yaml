# Each host shares a fact. hosts.facts.yaml is gathered, and the hosts are converged.
edition: 3
name: peers
hosts: hosts.yaml
facts:
  token: {command: [sh, -c, 'echo "token of $HOST"'], share: true}
resources:
  - file:
      - tokens: {path: "${env.HOME}/tokens", content: "${inventory.hosts.web3.facts.token}, ${inventory.hosts.web4.facts.token}\n"}
