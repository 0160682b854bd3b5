<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="settle" tests="21" failures="3" errors="1" skipped="12" time="1.900">
  <testsuite name="web" tests="21" failures="3" errors="1" skipped="12" time="1.900" timestamp="2026-01-02T03:04:05Z" hostname="db1">
    <properties>
      <property name="mode" value="apply"></property>
      <property name="manifest" value="site.yaml"></property>
      <property name="run" value="20260102T030405Z-bbbbbb"></property>
      <property name="version" value="0.1.0"></property>
      <property name="exit_code" value="130"></property>
    </properties>
    <testcase classname="web" name="exec#unpack" time="0.412" file="site.yaml" line="4"></testcase>
    <testcase classname="web" name="exec#reload" time="0.080" file="site.yaml" line="9"></testcase>
    <testcase classname="web" name="exec#notify the load balancer, which has a long name" time="0.003" file="site.yaml" line="12"></testcase>
    <testcase classname="web" name="exec#migrate" time="1.204" file="site.yaml" line="31">
      <failure type="exit" message="exit 3"><![CDATA[exit 3
command: /opt/app/bin/migrate --all
cwd: /opt/app
unless: /opt/app/bin/migrate --check (exit 1)]]></failure>
      <system-out><![CDATA[connecting to db1
error: relation "users" is locked]]></system-out>
    </testcase>
    <testcase classname="web" name="exec#killed" time="65.000" file="site.yaml" line="40">
      <failure type="signal" message="killed by SIGKILL"><![CDATA[killed by SIGKILL
command: set -e
make all
make install
cwd: /opt/app
attempts: 3]]></failure>
      <system-out><![CDATA[ red	caf�
x red	caf�
xx red	caf�
xxx red	caf�
xxxx red	caf�
xxxxx red	caf�
xxxxxx red	caf�
xxxxxxx red	caf�
xxxxxxxx red	caf�
xxxxxxxxx red	caf�
xxxxxxxxxx red	caf�
xxxxxxxxxxx red	caf�
xxxxxxxxxxxx red	caf�
xxxxxxxxxxxxx red	caf�
xxxxxxxxxxxxxx red	caf�
xxxxxxxxxxxxxxx red	caf�
xxxxxxxxxxxxxxxx red	caf�
xxxxxxxxxxxxxxxxx red	caf�
xxxxxxxxxxxxxxxxxx red	caf�
xxxxxxxxxxxxxxxxxxx red	caf�
xxxxxxxxxxxxxxxxxxxx red	caf�
xxxxxxxxxxxxxxxxxxxxx red	caf�
xxxxxxxxxxxxxxxxxxxxxx red	caf�
xxxxxxxxxxxxxxxxxxxxxxx red	caf�
xxxxxxxxxxxxxxxxxxxxxxxx red	caf�
xxxxxxxxxxxxxxxxxxxxxxxxx red	caf�
xxxxxxxxxxxxxxxxxxxxxxxxxx red	caf�
xxxxxxxxxxxxxxxxxxxxxxxxxxx red	caf�
xxxxxxxxxxxxxxxxxxxxxxxxxxxx red	caf�
xxxxxxxxxxxxxxxxxxxxxxxxxxxxx red	caf�]]></system-out>
    </testcase>
    <testcase classname="web" name="exec#asked" time="0.000" file="site.yaml" line="45">
      <failure type="timeout" message="onlyif: timed out after 5m"><![CDATA[onlyif: timed out after 5m
command: asked
cwd: /opt/app
onlyif: /bin/sleep 600 (no exit code)]]></failure>
    </testcase>
    <testcase classname="web" name="exec#optional" time="0.020" file="site.yaml" line="50">
      <skipped message="failed and ignored: exit 1"><![CDATA[failed and ignored: exit 1]]></skipped>
    </testcase>
    <testcase classname="web" name="exec#x\x1b]0;owned\x07" time="7300.000" file="site.yaml" line="55"></testcase>
    <testcase classname="web" name="exec#long" time="3.000" file="site.yaml" line="60">
      <error type="interrupted" message="interrupted by SIGINT"><![CDATA[interrupted by SIGINT
command: long
cwd: /opt/app]]></error>
    </testcase>
    <testcase classname="web" name="exec#done" time="0.000" file="site.yaml" line="70"></testcase>
    <testcase classname="web" name="provision#web1" time="0.000" file="site.yaml" line="71">
      <skipped message="deferred: the machine boots"><![CDATA[deferred: the machine boots]]></skipped>
    </testcase>
    <testcase classname="web" name="provision#web2" time="0.000" file="site.yaml" line="72">
      <skipped message="shutdown: not needed any more"><![CDATA[shutdown: not needed any more]]></skipped>
    </testcase>
    <testcase classname="web" name="exec#aftera" time="0.000" file="site.yaml" line="80">
      <skipped message="skipped: exec#migrate failed"><![CDATA[skipped: exec#migrate failed]]></skipped>
    </testcase>
    <testcase classname="web" name="exec#afterb" time="0.000" file="site.yaml" line="81">
      <skipped message="skipped: exec#migrate failed"><![CDATA[skipped: exec#migrate failed]]></skipped>
    </testcase>
    <testcase classname="web" name="exec#afterc" time="0.000" file="site.yaml" line="82">
      <skipped message="skipped: exec#migrate failed"><![CDATA[skipped: exec#migrate failed]]></skipped>
    </testcase>
    <testcase classname="web" name="exec#afterd" time="0.000" file="site.yaml" line="83">
      <skipped message="skipped: exec#migrate failed"><![CDATA[skipped: exec#migrate failed]]></skipped>
    </testcase>
    <testcase classname="web" name="exec#aftere" time="0.000" file="site.yaml" line="84">
      <skipped message="skipped: exec#migrate failed"><![CDATA[skipped: exec#migrate failed]]></skipped>
    </testcase>
    <testcase classname="web" name="exec#afterf" time="0.000" file="site.yaml" line="85">
      <skipped message="skipped: exec#migrate failed"><![CDATA[skipped: exec#migrate failed]]></skipped>
    </testcase>
    <testcase classname="web" name="exec#afterg" time="0.000" file="site.yaml" line="86">
      <skipped message="skipped: exec#migrate failed"><![CDATA[skipped: exec#migrate failed]]></skipped>
    </testcase>
    <testcase classname="web" name="exec#afterh" time="0.000" file="site.yaml" line="87">
      <skipped message="skipped: exec#migrate failed"><![CDATA[skipped: exec#migrate failed]]></skipped>
    </testcase>
    <testcase classname="web" name="exec#never" time="0.000" file="site.yaml" line="90">
      <skipped message="not reached: interrupted by SIGINT"><![CDATA[not reached: interrupted by SIGINT]]></skipped>
    </testcase>
  </testsuite>
</testsuites>
