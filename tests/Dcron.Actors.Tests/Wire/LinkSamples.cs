using Dcron.Actors.Protocol;
using Dcron.Core.Links;
using Dcron.Core.Nodes;
using static Dcron.Actors.Tests.Wire.SampleValues;

namespace Dcron.Actors.Tests.Wire;

internal static class LinkSamples
{
    private static LinkedNode LinkedExecutor =>
        new(new Incarnation(1L << 40), "web-1", "10.0.0.7:4053", UpNode.Tags, "0.1.0", TimeSpan.FromSeconds(3))
        {
            Ticket = 5,
            ListNumber = 12,
        };

    private static RegistryChange RegistryDelta =>
        new(
            4,
            5,
            [LinkedExecutor],
            [new BarredExecutor(NodeProcess, "no scheduler node heard it")],
            [new Incarnation(7)]
        );

    public static (string, object)[] CreateAll() =>
        [
            ("lkc", RegistryDelta),
            ("lkr", new RegistryUpdate(NodeProcess, 3, RegistryDelta)),
            (
                "lkl",
                new ConnectionsReport(
                    NodeProcess,
                    5,
                    [new LinkCall(LinkedExecutor, 3, 4053)],
                    [new Absence(NodeProcess), new Absence(LinkedExecutor.Process, BeforeNoon, true)],
                    RegistryDelta.Barred
                )
            ),
            (
                "lkv",
                new GatewayView(
                    "a:4053",
                    3,
                    LinkOffer.Limited,
                    ["a:4053", "b:4053"],
                    ["c:4053"],
                    TimeSpan.FromSeconds(10)
                )
            ),
            ("lkh", new LinkCall(LinkedExecutor, 3, 4053)),
            ("lka", new LinkAdmitted(5)),
            ("lkn", new LinkRefused("it was taken out of the cluster", IsFinal: true)),
            ("lkf", new LinkShutdown(BeforeNoon)),
            ("lkq", new AskLinked("web-1", new AskAttempts(1000), IsForwarded: true)),
            ("vn.linked", JoiningNode with { IsLinked = true }),
        ];
}
