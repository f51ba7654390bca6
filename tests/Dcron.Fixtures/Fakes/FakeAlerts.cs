using System.Collections.Immutable;
using Dcron.Actors.Alerts;
using Dcron.Core.Alerts;
using Dcron.Core.Primitives;

namespace Dcron.Fixtures;

/// <summary>Starts with one failed job each for the teams web and db. Test alerts are delivered immediately, except on
/// the channel <c>broken</c>.</summary>
internal sealed class FakeAlerts : IAlertClient
{
    private static readonly AlertPolicy Policy = new(
        [new("webhook", "webhook", 60), new("broken", "slack", 60) { JobNamePatterns = ["db-*"] }],
        default,
        default,
        default,
        1
    );

    private readonly AlertState state = new("fake");

    public FakeAlerts()
    {
        ImmutableArray<Alert> failed = [Failed("web"), Failed("db")];
        var found = new AlertEntry
        {
            Watches = [.. failed.Select(alert => new Watch(alert.Subject, alert.At, [alert]))],
            Alerts = [failed[0] with { Downstream = ["db-job"] }, failed[1]],
            Silences =
            [
                new Silence("3f9a1c7e52d0", FakeClient.Now, FakeClient.Now.AddHours(2), "ada", "migration")
                {
                    Jobs = ["legacy-*"],
                },
            ],
        };
        state.Apply(Routing.RouteAlerts(state, found, Policy, FakeClient.Now));
    }

    public Task<AlertsShown> AskAsync(AlertQuestion question, CancellationToken cancel) =>
        Task.FromResult(
            question switch
            {
                TestAlert test => AlertsShown.FromPolicy(Policy) with
                {
                    Deliveries =
                    [
                        .. Routing
                            .CreateTestDeliveries(state, test, Policy, FakeClient.Now)
                            .Deliveries.Select(SimulateDelivery),
                    ],
                },
                AcknowledgeAlerts asked => Store(AlertCommandRules.DecideAcknowledgement(state, asked)),
                AddSilence asked => Store(AlertCommandRules.DecideAddSilence(state, asked, FakeClient.Now)),
                RemoveSilence asked => Store(AlertCommandRules.DecideRemoveSilence(state, asked, FakeClient.Now)),
                _ => AlertsShown.FromState(state, Policy, (ShowAlerts)question, FakeClient.Now),
            }
        );

    private AlertsShown Store(AlertDecision decision)
    {
        state.Apply(
            decision.Entry.Alerts.IsEmpty
                ? decision.Entry
                : Routing.RouteAlerts(state, decision.Entry, Policy, FakeClient.Now)
        );
        return decision.Answer;
    }

    private Delivery SimulateDelivery(Delivery test) =>
        DeliveryScheduler
            .RecordDeliveryResult(
                state,
                test,
                test.Channel == "broken"
                    ? new(DeliveryState.Sending, "HTTP 503")
                    : new(DeliveryState.Delivered, "HTTP 200"),
                Policy,
                FakeClient.Now
            )
            .Deliveries[0];

    private static Alert Failed(string team) =>
        new(AlertKind.Failed, $"{team}-job", FakeClient.Now, "exit code 1")
        {
            Labels = ImmutableSortedDictionary<string, string>.Empty.Add("team", team),
        };
}
