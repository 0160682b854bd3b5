# Converged. The records hold the properties with which the program removes an object.
edition: 2
name: typed
resources:
  - flag:
      - dark: {scope: web, value: "on"}
      - beta: {scope: api, value: "half"}
