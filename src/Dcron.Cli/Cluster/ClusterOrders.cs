using System.CommandLine;
using System.Text.Json;
using Dcron.Cli.Api;
using Dcron.Cli.Commands;
using Dcron.Cli.Nodes;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Cluster;

/// <summary>The commands that change who is in the cluster, or who schedules. What would do harm the server refuses, unless it is forced.</summary>
internal static class ClusterOrders
{
    public static Verb Leave(GlobalOptions options) => OfNode(
        options,
        "leave",
        "Makes a node stop in order and leave the cluster, as SIGTERM does. Whether its process starts again is for its service manager.",
        "dcron cluster leave worker-3 --reason 'too old'",
        "Make {0} leave the cluster?",
        "{0} is leaving");

    public static Verb Down(GlobalOptions options) => OfNode(
        options,
        "down",
        "Lets a node that does not answer count as dead at once: what it had started is Lost, what was planned there moves.",
        "dcron cluster down worker-3",
        "Let {0} count as dead?",
        "{0} counts as dead");

    public static Verb DownUnreachable(GlobalOptions options) => Order(
        options,
        "down-unreachable",
        "Lets every node that does not answer count as dead at once.",
        "dcron cluster down-unreachable --yes",
        named: false,
        "Let every node that does not answer count as dead?",
        answer => string.Join(", ", answer.Items("nodes").Select(node => node.ToString())) is { Length: > 0 } nodes ? $"dead now: {nodes}" : "every node answers");

    public static Verb Handover(GlobalOptions options) => Order(
        options,
        "handover",
        "Moves the scheduler to another node. Its own node leaves the cluster for that, and joins it again at once.",
        "dcron cluster handover --reason 'an update'",
        named: true,
        "Move the scheduler to another node?",
        answer => $"{answer.Text("from")} hands over, and term {answer.Text("term")} ends; dcron cluster status tells the next");

    private static Verb OfNode(GlobalOptions options, string verb, string description, string example, string question, string done) =>
        Order(options, verb, description, example, named: true, question, _ => done, NodeName.Argument(options));

    /// <param name="name">The node that it is about; its name replaces <c>{0}</c> in what is asked and said.</param>
    private static Verb Order(
        GlobalOptions options, string verb, string description, string example, bool named, string question, Func<JsonElement, string> done, Argument<string>? name = null)
    {
        var (reason, consent) = (new ReasonOptions(), new Confirmation());
        var force = new Option<bool>("--force") { Description = "Do it although the server sees that it does harm." };
        var built = new Verb(verb, description, example, options, async (parsed, session, cancel) =>
        {
            var node = name is null ? null : parsed.GetRequiredValue(name);
            consent.Get(parsed, session.Terminal, question.Replace("{0}", node, StringComparison.Ordinal), named);
            var path = $"api/cluster/{verb}{Query.Of(("force", parsed.GetValue(force) ? "true" : null))}";
            var answer = await SendAsync(session, path, reason.Body(parsed, session.Terminal, ("node", node)), cancel);
            string[] names = node is null ? [.. answer.Items("nodes").Select(each => each.ToString()), .. new[] { answer.Text("from") }.Where(from => from.Length > 0)] : [node];
            session.Print(answer, names, () => session.Terminal.Out.WriteLine(done(answer).Replace("{0}", node, StringComparison.Ordinal)));
        })
        { force, consent.Option };
        if (name is not null) built.Add(name);
        reason.AddTo(built);
        return built;
    }

    // The server names the parameter of its API.
    private static async Task<JsonElement> SendAsync(Session session, string path, string? body, CancellationToken cancel)
    {
        try
        {
            return await session.Api.SendAsync(HttpMethod.Post, path, body, cancel);
        }
        catch (Failure failure) when (failure.Message.Contains("?force=true", StringComparison.Ordinal))
        {
            throw Failure.Refused(failure.Message.Replace("?force=true", "--force", StringComparison.Ordinal), failure.Details);
        }
    }
}
