using Dcron.Core.Definitions;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Core.Crontabs;

/// <summary>A valid line of a watched crontab, before it has a job name.</summary>
/// <param name="SourceEntries">The source lines. There are several if <c>once</c> lines differ only in their
/// schedule.</param>
/// <param name="ExplicitName">The name from <c># dcron: name=</c>, or else from <c>#Ansible:</c>.</param>
internal sealed record WatchedEntry(
    int LineNumber,
    ImmutableArray<CrontabEntry> SourceEntries,
    ShellWork Work,
    string? TimeZone,
    CrontabDirectives Directives,
    string? ExplicitName
)
{
    private static readonly MisfirePolicy SkipMisfirePolicy = MisfirePolicy.Default with { Policy = CatchUp.Skip };

    public string RunAsUser => Work.User!;

    public string Command => Work.Command!;

    public string Schedule =>
        string.Join(UnionSchedule.Separator, DistinctEntriesBySchedule.Select(entry => entry.Schedule));

    /// <summary>A hash of the same inputs as the line's <see cref="CrontabSource.Digest"/>, except the
    /// schedule.</summary>
    public string OptionsHash =>
        ComputeHash([
            TimeZone,
            RunAsUser,
            Command,
            $"{Directives.Timeout?.Ticks}",
            $"{Directives.Retries}",
            $"{(int)Directives.GetOverlapPolicy(Flags)}",
            MailsOnlyFailures ? "n" : "",
            .. Directives.Labels.Select(label => $"{label.Key}={label.Value}").Order(StringComparer.Ordinal),
            .. Directives.SuccessExitCodes.Select(code => $"{code}"),
        ]);

    private CrontabFlags Flags => SourceEntries[0].Flags;

    private bool MailsOnlyFailures => Flags.HasFlag(CrontabFlags.MailOnlyOnFailure);

    private IEnumerable<CrontabEntry> DistinctEntriesBySchedule =>
        SourceEntries.DistinctBy(entry => entry.Schedule).OrderBy(entry => entry.Schedule, StringComparer.Ordinal);

    /// <summary>Keys and digests are compared between releases, so neither this hash nor its inputs may
    /// change.</summary>
    public static string ComputeHash(params string?[] parts) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', parts))).AsSpan(0, 16));

    /// <summary>Builds the line's job. Null if the joined schedule is too long.</summary>
    public WatchedLine? BuildLine(WatchedFile file, KnownLine identity)
    {
        // H and ~ depend on the job name, which is equal on all nodes for a once line.
        var name = identity.GetJobName(file);
        var parts = DistinctEntriesBySchedule
            .Select(entry =>
                entry.TimeFields is null
                    ? entry.Schedule
                    : WatchedCrontabTimes.ToScheduleText(
                        WatchedCrontabTimes.ApplyFlavor(entry.TimeFields, file.Flavor),
                        name,
                        !file.IsStandalone,
                        (_, _) => { }
                    )
            )
            .Where(part => part != ManualSchedule.Keyword)
            .DefaultIfEmpty(ManualSchedule.Keyword);
        var text = string.Join($" {UnionSchedule.Separator} ", parts);
        if (!ScheduleParser.TryParse(text, TimeZone, name, out var schedule, out _))
            return null;

        var job = new JobDefinition
        {
            Name = name,
            Schedule = schedule.WithCronDaylightSaving(),
            Work = Work,
            Misfire = SkipMisfirePolicy,
            CopyOutput = file.IsStandalone ? [new OutputCopy(OutputPlace.Log)] : [],
            Crontab = new CrontabSource
            {
                File = file.Path,
                Line = LineNumber,
                Key = identity.Key,
                Digest = ComputeHash(Schedule, OptionsHash),
                Nodes = [file.Node],
                IsLocal = !Directives.RunsOncePerCluster,
            },
        };
        var launch = new CronLaunch
        {
            Flavor = file.Flavor,
            CrontabLocationForLog = file.IsStandalone ? (file.Path, LineNumber) : null,
            SendmailProgram = file.IsStandalone ? null : file.SendmailPath,
            MailsOnlyFailures = MailsOnlyFailures,
            MayUseSecrets = file.IsOwnedByRoot,
            InheritsEnvironment = file.IsStandalone,
        };
        return new WatchedLine(Directives.ApplyTo(job, Flags), launch);
    }
}
