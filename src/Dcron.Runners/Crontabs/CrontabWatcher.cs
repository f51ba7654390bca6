using Dcron.Core.Jobs;
using Dcron.Core.Schedules;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Crontabs;

/// <summary>Polls a node's crontabs with stat(2). Unlike inotify, that also sees swapped symbolic links, new mounts and
/// network file systems.</summary>
public sealed class CrontabWatcher(CrontabSettings settings, string nodeName, string stateFolder, TimeProvider clock)
    : ICrontabWatcher
{
    private const int MaxProblems = 100;

    /// <summary>The maximum number of scans that the watcher waits for a constantly changing file before it returns its
    /// first result. It is a count and not a duration, because a scan may be slow at boot.</summary>
    private const int MaxScansBeforeFirstResult = 3;

    private readonly SortedDictionary<string, TrackedCrontab> files = new(StringComparer.Ordinal);
    private readonly HashSet<string> watchedCronPaths = [];
    private readonly SortedSet<string> misnamedFiles = new(StringComparer.Ordinal);
    private WatcherState state = new("", 0, []);
    private MachineTimeZone? zone;
    private CronLock? cronLock;
    private long scanCount;
    private int maxProblemsPerFile = TrackedCrontab.DefaultMaxProblems;
    private bool hasCheckedRebootMarker;
    private List<string> lastProblems = [];
    private WatchedCrontabs? lastScanResult;

    internal CrontabMachine Machine { get; init; } = new();

    private WatcherStateFile StateFile => field ??= new(stateFolder, Machine.CreateFallbackFolder(stateFolder));

    public WatchedCrontabs? Scan()
    {
        var isFirstScan = scanCount++ == 0;
        if (isFirstScan)
            state = StateFile.Load();
        zone ??= new MachineTimeZone(
            Machine,
            clock,
            keepsRuntimeZone: !state.FollowsMachineZone && state.Files.Values.Any(file => file.Lines.Count > 0)
        );
        zone.Refresh();

        var listed = new HashSet<string>();
        var listErrors = new Dictionary<string, string>();
        var wereMisnamed = misnamedFiles.ToList();
        misnamedFiles.Clear();
        DiscoverAllCrontabs(listed, listErrors);
        cronLock?.Refresh();

        var hasChanged =
            RefreshFiles(zone.Id, isFirstScan) || lastScanResult is null || !misnamedFiles.SetEquals(wereMisnamed);
        foreach (var path in files.Keys.Where(path => files[path].IsDeleted && !listed.Contains(path)).ToList())
            files.Remove(path);

        if (
            lastScanResult is null
            && !files.Values.All(file => file.HasSnapshotOrError)
            && scanCount <= MaxScansBeforeFirstResult
        )
            return null;
        hasChanged |= TryQueueRebootFiles(listErrors.Keys);
        var booted = TakeDueRebootFiles(listErrors.Keys);
        var cronHasRun = cronLock?.ReadAndResetCronHasRun() == true;
        if (cronHasRun && FindWhenCronLastRan(cronLock!) is { } ranUntil)
            state.CronRanUntil = ranUntil;
        hasChanged |= TryUpdateLockHolder();
        if (hasChanged || cronHasRun || booted.Count > 0 || StateFile.SaveProblem is not null)
            SaveState();

        var problems = CollectProblems(listErrors.Values);
        if (!hasChanged && !cronHasRun && booted.Count == 0 && problems.SequenceEqual(lastProblems))
            return null;
        lastProblems = problems;
        var before = lastScanResult;
        var result = BuildResult(problems, booted) with
        {
            HasCronDaemonRunSinceLastLock = cronHasRun,
            CronStoppedAt = cronHasRun ? cronLock!.CronStoppedAt : null,
        };
        lastScanResult = result;
        return before is null || ShouldReport(result, before) ? result : null;
    }

    /// <summary>Lists every file and line that has a problem, or would run differently than under cron. Call it instead
    /// of <see cref="Scan"/>: it takes no lock and writes nothing.</summary>
    public async Task<IReadOnlyList<string>> PreviewAsync(CancellationToken cancel)
    {
        maxProblemsPerFile = int.MaxValue;
        zone = new MachineTimeZone(Machine, clock);
        zone.Refresh();
        var listErrors = new Dictionary<string, string>();
        DiscoverAllCrontabs([], listErrors);
        RefreshFiles(zone.Id, isFirstScan: true);
        while (!files.Values.All(file => file.HasSnapshotOrError) && scanCount++ < MaxScansBeforeFirstResult)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), clock, cancel);
            RefreshFiles(zone.Id, isFirstScan: false);
        }

        List<string> found =
        [
            .. listErrors.Values,
            .. misnamedFiles.Select(path => $"{path}: the file does not run: {CrontabReader.IgnoredFileNameReason}"),
            .. files.Values.SelectMany(file =>
                file.HasSnapshotOrError
                    ? file.Problems.Concat(file.DifferencesFromCron)
                    : [$"{file.File.Path}: the file keeps changing, so it was not checked"]
            ),
        ];
        if (zone.Problem is { } problem)
            found.Add(problem);
        _ = WatchedQuota.SelectLinesWithinQuota(files.Values.Select(file => (file.File, file.Lines)), found);
        return found;
    }

    public void Dispose() => cronLock?.Dispose();

    private DateTimeOffset? FindWhenCronLastRan(CronLock held) =>
        held.CronStoppedAt ?? (held.HasFoundCron || state.IsLockLeftToCron ? clock.GetUtcNow() : null);

    private bool TryUpdateLockHolder()
    {
        var before = state.IsLockLeftToCron;
        if (cronLock is { IsHeld: true } or { IsLeftToCron: true })
            state.IsLockLeftToCron = cronLock.IsLeftToCron;
        return state.IsLockLeftToCron != before;
    }

    private static bool ShouldReport(WatchedCrontabs now, WatchedCrontabs before)
    {
        if (now.HasCronDaemonRunSinceLastLock || !now.RebootJobsToStart.IsEmpty)
            return true;
        var isUnchanged =
            now.Lines.SequenceEqual(before.Lines)
            && now.Problems.SequenceEqual(before.Problems)
            && now.LogHints.SequenceEqual(before.LogHints)
            && now.MisnamedFiles.SequenceEqual(before.MisnamedFiles)
            && now.InactiveLines.SequenceEqual(before.InactiveLines);
        return !isUnchanged;
    }

    private bool RefreshFiles(string? zoneId, bool isFirstScan)
    {
        var changed = files.Values.Where(file => file.Refresh(zoneId, isFirstScan)).ToList();
        if (changed.Count == 0)
            return false;
        // A missing file normally gets a grace period. If its lines appear in another file, it was renamed, and waiting
        // would run them twice.
        var appeared = changed
            .SelectMany(file => file.AddedLines)
            .Select(line => RenamedLines.GetUserAndCommand(line.Job))
            .ToHashSet();
        bool HasAppeared(WatchedLine line) => appeared.Contains(RenamedLines.GetUserAndCommand(line.Job));
        foreach (var file in files.Values.Where(file => file.IsRemovalPending && file.Lines.Any(HasAppeared)))
            file.AcceptPendingRemoval();
        return true;
    }

    private void DiscoverAllCrontabs(HashSet<string> listed, Dictionary<string, string> errors)
    {
        if (settings.StandaloneCrontabPath is { } single)
            DiscoverCrontabs(single, PathKind.Standalone, listed, errors);
        foreach (var path in settings.SystemPaths)
            DiscoverCrontabs(path, PathKind.System, listed, errors);
        if (settings.SpoolDirectory is { } spool)
            DiscoverCrontabs(spool, PathKind.Spool, listed, errors);
    }

    private void DiscoverCrontabs(string root, PathKind kind, HashSet<string> listed, Dictionary<string, string> errors)
    {
        // Stored files are tracked even if their directory is unreadable, so that their jobs are not deleted.
        var paths = lastScanResult is null
            ? state.Files.Keys.Where(path => IsSameOrDirectChild(root, path)).ToList()
            : [];
        bool? isCronPath = null;
        try
        {
            if (lastScanResult is null)
                isCronPath = Machine.IsReadByCronDaemon(root);
            if (kind != PathKind.Standalone && FileStatus.ForPath(root) is { IsDirectory: true })
                paths.AddRange(ListCrontabs(root, kind));
            else if (kind != PathKind.Spool)
                paths.Add(root);
            if (!paths.TrueForAll(files.ContainsKey))
                isCronPath ??= Machine.IsReadByCronDaemon(root);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            errors[root] = $"{root}: cannot list the crontabs, so new files have no effect: {e.Message}";
        }

        if (isCronPath == true && watchedCronPaths.Add(root))
            cronLock ??= new CronLock(Machine, settings.Flavor);
        listed.UnionWith(paths);
        foreach (var path in paths.Where(path => !files.ContainsKey(path)))
        {
            var memory = state.Files.GetValueOrDefault(path, WatchedFileState.None);
            files[path] = new TrackedCrontab(CreateWatchedFile(path, kind), memory, Machine, clock)
            {
                IsReadByCronDaemon = isCronPath == true,
                MaxProblems = maxProblemsPerFile,
            };
        }
    }

    private static bool IsSameOrDirectChild(string root, string path) =>
        Path.TrimEndingDirectorySeparator(root) is var trimmed
        && (path == trimmed || Path.GetDirectoryName(path) == trimmed);

    private IEnumerable<string> ListCrontabs(string directory, PathKind kind)
    {
        var entries = Directory
            .EnumerateFileSystemEntries(directory)
            .ToLookup(path => IsCrontabName(Path.GetFileName(path), kind));
        if (kind == PathKind.System && !settings.Flavor.AllowsAnyCronDFileName)
            misnamedFiles.UnionWith(entries[false].Where(path => !LeftoverFiles.IsLeftover(Path.GetFileName(path))));
        return entries[true];
    }

    private bool IsCrontabName(string name, PathKind kind)
    {
        if (name[0] == '.' || name.Any(char.IsControl))
            return false;
        return (kind != PathKind.System && !settings.Flavor.AllowsAnyCronDFileName)
            || CrontabReader.IsCronFileName(name, settings.Flavor);
    }

    private WatchedFile CreateWatchedFile(string path, PathKind kind) =>
        new(path, nodeName)
        {
            OwnerAccount = kind switch
            {
                PathKind.Spool => Path.GetFileName(path),
                PathKind.Standalone => Machine.FindNodeUserName() ?? $"{Machine.NodeUid}",
                _ => null,
            },
            IsOwnedByRoot = kind != PathKind.Spool,
            IsStandalone = kind == PathKind.Standalone,
            Flavor = settings.Flavor,
            OnceGroupName = settings.OnceGroupName,
            SendmailPath = settings.SendmailPath,
            UsesPam = OperatingSystem.IsLinux() && Machine.NodeUid == 0,
        };

    // A standalone file needs no lock: a container may use /etc/crontab with a read-only /run.
    private bool MayRun(TrackedCrontab file) =>
        !file.IsReadByCronDaemon || cronLock!.IsHeld || (file.File.IsStandalone && !cronLock.IsCronRunning);

    /// <summary>Queues the paths whose <c>@reboot</c> lines are due, once per boot. Returns false if no lines are
    /// due.</summary>
    private bool TryQueueRebootFiles(IEnumerable<string> unlisted)
    {
        var forCron = false;
        var forOthers = false;
        var forStandalone = false;
        if (!hasCheckedRebootMarker && cronLock is { IsHeld: true })
        {
            hasCheckedRebootMarker = true;
            forCron = cronLock.TryCreateRebootMarker();
        }
        if (lastScanResult is null)
        {
            var boot = Machine.GetBootId(clock);
            forOthers = !BootId.AreSame(boot, state.Boot);
            forStandalone = forOthers || state.ContainerStart != Machine.InitProcessStartTicks;
            if (forOthers)
                state.AwaitedAtBoot.Clear();
            state = state with { Boot = boot, ContainerStart = Machine.InitProcessStartTicks };
        }

        if (!(forCron || forStandalone))
            return false;
        state.AwaitedAtBoot.UnionWith(files.Keys.Where(path => IsClaimed(path, files[path].IsReadByCronDaemon)));
        var claimed = unlisted.Where(root => IsClaimed(root, watchedCronPaths.Contains(root)));
        state.AwaitedAtBoot.UnionWith(claimed.Select(Path.TrimEndingDirectorySeparator));
        return true;

        bool IsClaimed(string path, bool isCronPath) =>
            path == settings.StandaloneCrontabPath ? forStandalone
            : isCronPath ? forCron
            : forOthers;
    }

    /// <summary>Removes and returns the pending files whose <c>@reboot</c> lines can start now.</summary>
    private HashSet<string> TakeDueRebootFiles(IReadOnlyCollection<string> unlisted)
    {
        var awaited = state.AwaitedAtBoot;
        var untracked = awaited.Where(path => !files.ContainsKey(path));
        foreach (var path in untracked.Where(path => !unlisted.Any(root => IsSameOrDirectChild(root, path))).ToList())
        {
            awaited.Remove(path);
            awaited.UnionWith(files.Keys.Where(file => IsSameOrDirectChild(path, file)));
        }

        // Skip a file until its directory can be listed. Otherwise the listing would queue it a second time.
        var booted = awaited
            .Where(path => files.GetValueOrDefault(path) is { AreLinesKnown: true } file && MayRun(file))
            .Where(path => !awaited.Contains(Path.GetDirectoryName(path)!))
            .ToHashSet();
        awaited.ExceptWith(booted);
        return booted;
    }

    private void SaveState()
    {
        var valid = files.Where(file => file.Value.PersistedState.WasValid);
        state = state with { Files = valid.ToDictionary(file => file.Key, file => file.Value.PersistedState) };
        state.FollowsMachineZone = !zone!.KeepsRuntimeZone;
        StateFile.Save(state);
    }

    private List<string> CollectProblems(IEnumerable<string> listErrors)
    {
        var lockProblem = cronLock is { IsCronRunning: true } || !files.Values.All(MayRun) ? cronLock?.LockError : null;
        string?[] general =
        [
            lockProblem,
            cronLock?.RebootMarkerError,
            zone?.Problem,
            StateFile.LoadProblem,
            StateFile.SaveProblem,
        ];
        return
        [
            .. general.OfType<string>(),
            .. listErrors,
            .. GetMisnamedFileProblems(),
            .. GetFilesInPriorityOrder().SelectMany(file => file.Problems),
        ];
    }

    private IEnumerable<string> GetMisnamedFileProblems() =>
        settings.SuggestedFlavor is { AllowsAnyCronDFileName: true } own
            ? misnamedFiles.Select(path =>
                $"{path}: the file does not run, although {own.DisplayName} would run it. Set dcron.crontabs.flavor = {own.Name}"
            )
            : from path in misnamedFiles
            where !LeftoverFiles.IsMeantToBeSkipped(path)
            select $"{path}: the file does not run: {CrontabReader.IgnoredFileNameReason}";

    private IEnumerable<TrackedCrontab> GetFilesInPriorityOrder() =>
        files.Values.OrderBy(file => !file.File.IsOwnedByRoot).ThenBy(file => file.PersistedState.Lines.Count);

    private WatchedCrontabs BuildResult(List<string> known, HashSet<string> booted)
    {
        var problems = new List<string>();
        var runnable = files.Values.Where(MayRun).Select(file => (file.File, file.Lines));
        var lines = WatchedQuota.SelectLinesWithinQuota(runnable, problems);
        problems.AddRange(known);
        ImmutableArray<string> shown = [.. problems.Take(MaxProblems)];
        if (problems.Count > MaxProblems)
            shown = shown.Add($"{problems.Count - MaxProblems} more crontab problems are not listed");

        var stopped = GetFilesInPriorityOrder()
            .SelectMany(
                file => file.PersistedState.Lines,
                (file, line) => (File: file, Job: line.GetJobName(file.File))
            )
            .ExceptBy(lines.Select(line => line.Job.Name), line => line.Job)
            .Take(WatchedCrontabs.MaxLinesPerNode - lines.Length);
        var atBoot = lines.Where(line =>
            line.Job.Schedule is ClusterStartSchedule && booted.Contains(line.Job.Crontab!.File)
        );
        return new WatchedCrontabs(lines, shown)
        {
            InactiveLines = [.. stopped.Select(line => new InactiveLine(line.Job, WhyInactive(line.File)))],
            LogHints = [.. GetFilesInPriorityOrder().SelectMany(file => file.Hints).Take(MaxProblems)],
            MisnamedFiles = [.. misnamedFiles.Take(MaxProblems)],
            CronRanUntil = state.CronRanUntil,
            FilesUnknownToCron = [.. files.Keys.Where(path => !files[path].IsReadByCronDaemon)],
            RebootJobsToStart = [.. atBoot.Select(line => line.Job.Name)],
        };
    }

    private string WhyInactive(TrackedCrontab file) =>
        Excerpt.TakeAndAppendEllipsis(
            (MayRun(file) ? file.Problems.FirstOrDefault() : cronLock?.LockError)
                ?? $"{file.File.Path}: the file has not been read yet, or the node has too many lines",
            InactiveLine.MaxCauseLength
        );

    private enum PathKind
    {
        System = 0,
        Spool = 1,
        Standalone = 2,
    }
}
