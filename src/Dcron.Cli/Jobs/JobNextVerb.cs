using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Jobs;

internal static class JobNextVerb
{
    private const int MaxDueTimes = 1000;

    public static Verb Build(GlobalOptions options)
    {
        var name = JobName.CreateArgument(options);
        var count = new Option<int>("--count", "-n")
        {
            Description = $"Number of due times, up to {MaxDueTimes}.",
            HelpName = "N",
            DefaultValueFactory = _ => 10,
        };
        return new Verb(
            "next",
            "Lists the next due times of a job.",
            "dcron job next nightly-backup --count 3",
            options,
            async (parsed, session, cancel) =>
            {
                var wanted = parsed.GetValue(count);
                if (wanted is < 1 or > MaxDueTimes)
                    throw Failure.CreateUsageError($"--count must be from 1 to {MaxDueTimes}, not {wanted}.");
                var named = await JobName.ResolveAsync(parsed.GetRequiredValue(name), session, cancel);
                var job = await session.Api.GetJobAsync(named, cancel);
                var outline = new JobOutline(job.Json);
                if (outline.After is not null)
                    throw Failure.CreateRefused(
                        $"'{outline.Name}' runs {JobList.FormatSchedule(outline)} and has no schedule of its own.",
                        []
                    );
                var times = await session.Api.ListDueTimesAsync(named, wanted, cancel);
                session.PrintArray(times, times.Select(time => time.Value.Due.ToDisplayText()), all =>
                    all.ForEach(time => session.Terminal.Out.WriteLine(FormatDueTime(time)))
                );
                if (times.Count == 0)
                    session.Terminal.PrintNote("The job has no future due times.");
                else if (job.Value.Paused is not null)
                    session.Terminal.PrintNote(
                        "The job is paused: due times that pass before it is resumed are skipped."
                    );
                if (outline.Jitter.Length > 0)
                    session.Terminal.PrintNote($"Jitter delays each start by up to {outline.Jitter}.");
            }
        )
        {
            name,
            count,
        };
    }

    private static string FormatDueTime(DueTimeResponse time)
    {
        var due = time.Due.ToDisplayText();
        if (time.Excluded is { Length: > 0 } reason)
            return $"{due}  skipped: {reason}";
        return time.StartAt == time.Due ? due : $"{due}  starts {time.StartAt.ToDisplayText()}";
    }
}
