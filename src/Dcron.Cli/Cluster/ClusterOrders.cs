using System.CommandLine;
using Dcron.Cli.Commands;
using Dcron.Cli.Nodes;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Contracts.Client;
using Dcron.Contracts.Responses;

namespace Dcron.Cli.Cluster;

/// <summary>The commands that change who is in the cluster, or who schedules. What would do harm the server refuses, unless it is forced.</summary>
internal static class ClusterOrders
{
    private delegate Task<Response<T>> Send<T>(DcronApiClient api, string node, OperationReason why, bool force, CancellationToken cancel) where T : class;

    public static Verb Leave(GlobalOptions options) => OfNode(
        options,
        "leave",
        "Makes a node stop in order and leave the cluster, as SIGTERM does. Whether its process starts again is for its service manager.",
        "dcron cluster leave worker-3 --reason 'too old'",
        "Make {0} leave the cluster?",
        "is leaving",
        (api, node, why, force, cancel) => api.LeaveAsync(node, why, force, cancel));

    public static Verb Down(GlobalOptions options) => OfNode(
        options,
        "down",
        "Lets a node that does not answer count as dead at once: what it had started is Lost, what was planned there moves.",
        "dcron cluster down worker-3",
        "Let {0} count as dead?",
        "counts as dead",
        (api, node, why, force, cancel) => api.DownAsync(node, why, force, cancel));

    public static Verb DownUnreachable(GlobalOptions options) => Order(
        options,
        "down-unreachable",
        "Lets every node that does not answer count as dead at once.",
        "dcron cluster down-unreachable --yes",
        named: false,
        "Let every node that does not answer count as dead?",
        (api, _, why, force, cancel) => api.DownUnreachableAsync(why, force, cancel),
        (answer, _) => (answer.Nodes, answer.Nodes.Count > 0 ? $"dead now: {string.Join(", ", answer.Nodes)}" : "every node answers"));

    public static Verb Handover(GlobalOptions options) => Order(
        options,
        "handover",
        "Moves the scheduler to another node. Its own node leaves the cluster for that, and joins it again at once.",
        "dcron cluster handover --reason 'an update'",
        named: true,
        "Move the scheduler to another node?",
        (api, _, why, force, cancel) => api.HandOverAsync(why, force, cancel),
        (answer, _) => ([answer.From], $"{answer.From} hands over, and term {answer.Term} ends; dcron cluster status tells the next"));

    private static Verb OfNode(GlobalOptions options, string verb, string description, string example, string question, string done,
        Send<NodesNamedResponse> send) =>
        Order(options, verb, description, example, named: true, question, send, (_, node) => ([node], $"{node} {done}"), NodeName.Argument(options));

    /// <param name="done">The nodes concerned and a line for people, by the answer and the name.</param>
    /// <param name="name">The node that it is about; its name replaces <c>{0}</c> in what is asked.</param>
    private static Verb Order<T>(
        GlobalOptions options, string verb, string description, string example, bool named, string question, Send<T> send,
        Func<T, string, (IReadOnlyList<string> Nodes, string Line)> done, Argument<string>? name = null)
        where T : class
    {
        var (reason, consent) = (new ReasonOptions(), new Confirmation());
        var force = new Option<bool>("--force") { Description = "Do it although the server sees that it does harm." };
        var built = new Verb(verb, description, example, options, async (parsed, session, cancel) =>
        {
            var node = name is null ? "" : parsed.GetRequiredValue(name);
            consent.Get(parsed, session.Terminal, question.Replace("{0}", node, StringComparison.Ordinal), named);
            try
            {
                var answer = await send(session.Api, node, reason.Read(parsed, session.Terminal), parsed.GetValue(force), cancel);
                session.Print(answer, value => done(value, node).Nodes, value => session.Terminal.Out.WriteLine(done(value, node).Line));
            }
            catch (Failure failure) when (failure.Message.Contains("?force=true", StringComparison.Ordinal))
            {
                // The server names the parameter of its API.
                throw Failure.Refused(failure.Message.Replace("?force=true", "--force", StringComparison.Ordinal), failure.Details);
            }
        })
        { force, consent.Option };
        if (name is not null) built.Add(name);
        reason.AddTo(built);
        return built;
    }
}
