using Dcron.Core.Crontabs;
using Dcron.Core.Definitions;
using Dcron.Core.Work;

namespace Dcron.Ui.Editor;

/// <summary>What somebody pasted from a crontab, as it is understood.</summary>
/// <param name="Job">What it says of the job; null: nothing can be taken from it.</param>
/// <param name="Lines">Those that would each be a job.</param>
/// <param name="Note">What to know of it: why there is no job, or else what it becomes.</param>
/// <param name="Question">A word that can be the account or the command's own. Until somebody says which, the job has no command; null: it is clear.</param>
public sealed record PastedLine(JobDefinition? Job, int Lines, string? Note, string? Question = null)
{
    /// <param name="namesAccount">Whether the line names the account that runs it; null: it tells by itself.</param>
    public static PastedLine Read(string text, string zone, bool? namesAccount = null)
    {
        var options = new CrontabOptions(namesAccount, TimeZone: zone);
        var read = CrontabReader.Read(text, options);
        // One job cannot stand for several lines, also where some of them are wrong.
        var lines = read.Jobs.Select(job => job.Line).Concat(read.Notes.Where(note => note.Severity == CrontabSeverity.Error).Select(note => note.Line)).Distinct().Count();
        if (lines > 1) return new PastedLine(null, lines, null);

        var unclear = read.Format == CrontabFormat.Unclear;
        if (unclear) read = CrontabReader.Read(text, options with { System = true });
        if (read.Jobs is not [{ Definition: var job }])
            return new PastedLine(null, lines, read.Notes.FirstOrDefault(note => note.Severity == CrontabSeverity.Error)?.Message ?? "This line only sets a variable or option; it has no command");

        var account = (job.Work as ShellWork)?.User;
        if (unclear) return new PastedLine(job with { Work = new ShellWork() }, lines, null, account);
        var warnings = read.Notes.Where(note => note.Severity == CrontabSeverity.Warning).Select(note => note.Message);
        return new PastedLine(job, lines, string.Join(". ", [.. warnings, account is null ? "Runs as the node's user" : $"Runs as {account}, the user named in the line"]));
    }
}
