using System.CommandLine;
using Dcron.Cli.Commands;
using Dcron.Cli.Primitives;
using Dcron.Contracts.Responses;
using Dcron.Core.Rules;

namespace Dcron.Cli.Nodes;

/// <summary>Takes a node out of work, and gives it back.</summary>
internal static class NodeDrains
{
    public static Verb Drain(GlobalOptions options)
    {
        var (name, reason) = (NodeName.Argument(options), new ReasonOptions());
        var wait = new Option<string?>("--wait") { Description = "Stay until nothing is left there, at most so long, such as 10m; the exit code is 1 when something is.", HelpName = "DURATION" };
        var verb = new Verb(
            "drain",
            "Takes a node out of work: it gets nothing new, what is armed there moves, and what runs may end. It stays so until it is undrained.",
            "dcron node drain worker-1 --wait 10m --reason 'a new disk'",
            options,
            async (parsed, session, cancel) =>
            {
                var (node, patience) = (NodeName.Checked(parsed.GetRequiredValue(name)), parsed.GetValue(wait));
                if (patience is not null && !DurationText.TryParse(patience, out _)) throw Failure.WrongCall($"--wait '{patience}' is not a duration, such as 10m.");
                var answer = await session.Api.DrainNodeAsync(node, reason.Read(parsed, session.Terminal), patience, cancel);
                session.Say(answer, node, $"drained {node}{Left(answer.Value)}");
                if (PinnedJobs.Warn(node, [.. answer.Value.TiedJobs ?? []]) is { } warning) session.Terminal.Note(warning);
                if (patience is not null && !answer.Value.Empty) throw Failure.Refused($"{node} is drained, but not empty after {patience}", []);
            })
        { name, wait };
        reason.AddTo(verb);
        return verb;
    }

    public static Verb Undrain(GlobalOptions options)
    {
        var name = NodeName.Argument(options);
        return new Verb(
            "undrain",
            "Lets a drained node work again.",
            "dcron node undrain worker-1",
            options,
            async (parsed, session, cancel) =>
            {
                var node = parsed.GetRequiredValue(name);
                var answer = await session.Api.UndrainNodeAsync(NodeName.Checked(node), cancel);
                session.Say(answer, node, answer.Value.Change == "none" ? $"{node} was not drained" : $"undrained {node}");
            })
        { name };
    }

    private static string Left(NodeDrainedResponse answer) =>
        answer.Empty ? ", nothing is left there"
        : answer.Running is null ? ", which does not answer"
        : $"; {answer.Running} running, {answer.Queued} queued and {answer.Armed} armed are left";
}
