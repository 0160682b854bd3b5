<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="settle" tests="11" failures="1" errors="0" skipped="8" time="1.900">
  <testsuite name="web" tests="11" failures="1" errors="0" skipped="8" time="1.900" timestamp="2026-01-02T03:04:05Z" hostname="db1">
    <properties>
      <property name="mode" value="plan"></property>
      <property name="manifest" value="site.yaml"></property>
      <property name="run" value="20260102T030405Z-bbbbbb"></property>
      <property name="version" value="0.1.0"></property>
      <property name="exit_code" value="1"></property>
    </properties>
    <testcase classname="web" name="exec#unpack" time="0.000" file="site.yaml" line="4">
      <skipped message="would run: creates /opt/app/bin/app is missing"><![CDATA[would run: creates /opt/app/bin/app is missing]]></skipped>
    </testcase>
    <testcase classname="web" name="file#/etc/motd" time="0.000" file="site.yaml" line="5">
      <skipped message="would run: content, mode 0600 → 0640 (changed outside)"><![CDATA[would run: content, mode 0600 → 0640 (changed outside)]]></skipped>
    </testcase>
    <testcase classname="web" name="file#/etc/old.conf" time="0.000" file="site.yaml" line="6">
      <skipped message="would run: a file is there"><![CDATA[would run: a file is there]]></skipped>
    </testcase>
    <testcase classname="web" name="exec#clean the caches of every service on this machine" time="0.000" file="site.yaml" line="7">
      <skipped message="would run: runs every time"><![CDATA[would run: runs every time]]></skipped>
    </testcase>
    <testcase classname="web" name="exec#reload" time="0.000" file="site.yaml" line="9">
      <skipped message="would refresh: refreshed by exec#unpack"><![CDATA[would refresh: refreshed by exec#unpack]]></skipped>
    </testcase>
    <testcase classname="web" name="exec#restart" time="0.000" file="site.yaml" line="10">
      <skipped message="would refresh: refresh owed by exec#unpack since run 20260101T000000Z-aaaaaa"><![CDATA[would refresh: refresh owed by exec#unpack since run 20260101T000000Z-aaaaaa]]></skipped>
    </testcase>
    <testcase classname="web" name="exec#migrate" time="0.000" file="site.yaml" line="31">
      <skipped message="may run: depends on unless after exec#unpack runs"><![CDATA[may run: depends on unless after exec#unpack runs]]></skipped>
    </testcase>
    <testcase classname="web" name="exec#health" time="0.000" file="site.yaml" line="33"></testcase>
    <testcase classname="web" name="exec#broken" time="0.000" file="site.yaml" line="40">
      <failure type="error" message="unless: program nope not found in /usr/bin"><![CDATA[unless: program nope not found in /usr/bin
command: broken
cwd: /opt/app
unless: nope (no exit code)]]></failure>
    </testcase>
    <testcase classname="web" name="exec#after" time="0.000" file="site.yaml" line="41">
      <skipped message="skipped: exec#broken failed"><![CDATA[skipped: exec#broken failed]]></skipped>
    </testcase>
    <testcase classname="web" name="exec#done" time="0.000" file="site.yaml" line="50"></testcase>
  </testsuite>
</testsuites>
