@echo off
rem Starts the broker on Windows. In a source tree, builds the jar first if it is missing.
rem All arguments are passed to the broker: see rmqttd --help. Ctrl-C or "rmqttd stop" shuts it down gracefully.
setlocal
for %%d in ("%~dp0..") do set "broker_home=%%~fd"

set "java=java"
if defined JAVA_HOME set "java=%JAVA_HOME%\bin\java.exe"
rem Java 25 is the first release that accepts this option.
"%java%" -XX:-UseCompactObjectHeaders -version >nul 2>nul
if errorlevel 1 goto no_java

set "jar=%broker_home%\rmqtt.jar"
if exist "%jar%" goto run
set "jar=%broker_home%\run\target\rmqtt.jar"
if exist "%jar%" goto run
if not exist "%broker_home%\mvnw.cmd" goto no_jar
echo rmqttd: building the broker, which takes a minute or two the first time ... 1>&2
pushd "%broker_home%"
call .\mvnw.cmd -q -T3 -DskipTests package -pl run -am
popd
if not exist "%jar%" goto no_jar

:run
rem The script rmqttd gives the reasons for these flags.
set "flags=-XX:+ExitOnOutOfMemoryError --enable-native-access=ALL-UNNAMED -Dio.netty.jfr.enabled=false -Dio.netty.leakDetection.level=disabled"
set "flags=%flags% -XX:Tier4InvocationThreshold=50000 -XX:Tier4MinInvocationThreshold=6000 -XX:Tier4CompileThreshold=150000 -XX:Tier4BackEdgeThreshold=400000"
set "flags=%flags% -XX:InlineSmallCode=1000 -XX:MetaspaceSize=96m --sun-misc-unsafe-memory-access=allow"
"%java%" %flags% %RMQTT_JAVA_OPTS% "-Drmqtt.home=%broker_home%" -jar "%jar%" %*
exit /b %errorlevel%

:no_java
echo rmqttd: no Java 25 or later found; install one or set JAVA_HOME 1>&2
exit /b 1

:no_jar
echo rmqttd: rmqtt.jar is missing and could not be built 1>&2
exit /b 1
