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
  echo actorudp: 'dotnet' is not on the PATH. Install the .NET 10 SDK: https://dotnet.microsoft.com/download 1>&2
  exit /b 1
)

if /i "%~1"=="test" goto test
if /i "%~1"=="pack" goto pack
if /i "%~1"=="release" goto release
if /i "%~1"=="compatibility" goto compatibility
if /i "%~1"=="platforms" goto platforms
set program=Cli
if /i "%~1"=="install" set program=Install
set mutations=false
rem Verbs for contributors: Hosts\Workbench\VERB\VERBCommand.cs.
if exist "%root%Hosts\Workbench\%~1\%~1Command.cs" set program=Workbench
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

rem Options are --all and those of dotnet test. Everything after the verb is passed on as it is, because single arguments end at an equals sign.
:test
set arguments=%*
set arguments=%arguments: --all= -p:AllSpecs=true%
set "results=%artifacts%\test-results"
if exist "%results%" rmdir /s /q "%results%"
echo building all specs; this takes a minute or two ... 1>&2
call :dotnet build "%root%ActorUdp.sln" -p:RunAnalyzers=false || exit /b 1
set DOTNET_TieredPGO=0
set DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0
set DOTNET_TC_CallCountThreshold=3E8
set DOTNET_EnableWriteXorExecute=0
if not defined ACTORUDP_HANG_SECONDS set ACTORUDP_HANG_SECONDS=300
echo running them; each project prints a line when it ends ... 1>&2
dotnet test "%root%ActorUdp.sln" -c Release -nologo -v quiet --no-build "-p:SpecResults=%results%" %arguments:*test=%
set status=%errorlevel%
rem A run that was aborted, or failed without a failed spec, counts as a failure.
powershell -NoProfile -Command "$t=$p=$f=0; $files=@(Get-ChildItem $env:results -Filter *.trx); foreach ($file in $files) { $c=([xml](Get-Content $file.FullName)).TestRun.ResultSummary.Counters; $t+=[int]$c.total; $p+=[int]$c.passed; $f+=[int]$c.failed }; if (($files | Select-String -List -SimpleMatch 'The active test run was aborted') -or ($env:status -ne 0 -and -not $f)) { $f++; $t++ }; '{0} passed, {1} failed, {2} skipped' -f $p, $f, ($t-$p-$f)"
exit /b %status%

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

:release
echo building the packages; this takes a minute or two ... 1>&2
dotnet msbuild "%root%Actors\Release.proj" -nologo -v:minimal
exit /b %errorlevel%

rem Options are those of dotnet test.
:compatibility
set arguments=%*
for /f "usebackq eol=# tokens=2" %%c in ("%root%Specs\Compatibility\releases.txt") do (
  git -C "%root%." cat-file -e %%c 2>nul || (
    echo skipped: this clone has no history ^(commit %%c^), and releases are built from it
    exit /b 0
  )
)
echo building this version and, the first time, each release; this takes a few minutes ... 1>&2
call :dotnet build "%root%Specs\Compatibility" -p:RunAnalyzers=false || exit /b 1
dotnet test "%root%Specs\Compatibility" -c Release -nologo -v quiet --no-build -p:CheckCompatibility=true --logger "console;verbosity=normal" %arguments:*compatibility=%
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
