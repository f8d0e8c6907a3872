@echo off
rem Starts Dkron on Windows: an agent, or any other command. See dkron help.
rem JAVA_HOME chooses the JDK (25 or newer); DKRON_JAVA_OPTS adds flags of the JVM, last, so they win.
rem There are no blocks in parentheses, which a path such as "Program Files (x86)" would end.
setlocal EnableExtensions DisableDelayedExpansion

for %%d in ("%~dp0..") do set "_dk_home=%%~fd"
if defined JAVA_HOME goto home
rem Only the PATH is searched: the working directory may be anybody's.
for %%j in (java.exe) do set "_dk_java=%%~$PATH:j"
goto check

:home
set "_dk_java=%JAVA_HOME:"=%\bin\java.exe"

:check
if not exist "%_dk_java%" goto missing
rem Java gets arguments in the code page, but variables in Unicode, and so can tell whether characters were lost.
set _dk_arguments=dkron %*
"%_dk_java%" "@%_dk_home%\bin\windows.options" %DKRON_JAVA_OPTS% "-Ddkron.home=%_dk_home%" -cp "%_dk_home%\lib\*" io.dkron.cli.Main %*
set "_dk_status=%errorlevel%"
if not "%_dk_status%"=="1" exit /b %_dk_status%

rem An older Java fails with 1 too. It lacks this option, which came with 25.
"%_dk_java%" -XX:+UseCompactObjectHeaders -version >nul 2>nul
if errorlevel 1 echo dkron: "%_dk_java%" is too old or broken; install a JDK 25 or newer, or set JAVA_HOME 1>&2
exit /b 1

:missing
echo dkron: no Java found; install a JDK 25 or newer, or set JAVA_HOME 1>&2
exit /b 1
