using Dcron.Core.Crontabs;

namespace Dcron.Ui.Editor;

/// <summary>A parsed crontab line.</summary>
/// <param name="Job">Null unless the text yields exactly one job.</param>
/// <param name="Message">The parse error, or else remarks about the job.</param>
/// <param name="PossibleUserName">A word that could be a user name or part of the command, or null. The job has no command
/// until the user decides.</param>
public sealed record PastedLine(JobDefinition? Job, int JobLineCount, string? Message, string? PossibleUserName = null)
{
    /// <param name="hasUserField">Whether the line has a user field. Null detects it automatically.</param>
    public static PastedLine Parse(string text, string zone, bool? hasUserField = null)
    {
        var options = new CrontabOptions(hasUserField, TimeZone: zone);
        var read = CrontabReader.Read(text, options);
        // Count invalid lines too, because one job cannot represent several lines.
        var errors = read.Notes.Where(note => note.Severity == CrontabSeverity.Error);
        var lines = read.Jobs.Select(job => job.LineNumber).Union(errors.Select(note => note.LineNumber)).Count();
        if (lines > 1)
            return new PastedLine(null, lines, null);

        var unclear = read.Format == CrontabFormat.Ambiguous;
        if (unclear)
            read = CrontabReader.Read(text, options with { IsSystemFormat = true });
        if (read.Jobs is not [{ Definition: var job }])
        {
            var error = read.Notes.FirstOrDefault(note => note.Severity == CrontabSeverity.Error)?.Message;
            return new(null, lines, error ?? "This line only sets a variable or option; it has no command");
        }

        var account = (job.Work as ShellWork)?.User;
        if (unclear)
            return new PastedLine(job with { Work = new ShellWork() }, lines, null, account);
        var warnings = read.Notes.Where(note => note.Severity == CrontabSeverity.Warning).Select(note => note.Message);
        var runsAs = account is null ? "Runs as the node's user" : $"Runs as {account}, the user named in the line";
        return new PastedLine(job, lines, string.Join(". ", warnings.Append(runsAs)));
    }
}
