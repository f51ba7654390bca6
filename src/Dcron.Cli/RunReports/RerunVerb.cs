using Dcron.Cli.Commands;
using Dcron.Cli.Crontabs;
using Dcron.Cli.Doctor;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Core.RunReports;

namespace Dcron.Cli.RunReports;

internal static class RerunVerb
{
    public static Verb Build(GlobalOptions options)
    {
        var names = JobName.CreateListArgument(options, ArgumentArity.OneOrMore);
        names.Description = "Job names, or execution IDs.";
        var sameCause = FailureCauses.CreateOption();
        var period = new Option<string?>("--period")
        {
            Description = "Rerun every failure in this period of the run report, such as 12h, oldest first.",
            HelpName = "WHEN",
        };
        var consent = new Confirmation();
        return new Verb(
            "rerun",
            "Repeats a job's latest failed or missed due time, then continues with its dependent jobs. A job for all nodes runs only where it failed.",
            "dcron rerun nightly-backup",
            options,
            async (parsed, session, cancel) =>
            {
                List<string> named = [];
                foreach (var name in parsed.GetRequiredValue(names))
                    named.Add(
                        ExecutionId.TryParse(name, out _) ? name : await JobName.ResolveAsync(name, session, cancel)
                    );
                if (parsed.GetValue(period) is { } when)
                {
                    if (parsed.GetValue(sameCause))
                        throw Failure.CreateUsageError("Use either --period or --same-cause.");
                    var filter = new NightFilter(when, LocalZone.FindIanaId(session.Terminal), null, null);
                    await RunReportVerb.RerunAsync(
                        session,
                        filter,
                        [.. named],
                        question => consent.Confirm(parsed, session.Terminal, question, named: false),
                        cancel
                    );
                    return;
                }

                var previews = await PreviewAsync(session, named, parsed.GetValue(sameCause), cancel);
                var possible = previews.FindAll(one => one.Refusal is null);
                List<string> refusals =
                [
                    .. previews.Except(possible).Select(one => $"{one.DueTime ?? one.Job}: {one.Refusal}"),
                ];
                if (possible.Count == 0)
                {
                    if (named.Exists(name => !ExecutionId.TryParse(name, out _)))
                        refusals.Add("For an earlier failed or missed due time, add --period 1d.");
                    throw Failure.CreateRefused("nothing was rerun", refusals);
                }

                if (previews.Count > named.Count || possible.Exists(one => one.Warnings.Count > 0))
                {
                    foreach (var one in possible)
                        session.Terminal.PrintNote(string.Join("\n  ", [one.DueTime, .. one.Warnings]));
                    consent.Confirm(
                        parsed,
                        session.Terminal,
                        $"Rerun {DisplayText.Pluralize(possible.Count, "due time")}?",
                        named: false
                    );
                }

                refusals.ForEach(session.Terminal.PrintNote);
                foreach (
                    var some in possible.Select(one => one.DueTime!).Distinct().Chunk(RunReportGroup.MaxRerunTargets)
                )
                    await StartAsync(session, [.. some], cancel);
                if (refusals.Count > 0)
                    throw Failure.CreateRefused($"{refusals.Count} of {previews.Count} jobs were not rerun", []);
            }
        )
        {
            names,
            sameCause,
            period,
            consent.Option,
        };
    }

    public static async Task PrintWarningsAsync(Session session, string dueTime, CancellationToken cancel)
    {
        try
        {
            foreach (var warning in (await session.Api.PreviewRerunAsync(dueTime, cancel)).Value.Warnings)
                session.Terminal.PrintNote($"{dueTime}: {warning}");
        }
        catch (Failure failure) when (failure.HttpStatus == 404)
        {
            // Releases before 0.5.0 have no preview.
        }
    }

    public static async Task StartAsync(Session session, List<string> dueTimes, CancellationToken cancel)
    {
        var answer = await session.Api.RerunAsync(dueTimes, session.Terminal.UserName, cancel);
        var begun = answer.Value.Items.Select(one => one.ExecutionId ?? "").Where(id => id.Length > 0).ToList();
        var queued = answer.Value.Items.Where(one => one.Queued).Select(one => one.ExecutionId).ToHashSet();
        session.Print(answer.Json, begun, () =>
            begun.ForEach(id =>
                session.Terminal.Out.WriteLine($"{id} accepted{(queued.Contains(id) ? ", queued" : "")}")
            )
        );
        if (queued.Count > 0)
            session.Terminal.PrintNote(
                "A restart of the API node cancels the queued reruns. Run this command again to resume them."
            );
        var refused = answer
            .Value.Items.Where(one => one.Refusal is not null)
            .GroupBy(one => (one.DueTime.Split('.')[0], one.Refusal))
            .Select(same =>
                $"{same.First().DueTime}{(same.Count() > 1 ? $" and {same.Count() - 1} more" : "")}: {same.Key.Refusal}"
            );
        var notRun = dueTimes.Count - begun.Count;
        if (notRun > 0)
            throw Failure.CreateRefused($"{notRun} of {dueTimes.Count} due times were not run", [.. refused]);
    }

    private static async Task<List<RerunPreviewResponse>> PreviewAsync(
        Session session,
        List<string> named,
        bool addsSameCause,
        CancellationToken cancel
    )
    {
        try
        {
            var jobs = named.ConvertAll(name => name.Split('.')[0]);
            var others = addsSameCause ? await FailureCauses.FindOtherJobsAsync(session, jobs, cancel) : [];
            List<RerunPreviewResponse> previews = [];
            foreach (var name in named.Concat(others))
                previews.Add((await session.Api.PreviewRerunAsync(name, cancel)).Value);
            return previews;
        }
        catch (Failure failure) when (failure.HttpStatus == 404)
        {
            throw Failure.CreateRefused("This node runs an earlier release. Add --period 1d.", []);
        }
    }
}
