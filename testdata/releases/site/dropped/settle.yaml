# The state's backup has a dump of each database.
name: dropped
resources:
  - postgres_database: [shop: {ensure: absent}]
  - mysql_database: [blog: {ensure: absent}]
