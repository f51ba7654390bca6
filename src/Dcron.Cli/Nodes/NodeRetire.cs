using Dcron.Cli.Commands;
using Dcron.Cli.Output;

namespace Dcron.Cli.Nodes;

internal static class NodeRetire
{
    public static Verb Build(GlobalOptions options)
    {
        var name = new Argument<string>("NAME")
        {
            Description = "Node name, as shown by 'dcron node list --status absent'.",
        }.WithSuggestions(options, async (api, _, cancel) =>
            (await api.ListNodesAsync(new(Status: "absent"), cancel)).Select(node => node.Value.Name)
        );
        var reason = new ReasonOptions();
        var consent = new Confirmation();
        var verb = new Verb(
            "retire",
            "Retires an absent node: its alerts end, its crontab lines move to the trash, and nothing waits for it any more.",
            "dcron node retire worker-3 --reason decommissioned",
            options,
            async (parsed, session, cancel) =>
            {
                var node = NodeName.Validate(parsed.GetRequiredValue(name));
                consent.Confirm(
                    parsed,
                    session.Terminal,
                    $"Retire node {node}, and move its crontab lines to the trash?"
                );
                var done = await session.Api.RetireNodeAsync(node, reason.Read(parsed, session.Terminal), cancel);
                session.PrintMessage(done, node, $"retired {node}");
            }
        )
        {
            name,
            consent.Option,
        };
        reason.AddTo(verb);
        return verb;
    }
}
