using Dcron.Cli.Commands;
using Dcron.Cli.Doctor;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Alerts;

/// <summary>Extends a command to all jobs of a cause, after a preview.</summary>
internal sealed class SameCauseOption
{
    private readonly Option<bool> sameCause = FailureCauses.CreateOption();
    private readonly Confirmation consent = new();

    public void AddTo(Verb verb)
    {
        verb.Add(sameCause);
        verb.Add(consent.Option);
    }

    /// <param name="action">Begins the question, such as <c>Silence</c>.</param>
    /// <returns>Null without the option.</returns>
    public async Task<List<string>?> SelectJobsAsync(
        string action,
        string[] named,
        ParseResult parsed,
        Session session,
        CancellationToken cancel
    )
    {
        if (!parsed.GetValue(sameCause))
            return null;
        if (named is [])
            throw Failure.CreateUsageError("--same-cause needs the name of a failing job.");
        var jobs = await JobName.ResolveAllAsync(named, session, cancel);
        var others = await FailureCauses.FindOtherJobsAsync(session, jobs, cancel);
        if (others is [])
            return jobs;
        jobs.AddRange(others);
        jobs.ForEach(session.Terminal.PrintNote);
        consent.Confirm(parsed, session.Terminal, $"{action} {jobs.Count} jobs?", named: false);
        return jobs;
    }
}
