using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Crontabs;

/// <summary>All crontabs of one import, including the files in its directories.</summary>
internal sealed class CrontabSet(
    CrontabOptions baseOptions,
    ImmutableSortedDictionary<string, string> targetTags,
    Terminal terminal
)
{
    // Directories of per-user crontabs, where only the file name identifies the user.
    private static readonly string[] SpoolDirectories =
    [
        "/spool/cron",
        "/spool/cron/crontabs",
        "/spool/cron/tabs",
        "/var/cron/tabs",
        "/etc/crontabs",
    ];

    private readonly List<CrontabFile> files = [];
    private readonly List<CrontabSource> sources = [];
    private readonly List<(string Name, string? Source, string Text, CrontabOptions Options)> rawInputs = [];
    private readonly List<(string File, string Reason)> skippedFiles = [];
    private readonly List<string> readErrors = [];
    private readonly Dictionary<JobId, ImportLine> linesByJobName = [];
    private readonly HashSet<string> visitedPaths = [];
    private string inputDisplayName = "";

    /// <summary>True if the input is a directory or several files. Messages then include the file name.</summary>
    public bool IsMultiFile { get; private set; }

    public IReadOnlyList<CrontabFile> Files => files;

    /// <summary>The source of each path argument. Standard input and pipes may have no source.</summary>
    public IReadOnlyList<CrontabSource> Sources => sources;

    /// <summary>Directory entries that cron ignores.</summary>
    public IReadOnlyList<(string File, string Reason)> SkippedFiles => skippedFiles;

    /// <summary>An error message for each file that could not be read.</summary>
    public IReadOnlyList<string> ReadErrors => readErrors;

    public IEnumerable<ImportLine> Lines => files.SelectMany(file => file.Lines);

    public IReadOnlyDictionary<JobId, ImportLine> LinesByJobName => linesByJobName;

    public bool HasErrors => readErrors.Count > 0 || files.Exists(file => file.BadLineCount > 0);

    public bool IncludesSourceLabel(string? label) =>
        label is not null && sources.Exists(source => source.MatchesSourceLabel(label));

    /// <param name="sourceName">The value of <c>--source</c>.</param>
    /// <param name="sourceNeededBy">The option that requires a source, or null if none does.</param>
    /// <exception cref="Failure">The only file cannot be read, or the arguments are invalid.</exception>
    public void ReadPaths(IReadOnlyList<string> paths, string? sourceName, string? sourceNeededBy)
    {
        IsMultiFile = paths.Count > 1 || paths.Any(Directory.Exists);
        inputDisplayName = paths.Count == 1 ? InputFile.GetDisplayName(paths[0]) : "The input";
        foreach (var path in paths)
        {
            if (path.Length == 0)
                throw Failure.CreateUsageError("The file name is empty.");
            var isDirectory = Directory.Exists(path);
            var source = CrontabSource.FromPath(path, isDirectory, sourceName, baseOptions, terminal);
            if (source is not null)
                sources.Add(source);
            else if (sourceNeededBy is not null)
                throw Failure.CreateUsageError(
                    $"{sourceNeededBy} requires --source NAME for {InputFile.GetDisplayName(path)}, to identify the jobs of this crontab."
                );
            if (isDirectory)
                ReadDirectory(path, source);
            else
                ReadFile(path, source, baseOptions, () => InputFile.ReadText(path, terminal));
        }
    }

    /// <summary>Reparses all files, so that the lines of these existing jobs get their legacy names.</summary>
    public void ReparseWithLegacyNames(IReadOnlySet<JobId> existing)
    {
        files.Clear();
        linesByJobName.Clear();
        foreach (var (name, source, text, options) in rawInputs)
            Parse(name, source, text, options with { JobExists = existing.Contains });
    }

    /// <exception cref="Failure">There are bad lines or unreadable files; each is listed.</exception>
    public void ThrowIfErrors()
    {
        if (!HasErrors)
            return;
        var bad = files.Sum(file => file.BadLineCount);
        var counts = new[]
        {
            FormatCount(bad, "line", "cannot be imported"),
            FormatCount(readErrors.Count, "file", "cannot be read"),
        }.OfType<string>();
        var hint = linesByJobName.Count > 0 ? " Use --keep-going to import the valid lines." : "";
        var errors = files.SelectMany(file =>
            file.GetErrorMessages().Select(error => IsMultiFile ? $"{file.Name}: {error}" : error)
        );
        var subject = IsMultiFile ? "" : $"{inputDisplayName}: ";
        var message = $"{subject}{string.Join(" and ", counts)}. No jobs were imported.{hint}";
        throw Failure.CreateUsageError(message, [.. readErrors, .. errors]);

        static string? FormatCount(int count, string noun, string text) =>
            count == 0 ? null : $"{DisplayText.Pluralize(count, noun)} {text}";
    }

    /// <exception cref="Failure">The crontabs contain no jobs.</exception>
    public void ThrowIfEmpty()
    {
        if (linesByJobName.Count > 0)
            return;
        var hint =
            sources.Count > 0 && !HasErrors ? " --prune would delete the jobs that were imported from it before." : "";
        throw Failure.CreateUsageError($"{inputDisplayName} contains no jobs to import.{hint}");
    }

    public void PrintWarnings()
    {
        foreach (var (file, reason) in skippedFiles)
            terminal.PrintNote($"{file}: skipped: {reason}");
        foreach (var file in files)
        foreach (var warning in file.WarningMessages)
            terminal.PrintNote($"{file.Name}: {warning}");
    }

    public void PrintErrors()
    {
        foreach (var message in readErrors)
            terminal.PrintNote($"Not imported: {message}");
        foreach (var file in files)
        foreach (var error in file.GetErrorMessages())
            terminal.PrintNote($"{file.Name}: not imported: {error}");
    }

    private void ReadDirectory(string path, CrontabSource? source)
    {
        string[] entries;
        try
        {
            entries = Directory.GetFileSystemEntries(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            readErrors.Add($"{path} cannot be read: {e.Message}");
            return;
        }

        // Assume the system format in cron.d. Auto-detection could mistake a user such as mysql for the command, and
        // run it as the node's user.
        var isCronD = Path.GetFileName(Path.TrimEndingDirectorySeparator(Path.GetFullPath(path))) == "cron.d";
        var options = baseOptions;
        if (isCronD && options is { IsSystemFormat: null, RunAsUser: null })
            options = options with { IsSystemFormat = true };
        foreach (var entry in entries.Order(StringComparer.Ordinal))
        {
            var name = Path.GetFileName(entry);
            if (Directory.Exists(entry))
                skippedFiles.Add((entry, "cron does not read subdirectories"));
            else if (!CrontabReader.IsCronFileName(name))
                skippedFiles.Add((entry, CrontabReader.IgnoredFileNameReason));
            else
                ReadFile(entry, source?.ForFile(name), options, () =>
                    IsZeroLengthFile(entry) ? "" : InputFile.ReadText(entry, terminal)
                );
        }
    }

    private void ReadFile(string path, CrontabSource? source, CrontabOptions options, Func<string> read)
    {
        var full = path == InputFile.StandardInputPath ? path : Path.GetFullPath(path);
        if (!visitedPaths.Add(full))
            return;
        var folder = Path.GetDirectoryName(full) ?? "";
        if (IsMultiFile && Array.Exists(SpoolDirectories, spool => folder.EndsWith(spool, StringComparison.Ordinal)))
            throw Failure.CreateUsageError(
                $"{path} is the crontab of one user. Import each file of that directory separately, with --user NAME."
            );
        string text;
        try
        {
            text = read();
        }
        catch (Failure failure) when (IsMultiFile)
        {
            readErrors.Add(failure.Message);
            return;
        }

        rawInputs.Add((InputFile.GetDisplayName(path), source?.SourceLabelValue, text, options));
        Parse(InputFile.GetDisplayName(path), source?.SourceLabelValue, text, options);
    }

    private void Parse(string name, string? source, string text, CrontabOptions options)
    {
        var file = new CrontabFile(name, source);
        file.ParseAndValidate(text, options, targetTags, linesByJobName, line =>
            IsMultiFile ? $"{file.Name}, line {line}" : $"line {line}"
        );
        files.Add(file);
    }

    // Named pipes and devices have length 0, and opening one could block forever.
    private static bool IsZeroLengthFile(string path)
    {
        try
        {
            return (File.ResolveLinkTarget(path, returnFinalTarget: true) ?? new FileInfo(path))
                is FileInfo { Exists: true, Length: 0 };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The subsequent read reports the error.
            return false;
        }
    }
}
