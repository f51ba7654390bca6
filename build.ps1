# The one entry to building Dcron: ./build.ps1 run|test|explore|chaos|takeover|ci|bench|publish|pack|deps. The work is done by dotnet; build.sh has the same verbs.
# No param(): PowerShell would take options such as -v for its own.
$Verb = if ($args) { $args[0] } else { '' }
$Rest = @($args | Select-Object -Skip 1)
$ErrorActionPreference = 'Stop'
$Usage = 'usage: ./build.ps1 run|test|explore|chaos|takeover|ci|bench|publish|pack|deps [arguments]'

function Assert-Done { if ($LASTEXITCODE -ne 0) { exit $LASTEXITCODE } }

function Run {
    dotnet build src/Dcron.Node --configuration Release --verbosity quiet; Assert-Done
    dotnet build src/Dcron.Cli --configuration Release --verbosity quiet; Assert-Done
    $adopt = @(if ($IsLinux -or $IsMacOS) { '--config', 'docs/examples/adopt.conf' })
    dotnet src/Dcron.Node/bin/Release/net10.0/dcrond.dll --config hocon/single.conf @adopt `
        --set dcron.data-dir=data --set dcron.first-start.crontab=docs/examples/crontab @Rest
    exit $LASTEXITCODE
}

# Whoever reads the last line learns it there, too.
function Assert-Built { if ($LASTEXITCODE -ne 0) { '0 passed, 1 failed, 0 skipped'; exit 1 } }

# Compiler, tests and their nodes share few processors and live briefly: profiling, spinning and mapping new code twice cost them more than they give.
function Spare-Processors {
    $env:DOTNET_TieredPGO = 0
    $env:DOTNET_ThreadPool_UnfairSemaphoreSpinLimit = 0
    $env:DOTNET_EnableWriteXorExecute = 0
}

function Test {
    if ("$Rest" -ceq 'all') { $Rest = @(); Ci }
    if ("$Rest" -cin 'vm', 'platforms', 'cron') { Test-OnLinux }
    Spare-Processors
    if ($Rest) { Deps }
    dotnet build Dcron.sln --configuration Debug --verbosity quiet; Assert-Built
    dotnet tests/Dcron.Suite/bin/Debug/net10.0/Dcron.Suite.dll @Rest
    exit $LASTEXITCODE
}

function Test-OnLinux {
    if (-not $IsLinux) { Write-Warning "test $Rest runs on Linux only"; exit 2 }
    bash ./build.sh test @Rest
    exit $LASTEXITCODE
}

# What is tested is what is shipped. All is compiled once, since every step has the same options; the suite builds the tests while chaos runs.
function Ci {
    $options = '-p:Configuration=Release', '-p:UseCurrentRuntimeIdentifier=true', '-p:AppendRuntimeIdentifierToOutputPath=false', '-p:SelfContained=false',
        '-p:PublishReadyToRun=true', '--verbosity', 'quiet'
    Spare-Processors
    Deps
    dotnet restore Dcron.sln @options; Assert-Built
    $options += '--no-restore'
    dotnet publish src/Dcron.Node @options --output artifacts/dcrond; Assert-Built
    dotnet publish src/Dcron.Cli @options --output artifacts/dcron; Assert-Built
    dotnet build tests/Dcron.Chaos @options; Assert-Built
    dotnet build tests/Dcron.Suite @options; Assert-Built
    $env:DCRON_PUBLISHED = "$PWD/artifacts"
    dotnet tests/Dcron.Suite/bin/Release/net10.0/Dcron.Suite.dll --ci @options
    exit $LASTEXITCODE
}

function Explore {
    Explore-With Dcron.Actors.Tests '*Keeps_its_promises_whatever_happens'
    Explore-With Dcron.Node.Tests '*Lists_agree_whatever_happens'
    foreach ($project in 'Core', 'Actors', 'Node') { Explore-With "Dcron.$project.Tests" '*Survives_fuzzing_for_longer' }
}

function Explore-With($Project, $Method) {
    dotnet build "tests/$Project" --configuration Release --verbosity quiet; Assert-Done
    $env:CsCheck_Time = if ($Rest) { $Rest[0] } else { 300 }
    $ending = if ($env:OS -eq 'Windows_NT') { '.exe' }
    & "tests/$Project/bin/Release/net10.0/$Project$ending" -explicit only -method "$Method"; Assert-Done
    $env:CsCheck_Time = $null
}

# It is made of Linux: signals, /proc and network namespaces.
function Chaos {
    if (-not $IsLinux) { Write-Warning 'chaos runs on Linux only'; exit 2 }
    bash ./build.sh chaos @Rest
    exit $LASTEXITCODE
}

function Takeover {
    if (-not $IsLinux) { Write-Warning 'takeover runs on Linux only'; exit 2 }
    bash ./build.sh takeover @Rest
    exit $LASTEXITCODE
}

# What is measured is what is shipped.
function Bench {
    Publish
    if ($Rest -like 'peers*') { dotnet publish bench/Dcron.Peers @how --output artifacts/Dcron.Peers; Assert-Done }
    $env:DCRON_PUBLISHED = 'artifacts'
    dotnet run --configuration Release --project bench/Dcron.Benchmarks -- @Rest
    exit $LASTEXITCODE
}

# The analyzers have their say when the solution is built.
$how = '--configuration', 'Release', '--use-current-runtime', '--no-self-contained', '-p:PublishReadyToRun=true', '-p:RunAnalyzers=false', '--verbosity', 'quiet'

function Publish-Node { dotnet publish src/Dcron.Node @how --output artifacts/dcrond }

function Publish {
    Publish-Node; Assert-Done
    dotnet publish src/Dcron.Cli @how --output artifacts/dcron; Assert-Done
    dotnet publish src/Dcron.Connectors @how '-p:PublishReadyToRun=false' --output artifacts/connectors; Assert-Done
}

function Pack {
    Spare-Processors
    dotnet run --project packaging/Dcron.Pack --configuration Release -- @Rest; Assert-Done
}

function Deps {
    if (Get-Command apt-get -ErrorAction Ignore) { bash ./build.sh deps @Rest; return }
    $missing = @('etcd', 'postgres', 'chromium') | Where-Object { -not (Get-Command $_ -ErrorAction Ignore) }
    if ($missing) { Write-Warning "please install, for the tests that need them: $($missing -join ', ')" }
}

# A script runs within the session of whoever calls it, who is to keep their folder and their variables.
$before = [Environment]::GetEnvironmentVariables()
Push-Location -LiteralPath $PSScriptRoot
try {
    $env:DOTNET_CLI_TELEMETRY_OPTOUT = 1
    $env:DOTNET_NOLOGO = 1
    if ($Verb -in 'run', 'test', 'explore', 'chaos', 'takeover', 'ci', 'bench', 'publish', 'pack', 'deps') { & $Verb }
    elseif ($Verb -in 'help', '-h', '--help') { $Usage }
    else { $Usage; exit 64 }
    exit 0
}
finally {
    Pop-Location
    foreach ($variable in Get-ChildItem env:) {
        if ($variable.Value -cne $before[$variable.Name]) { Set-Item -LiteralPath "env:$($variable.Name)" $before[$variable.Name] }
    }
}
