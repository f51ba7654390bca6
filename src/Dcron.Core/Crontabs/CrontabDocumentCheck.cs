using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Work;

namespace Dcron.Core.Crontabs;

/// <summary>Finds the first job of a crontab that is not a valid job document, for example because of a control
/// character. Cron accepts such jobs, but edits, revisions and the trash all need a valid document.</summary>
internal sealed class CrontabDocumentCheck
{
    private ImmutableSortedDictionary<string, string> checkedVariables = ImmutableSortedDictionary<
        string,
        string
    >.Empty;
    private bool hasFoundProblem;

    /// <summary>Null if the job is valid, or if an earlier job has already been reported.</summary>
    public Problem? FindFirstProblem(JobDefinition job)
    {
        if (hasFoundProblem || job.Work is not ShellWork work)
            return null;

        // Every job inherits the variables above it. Checking each once keeps the cost linear in the size of the file.
        var known = work.Environment.Where(variable =>
            ReferenceEquals(checkedVariables.GetValueOrDefault(variable.Key), variable.Value)
        );
        var toCheck =
            work.Environment.Count > JobDocumentWork.MaxVariables
                ? work.Environment
                : work.Environment.RemoveRange(known.Select(v => v.Key));
        checkedVariables = work.Environment;
        var document = JsonElement.Parse(JobDocument.ToJson(job with { Work = work with { Environment = toCheck } }));
        hasFoundProblem = !JobDocument.TryRead(document, null, out _, out var problems);
        return hasFoundProblem ? problems[0] : null;
    }
}
