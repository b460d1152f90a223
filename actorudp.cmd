@echo off
rem Builds what a verb needs and runs it. `actorudp.cmd --help` lists the verbs. The script `actorudp` does the same for other systems.
setlocal EnableExtensions DisableDelayedExpansion
set "root=%~dp0"
set "artifacts=%root%artifacts"
set DOTNET_CLI_TELEMETRY_OPTOUT=1
set DOTNET_NOLOGO=1
rem Build servers would outlive this script.
set MSBUILDDISABLENODEREUSE=1
where dotnet >nul 2>&1 || (
  echo actorudp: 'dotnet' is not on the PATH. Install the .NET 11 SDK: https://dotnet.microsoft.com/download 1>&2
  exit /b 1
)

if /i "%~1"=="build" goto build
if /i "%~1"=="test" goto test
if /i "%~1"=="pack" goto pack
if /i "%~1"=="release" goto release
if /i "%~1"=="compatibility" goto compatibility
if /i "%~1"=="platforms" goto platforms
if /i "%~1"=="akka" goto akka
set program=Cli
if /i "%~1"=="install" set program=Install
set mutations=false
rem Verbs for contributors: Hosts\Workbench\VERB\VERBCommand.cs.
if exist "%root%Hosts\Workbench\%~1\%~1Command.cs" set program=Workbench
if /i "%~1"=="parity" echo %* | findstr /c:"--simulated" >nul && set "program=Judge"
set folder=%program%
set sample=
if /i "%~1"=="raft" set sample=Raft
if /i "%~1"=="shop" set sample=Shop
if /i "%~1"=="upgrade" set sample=RollingUpgrade
if defined sample (
  set program=Samples.%sample%
  set folder=Samples\%sample%
)
if /i "%~1"=="simulate" echo %* | findstr /c:"--mutation" >nul && (
  set mutations=true
  set "artifacts=%root%artifacts\mutations"
)
echo building ActorUdp.%program% if files have changed; the first time takes a minute or two ... 1>&2
call :dotnet build "%root%Hosts\%folder%" -p:Mutations=%mutations% -p:RunAnalyzers=false || exit /b 1
set "program=%artifacts%\bin\ActorUdp.%program%\release\ActorUdp.%program%.dll"
if "%~1"=="" goto help
if "%~1"=="--help" goto help
dotnet "%program%" %*
exit /b %errorlevel%

:help
dotnet "%program%" --help
rem The text about the verbs of this script is in the other one.
set inside=
for /f "usebackq delims=" %%l in ("%root%actorudp") do (
  if "%%l"=="HELP" set inside=
  if defined inside echo %%l
  if "%%l"=="  cat <<'HELP'" set inside=true
)
exit /b 0

:build
echo building everything, with analyzers; the first time takes a few minutes ... 1>&2
call :dotnet build "%root%ActorUdp.sln"
exit /b %errorlevel%

rem Options are --all and those of dotnet test. Everything after the verb is passed on as it is, because single arguments end at an equals sign.
:test
set arguments=%*
set arguments=%arguments: --all= -p:AllSpecs=true%
set arguments=%arguments:*test=-nologo%
echo building all specs; this takes a minute or two ... 1>&2
call :dotnet build "%root%ActorUdp.sln" -p:RunAnalyzers=false || exit /b 1
if not defined ACTORUDP_HANG_SECONDS set ACTORUDP_HANG_SECONDS=300
set "target=%root%ActorUdp.sln"

rem Runs the specs of the target with the arguments.
:specs
set "results=%artifacts%\test-results"
if exist "%results%" rmdir /s /q "%results%"
mkdir "%results%"
set DOTNET_TieredPGO=0
set DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0
set DOTNET_TC_CallCountThreshold=3E8
set DOTNET_EnableWriteXorExecute=0
set DOTNET_CLI_UI_LANGUAGE=en
echo running the specs; this can take a few minutes ... 1>&2
dotnet test "%target%" -c Release -v quiet --no-build "-p:SpecResults=%results%" %arguments% >"%results%\output.txt"
set status=%errorlevel%
findstr /v /r /c:"^Test run for " /c:"^VSTest version " /c:"^Starting test execution" /c:"^A total of " /c:"^No test matches " /c:"^Results File: " /c:"^$" "%results%\output.txt"
rem A run has also failed if it was aborted, or has no spec at all.
powershell -NoProfile -Command "if ($env:arguments -match ' (--list-tests|-t)( |$)') { exit $env:status }; $t=$p=$f=0; $files=@(Get-ChildItem $env:results -Filter *.trx); foreach ($file in $files) { $c=([xml](Get-Content $file.FullName)).TestRun.ResultSummary.Counters; $t+=[int]$c.total; $p+=[int]$c.passed; $f+=[int]$c.failed }; if (($files | Select-String -List -SimpleMatch 'The active test run was aborted') -or ($env:status -ne 0 -and -not $f)) { $f++; $t++ }; if (-not $t) { 'no spec has run; check the filter' }; '{0} passed, {1} failed, {2} skipped' -f $p, $f, ($t-$p-$f); exit [int]($f -or -not $p)"
exit /b %errorlevel%

rem Packages have an artifacts folder of their own, because their symbols contain no local paths.
:pack
set "packages=%~2"
if "%packages%"=="" set "packages=%artifacts%\packages"
rem A backslash would escape the quotation mark after it.
if "%packages:~-1%"=="\" set "packages=%packages:~0,-1%"
echo building the packages; this can take a few minutes ... 1>&2
for /f %%t in ('powershell -NoProfile -Command "[DateTime]::UtcNow.ToString('yyyyMMddTHHmmss')"') do set stamp=%%t
dotnet pack "%root%Actors\Packages.slnf" -c Release -nologo -v minimal -o "%packages%" "-p:ArtifactsPath=%artifacts%\pack" -p:ContinuousIntegrationBuild=true -p:RunAnalyzers=false -p:PackageBuild=%stamp% 1>&2
set status=%errorlevel%
dotnet build-server shutdown --vbcscompiler >nul 2>&1
if not "%status%"=="0" (
  echo actorudp: dotnet pack failed 1>&2
  exit /b 1
)
echo packages: %packages%
exit /b 0

:platforms
echo actorudp: platforms needs Debian, because it runs the other systems under emulators. 1>&2
exit /b 2

:akka
echo actorudp: akka needs a Unix shell. Run ./actorudp in WSL. 1>&2
exit /b 2

:release
echo building the packages; this takes a minute or two ... 1>&2
dotnet msbuild "%root%Actors\Release.proj" -nologo -v:minimal
exit /b %errorlevel%

rem Options are those of dotnet test.
:compatibility
set arguments=%*
set arguments=%arguments:*compatibility=-nologo -p:CheckCompatibility=true%
echo building this version and, the first time, each release; this takes a few minutes ... 1>&2
call :dotnet build "%root%Specs\Compatibility" -p:RunAnalyzers=false || exit /b 1
if not defined ACTORUDP_HANG_SECONDS set ACTORUDP_HANG_SECONDS=1200
set "target=%root%Specs\Compatibility"
call :specs
set status=%errorlevel%
dotnet build-server shutdown --vbcscompiler >nul 2>&1
exit /b %status%

rem Prints only what goes wrong.
:dotnet
set "log=%TEMP%\actorudp-build-%RANDOM%.log"
dotnet %* -c Release -nologo -v quiet >"%log%" 2>&1
set status=%errorlevel%
dotnet build-server shutdown --vbcscompiler >nul 2>&1
if not "%status%"=="0" (
  type "%log%" 1>&2
  echo actorudp: dotnet %1 failed 1>&2
)
del "%log%"
exit /b %status%
