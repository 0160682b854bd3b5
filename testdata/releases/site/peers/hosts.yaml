groups: {web: [web3, web4]}
