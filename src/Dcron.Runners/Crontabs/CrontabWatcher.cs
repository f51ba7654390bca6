using System.Collections.Immutable;
using Dcron.Core.Crontabs;
using Dcron.Core.Jobs;
using Dcron.Core.Schedules;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Crontabs;

/// <summary>Polls a node's crontabs with stat(2). Unlike inotify, that also sees swapped symbolic links, new mounts and network file systems.</summary>
public sealed class CrontabWatcher(CrontabSettings settings, string node, string stateFolder, TimeProvider clock) : ICrontabWatcher
{
    private const int MaxProblems = 100;

    /// <summary>A file that keeps changing delays the first result no longer than this.</summary>
    private static readonly TimeSpan FirstResultTimeout = TimeSpan.FromSeconds(3);

    private readonly SortedDictionary<string, TrackedCrontab> files = new(StringComparer.Ordinal);
    private readonly WatcherStateFile stateFile = new(stateFolder);
    private WatcherState state = new("", 0, []);
    private MachineZone? zone;
    private CronLock? cron;
    private long? startedAt;
    private bool hasCheckedMarker;
    private List<string> lastProblems = [];
    private WatchedCrontabs? last;

    internal CrontabMachine Machine { get; init; } = new();

    public WatchedCrontabs? Scan()
    {
        var isFirstScan = startedAt is null;
        if (isFirstScan) state = stateFile.Load();
        startedAt ??= clock.GetTimestamp();
        zone ??= new MachineZone(Machine, clock);
        zone.Refresh();

        var (listed, listErrors) = (new HashSet<string>(), new List<string>());
        if (settings.File is { } single) Discover(single, PathKind.Standalone, listed, listErrors);
        foreach (var path in settings.System) Discover(path, PathKind.System, listed, listErrors);
        if (settings.Spool is { } spool) Discover(spool, PathKind.Spool, listed, listErrors);
        cron?.Refresh();

        var hasChanged = last is null;
        foreach (var (path, file) in files.ToList())
        {
            hasChanged |= file.Refresh(zone.Id, isFirstScan);
            if (file.IsGone && !listed.Contains(path)) files.Remove(path);
        }

        if (last is null && !files.Values.All(file => file.HasResult) && clock.GetElapsedTime(startedAt.Value) < FirstResultTimeout) return null;
        var booted = ClaimReboot();
        if (hasChanged || stateFile.SaveProblem is not null) Save();

        var problems = ProblemsWith(listErrors);
        var cronHasRun = cron?.TakeCronHasRun() == true;
        if (!hasChanged && !cronHasRun && booted.Count == 0 && problems.SequenceEqual(lastProblems)) return null;
        lastProblems = problems;
        var (before, result) = (last, Combine(problems, booted) with { CronHasRun = cronHasRun });
        last = result;
        return before is null || IsNews(result, before) ? result : null;
    }

    public void Dispose() => cron?.Dispose();

    private static bool IsNews(WatchedCrontabs now, WatchedCrontabs before) => now.CronHasRun || !now.RebootLines.IsEmpty
        || !now.Lines.SequenceEqual(before.Lines) || !now.Problems.SequenceEqual(before.Problems) || !now.Inactive.SequenceEqual(before.Inactive);

    private void Discover(string root, PathKind kind, HashSet<string> listed, List<string> errors)
    {
        // Stored files are tracked even if their directory is unreadable, so that their jobs are not deleted.
        var paths = last is null ? state.Files.Keys.Where(path => path == root || Path.GetDirectoryName(path) == root).ToList() : [];
        bool? isCronPath = null;
        try
        {
            if (last is null) isCronPath = Machine.IsCronPath(root);
            if (kind != PathKind.Standalone && FileStatus.Of(root) is { IsDirectory: true })
                paths.AddRange(Directory.EnumerateFileSystemEntries(root).Where(path => IsCrontabName(Path.GetFileName(path), kind)));
            else if (kind != PathKind.Spool)
                paths.Add(root);
            if (!paths.TrueForAll(files.ContainsKey)) isCronPath ??= Machine.IsCronPath(root);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            errors.Add($"{root}: cannot list the crontabs, so new files have no effect: {e.Message}");
        }

        if (isCronPath == true) cron ??= new CronLock(Machine);
        listed.UnionWith(paths);
        foreach (var path in paths.Where(path => !files.ContainsKey(path)))
        {
            var memory = state.Files.GetValueOrDefault(path, WatchedMemory.None);
            files[path] = new TrackedCrontab(Describe(path, kind), memory, Machine, clock) { IsCronPath = isCronPath == true };
        }
    }

    private static bool IsCrontabName(string name, PathKind kind) =>
        kind == PathKind.System ? CrontabReader.IsCronFileName(name) : name[0] != '.' && !name.Any(char.IsControl);

    private WatchedFile Describe(string path, PathKind kind) => new(path, node)
    {
        Account = kind switch
        {
            PathKind.Spool => Path.GetFileName(path),
            PathKind.Standalone => Machine.FindOwnName() ?? $"{Machine.NodeUid}",
            _ => null,
        },
        IsRoots = kind != PathKind.Spool,
        IsStandalone = kind == PathKind.Standalone,
        Group = settings.Group,
        Sendmail = settings.Sendmail,
        Pam = OperatingSystem.IsLinux() && Machine.NodeUid == 0,
    };

    // A container may keep its file at /etc/crontab without having a writable /run.
    private bool MayRun(TrackedCrontab file) => !file.IsCronPath || cron!.IsHeld || (file.File.IsStandalone && !cron.IsCronRunning);

    /// <summary>The files whose <c>@reboot</c> lines start now.</summary>
    private HashSet<string> ClaimReboot()
    {
        var (forCron, forOthers, forStandalone) = (false, false, false);
        if (!hasCheckedMarker && cron is { IsHeld: true }) (hasCheckedMarker, forCron) = (true, cron.ClaimReboot());
        if (last is null)
        {
            var boot = Machine.Boot(clock);
            forOthers = !BootId.AreSame(boot, state.Boot);
            forStandalone = forOthers || state.ContainerStart != Machine.ContainerStart;
            state = state with { Boot = boot, ContainerStart = Machine.ContainerStart };
        }

        return [.. files.Values.Where(file => file.File.IsStandalone ? forStandalone : file.IsCronPath ? forCron : forOthers).Select(file => file.File.Path)];
    }

    private void Save()
    {
        state = state with { Files = files.Where(file => file.Value.Memory.WasValid).ToDictionary(file => file.Key, file => file.Value.Memory) };
        stateFile.Save(state);
    }

    private List<string> ProblemsWith(List<string> listErrors)
    {
        var lockProblem = cron is { IsCronRunning: true } || !files.Values.All(MayRun) ? cron?.Problem : null;
        string?[] general = [lockProblem, cron?.MarkerProblem, zone?.Problem, stateFile.LoadProblem, stateFile.SaveProblem];
        return [.. general.OfType<string>(), .. listErrors, .. RootsFirst().SelectMany(file => file.Problems)];
    }

    private IEnumerable<TrackedCrontab> RootsFirst() => files.Values.OrderBy(file => !file.File.IsRoots).ThenBy(file => file.Memory.Lines.Count);

    private WatchedCrontabs Combine(List<string> known, HashSet<string> booted)
    {
        var problems = new List<string>();
        var lines = WatchedQuota.Admit(files.Values.Where(MayRun).Select(file => (file.File, file.Lines)), problems);
        problems.AddRange(known);
        ImmutableArray<string> shown = [.. problems.Take(MaxProblems)];
        if (problems.Count > MaxProblems) shown = shown.Add($"{problems.Count - MaxProblems} more crontab problems are not listed");

        var stopped = RootsFirst().SelectMany(file => file.Memory.Lines, (file, line) => (File: file, Job: line.NameIn(file.File)))
            .ExceptBy(lines.Select(line => line.Job.Name), line => line.Job);
        var atBoot = lines.Where(line => line.Job.Schedule is ClusterStartSchedule && booted.Contains(line.Job.Crontab!.File));
        return new WatchedCrontabs(lines, shown)
        {
            Inactive = [.. stopped.Take(WatchedCrontabs.MaxLines - lines.Length).Select(line => new InactiveLine(line.Job, WhyInactive(line.File)))],
            RebootLines = [.. atBoot.Select(line => line.Job.Name)],
        };
    }

    private string WhyInactive(TrackedCrontab file) => Excerpt.Head(
        (MayRun(file) ? file.Problems.FirstOrDefault() : cron?.Problem) ?? $"{file.File.Path}: the file has not been read yet, or the node has too many lines",
        InactiveLine.MaxCause);

    private enum PathKind
    {
        System = 0,
        Spool = 1,
        Standalone = 2,
    }
}
