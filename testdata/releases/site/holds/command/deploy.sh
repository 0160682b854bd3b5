#!/bin/sh
set -e
if [ "$1" = back ]; then
  cp previous live
else
  cp live previous
  cp app live
fi
cat live >>log
