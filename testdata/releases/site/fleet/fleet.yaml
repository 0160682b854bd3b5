fleet: demo
machine: web1
releases: [web]
from: releases
allowed_signers: ../allowed_signers
fetch_spread: 0
state: agent
settle_state: settle
