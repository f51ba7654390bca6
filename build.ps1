# Build entry point: ./build.ps1 run|cluster|test|explore|chaos|takeover|ci|bench|publish|pack|deps.
# It wraps dotnet. build.sh has the same verbs.
# No param() block: PowerShell would consume options such as -v itself.
$Verb = if ($args) { $args[0] } else { '' }
$Rest = @($args | Select-Object -Skip 1)
$ErrorActionPreference = 'Stop'
$Usage = 'usage: ./build.ps1 run|cluster|test|explore|chaos|takeover|ci|bench|publish|pack|deps [arguments]'

function Assert-Done { if ($LASTEXITCODE -ne 0) { exit $LASTEXITCODE } }

# The compiler and the tests are short-lived and run on few cores, so PGO, spin-waiting and W^X slow them down.
function Set-RuntimeTuning {
    $env:DOTNET_TieredPGO = 0
    $env:DOTNET_ThreadPool_UnfairSemaphoreSpinLimit = 0
    $env:DOTNET_EnableWriteXorExecute = 0
}

function Restore-Variables($To) {
    foreach ($variable in Get-ChildItem env:) {
        if ($variable.Value -cne $To[$variable.Name]) { Set-Item -LiteralPath "env:$($variable.Name)" $To[$variable.Name] }
    }
}

# Without analyzers. Of these verbs, only "test all" runs them and fails on warnings.
$BuildOptions = '--configuration', 'Release', '-p:Checks=false'

$Node = 'src/Dcron.Node/bin/Release/net11.0/dcrond.dll'

# A timestamp check, because a no-op MSBuild run takes five seconds.
function Test-Built {
    if (-not ((Test-Path $Node) -and (Test-Path artifacts/built))) { return $false }
    $built = (Get-Item artifacts/built).LastWriteTimeUtc
    $inputs = @(Get-ChildItem src, hocon -Recurse) + @(Get-Item Directory.*.props, global.json)
    -not ($inputs | Where-Object { $_.LastWriteTimeUtc -gt $built -and $_.FullName.Substring($PSScriptRoot.Length) -notmatch '[\\/](bin|obj)([\\/]|$)' })
}

function Run {
    if (-not (Test-Built)) {
        'Building Dcron. The first build takes a minute or two.'
        $untuned = [Environment]::GetEnvironmentVariables()
        Set-RuntimeTuning
        dotnet build src/Programs.slnf @BuildOptions --verbosity minimal; Assert-Done
        Restore-Variables $untuned
        New-Item -ItemType File -Force artifacts/built | Out-Null
    }
    $isUnix = $IsLinux -or $IsMacOS
    $adopt = @(if ($isUnix) { '--config', 'docs/examples/adopt.conf' })
    $examples = if ($isUnix) { 'docs/examples/crontab' } else { 'docs/examples/windows.crontab' }
    dotnet $Node --config hocon/single.conf @adopt `
        --set dcron.data-dir=data --set "dcron.first-start.crontab=$examples" @Rest
    exit $LASTEXITCODE
}

function Cluster {
    if (-not ($IsLinux -or $IsMacOS)) { Write-Warning 'cluster needs Linux, macOS or WSL'; exit 2 }
    bash ./build.sh cluster
    exit $LASTEXITCODE
}

# Dcron.Suite builds and runs the tests. It needs a separate output directory, because it rebuilds its own solution.
function Test {
    if ("$Rest" -cin 'vm', 'platforms', 'cron', 'kubernetes') { Test-OnLinux }
    Set-RuntimeTuning
    'Building the test runner.'
    dotnet build tests/Dcron.Suite @BuildOptions --artifacts-path artifacts/suite --verbosity quiet
    if ($LASTEXITCODE -ne 0) { '0 passed, 1 failed, 0 skipped'; exit 1 }
    dotnet artifacts/suite/bin/Dcron.Suite/release/Dcron.Suite.dll @Rest
    exit $LASTEXITCODE
}

function Test-OnLinux {
    if (-not $IsLinux) { Write-Warning "test $Rest runs on Linux only"; exit 2 }
    bash ./build.sh test @Rest
    exit $LASTEXITCODE
}

function Ci { $Rest = @('all'); Test }

function Explore { $Rest = @('explore') + $Rest; Test }

# Chaos tests need signals, /proc and network namespaces.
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

# Benchmarks measure the published build.
function Bench {
    Publish
    if ($Rest -like 'peers*') { dotnet publish bench/Dcron.Peers @how --output artifacts/Dcron.Peers; Assert-Done }
    $env:DCRON_PUBLISHED = 'artifacts'
    dotnet run @BuildOptions --project bench/Dcron.Benchmarks -- @Rest
    exit $LASTEXITCODE
}

$how = $BuildOptions + '--use-current-runtime', '--no-self-contained', '-p:PublishReadyToRun=true', '--verbosity', 'quiet'

function Publish-Node { dotnet publish src/Dcron.Node @how --output artifacts/dcrond }

function Publish {
    Publish-Node; Assert-Done
    dotnet publish src/Dcron.Cli @how --output artifacts/dcron; Assert-Done
    dotnet publish src/Dcron.Connectors @how '-p:PublishReadyToRun=false' --output artifacts/connectors; Assert-Done
}

function Pack {
    Set-RuntimeTuning
    dotnet run --project packaging/Dcron.Pack @BuildOptions -- @Rest; Assert-Done
}

function Deps {
    if (Get-Command apt-get -ErrorAction Ignore) { bash ./build.sh deps @Rest; return }
    $missing = @('etcd', 'postgres', 'chromium') | Where-Object { -not (Get-Command $_ -ErrorAction Ignore) }
    if ($missing) { Write-Warning "please install, for the tests that need them: $($missing -join ', ')" }
}

# A script runs in the caller's session, so restore the working directory and environment variables afterwards.
$before = [Environment]::GetEnvironmentVariables()
Push-Location -LiteralPath $PSScriptRoot
try {
    $env:DOTNET_CLI_TELEMETRY_OPTOUT = 1
    $env:DOTNET_NOLOGO = 1
    if ($Verb -in 'run', 'cluster', 'test', 'explore', 'chaos', 'takeover', 'ci', 'bench', 'publish', 'pack', 'deps') { & $Verb }
    elseif ($Verb -in 'help', '-h', '--help') { $Usage }
    else { $Usage; exit 64 }
    exit 0
}
finally {
    Pop-Location
    Restore-Variables $before
}
