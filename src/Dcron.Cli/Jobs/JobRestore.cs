using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Contracts.Errors;

namespace Dcron.Cli.Jobs;

/// <summary>Restores deleted jobs, by name or by deletion time.</summary>
internal static class JobRestore
{
    public static Verb Build(GlobalOptions options)
    {
        var names = new Argument<string[]>("NAME")
        {
            Description = "Names of deleted jobs.",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var since = new Option<string?>("--since")
        {
            Description = "Restore all jobs deleted since this time, or in the last 2h, 1d and so on.",
            HelpName = "TIME",
        };
        return new Verb(
            "restore",
            "Restores deleted jobs from the trash, with their pause state, last outcomes and revisions.",
            "dcron job restore nightly-backup",
            options,
            async (parsed, session, cancel) =>
            {
                var all = parsed.GetValue(names)!.Distinct().ToList();
                if ((all.Count == 0) == (parsed.GetValue(since) is null))
                    throw Failure.CreateUsageError(
                        "Specify either job names or --since TIME. Run 'dcron job list --deleted' to list deleted jobs."
                    );
                if (TimeText.ReadOptionAsInstant(parsed, since, session.Terminal) is { } from)
                {
                    await foreach (var job in session.Api.ListDeletedJobsAsync(cancel))
                        if (job.Value.DeletedAt >= from)
                            all.Add(job.Value.Name);
                    if (all.Count == 0)
                        session.Terminal.PrintNote("No jobs were deleted since that time.");
                }

                foreach (var name in all)
                    JobName.Validate(name);
                foreach (var name in all)
                {
                    var answer = await RestoreAsync(session, name, cancel);
                    var message =
                        answer.Value.Change == "none"
                            ? $"{name} is not deleted; nothing to restore"
                            : $"restored {name}{(answer.Value.Paused is null ? "" : ", paused")}";
                    session.PrintMessage(answer, name, message);
                    foreach (var warning in answer.Value.Warnings)
                        session.Terminal.PrintNote($"job '{name}': {warning}");
                }
            }
        )
        {
            names,
            since,
        };
    }

    // Rewords the server's errors, which refer to an API route.
    private static async Task<Response<JobResponse>> RestoreAsync(
        Session session,
        string name,
        CancellationToken cancel
    )
    {
        try
        {
            return await session.Api.RestoreJobAsync(name, cancel);
        }
        catch (Failure failure)
            when (failure.IsKind(ProblemKind.JobNotFound) || failure.HasCode(ProblemCodes.NameTaken, "jobs:deleted"))
        {
            throw Failure.CreateRefused(
                failure.HttpStatus == 404
                    ? $"Job '{name}' is not in the trash. Run 'dcron job list --deleted' to list the jobs that can be restored."
                    : $"Cannot restore '{name}': another job now has that name. 'dcron job list --deleted -o yaml' prints the deleted job's definition.",
                []
            );
        }
    }

    public static Task PrintDeletedJobsAsync(Session session, CancellationToken cancel)
    {
        var jobs = session.Api.ListDeletedJobsAsync(cancel);
        return session.PrintListAsync(jobs, job => job.Name, PrintGridAsync);

        async Task PrintGridAsync()
        {
            // The Command column is shown only on a terminal, because scripts read the Schedule column up to the end of
            // the line.
            var columns = session.Terminal.OutIsTerminal ? 5 : 4;
            string[] headings = ["Name", "Deleted", "Kept until", "Schedule", "Command"];
            var grid = new Grid(headings[..columns]);
            await foreach (var job in jobs.Select(item => item.Value))
            {
                var command = job.Definition.FindMember("Work")?.FindMember("Command")?.GetStringOrNull();
                var schedule = JobList.FormatSchedule(new(job.Definition));
                object?[] cells = [job.Name, job.DeletedAt, job.KeptUntil, schedule, command];
                grid.AddRow(cells[..columns]);
            }

            grid.Print(session.Terminal);
        }
    }
}
