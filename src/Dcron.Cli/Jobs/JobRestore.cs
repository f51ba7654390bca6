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
        var names = new Argument<string[]>("NAME") { Description = "The names of the jobs.", Arity = ArgumentArity.ZeroOrMore };
        var since = new Option<string?>("--since") { Description = "All that were deleted since then: a time, or how long ago, such as 2h.", HelpName = "TIME" };
        return new Verb(
            "restore",
            "Brings jobs back from the trash, with their pause, their last outcomes and their revisions.",
            "dcron job restore nightly-backup",
            options,
            async (parsed, session, cancel) =>
            {
                var all = parsed.GetValue(names)!.Distinct(StringComparer.Ordinal).ToList();
                if ((all.Count == 0) == (parsed.GetValue(since) is null))
                    throw Failure.WrongCall("Which jobs? Name one or more, or give --since TIME; 'dcron job list --deleted' lists them.");
                if (TimeText.Of(parsed, since, session.Terminal) is { } text && Instants.TryParse(text, out var from))
                {
                    await foreach (var job in session.Api.ListDeletedJobsAsync(cancel))
                        if (job.Value.DeletedAt >= from) all.Add(job.Value.Name);
                    if (all.Count == 0) session.Terminal.Note("Nothing was deleted since then.");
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
