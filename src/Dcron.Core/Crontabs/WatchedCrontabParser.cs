using System.Text.Unicode;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Core.Crontabs;

/// <summary>Parses a watched crontab once. It shares the import's parsers, but never guesses: each line is interpreted
/// as the file's cron flavor would.</summary>
internal sealed class WatchedCrontabParser(
    WatchedFile file,
    WatchedFileState previousState,
    Func<string, bool> accountExists
)
{
    // Debian's limits. The line limit includes the header that the crontab command writes.
    private const int MaxCommandBytes = 998;
    private const int MaxFileLines = 10_003;

    private const int MaxLineBytes = 32 * 1024;

    private static readonly JobId PlaceholderJobName = JobId.Parse("job");

    private readonly List<WatchedEntry> entries = [];
    private readonly List<CrontabNote> notes = [];
    private readonly List<string> invalidLines = [];
    private readonly List<CrontabNote> hints = [];
    private readonly List<CrontabNote> differences = [];
    private ImmutableSortedDictionary<string, string> variables = ImmutableSortedDictionary<string, string>.Empty;
    private string? zone = file.TimeZone;
    private bool wouldCronRejectFile;
    private bool hasIgnoredBundledZone;
    private int lineNumber;
    private int? tzVariableLineNumber;

    // Set if the current line has extra time fields, to explain the error that they cause.
    private string? extraFieldsHint;

    private CrontabComments CommentReader => field ??= new(file, AddNote);

    private bool EnforcesCronSyntax => !file.IsStandalone;

    private bool EnforcesDebianSyntax => EnforcesCronSyntax && !file.Flavor.HasCronieSyntax;

    private int MaxJobs => file.IsOwnedByRoot ? WatchedCrontabs.MaxLinesPerNode : WatchedFile.MaxJobsPerUser;

    public WatchedParseResult Read(ReadOnlySpan<byte> content)
    {
        foreach (var range in content.Split((byte)'\n'))
        {
            lineNumber = lineNumber + 1;
            extraFieldsHint = null;
            var bytes = content[range].TrimStart(" \t"u8);
            if (bytes.IsEmpty)
                continue;
            if (lineNumber > MaxFileLines)
            {
                ReportFileRejectingError("too many lines: a crontab can have at most 10000");
                break;
            }

            var line = Encoding.UTF8.GetString(bytes[..Math.Min(bytes.Length, MaxLineBytes)]);
            if (line[0] == '#' && line.TrimEnd().Contains('\r'))
                Warn("a carriage return does not end this comment; convert the file with mac2unix");
            if (line[0] == '#')
                CommentReader.ReadComment(lineNumber, line);
            else if (!ReadLine(line, bytes, isTerminated: range.End.Value < content.Length))
                invalidLines.Add(line);
        }

        CommentReader.WarnAboutUnusedDirective();
        return BuildResult();
    }

    private bool ReadLine(string line, ReadOnlySpan<byte> bytes, bool isTerminated)
    {
        if (EnforcesCronSyntax && !isTerminated && line.Contains('\r'))
            return ReportFileRejectingError(
                "missing newline before EOF: a carriage return does not end a line; convert the file with mac2unix"
            );
        if (EnforcesCronSyntax && !isTerminated)
            return ReportFileRejectingError("missing newline before EOF: end the last line with a line break");
        if (line[0] == '\uFEFF')
            return ReportFileRejectingError(
                "bad minute: the line starts with a byte order mark; save the file as UTF-8 without one"
            );
        if (line == "\r")
            return ReportFileRejectingError("bad minute: the file has Windows line endings; convert it with dos2unix");
        if (bytes.Contains((byte)0))
            return ReportFileRejectingError("bad minute: the line contains NUL characters; save the file as UTF-8");
        if (
            CrontabVariables.TryParseAssignment(
                line.TrimEnd(' ', '\t', '\r'),
                out var variable,
                out var value,
                out var wrong,
                acceptsAnyName: true
            )
        )
        {
            if (!Utf8.IsValid(bytes))
                Warn(
                    "the value is not valid UTF-8, so commands get replacement characters; convert the file with iconv"
                );
            if (bytes.Length > MaxLineBytes)
                Warn($"the value is cut off, because the line is longer than {MaxLineBytes} bytes");
            SetVariable(variable, value, written: line[(line.IndexOf('=') + 1)..].Trim(), wrong);
            return true;
        }

        var (directives, name) = CommentReader.ConsumeDirectives(lineNumber);
        if (bytes.Length > MaxLineBytes)
            return ReportFileRejectingError(
                $"command too long: a line can have at most {MaxLineBytes} bytes; move it to a script"
            );
        var entry = CrontabEntry.SplitByPosition(line, system: file.OwnerAccount is null);
        if (entry.TimeFields is { } five)
            extraFieldsHint = CrontabMistakes.CheckExtraFields(five, entry.TextAfterSchedule);
        if (!CheckSchedule(entry) || !CheckCommand(entry, line))
            return false;
        if (!Utf8.IsValid(bytes))
            return ReportUnsupportedLine(
                "the command is not valid UTF-8; convert the file with iconv, or move the command to a script"
            );
        if (entries.Count >= MaxJobs)
            return ReportUnsupportedLine($"this crontab can have at most {MaxJobs} jobs");
        var isReboot = entry.Schedule.Equals(ClusterStartSchedule.Keyword, StringComparison.OrdinalIgnoreCase);
        if (directives.RunsOncePerCluster && isReboot)
        {
            Warn(
                "'once' cannot be used with @reboot, so the line runs on every machine that has it; remove the directive"
            );
            directives = directives with { RunsOncePerCluster = false };
        }

        AddDifferences(CronDifferences.CheckJobLine(line, entry, file));
        if (
            directives.RunsOncePerCluster
            || directives.Timeout is not null
            || directives.Retries > 0
            || directives.GetOverlapPolicy(CrontabFlags.None) != OverlapPolicy.Allow
        )
            AddDifferences(["the '# dcron:' comment above this line takes effect"]);
        entries.Add(new WatchedEntry(lineNumber, [entry], BuildWork(entry), zone, directives, name));
        return true;
    }

    private void SetVariable(string name, string value, string written, string? wrong)
    {
        if (wrong is not null)
            ReportFileRejectingError($"bad minute: invalid variable: {wrong}");
        else if (EnforcesDebianSyntax && written.Length == 0)
            ReportFileRejectingError("bad minute: an empty value needs quotes, as in MAILTO=\"\"");
        if (name.Contains('='))
        {
            ReportFileRejectingError("bad minute: a variable name cannot contain '='");
            return;
        }

        if (file.IsStandalone || !file.Flavor.HasCronieSyntax)
        {
            // Debian's cron also trims inside the quotes, and then removes a second pair.
            value = value.TrimEnd(' ', '\t');
            if (value is ['"', .., '"'] or ['\'', .., '\''])
                value = value[1..^1];
        }

        // Keep a malformed value as written: without the variable, "rm -r $DIR/*" would do more harm.
        if (name.Length > 0)
            variables = variables.SetItem(name, wrong is null ? value : written);
        if (!file.IsOwnedByRoot && value.Contains(SecretReferences.Prefix, StringComparison.Ordinal))
            Warn("the secret reference is passed as plain text: only root's crontabs can use secrets");
        var isMailVariable = name is CrontabLineEnvironment.MailToVariable or "MAILFROM";
        var expanded = isMailVariable ? MailVariables.Expand(value, file.Flavor) : value;
        foreach (var mistake in CrontabMistakes.CheckVariable(name, expanded, isQuoted: written is ['"' or '\'', ..]))
            AddHint(mistake);
        var setsSender = name == "MAILFROM" && value.Length > 0 && !file.IsStandalone;
        AddDifferences(CronDifferences.CheckVariable(name, value, file));
        if (setsSender && !MailVariables.IsAddress(value, file.Flavor))
            AddHint("MAILFROM must be a plain address without a name or brackets, so mail is sent from root");
        if (name == "TZ")
            tzVariableLineNumber = lineNumber;
        if (name != CrontabLineEnvironment.TimeZoneVariable)
            return;

        SetZone(value);
    }

    private void SetZone(string value)
    {
        var found = TimeZones.Find(value);
        var isIgnored =
            found is { IsMissingFromSystem: true } && previousState is { AcceptsBundledZones: false, Lines.Count: > 0 };
        hasIgnoredBundledZone |= isIgnored;
        if (isIgnored)
            Warn(
                "the zone in CRON_TZ is not installed, so the following lines use the machine's zone, as before the upgrade; "
                    + "install it (tzdata or tzdata-legacy) to move them, or remove the variable"
            );
        if (found is null && value.Length > 0)
            Warn(
                "CRON_TZ is not an IANA time zone such as Europe/Berlin, so the following lines use the machine's zone"
            );
        zone =
            found is null || isIgnored ? file.TimeZone
            : value is "UTC" or "Etc/UTC" ? null
            : value;
    }

    private bool CheckSchedule(CrontabEntry entry)
    {
        if (entry.Schedule.Length > ScheduleParser.MaxTextLength)
            return ReportUnsupportedLine($"the schedule is longer than {ScheduleParser.MaxTextLength} characters");
        if (entry.TimeFields is { } fields)
            return WatchedCrontabTimes.ToScheduleText(
                WatchedCrontabTimes.ApplyFlavor(fields, file.Flavor),
                PlaceholderJobName,
                EnforcesCronSyntax,
                Report,
                Hint
            )
                is not null;
        var word = entry.Schedule.Split(' ')[0];
        var isCronSpelling = !word.Any(char.IsAsciiLetterUpper) && !word.Contains(UnionSchedule.Separator);
        var isAllowed = isCronSpelling || !EnforcesCronSyntax;
        if (isAllowed && ScheduleParser.TryParse(entry.Schedule, zone, PlaceholderJobName, out _, out _))
            return true;
        return ReportFileRejectingError(
            "bad time specifier: expected @reboot, @hourly, @daily, @weekly, @monthly, @yearly, or an interval such as @every 30s"
        );

        // Schedule warnings are only hints, because a schedule such as "*/60" runs hourly as intended. Schedules with a
        // random range get no hint, because their value depends on the job's name.
        void Hint(string message)
        {
            if (!entry.Schedule.Contains('~'))
                hints.Add(new CrontabNote(lineNumber, CrontabSeverity.Warning, message, ""));
        }

        void Report(CrontabSeverity severity, string message)
        {
            if (severity == CrontabSeverity.Error)
                ReportFileRejectingError(message);
            else
                Warn(message);
        }
    }

    private bool CheckCommand(CrontabEntry entry, string line)
    {
        if (entry.User is "" || (entry is { User: not null, Command: "" } && line[^1] is not (' ' or '\t')))
            return ReportFileRejectingError(
                "bad command: a system crontab needs a user and a command after the schedule"
            );
        if (entry is { User: null, Command: ['*', ..] })
            return ReportFileRejectingError("bad command: a command cannot start with *");
        if (EnforcesDebianSyntax && Encoding.UTF8.GetByteCount(entry.Command) > MaxCommandBytes)
            return ReportFileRejectingError(
                $"command too long: cron allows {MaxCommandBytes} bytes; move it to a script"
            );
        if (entry.User is { } user && !accountExists(user))
        {
            ReportFileRejectingError("bad username: the user after the schedule does not exist, or the lookup failed");
            // The lookup also fails if the directory server is down, so keep lines of known users. Each launch looks
            // the user up again.
            if (!previousState.Lines.Any(known => known.Account == user))
                return false;
        }

        if (entry.Command is "" or ['%', ..])
        {
            Warn("the line has no command");
            return false;
        }

        if (line[^1] == '\r')
            Warn(
                "the command ends with a carriage return, which the shell receives, as under cron; convert the file with dos2unix"
            );
        if (CrontabComments.HasDirective(entry.Command))
            Warn("a directive after the command has no effect: put it on its own line above");
        AddMistakeHints(entry);
        return true;
    }

    private void AddMistakeHints(CrontabEntry entry)
    {
        var shell = GetVariable(CrontabLineEnvironment.ShellVariable);
        foreach (var mistake in CrontabMistakes.CheckCommand(entry.Command, shell))
            AddHint(mistake);
        if (entry.User is null && CrontabFormats.BeginsWithAccount(entry.Command))
            AddHint("the command starts with a user name, but only system crontabs have a user column; remove it");
        if (extraFieldsHint is not null)
            AddHint(extraFieldsHint);
        if (
            tzVariableLineNumber is { } line
            && GetVariable(CrontabLineEnvironment.TimeZoneVariable) is null
            && GetVariable("TZ") is { } given
            && given != (zone ?? "UTC")
        )
            AddHint(
                line,
                "as in cron, TZ applies only to the commands; set CRON_TZ too, to choose the time zone of the schedules"
            );
    }

    private string? GetVariable(string name) =>
        variables.GetValueOrDefault(name) is { Length: > 0 } value ? value : null;

    private ShellWork BuildWork(CrontabEntry entry)
    {
        var (command, stdin) = CrontabCommand.Decode(entry.Command, unescapesBackslash: true);
        var isPamAccount = entry.User != "root" || file.Flavor.UsesPamForRootInSystemCrontabs;
        return new ShellWork
        {
            Command = CrontabCommand.TrimTrailingBlanks(command, stdin),
            Stdin = stdin,
            Shell = GetVariable(CrontabLineEnvironment.ShellVariable),
            WorkingDirectory = GetVariable("HOME"),
            Environment = variables,
            User = entry.User ?? file.OwnerAccount,
            Pam = file.UsesPam && !file.IsStandalone && isPamAccount,
        };
    }

    private WatchedParseResult BuildResult()
    {
        var isRejected = wouldCronRejectFile && EnforcesCronSyntax && file.Flavor.IgnoresWholeFileOnSyntaxError;
        if (isRejected && !previousState.WasValid)
            return new([], [.. notes], previousState, IsFileIgnored: true) { Hints = [.. hints.Distinct()] };

        var joined = WatchedIdentity.MergeOnceLines(entries);
        var lines = new List<WatchedLine>();
        var known = new List<KnownLine>();
        var names = new HashSet<(string, string)>();
        var identities = WatchedIdentity.AssignIdentities(joined, file, previousState.Lines);
        foreach (var (entry, identity) in joined.Zip(identities))
        {
            lineNumber = entry.LineNumber;
            if (entry.Directives.Name is { } name && !names.Add((entry.RunAsUser, name)))
                Warn($"an earlier line is also named {name}, so their order decides which job is which; rename one");
            var line = entry.BuildLine(file, identity);
            if ((line is null ? "schedule" : FindInvalidField(line.SanitizedJob)) is { } field)
            {
                ReportUnsupportedLine($"the job's {field} is too long or has invalid characters");
                invalidLines.Add(entry.Command);
                continue;
            }

            lines.Add(line!);
            known.Add(identity);
        }

        // If an edit both introduces an invalid line and removes a job, the invalid line is probably that job's. Keep
        // the job and mark it as broken instead of deleting it.
        var broken = invalidLines.Count == 0 ? "" : WatchedEntry.ComputeHash([.. invalidLines]);
        var present = known.Select(line => (line.Account, line.Key)).ToHashSet();
        var kept = previousState.Lines.Where(old =>
            broken.Length > 0
            && (old.IsBroken || broken != previousState.BrokenLines)
            && !present.Contains((old.Account, old.Key))
        );
        known.AddRange(kept.Take(MaxJobs - known.Count).Select(old => old with { IsBroken = true }));
        var next = new WatchedFileState(previousState.WasValid || lines.Count > 0, broken, known)
        {
            AcceptsBundledZones = !hasIgnoredBundledZone,
        };
        var orderedNotes = notes.Distinct().OrderBy(note => note.LineNumber);
        return new([.. lines], [.. orderedNotes], next, IsFileIgnored: false)
        {
            Hints = [.. hints.Distinct()],
            DifferencesFromCron = [.. differences],
        };
    }

    // The job must be a valid document, because the trash and earlier revisions are read from documents.
    private static string? FindInvalidField(JobDefinition job) =>
        JobDocument.TryRead(JsonElement.Parse(JobDocument.ToJson(job)), null, out _, out var problems)
            ? null
            : problems[0].Field;

    /// <summary>Reports an error for which cron ignores the whole file.</summary>
    private bool ReportFileRejectingError(string message)
    {
        wouldCronRejectFile = true;
        var text = extraFieldsHint is null ? message : $"{message.Split(':')[0]}: {extraFieldsHint}";
        AddNote(lineNumber, CrontabSeverity.Error, text);
        return false;
    }

    /// <summary>Reports a line that cron would run, but Dcron cannot.</summary>
    private bool ReportUnsupportedLine(string message)
    {
        AddNote(lineNumber, CrontabSeverity.Error, $"the line does not run: {message}");
        return false;
    }

    // Reports a probable mistake as a hint, so that a line that cron has run for years does not put the node in a
    // warning state. A standalone file never ran under cron, so it gets a warning instead.
    private void AddHint(int line, string message) =>
        (file.IsStandalone ? notes : hints).Add(new CrontabNote(line, CrontabSeverity.Warning, message, ""));

    private void AddHint(string message) => AddHint(lineNumber, message);

    private void AddDifferences(IEnumerable<string> messages) =>
        differences.AddRange(
            messages.Select(message => new CrontabNote(lineNumber, CrontabSeverity.Warning, message, ""))
        );

    private void Warn(string message) => AddNote(lineNumber, CrontabSeverity.Warning, message);

    private void AddNote(int line, CrontabSeverity severity, string message) =>
        notes.Add(new CrontabNote(line, severity, message, ""));
}
