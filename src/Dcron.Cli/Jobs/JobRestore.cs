using System.CommandLine;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Jobs;

/// <summary>Brings deleted jobs back: those named, or all that were deleted since a time.</summary>
internal static class JobRestore
{
    public static Verb Build(GlobalOptions options)
    {
        var names = new Argument<string[]>("NAME") { Description = "Names of deleted jobs.", Arity = ArgumentArity.ZeroOrMore };
        var since =
            new Option<string?>("--since") { Description = "Restore all jobs deleted since this time, or in the last 2h, 1d and so on.", HelpName = "TIME" };
        return new Verb(
            "restore",
            "Restores deleted jobs from the trash, with their pause state, last outcomes and revisions.",
            "dcron job restore nightly-backup",
            options,
            async (parsed, session, cancel) =>
            {
                var all = parsed.GetValue(names)!.Distinct(StringComparer.Ordinal).ToList();
                if ((all.Count == 0) == (parsed.GetValue(since) is null))
                    throw Failure.WrongCall("Specify either job names or --since TIME. Run 'dcron job list --deleted' to list deleted jobs.");
                if (TimeText.Of(parsed, since, session.Terminal) is { } text && Instants.TryParse(text, out var from))
                {
                    await foreach (var job in session.Api.ListDeletedJobsAsync(cancel))
                        if (job.Value.DeletedAt >= from) all.Add(job.Value.Name);
                    if (all.Count == 0) session.Terminal.Note("No jobs were deleted since that time.");
                }

                foreach (var name in all) JobName.Checked(name);
                foreach (var name in all)
                {
                    var answer = await session.Api.RestoreJobAsync(name, cancel);
                    session.Say(answer, name, $"restored {name}{(answer.Value.Paused is null ? "" : ", paused")}");
                    foreach (var warning in answer.Value.Warnings) session.Terminal.Note($"job '{name}': {warning}");
                }
            })
        { names, since };
    }

    public static Task PrintAsync(Session session, CancellationToken cancel)
    {
        var jobs = session.Api.ListDeletedJobsAsync(cancel);
        return session.PrintListAsync(jobs, job => job.Name, async () =>
        {
            var grid = new Grid("Name", "Deleted", "Kept until", "Schedule");
            await foreach (var job in jobs) grid.Add(job.Value.Name, job.Value.DeletedAt, job.Value.KeptUntil, JobList.Schedule(new(job.Value.Definition)));
            grid.Print(session.Terminal);
        });
    }
}
