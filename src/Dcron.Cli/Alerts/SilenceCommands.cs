using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Core.Alerts;

namespace Dcron.Cli.Alerts;

/// <summary>The <c>dcron alert silence</c>, <c>ack</c> and <c>close</c> commands.</summary>
internal static class SilenceCommands
{
    public static Command Build(GlobalOptions options) =>
        CommandGroup.Create(
            "silence",
            "Mutes alert notifications for a limited time.",
            BuildCreateVerb(options),
            BuildListVerb(options),
            BuildDeleteVerb(options)
        );

    public static Verb BuildAcknowledgeVerb(GlobalOptions options)
    {
        var job = new Argument<string?>("job") { Description = "Job name.", Arity = ArgumentArity.ZeroOrOne };
        var node = new Option<string?>("--node")
        {
            Description = "Acknowledge the alerts of this node instead.",
            HelpName = "NAME",
        };
        var sameCause = new SameCauseOption();
        var remove = new Option<bool>("--remove") { Description = "Remove the acknowledgement." };
        var reason = new ReasonOptions();
        var verb = new Verb(
            "ack",
            "Acknowledges the firing alerts of a job or node, which stops their reminders. Exits with 1 if none is firing.",
            "dcron alert ack payroll --reason 'restoring the database'",
            options,
            async (parsed, session, cancel) =>
            {
                var jobName = parsed.GetValue(job);
                var nodeName = parsed.GetValue(node);
                var removes = parsed.GetValue(remove);
                if (jobName is null == nodeName is null)
                    throw Failure.CreateUsageError("Specify either a job name or --node NAME.");
                jobName = await JobName.ResolveFilterAsync(jobName, session, cancel);
                var why = reason.Read(parsed, session.Terminal);
                var jobs = await sameCause.SelectJobsAsync(
                    removes ? "Unacknowledge" : "Acknowledge",
                    jobName is null ? [] : [jobName],
                    parsed,
                    session,
                    cancel
                );
                List<Response<AlertResponse>> answer = [];
                foreach (var name in jobs?.ToList<string?>() ?? [jobName])
                    answer.AddRange(
                        removes
                            ? await session.Api.UnacknowledgeAlertsAsync(name, nodeName, cancel)
                            : await session.Api.AcknowledgeAlertsAsync(name, nodeName, why, cancel)
                    );
                PrintAffected(session, answer, jobName ?? nodeName, removes ? "unacknowledged" : "acknowledged");
            }
        )
        {
            job,
            node,
            remove,
        };
        sameCause.AddTo(verb);
        reason.AddTo(verb);
        return verb;
    }

    public static Verb BuildCloseVerb(GlobalOptions options)
    {
        var job = new Argument<string?>("job") { Description = "Job name.", Arity = ArgumentArity.ZeroOrOne };
        var node = new Option<string?>("--node") { Description = "Close this node's alerts.", HelpName = "NAME" };
        var code = new Option<string?>("--code") { Description = "Close this degraded alert.", HelpName = "CODE" };
        var reason = new ReasonOptions();
        const string description = "Closes firing alerts until their cause changes. Exits with 1 if none is firing.";
        const string example = "dcron alert close log-check --reason 'grep found nothing'";
        var verb = new Verb("close", description, example, options, CloseAsync) { job, node, code };
        reason.AddTo(verb);
        return verb;

        async Task CloseAsync(ParseResult parsed, Session session, CancellationToken cancel)
        {
            string?[] given = [parsed.GetValue(job), parsed.GetValue(node), parsed.GetValue(code)];
            if (given.OfType<string>().ToList() is not [var subject])
                throw Failure.CreateUsageError("Specify a job name, --node NAME or --code CODE.");
            var name = await JobName.ResolveFilterAsync(given[0], session, cancel);
            var why = reason.Read(parsed, session.Terminal);
            var closed = await session.Api.CloseAlertsAsync(name, given[1], given[2], why, cancel);
            PrintAffected(session, closed, subject, "closed");
        }
    }

    private static void PrintAffected(
        Session session,
        IReadOnlyList<Response<AlertResponse>> answer,
        string? subject,
        string action
    )
    {
        if (answer.Count == 0)
            throw Failure.CreateRefused(
                $"No alert is firing for '{subject}'. Run 'dcron alert status' to list them.",
                []
            );
        session.PrintArray(answer, answer.Select(alert => alert.Value.Kind), alerts =>
        {
            foreach (var alert in alerts)
                session.Terminal.Out.WriteLine($"{action}: {alert.Title}");
        });
    }

    private static Verb BuildCreateVerb(GlobalOptions options)
    {
        var jobs = new Argument<string[]>("jobs")
        {
            Description = "Job names, in which * is a wildcard.",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var labels = new Option<string[]>("--label")
        {
            Description = "Only jobs with this label. If repeated, all must match.",
            HelpName = "NAME=VALUE",
        };
        var nodes = new Option<string[]>("--node")
        {
            Description = "Silence the alerts of this node instead of jobs. Can be repeated.",
            HelpName = "NAME",
        };
        var sameCause = new SameCauseOption();
        var kinds = new Option<string[]>("--kind")
        {
            Description = "Only this kind of alert, such as late. Can be repeated.",
            HelpName = "KIND",
        };
        var until = new Option<string>("--until", "--for")
        {
            Description = "Expiry time, or a duration such as 2h.",
            HelpName = "TIME",
            Required = true,
        };
        var reason = new ReasonOptions();
        var verb = new Verb(
            "create",
            "Mutes the notifications of matching alerts. If an alert is still firing when the silence expires, its notification is sent then.",
            "dcron alert silence create 'backup-*' --until 2h --reason 'disk replacement'",
            options,
            async (parsed, session, cancel) =>
            {
                var (why, by) = reason.Read(parsed, session.Terminal);
                var given = parsed.GetResult(until)!.IdentifierToken!.Value;
                var expiry = TimeText.ToRfc3339(given, parsed.GetRequiredValue(until), session.Terminal, ahead: true)!;
                var request = new SilenceRequest(expiry, why, by)
                {
                    Jobs = parsed.GetValue(jobs),
                    Labels = LabelOptions.ParseLabels(
                        parsed.GetValue(labels) ?? [],
                        "Create a silence for each value."
                    ),
                    Nodes = parsed.GetValue(nodes),
                    Kinds = parsed.GetValue(kinds),
                };
                var all = await sameCause.SelectJobsAsync(
                    "Silence",
                    parsed.GetValue(jobs) ?? [],
                    parsed,
                    session,
                    cancel
                );
                foreach (
                    var part in all?.Chunk(Silence.MaxValuesPerFilter).Select(some => request with { Jobs = some })
                        ?? [request]
                )
                    await CreateAsync(session, part, cancel);
            }
        )
        {
            jobs,
            labels,
            nodes,
            kinds,
            until,
        };
        sameCause.AddTo(verb);
        reason.AddTo(verb);
        return verb;
    }

    private static async Task CreateAsync(Session session, SilenceRequest request, CancellationToken cancel)
    {
        var answer = await session.Api.CreateSilenceAsync(request, cancel);
        var silence = answer.Value;
        var summary = $"{silence.Description} until {Instants.Format(silence.Until)}";
        session.PrintMessage(answer, silence.Id, $"created silence {silence.Id} for {summary}");
        var pairs = silence.Labels.Select(label => $"{label.Key}={label.Value}");
        var search =
            silence.Nodes.Count > 0
                ? UnmatchedFilters.FindForNodesAsync(session.Api, silence.Nodes, cancel)
                : UnmatchedFilters.FindForJobsAsync(session.Api, silence.Jobs, pairs, cancel);
        foreach (var unmatched in await search)
            session.Terminal.PrintNote(
                $"Nothing matches {unmatched} now. If it is mistyped, run 'dcron alert silence delete {silence.Id}'."
            );
    }

    private static Verb BuildListVerb(GlobalOptions options) =>
        new("list", "Lists the active silences.", "dcron alert silence list", options, async (_, session, cancel) =>
        {
            var answer = await session.Api.ListSilencesAsync(cancel);
            var grid = new Grid("Id", "Until", "Matches", "By", "Reason")
            {
                RelativeTimeColumn = "Until",
                Fit = new("By") { Shortened = ["Matches"] },
            };
            foreach (var one in answer.Select(item => item.Value))
                grid.AddRow(one.Id, Instants.Format(one.Until), one.Description, one.By, one.Reason);
            AlertCommands.PrintGridOrEmptyMessage(session, answer, one => one.Id, grid, "No silences are active.");
        });

    private static Verb BuildDeleteVerb(GlobalOptions options)
    {
        var id = new Argument<string>("id") { Description = "Silence ID, as shown by 'dcron alert silence list'." };
        return new Verb(
            "delete",
            "Ends a silence early.",
            "dcron alert silence delete 3f9a1c7e52d0",
            options,
            async (parsed, session, cancel) =>
            {
                var answer = await session.Api.DeleteSilenceAsync(parsed.GetRequiredValue(id), cancel);
                session.PrintMessage(answer, answer.Value.Id, $"deleted silence {answer.Value.Id}");
            }
        )
        {
            id,
        };
    }
}
