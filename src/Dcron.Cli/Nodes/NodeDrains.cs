using Dcron.Cli.Commands;
using Dcron.Cli.Primitives;
using Dcron.Core.Rules;

namespace Dcron.Cli.Nodes;

/// <summary><c>dcron node drain</c> and <c>dcron node undrain</c>.</summary>
internal static class NodeDrains
{
    public static Verb BuildDrainVerb(GlobalOptions options)
    {
        var name = NodeName.CreateArgument(options);
        var reason = new ReasonOptions();
        var wait = new Option<string?>("--wait")
        {
            Description =
                "Wait up to this long, such as 10m, for the node to become idle. Exits with 1 if attempts remain.",
            HelpName = "DURATION",
        };
        var verb = new Verb(
            "drain",
            "Drains a node: it accepts no new attempts until it is undrained. Armed attempts move to other nodes, and running attempts finish.",
            "dcron node drain worker-1 --wait 10m --reason 'disk replacement'",
            options,
            async (parsed, session, cancel) =>
            {
                var node = NodeName.Validate(parsed.GetRequiredValue(name));
                var waitTimeout = parsed.GetValue(wait);
                if (waitTimeout is not null && !DurationText.TryParse(waitTimeout, out _))
                    throw Failure.CreateUsageError($"--wait '{waitTimeout}' is not a valid duration. Example: 10m.");
                var why = reason.Read(parsed, session.Terminal);
                var answer = await session.Api.DrainNodeAsync(node, why, waitTimeout, cancel);
                session.PrintMessage(answer, node, $"drained {node}{DescribeRemainingAttempts(answer.Value)}");
                if (PinnedJobs.GetDrainWarning(node, [.. answer.Value.TiedJobs ?? []]) is { } warning)
                    session.Terminal.PrintNote(warning);
                if (waitTimeout is not null && !answer.Value.Empty)
                    throw Failure.CreateRefused($"{node} is drained, but still has attempts after {waitTimeout}", []);
            }
        )
        {
            name,
            wait,
        };
        reason.AddTo(verb);
        return verb;
    }

    public static Verb BuildUndrainVerb(GlobalOptions options)
    {
        var name = NodeName.CreateArgument(options);
        return new Verb(
            "undrain",
            "Returns a drained node to service.",
            "dcron node undrain worker-1",
            options,
            async (parsed, session, cancel) =>
            {
                var node = parsed.GetRequiredValue(name);
                var answer = await session.Api.UndrainNodeAsync(NodeName.Validate(node), cancel);
                var message = answer.Value.Change == "none" ? $"{node} was not drained" : $"undrained {node}";
                session.PrintMessage(answer, node, message);
            }
        )
        {
            name,
        };
    }

    private static string DescribeRemainingAttempts(NodeDrainedResponse answer) =>
        answer switch
        {
            { Empty: true } => "; no attempts remain",
            { Running: null } => "; the node is not responding",
            _ => $"; {answer.Running} running, {answer.Queued} queued and {answer.Armed} armed attempts remain",
        };
}
