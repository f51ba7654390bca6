using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Work;
using Dcron.Core.Yaml;

namespace Dcron.Cli.Check;

internal sealed record FileProblem(string File, int Line, bool IsError, string Message)
{
    public string Severity => IsError ? "error" : "warning";

    // The format that editors and CI systems link to the source line.
    public override string ToString() => $"{File}:{Line}: {Severity}: {Message}";
}

/// <summary>Parses files with the same code as a node, and collects their problems.</summary>
/// <param name="fileKind">One of <see cref="FileKinds"/>, or null to detect it from each file's name and content.</param>
internal sealed class FileCheck(string? fileKind, Terminal terminal)
{
    private const string JobsKind = "jobs",
        UserCrontabKind = "user",
        SystemCrontabKind = "system",
        ContainerCrontabKind = "container";

    public static readonly string[] FileKinds = [JobsKind, UserCrontabKind, SystemCrontabKind, ContainerCrontabKind];

    private readonly Dictionary<JobId, string> jobLocations = [];

    public List<FileProblem> Problems { get; } = [];

    public int FileCount { get; private set; }

    /// <exception cref="Failure">A file does not exist or cannot be read.</exception>
    public void CheckPath(string path)
    {
        if (!Directory.Exists(path))
        {
            CheckFile(path);
            return;
        }

        var entries = Directory
            .GetFileSystemEntries(path)
            .Where(file => !Path.GetFileName(file).StartsWith('.'))
            .Order(StringComparer.Ordinal)
            .ToList();
        if (entries.Count == 0)
            throw Failure.CreateUsageError($"{path} contains no files.");
        foreach (var file in entries)
        {
            var name = Path.GetFileName(file);
            var isLeftover = LeftoverFiles.IsLeftover(name);
            var isDirectory = Directory.Exists(file);
            // Some crons run certain leftovers, so those are checked.
            var isRead = IsJobFile(file) ? !isLeftover : CrontabReader.IsCronFileName(name, SystemCron.Detect().Flavor);
            if (isRead && !isDirectory)
                CheckFile(file);
            else if (!isLeftover)
                AddWarning(
                    file,
                    1,
                    isDirectory
                        ? "a subdirectory is not read; name it as an argument"
                        : CrontabReader.IgnoredFileNameReason
                );
        }
    }

    private void AddError(string file, int line, string message) =>
        Problems.Add(new(file, line, IsError: true, message));

    private void AddWarning(string file, int line, string message) =>
        Problems.Add(new(file, line, IsError: false, message));

    private bool IsJobFile(string path) =>
        fileKind is null
            ? Path.GetExtension(path).ToLowerInvariant() is ".yaml" or ".yml" or ".json" or ".jsonl" or ".ndjson"
            : fileKind == JobsKind;

    private void CheckFile(string path)
    {
        FileCount++;
        var name = InputFile.GetDisplayName(path);
        var content = InputFile.ReadBytes(path, terminal);
        if (IsJobFile(path))
            CheckJobs(name, content);
        else
            CheckCrontab(name, content, IsInCronD(path));
    }

    private static bool IsInCronD(string path) =>
        path != InputFile.StandardInputPath && new FileInfo(path).Directory?.Name == "cron.d";

    private void CheckCrontab(string name, byte[] content, bool isInCronD)
    {
        if (content.Length > WatchedFile.MaxFileBytes)
        {
            AddError(name, 1, $"a crontab can have at most {WatchedFile.MaxFileBytes / 1024} KiB");
            return;
        }

        var isSystem = fileKind is null
            ? isInCronD || CrontabReader.LooksLikeSystemCrontab(Encoding.UTF8.GetString(content))
            : fileKind == SystemCrontabKind;
        var isStandalone = fileKind == ContainerCrontabKind;
        var flavor = SystemCron.Detect().Flavor;
        foreach (var note in CrontabReader.Validate(content, isRoots: true, isSystem, isStandalone, flavor))
            Problems.Add(new(name, note.LineNumber, note.Severity == CrontabSeverity.Error, note.Message));
    }

    private void CheckJobs(string name, byte[] content)
    {
        try
        {
            var text = InputFile.Decode(content, name);
            var documents = JobFile.Parse(text, name);
            var lines = JobFile.IsJson(text, name) ? FieldLines.FromJson(text) : FieldLines.FromYaml(text);
            var hasDkronJob = false;
            foreach (var (index, document) in documents.Index())
            {
                var place = $"{name}:{lines.GetLineNumber(index, "name")}";
                var problems = ValidateDocument(document.Json, place, out var job).ToList();
                var isDkronJob = problems.Contains(JobDocument.DkronJobProblem);
                if (isDkronJob && hasDkronJob)
                    continue;
                hasDkronJob |= isDkronJob;
                foreach (var problem in problems)
                    AddError(name, lines.GetLineNumber(index, problem.Field), problem.ToString());
                if (job is null)
                    continue;
                // Each warning starts with its field name.
                var warnings = JobWarnings.ForSchedule(job.Schedule).AddRange(SecretReferences.GetWarnings(job.Work));
                foreach (var warning in warnings)
                    AddWarning(name, lines.GetLineNumber(index, warning.Split(':')[0]), warning);
            }
        }
        catch (Failure unreadable)
        {
            AddError(name, unreadable.LineNumber ?? 1, unreadable.Message.Replace(name, "the file").TrimEnd('.'));
        }
    }

    private IEnumerable<Problem> ValidateDocument(JsonElement document, string place, out JobDefinition? job)
    {
        job = null;
        if (document.ValueKind != JsonValueKind.Object)
            return
            [
                new Problem(
                    "",
                    $"not a job document; expected an object with 'name', 'schedule' and 'work', not {JsonText.DescribeKind(document)}"
                ),
            ];
        // An export can also contain calendars.
        if (JsonText.FindMember(document, "calendar") is { } calendar)
            return CalendarDocument.TryRead(calendar, null, out _, out var wrong)
                ? []
                : wrong.Select(one => one with { Field = $"calendar.{one.Field}" });
        if (!JobDocument.TryReadExported(document, out job, out _, out var problems))
            return problems;
        return jobLocations.TryAdd(job.Name, place)
            ? []
            : [new Problem("name", $"job '{job.Name}' is already defined at {jobLocations[job.Name]}")];
    }
}
