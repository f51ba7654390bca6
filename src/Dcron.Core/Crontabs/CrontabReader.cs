using Dcron.Core.Definitions;
using Dcron.Core.Files;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Core.Crontabs;

/// <summary>Reads crontabs like Debian's cron, with the extensions of cronie, SUSE and BSD. The same text always gives
/// the same jobs. Anything that cannot be imported gets a note.</summary>
public static class CrontabReader
{
    /// <summary>Why a file that fails <see cref="IsCronFileName"/> does not run.</summary>
    public const string IgnoredFileNameReason =
        "cron reads only files whose names consist of letters, digits, '_' and '-'";

    /// <exception cref="ArgumentException">The prefix or time zone in the options is invalid.</exception>
    public static Crontab Read(string text, CrontabOptions options)
    {
        CheckOptions(options);
        var lines = FileText.NormalizeLineEndings(text.TrimStart('\uFEFF')).Split('\n');
        var format =
            options.IsSystemFormat == true ? CrontabFormat.System
            : options.IsSystemFormat == false || options.RunAsUser is not null ? CrontabFormat.User
            : CrontabFormats.Detect(lines);
        var isSystemByFlags =
            options.IsSystemFormat is null
            && format == CrontabFormat.System
            && CrontabFormats.Detect(lines, readsFlags: false) != format;
        var reading = new CrontabImportPass(lines, options, format, isSystemByFlags);
        return reading.Read();
    }

    /// <summary>Reads a watched crontab. It takes bytes, because cron accepts comments in any encoding.</summary>
    /// <param name="memory">The state from the previous read of this file.</param>
    /// <param name="accountExists">Called for the users of a system crontab.</param>
    public static WatchedParseResult ReadWatched(
        ReadOnlySpan<byte> content,
        WatchedFile file,
        WatchedFileState memory,
        Func<string, bool> accountExists
    ) =>
        new WatchedCrontabParser(file, memory, accountExists).Read(
            file.IsStandalone ? NormalizeEncodingAndLineEndings(content) : content
        );

    /// <summary>The notes that a node would report for this crontab. If cron reports the same error, the message up to
    /// the first colon is cron's.</summary>
    /// <param name="isStandalone">As in <see cref="WatchedFile.IsStandalone"/>.</param>
    public static ImmutableArray<CrontabNote> Validate(
        ReadOnlySpan<byte> content,
        bool isRoots,
        bool isSystem = false,
        bool isStandalone = false,
        CronFlavor? flavor = null
    )
    {
        var file = new WatchedFile("/crontab", "node")
        {
            OwnerAccount = isSystem ? null : "user",
            IsOwnedByRoot = isRoots,
            IsStandalone = isStandalone,
            Flavor = flavor ?? CronFlavor.Debian,
        };
        var reading = ReadWatched(content, file, WatchedFileState.None, user => !user.Contains('/'));
        return [.. reading.Notes.Concat(reading.Hints).OrderBy(note => note.LineNumber)];
    }

    public static bool LooksLikeSystemCrontab(string text) =>
        CrontabFormats.Detect(FileText.NormalizeLineEndings(text).Split('\n')) == CrontabFormat.System;

    /// <summary>Whether Debian's cron reads a file of this name in <c>/etc/cron.d</c>.</summary>
    public static bool IsCronFileName(string name) =>
        name.Length > 0 && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '-');

    public static bool IsCronFileName(string name, CronFlavor flavor) =>
        flavor.AllowsAnyCronDFileName
            ? name is not (['#' or '.', ..] or [.., '~'])
                && Path.GetExtension(name) is not (".rpmsave" or ".rpmorig" or ".rpmnew")
            : IsCronFileName(name);

    private static byte[] NormalizeEncodingAndLineEndings(ReadOnlySpan<byte> content)
    {
        try
        {
            return Encoding.UTF8.GetBytes(FileText.Decode(content));
        }
        catch (UnreadableTextException)
        {
            // The content is not valid text. Latin-1 preserves every byte, so invalid bytes are later reported with
            // their line, unless they are in a comment.
            return Encoding.Latin1.GetBytes(FileText.NormalizeLineEndings(Encoding.Latin1.GetString(content)));
        }
    }

    private static void CheckOptions(CrontabOptions options)
    {
        var prefix = options.JobNamePrefix;
        if (prefix.Length > CrontabNames.MaxPrefixLength || (prefix.Length > 0 && !JobId.TryParse(prefix, out _)))
            throw new ArgumentException(
                $"'{prefix}' is not a valid job name prefix: "
                    + $"expected at most {CrontabNames.MaxPrefixLength} lower-case letters, digits, '_' or '-'.",
                nameof(options)
            );

        var problems = new List<Problem>();
        ZoneClock.Resolve(options.TimeZone ?? options.MachineZone, problems);
        if (problems.Count > 0)
            throw new ArgumentException(string.Join("; ", problems), nameof(options));
    }
}

/// <summary>The state of one crontab import: the variables, jobs and notes so far.</summary>
/// <param name="isSystemFormatInferredFromFlags">Only lines such as <c>root -n command</c> show that it is a system crontab.</param>
internal sealed class CrontabImportPass(
    string[] lines,
    CrontabOptions options,
    CrontabFormat format,
    bool isSystemFormatInferredFromFlags
)
{
    private readonly ImmutableArray<CrontabJob>.Builder jobs = ImmutableArray.CreateBuilder<CrontabJob>();
    private readonly ImmutableArray<CrontabNote>.Builder notes = ImmutableArray.CreateBuilder<CrontabNote>();
    private readonly CrontabVariables variables = new();
    private readonly HashSet<string> usedJobNames = [];
    private readonly Dictionary<string, int> nextSuffixByJobName = [];
    private readonly CrontabDocumentCheck documentCheck = new();
    private bool isDcronExport;

    // Null means UTC, which is the default for jobs and is omitted from exports.
    private string? DefaultTimeZone
    {
        get
        {
            var zone = options.TimeZone ?? (isDcronExport ? null : options.MachineZone);
            return zone == "UTC" ? null : zone;
        }
    }

    // An import can ignore the "once" directive, because every imported job runs on one node.
    private CrontabComments CommentReader => field ??= new(file: null, AddNote);

    public Crontab Read()
    {
        for (var i = 0; i < lines.Length; i++)
            ReadLine(i + 1, lines[i]);
        CommentReader.WarnAboutUnusedDirective();
        return new(jobs.ToImmutable(), notes.ToImmutable(), format);
    }

    private void AddNote(int line, CrontabSeverity severity, string message) =>
        notes.Add(new CrontabNote(line, severity, message, lines[line - 1].Trim(' ', '\t')));

    private void ReadLine(int number, string line)
    {
        var text = line.Trim(' ', '\t');
        void Note(CrontabSeverity severity, string message) => AddNote(number, severity, message);

        isDcronExport |= text.StartsWith(CrontabExportPass.HeaderPrefix, StringComparison.Ordinal);
        if (text.Length == 0)
            return;
        if (text[0] == '#')
            CommentReader.ReadComment(number, text);
        else if (!CrontabVariables.TryParseAssignment(text, out var name, out var value, out var wrong))
            ReadEntry(number, line.TrimStart(' ', '\t'), Note);
        else if (wrong is not null)
            Note(CrontabSeverity.Error, wrong);
        else
            variables.Set(name, value, isQuoted: !text.EndsWith(value, StringComparison.Ordinal), number, Note);
    }

    private void ReadEntry(int number, string line, Action<CrontabSeverity, string> note)
    {
        var directives = CommentReader.ConsumeDirectives(number).Directives;
        var pinned = directives.Name;
        var isFormatSpecified = options.IsSystemFormat is not null || options.RunAsUser is not null;
        if (CrontabEntry.Read(line, format, isFormatSpecified, note) is not { } entry)
            return;
        if (variables.InvalidZoneLineNumber is { } zoneLine)
        {
            note(CrontabSeverity.Error, $"not imported because the time zone on line {zoneLine} is unknown");
            return;
        }

        var user = entry.User ?? options.RunAsUser;
        var (name, former) = pinned is null ? DeriveUniqueName(entry) : (pinned, pinned);
        if (pinned is not null && usedJobNames.Contains(pinned))
        {
            note(CrontabSeverity.Error, $"the name {pinned} is already used by an earlier line");
            return;
        }

        var definition = BuildDefinition(JobId.Parse(name), entry, user, directives.OmitsCronEnvironment, note);
        if (definition is null)
            return;
        definition = directives.ApplyTo(definition, entry.Flags);
        if (documentCheck.FindFirstProblem(definition) is { } problem)
            note(
                CrontabSeverity.Warning,
                $"the API rejects this job, so it cannot be edited or restored; later lines may have the same problem: {problem}"
            );
        usedJobNames.UnionWith([name, former]);
        var hasZone = isDcronExport || (variables.TimeZone ?? options.TimeZone) is not null;
        JobId? formerName = former == name ? null : JobId.Parse(former);
        jobs.Add(
            new CrontabJob(number, definition)
            {
                Flags = entry.Flags,
                HasExplicitTimeZone = hasZone,
                LegacyName = formerName,
            }
        );
    }

    private (string Name, string Former) DeriveUniqueName(CrontabEntry entry)
    {
        var (name, former) = DeriveName(entry);
        var unused = MakeNameUnique(former);
        return name == former || options.JobExists?.Invoke(JobId.Parse(unused)) == true
            ? (unused, unused)
            : (MakeNameUnique(name + unused[former.Length..]), unused);
    }

    // Names must stay stable. Release 0.2.0 treated flags, and a user name before them, as part of the command.
    private (string Name, string Former) DeriveName(CrontabEntry entry)
    {
        var wasOneCommand =
            entry.Flags != CrontabFlags.None
            || (isSystemFormatInferredFromFlags && !CrontabFormats.BeginsWithAccount(entry.TextAfterSchedule));
        var prefix = options.JobNamePrefix;
        return entry.User is { } user && !wasOneCommand
            ? CrontabNames.DeriveJobName(prefix, entry.Schedule, user, entry.Command)
            : CrontabNames.DeriveJobName(prefix, entry.Schedule, options.RunAsUser ?? "", entry.TextAfterSchedule);
    }

    private JobDefinition? BuildDefinition(
        JobId name,
        CrontabEntry entry,
        string? user,
        bool isBare,
        Action<CrontabSeverity, string> note
    )
    {
        var text = entry.TimeFields is null
            ? entry.Schedule
            : CrontabTimes.ToScheduleText(entry.TimeFields, name, note);
        if (text is null)
            return null;
        var zone = variables.TimeZone ?? DefaultTimeZone;
        if (!ScheduleParser.TryParse(text, zone, name, out var schedule, out var problems))
        {
            note(CrontabSeverity.Error, string.Join("; ", problems.Select(problem => problem.Message).Distinct()));
            return null;
        }

        if (schedule is ClusterStartSchedule)
            note(
                CrontabSeverity.Warning,
                "@reboot runs when Dcron starts, not when a machine boots: on a single node, at every restart or upgrade of "
                    + "dcrond; in a cluster, on one node, and only after all nodes were stopped"
            );

        var (command, stdin) = CrontabCommand.Decode(entry.Command);
        foreach (var mistake in CrontabMistakes.CheckCommand(entry.Command, variables.Shell))
            note(CrontabSeverity.Warning, mistake);
        var controlVariables = variables.Environment.Keys.Where(CrontabLineEnvironment.IsControlVariable);
        var directory = isBare ? variables.Home : CrontabLineEnvironment.GetWorkingDirectory(variables.Home, user);
        return new JobDefinition
        {
            Name = name,
            Schedule = schedule,
            Owner = variables.MailToOwner,
            Work = new ShellWork
            {
                Command = CrontabCommand.TrimTrailingBlanks(command, stdin),
                Stdin = stdin,
                Shell = variables.Shell,
                WorkingDirectory = directory,
                Environment = isBare ? variables.Environment.RemoveRange(controlVariables) : variables.Environment,
                User = user,
            },
        };
    }

    // A duplicate line is a separate job, as in cron.
    private string MakeNameUnique(string name)
    {
        if (!usedJobNames.Contains(name))
            return name;
        var number = nextSuffixByJobName.GetValueOrDefault(name, 2);
        while (usedJobNames.Contains($"{name}-{number}"))
            number++;
        nextSuffixByJobName[name] = number;
        return $"{name}-{number}";
    }
}
