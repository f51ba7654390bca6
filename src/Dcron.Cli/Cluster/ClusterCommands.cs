using Dcron.Cli.Commands;
using Dcron.Cli.Nodes;
using Dcron.Cli.Output;

namespace Dcron.Cli.Cluster;

internal static class ClusterCommands
{
    public static Command Build(GlobalOptions options) =>
        CommandGroup.Create(
            "cluster",
            "Inspects, pauses and resumes the cluster, and manages its membership.",
            BuildShowVerb(options),
            ClusterStatus.BuildStatusVerb(options),
            ClusterStatus.BuildTailVerb(options),
            BuildPauseVerb(options),
            BuildResumeVerb(options),
            BuildResetClockVerb(options),
            MembershipCommands.BuildLeaveVerb(options),
            MembershipCommands.BuildDownVerb(options),
            MembershipCommands.BuildDownUnreachableVerb(options),
            MembershipCommands.BuildHandoverVerb(options)
        );

    private static Verb BuildResetClockVerb(GlobalOptions options) =>
        new(
            "reset-clock",
            "Resumes the jobs that stopped because the clock was set back. Due times that ran under the wrong clock will run again.",
            "dcron cluster reset-clock",
            options,
            async (_, session, cancel) =>
            {
                var answer = await session.Api.ResetClockAsync(cancel);
                session.Print(
                    answer,
                    reset => reset.Jobs,
                    reset => session.Terminal.Out.WriteLine(Describe(reset.Jobs))
                );

                static string Describe(IReadOnlyList<string> jobs) =>
                    jobs.Count == 0 ? "no job is ahead of the clock" : $"reset {NameList.Summarize(jobs)}";
            }
        );

    private static Verb BuildShowVerb(GlobalOptions options) =>
        new(
            "show",
            "Shows the active scheduler, its term and start time, and the cluster members.",
            "dcron cluster show --output json | jq -r .scheduler.node",
            options,
            async (_, session, cancel) =>
                session.Print(
                    await session.Api.GetClusterAsync(cancel),
                    cluster => [cluster.Scheduler.Node],
                    cluster => PrintCluster(session.Terminal, cluster)
                )
        );

    private static void PrintCluster(Terminal terminal, ClusterResponse cluster)
    {
        var scheduler = cluster.Scheduler;
        var facts = new KeyValueList();
        facts.Add("scheduler", $"{scheduler.Node} ({scheduler.Address})");
        facts.Add("term", $"{scheduler.Term}, since {scheduler.Since.ToDisplayText()}");
        facts.Add("partitions", cluster.Partitions);
        foreach (var pause in cluster.Pauses)
            facts.Add(
                "paused",
                $"{(pause.Label is { Length: > 0 } label ? $"all jobs with label {label}" : "all jobs")}, {PauseOptions.Describe(pause)} (rule {pause.Id})"
            );
        facts.Print(terminal);
        terminal.Out.WriteLine();
        NodeCommands.CreateGrid(cluster.Members).Print(terminal);
    }

    private static Verb BuildPauseVerb(GlobalOptions options)
    {
        var pause = new PauseOptions();
        var verb = new Verb(
            "pause",
            "Pauses all jobs. After this command returns, no job starts until the cluster is resumed.",
            "dcron cluster pause --reason 'rack maintenance' --until 4h",
            options,
            async (parsed, session, cancel) =>
                PrintPauseResult(
                    session,
                    await session.Api.PauseClusterAsync(pause.Read(parsed, session.Terminal), cancel),
                    "paused all jobs"
                )
        );
        pause.AddTo(verb);
        return verb;
    }

    private static Verb BuildResumeVerb(GlobalOptions options) =>
        new(
            "resume",
            "Resumes the cluster. Jobs that were paused individually or by label stay paused.",
            "dcron cluster resume",
            options,
            async (_, session, cancel) =>
            {
                var answer = await session.Api.ResumeClusterAsync(cancel);
                var message = answer.Value.Change == "none" ? "the cluster was not paused" : "resumed all jobs";
                PrintPauseResult(session, answer, message);
            }
        );

    private static void PrintPauseResult(Session session, Response<PauseResponse> answer, string message)
    {
        session.PrintMessage(answer, "all", message);
        UnreachedNodeWarning.PrintIfAny(session.Terminal, answer.Value.Unreached);
    }
}
