using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Jobs;

internal static class JobRedact
{
    public static Verb Build(GlobalOptions options)
    {
        var name = JobName.CreateArgument(options);
        var consent = new Confirmation();
        return new Verb(
            "redact",
            "Removes a typed password from a job's past. Edit the job first. Exits with 1 if copies remain.",
            "dcron job redact nightly-backup",
            options,
            async (parsed, session, cancel) =>
            {
                var job = await JobName.ResolveAsync(parsed.GetRequiredValue(name), session, cancel);
                consent.Confirm(
                    parsed,
                    session.Terminal,
                    $"Permanently delete the earlier definitions, trash entry, run arguments and output of {job}?",
                    named: false
                );
                var answer = await session.Api.RedactJobAsync(job, cancel);
                var (executions, running, entries, entriesLeft) = answer.Value;
                session.PrintMessage(
                    answer,
                    job,
                    $"redacted {job} (executions: {executions}, audit entries: {entries})"
                );
                List<string> left =
                [
                    .. running.Select(id => $"{id} is unfinished. Repeat this command when it has ended."),
                ];
                if (entriesLeft > 0)
                    left.Add("The audit log has copies. Ask an administrator to repeat this command.");
                if (left.Count > 0)
                    throw Failure.CreateRefused("Some copies remain:", left);
            }
        )
        {
            name,
            consent.Option,
        };
    }
}
