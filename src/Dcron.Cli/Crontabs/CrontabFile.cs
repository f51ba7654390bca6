using Dcron.Cli.Jobs;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Crontabs;

/// <summary>A crontab line that becomes a job.</summary>
/// <param name="ParsedLine">The parsed line, with the tags of <c>--tag</c> applied.</param>
/// <param name="NewJobDefinition">The definition to store if the job does not exist yet.</param>
internal sealed record ImportLine(
    CrontabFile File,
    CrontabJob ParsedLine,
    JobDefinition NewJobDefinition,
    JobPut PutRequest
);

/// <summary>A parsed crontab: its jobs, warnings and errors.</summary>
/// <param name="sourceLabel">The source to record in its jobs, or null for none.</param>
internal sealed class CrontabFile(string name, string? sourceLabel)
{
    // A log file passed by mistake would produce millions of errors.
    private const int MaxReportedErrors = 20;
    private const int MaxExcerptLength = 200;

    private readonly List<ImportLine> lines = [];
    private readonly List<CrontabNote> notes = [];

    public string Name => name;

    public string? SourceLabel => sourceLabel;

    public CrontabFormat Format { get; private set; }

    public IReadOnlyList<ImportLine> Lines => lines;

    public IEnumerable<CrontabNote> Notes =>
        notes.OrderBy(note => note.LineNumber).ThenByDescending(note => note.Severity);

    public int BadLineCount => Errors.Select(error => error.LineNumber).Distinct().Count();

    public IEnumerable<string> WarningMessages =>
        Notes.Where(note => note.Severity == CrontabSeverity.Warning).Select(FormatNote);

    private IEnumerable<CrontabNote> Errors => Notes.Where(note => note.Severity == CrontabSeverity.Error);

    /// <param name="linesByName">The lines of the files read so far, by job name. This file's lines are added to
    /// it.</param>
    /// <param name="place">Formats a line's location for messages.</param>
    /// <exception cref="Failure">An option is invalid.</exception>
    public void ParseAndValidate(
        string text,
        CrontabOptions options,
        ImmutableSortedDictionary<string, string> tags,
        Dictionary<JobId, ImportLine> linesByName,
        Func<int, string> place
    )
    {
        var crontab = Parse(text, options);
        Format = crontab.Format;
        notes.AddRange(crontab.Notes);
        foreach (var job in crontab.Jobs)
        {
            var tagged = job.Definition with { Target = job.Definition.Target with { Tags = tags } };
            var parsed = job with { Definition = tagged };
            var created = CrontabMerge.MergeImportedLine(parsed, existing: null, sourceLabel);
            var put = new JobPut(created.Name, JobDocument.ToJson(created), place(job.LineNumber));
            var line = new ImportLine(this, parsed, created, put);
            // Validate as strictly as the server, so that bad lines are reported before anything is sent.
            if (!JobDocument.TryRead(JsonElement.Parse(put.Json), null, out _, out var problems))
                notes.AddRange(problems.Select(problem => Error(problem.ToString())));
            else if (linesByName.TryAdd(created.Name, line))
                lines.Add(line);
            else
                notes.Add(Error(FormatDuplicateNameError(linesByName[created.Name].PutRequest)));

            CrontabNote Error(string message) => new(job.LineNumber, CrontabSeverity.Error, message, "");
        }
    }

    public IEnumerable<string> GetErrorMessages()
    {
        var errors = Errors.ToList();
        foreach (var error in errors.Take(MaxReportedErrors))
            yield return FormatNote(error);
        if (errors.Count > MaxReportedErrors)
            yield return $"and {errors.Count - MaxReportedErrors} more; is this a crontab?";
        if (Format == CrontabFormat.Ambiguous)
            yield return "Use --system if each line has a user name before its command, or --system=false if none does.";
    }

    // Duplicates across files are errors: numbering them, as within one file, would make a job's name depend on which
    // files are imported together.
    private static string FormatDuplicateNameError(JobPut first) =>
        $"the job name {first.Name} is already used by {first.SourceLocation}; remove one of the lines, or put '# dcron: name=NAME' with another name above it";

    private static Crontab Parse(string text, CrontabOptions options)
    {
        try
        {
            return CrontabReader.Read(text, options);
        }
        catch (ArgumentException e)
        {
            // Strip the parameter name that ArgumentException appends; it means nothing to the user.
            throw Failure.CreateUsageError(e.Message.Split(" (Parameter")[0].TrimEnd('.') + ".");
        }
    }

    private static string FormatNote(CrontabNote note) =>
        $"line {note.LineNumber}: {note.Message}{(note.SourceText.Length > 0 ? ": " : "")}{ToExcerpt(note.SourceText)}";

    private static string ToExcerpt(string text)
    {
        var printable = text.KeepFirst(MaxExcerptLength).ReplaceControlCharacters();
        return text.Length > MaxExcerptLength ? printable + "..." : printable;
    }
}
