<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="settle" tests="7" failures="1" errors="1" skipped="2" time="1.900">
  <testsuite name="&lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A" tests="7" failures="1" errors="1" skipped="2" time="1.900" timestamp="2026-01-02T03:04:05Z" hostname="&lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A">
    <properties>
      <property name="mode" value="apply"></property>
      <property name="manifest" value="&lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A"></property>
      <property name="run" value="&lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A"></property>
      <property name="version" value="&lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A"></property>
      <property name="exit_code" value="1"></property>
    </properties>
    <testcase classname="&lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A" name="exec#&lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A" time="0.000" file="&lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A" line="7">
      <failure type="exit" message="&lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A"><![CDATA[<a>&' > "x" ]]]]><![CDATA[> \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n</code></details> *b* [l](http://x) @all #1 \| --> -->\n</script><script>alert(1)</script>\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A
command: <a>&' > "x" ]]]]><![CDATA[> \x00\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```
```
</code></details> *b* [l](http://x) @all #1 \| --> -->
</script><script>alert(1)</script>
::error::owned
##[add-mask]owned
\xff\xfe	tab $HOME {{.x}} %0A
cwd: <a>&' > "x" ]]]]><![CDATA[> \x00\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```
```
</code></details> *b* [l](http://x) @all #1 \| --> -->
</script><script>alert(1)</script>
::error::owned
##[add-mask]owned
\xff\xfe	tab $HOME {{.x}} %0A
unless: <a>&' > "x" ]]]]><![CDATA[> \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n</code></details> *b* [l](http://x) @all #1 \| --> -->\n</script><script>alert(1)</script>\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A (exit 1)
onlyif: <a>&' > "x" ]]]]><![CDATA[> \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n</code></details> *b* [l](http://x) @all #1 \| --> -->\n</script><script>alert(1)</script>\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A (no exit code)
attempts: 2
warning: <a>&' > "x" ]]]]><![CDATA[> \x00\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```
```
</code></details> *b* [l](http://x) @all #1 \| --> -->
</script><script>alert(1)</script>
::error::owned
##[add-mask]owned
\xff\xfe	tab $HOME {{.x}} %0A]]></failure>
      <system-out><![CDATA[<a>&' > "x" ]]]]><![CDATA[> \x00\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```
```
</code></details> *b* [l](http://x) @all #1 \| --> -->
</script><script>alert(1)</script>
::error::owned
##[add-mask]owned
\xff\xfe	tab $HOME {{.x}} %0A]]></system-out>
    </testcase>
    <testcase classname="&lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A" name="exec#&lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A (2)" time="0.000" file="&lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A" line="7">
      <system-out><![CDATA[<a>&' > "x" ]]]]><![CDATA[> \x00\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```
```
</code></details> *b* [l](http://x) @all #1 \| --> -->
</script><script>alert(1)</script>
::error::owned
##[add-mask]owned
\xff\xfe	tab $HOME {{.x}} %0A]]></system-out>
    </testcase>
    <testcase classname="&lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A" name="exec#&lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A (3)" time="0.000" file="&lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A" line="7">
      <skipped message="skipped: &lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A"><![CDATA[skipped: <a>&' > "x" ]]]]><![CDATA[> \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n</code></details> *b* [l](http://x) @all #1 \| --> -->\n</script><script>alert(1)</script>\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A]]></skipped>
      <system-out><![CDATA[<a>&' > "x" ]]]]><![CDATA[> \x00\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```
```
</code></details> *b* [l](http://x) @all #1 \| --> -->
</script><script>alert(1)</script>
::error::owned
##[add-mask]owned
\xff\xfe	tab $HOME {{.x}} %0A]]></system-out>
    </testcase>
    <testcase classname="&lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A" name="exec#&lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A (4)" time="0.000" file="&lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A" line="7">
      <error type="interrupted" message="&lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A"><![CDATA[<a>&' > "x" ]]]]><![CDATA[> \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n</code></details> *b* [l](http://x) @all #1 \| --> -->\n</script><script>alert(1)</script>\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A
command: <a>&' > "x" ]]]]><![CDATA[> \x00\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```
```
</code></details> *b* [l](http://x) @all #1 \| --> -->
</script><script>alert(1)</script>
::error::owned
##[add-mask]owned
\xff\xfe	tab $HOME {{.x}} %0A
cwd: <a>&' > "x" ]]]]><![CDATA[> \x00\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```
```
</code></details> *b* [l](http://x) @all #1 \| --> -->
</script><script>alert(1)</script>
::error::owned
##[add-mask]owned
\xff\xfe	tab $HOME {{.x}} %0A
unless: <a>&' > "x" ]]]]><![CDATA[> \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n</code></details> *b* [l](http://x) @all #1 \| --> -->\n</script><script>alert(1)</script>\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A (exit 1)
onlyif: <a>&' > "x" ]]]]><![CDATA[> \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n</code></details> *b* [l](http://x) @all #1 \| --> -->\n</script><script>alert(1)</script>\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A (no exit code)
attempts: 2
warning: <a>&' > "x" ]]]]><![CDATA[> \x00\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```
```
</code></details> *b* [l](http://x) @all #1 \| --> -->
</script><script>alert(1)</script>
::error::owned
##[add-mask]owned
\xff\xfe	tab $HOME {{.x}} %0A]]></error>
      <system-out><![CDATA[<a>&' > "x" ]]]]><![CDATA[> \x00\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```
```
</code></details> *b* [l](http://x) @all #1 \| --> -->
</script><script>alert(1)</script>
::error::owned
##[add-mask]owned
\xff\xfe	tab $HOME {{.x}} %0A]]></system-out>
    </testcase>
    <testcase classname="&lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A" name="exec#&lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A (5)" time="0.000" file="&lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A" line="7">
      <skipped message="would run: &lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A"><![CDATA[would run: <a>&' > "x" ]]]]><![CDATA[> \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n</code></details> *b* [l](http://x) @all #1 \| --> -->\n</script><script>alert(1)</script>\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A]]></skipped>
      <system-out><![CDATA[<a>&' > "x" ]]]]><![CDATA[> \x00\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```
```
</code></details> *b* [l](http://x) @all #1 \| --> -->
</script><script>alert(1)</script>
::error::owned
##[add-mask]owned
\xff\xfe	tab $HOME {{.x}} %0A]]></system-out>
    </testcase>
    <testcase classname="&lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A" name="exec#&lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A (6)" time="0.000" file="&lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A" line="7">
      <system-out><![CDATA[<a>&' > "x" ]]]]><![CDATA[> \x00\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```
```
</code></details> *b* [l](http://x) @all #1 \| --> -->
</script><script>alert(1)</script>
::error::owned
##[add-mask]owned
\xff\xfe	tab $HOME {{.x}} %0A]]></system-out>
    </testcase>
    <testcase classname="&lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A" name="exec#&lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A (7)" time="0.000" file="&lt;a&gt;&amp;&#39; &gt; &#34;x&#34; ]]&gt; \x00\x1b[1m\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```\n```\n&lt;/code&gt;&lt;/details&gt; *b* [l](http://x) @all #1 \| --&gt; --&gt;\n&lt;/script&gt;&lt;script&gt;alert(1)&lt;/script&gt;\r\n::error::owned\n##[add-mask]owned\n\xff\xfe\ttab $HOME {{.x}} %0A" line="7">
      <system-out><![CDATA[<a>&' > "x" ]]]]><![CDATA[> \x00\x1b]0;own\x07 \ufffe\uffff\u0085\u202e `|` ```
```
</code></details> *b* [l](http://x) @all #1 \| --> -->
</script><script>alert(1)</script>
::error::owned
##[add-mask]owned
\xff\xfe	tab $HOME {{.x}} %0A]]></system-out>
    </testcase>
  </testsuite>
</testsuites>
