<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="settle" tests="11" failures="4" errors="0" skipped="3" time="5.700">
  <testsuite name="web" tests="7" failures="3" errors="0" skipped="1" time="1.900" timestamp="2026-01-02T03:04:05Z" hostname="db1">
    <properties>
      <property name="mode" value="apply"></property>
      <property name="manifest" value="site.yaml"></property>
      <property name="run" value="20260102T030405Z-bbbbbb"></property>
      <property name="version" value="0.1.0"></property>
      <property name="exit_code" value="1"></property>
    </properties>
    <testcase classname="web" name="file#/etc/shop.conf" time="0.000" file="site.yaml" line="4"></testcase>
    <testcase classname="web" name="exec#migrate" time="0.000" file="site.yaml" line="5"></testcase>
    <testcase classname="web" name="check:site" time="0.000" file="site.yaml" line="2">
      <failure type="check" message="passed before this run; exit 22: got []"><![CDATA[passed before this run; exit 22: got []]]></failure>
    </testcase>
    <testcase classname="web" name="check:mail" time="0.000" file="site.yaml" line="2">
      <failure type="check" message="failed before this run too; exit 1"><![CDATA[failed before this run too; exit 1]]></failure>
    </testcase>
    <testcase classname="web" name="check:db" time="0.000" file="site.yaml" line="2"></testcase>
    <testcase classname="web" name="check:late" time="0.000" file="site.yaml" line="2">
      <skipped message="not run"><![CDATA[not run]]></skipped>
    </testcase>
    <testcase classname="web" name="undo" time="0.000" file="site.yaml">
      <failure type="undo" message="undone: file#/etc/shop.conf; check:site passes again; check:mail still fails"><![CDATA[undone: file#/etc/shop.conf; check:site passes again; check:mail still fails]]></failure>
      <system-out><![CDATA[undo of this run, which made check:site fail:
~ file#/etc/shop.conf changed: content differed
! exec#reload failed: exit 1
    output: no such process
    note: the refresh stays owed
undone: file#/etc/shop.conf; check:site passes again; check:mail still fails
not undone: exec#migrate: it has no undo
not undone: package#tools (package jq), package#curl: a new package stays
restored with the secrets from before the run: file#/etc/shop.conf]]></system-out>
    </testcase>
  </testsuite>
  <testsuite name="web (2)" tests="2" failures="1" errors="0" skipped="1" time="1.900" timestamp="2026-01-02T03:04:05Z" hostname="db1">
    <properties>
      <property name="mode" value="apply"></property>
      <property name="manifest" value="held.yaml"></property>
      <property name="run" value="20260102T030405Z-bbbbbb"></property>
      <property name="version" value="0.1.0"></property>
      <property name="exit_code" value="1"></property>
    </properties>
    <testcase classname="web (2)" name="file#/etc/shop.conf" time="0.000" file="site.yaml" line="4">
      <skipped message="skipped: held"><![CDATA[skipped: held]]></skipped>
    </testcase>
    <testcase classname="web (2)" name="undo" time="0.000" file="held.yaml">
      <failure type="undo" message="held: file#/etc/shop.conf would repeat the undone run 20260101T030405Z-aaaaaa; correct the manifest and apply; if you have fixed the cause elsewhere, apply --again repeats the change"><![CDATA[held: file#/etc/shop.conf would repeat the undone run 20260101T030405Z-aaaaaa; correct the manifest and apply; if you have fixed the cause elsewhere, apply --again repeats the change]]></failure>
      <system-out><![CDATA[held: file#/etc/shop.conf would repeat the undone run 20260101T030405Z-aaaaaa; correct the manifest and apply; if you have fixed the cause elsewhere, apply --again repeats the change]]></system-out>
    </testcase>
  </testsuite>
  <testsuite name="web (3)" tests="2" failures="0" errors="0" skipped="1" time="1.900" timestamp="2026-01-02T03:04:05Z" hostname="db1">
    <properties>
      <property name="mode" value="plan"></property>
      <property name="manifest" value="site.yaml"></property>
      <property name="run" value="20260102T030405Z-bbbbbb"></property>
      <property name="version" value="0.1.0"></property>
      <property name="exit_code" value="0"></property>
    </properties>
    <testcase classname="web (3)" name="file#/etc/shop.conf" time="0.000" file="site.yaml" line="4">
      <skipped message="would run: content differs"><![CDATA[would run: content differs]]></skipped>
    </testcase>
    <testcase classname="web (3)" name="undo" time="0.000" file="site.yaml">
      <system-out><![CDATA[would undo: run 20260101T030405Z-aaaaaa
would not undo: exec#migrate: it has no undo]]></system-out>
    </testcase>
  </testsuite>
</testsuites>
