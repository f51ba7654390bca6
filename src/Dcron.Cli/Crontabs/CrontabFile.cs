using System.Text.Json;
using Dcron.Cli.Jobs;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Core.Crontabs;
using Dcron.Core.Documents;

namespace Dcron.Cli.Crontabs;

/// <summary>A crontab that has been read: the jobs it makes, and what a person should know about its lines.</summary>
internal sealed class CrontabFile
{
    // A log that was given by mistake has millions of them.
    private const int MaxErrors = 20;
    private const int LongestText = 200;

    private readonly string name;
    private readonly List<CrontabNote> errors;
    private readonly List<CrontabNote> warnings;

    private CrontabFile(string name, Crontab import)
    {
        this.name = name;
        Format = import.Format;
        (Jobs, Puts, var refused) = Check(import.Jobs);
        errors = [.. import.Notes.Where(note => note.Severity == CrontabSeverity.Error).Concat(refused).OrderBy(note => note.Line)];
        warnings = [.. import.Notes.Where(note => note.Severity == CrontabSeverity.Warning)];
    }

    public CrontabFormat Format { get; }

    public IReadOnlyList<CrontabJob> Jobs { get; }

    public IReadOnlyList<JobPut> Puts { get; }

    public IEnumerable<CrontabNote> Notes => errors.Concat(warnings).OrderBy(note => note.Line);

    /// <exception cref="Failure">The file cannot be read, or an option is wrong.</exception>
    public static CrontabFile Read(string file, CrontabOptions options, Terminal terminal)
    {
        var text = InputFile.ReadText(file, terminal);
        try
        {
            return new CrontabFile(InputFile.NameOf(file), CrontabReader.Read(text, options));
        }
        catch (ArgumentException e)
        {
            // The message of an ArgumentException ends with the name of a parameter, which means nothing to the caller.
            throw Failure.WrongCall(e.Message.Split(" (Parameter")[0].TrimEnd('.') + ".");
        }
    }

    /// <exception cref="Failure">There are bad lines; each is listed with its number.</exception>
    public void ThrowIfBad()
    {
        var count = errors.Select(error => error.Line).Distinct().Count();
        if (count == 0) return;
        var lines = count == 1 ? "1 line cannot be imported" : $"{count} lines cannot be imported";
        var hint = Jobs.Count > 0 ? " Use --keep-going to import the valid lines." : "";
        throw Failure.WrongCall($"{this.name}: {lines}. No jobs were imported.{hint}", [.. ShownErrors()]);
    }

    /// <exception cref="Failure">No line runs anything.</exception>
    public void ThrowIfEmpty()
    {
        if (Jobs.Count == 0) throw Failure.WrongCall($"{this.name} contains no jobs to import.");
    }

    public void NoteErrors(Terminal terminal)
    {
        foreach (var error in ShownErrors()) terminal.Note($"{this.name}: not imported: {error}");
    }

    public void NoteWarnings(Terminal terminal)
    {
        foreach (var warning in warnings) terminal.Note($"{this.name}: {Shown(warning)}");
    }

    private IEnumerable<string> ShownErrors()
    {
        foreach (var error in errors.Take(MaxErrors)) yield return Shown(error);
        if (errors.Count > MaxErrors) yield return $"and {errors.Count - MaxErrors} more; is this a crontab?";
        if (Format == CrontabFormat.Unclear) yield return "Use --system if each line has a user name before its command, or --system=false if none does.";
    }

    private static string Shown(CrontabNote note) => $"line {note.Line}: {note.Message}{(note.Text.Length > 0 ? ": " : "")}{Cut(note.Text)}";

    private static string Cut(string text) =>
        new string([.. text.Take(LongestText).Select(c => char.IsControl(c) ? ' ' : c)]) + (text.Length > LongestText ? "..." : "");

    // The server will read each document strictly; what it would refuse is a bad line, and is better known before anything is sent.
    private static (List<CrontabJob> Jobs, List<JobPut> Puts, List<CrontabNote> Refused) Check(IEnumerable<CrontabJob> read)
    {
        var (jobs, puts, refused) = (new List<CrontabJob>(), new List<JobPut>(), new List<CrontabNote>());
        foreach (var job in read)
        {
            var document = JobDocument.ToJson(job.Definition);
            using var json = JsonDocument.Parse(document);
            if (JobDocument.TryRead(json.RootElement, null, out _, out var problems))
            {
                jobs.Add(job);
                puts.Add(new JobPut(job.Definition.Name, document, $"line {job.Line}"));
            }
            else
            {
                refused.AddRange(problems.Select(problem => new CrontabNote(job.Line, CrontabSeverity.Error, problem.ToString(), "")));
            }
        }

        return (jobs, puts, refused);
    }
}
