#!/bin/sh
# Makes the repository $1 of the Node.js application of application.md, with the tag v1.
# Its build needs a development dependency, which is an archive in the repository, so npm asks no registry.
set -eu
git init -q -b main "$1"
cd "$1"
mkdir package
echo '{"name": "bundler", "version": "1.0.0", "bin": "main.js"}' >package/package.json
cat >package/main.js <<'END'
#!/usr/bin/env node
require("fs").writeFileSync("bundle.txt", "notes v1");
END
tar -czf bundler.tgz package
rm -r package
echo '{"name": "notes", "scripts": {"build": "bundler"}, "devDependencies": {"bundler": "file:bundler.tgz"}}' >package.json
cat >server.js <<'END'
const page = require("fs").readFileSync("bundle.txt") + " in " + process.env.NODE_ENV;
require("http").createServer((request, response) => response.end(page)).listen(process.env.PORT, "127.0.0.1");
END
npm install --offline --package-lock-only
git add .
git -c user.name=ana -c user.email=ana@example.org commit -qm v1
git tag v1
