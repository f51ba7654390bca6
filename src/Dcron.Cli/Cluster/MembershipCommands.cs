using Dcron.Cli.Commands;
using Dcron.Cli.Nodes;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Contracts.Errors;

namespace Dcron.Cli.Cluster;

/// <summary>The commands that change the membership or the active scheduler. The server rejects unsafe operations
/// unless they are forced.</summary>
internal static class MembershipCommands
{
    private delegate Task<Response<T>> Send<T>(
        DcronApiClient api,
        string node,
        OperationReason why,
        bool force,
        CancellationToken cancel
    )
        where T : class;

    public static Verb BuildLeaveVerb(GlobalOptions options) =>
        CreateNodeVerb(
            options,
            "leave",
            "Shuts down a node gracefully and retires it. It rejoins if its service manager restarts it.",
            "dcron cluster leave worker-3 --reason 'decommissioned'",
            "Shut down {0} and remove it from the cluster?",
            "is leaving",
            (api, node, why, force, cancel) => api.LeaveAsync(node, why, force, cancel)
        );

    public static Verb BuildDownVerb(GlobalOptions options) =>
        CreateNodeVerb(
            options,
            "down",
            "Marks an unreachable node as down immediately. Its running attempts become Lost, and its pending attempts move to other nodes. "
                + "For a node that has already been removed, ends the wait for it to return. "
                + "Use it only if the machine is dead, because commands may still be running on it.",
            "dcron cluster down worker-3",
            "Unless its machine is dead, commands may still be running on {0}, and their jobs can start again elsewhere. Mark {0} as down?",
            "is marked as down. Unless its machine is dead, commands may still be running on it, and their jobs can now start elsewhere.",
            (api, node, why, force, cancel) => api.DownAsync(node, why, force, cancel)
        );

    public static Verb BuildDownUnreachableVerb(GlobalOptions options) =>
        CreateVerb(
            options,
            "down-unreachable",
            "Marks all unreachable nodes as down immediately. Use it only if their machines are dead, because commands may still be running on them.",
            "dcron cluster down-unreachable --yes",
            named: false,
            "Unless their machines are dead, commands may still be running, and their jobs can start again elsewhere. Mark all unreachable nodes as down?",
            (api, _, why, force, cancel) => api.DownUnreachableAsync(why, force, cancel),
            (answer, _) =>
                (
                    answer.Nodes,
                    answer.Nodes.Count > 0
                        ? $"marked as down: {string.Join(", ", answer.Nodes)}"
                        : "all nodes are reachable"
                )
        );

    public static Verb BuildHandoverVerb(GlobalOptions options) =>
        CreateVerb(
            options,
            "handover",
            "Fails over to a standby scheduler. The active scheduler's node leaves the cluster and rejoins immediately.",
            "dcron cluster handover --reason 'OS update'",
            named: true,
            "Fail over to a standby scheduler?",
            (api, _, why, force, cancel) => api.HandOverAsync(why, force, cancel),
            (answer, _) =>
                (
                    [answer.From],
                    $"{answer.From} is handing over, ending term {answer.Term}. Run 'dcron cluster status' to see the new scheduler."
                )
        );

    private static Verb CreateNodeVerb(
        GlobalOptions options,
        string verb,
        string description,
        string example,
        string question,
        string done,
        Send<NodesNamedResponse> send
    ) =>
        CreateVerb(
            options,
            verb,
            description,
            example,
            named: true,
            question,
            send,
            (_, node) => ([node], $"{node} {done}"),
            NodeName.CreateArgument(options)
        );

    /// <param name="done">Maps the response and the node name to the affected nodes and a human-readable
    /// message.</param>
    /// <param name="name">The node argument, if any. Its value replaces <c>{0}</c> in the question.</param>
    private static Verb CreateVerb<T>(
        GlobalOptions options,
        string verb,
        string description,
        string example,
        bool named,
        string question,
        Send<T> send,
        Func<T, string, (IReadOnlyList<string> Nodes, string Line)> done,
        Argument<string>? name = null
    )
        where T : class
    {
        var reason = new ReasonOptions();
        var consent = new Confirmation();
        var force = new Option<bool>("--force")
        {
            Description = "Proceed even if the server considers the operation unsafe.",
        };
        var built = new Verb(verb, description, example, options, async (parsed, session, cancel) =>
        {
            var node = name is null ? "" : parsed.GetRequiredValue(name);
            consent.Confirm(parsed, session.Terminal, question.Replace("{0}", node, StringComparison.Ordinal), named);
            try
            {
                var why = reason.Read(parsed, session.Terminal);
                var answer = await send(session.Api, node, why, parsed.GetValue(force), cancel);
                session.Print(
                    answer,
                    value => done(value, node).Nodes,
                    value => session.Terminal.Out.WriteLine(done(value, node).Line)
                );
            }
            catch (Failure failure) when (failure.HasCode(ProblemCodes.NeedsForce, "?force=true"))
            {
                // The server's message names the API parameter. Show the CLI option instead.
                var message = failure.Message.Replace("?force=true", "--force", StringComparison.Ordinal);
                throw Failure.CreateRefused(message, failure.Details);
            }
        }) { force, consent.Option };
        if (name is not null)
            built.Add(name);
        reason.AddTo(built);
        return built;
    }
}
