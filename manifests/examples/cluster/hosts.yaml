sudo: true
groups:
  balancers: [lb1]
  web: [web1, web2]
  db: [db1]
