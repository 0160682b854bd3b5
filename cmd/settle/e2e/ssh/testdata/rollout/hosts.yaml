groups:
  shop: {children: [balancers, web]}
  balancers: [lb1]
  web:
    hosts: [web1, web2]
    vars: {port: 8080}
hosts:
  web2:
    vars: {port: 8081}
