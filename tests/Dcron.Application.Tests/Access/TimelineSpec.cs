using System.Collections.Immutable;
using System.Reflection;
using Dcron.Actors.Client;
using Dcron.Application.Access;
using Dcron.Application.Tests.RunReports;
using Dcron.Core.Rules;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Application.Tests.Access;

public sealed class TimelineSpec
{
    [Theory]
    [InlineData(29, 1)]
    [InlineData(30, 2)]
    [InlineData(-3600, 2)]
    public async Task Reloads_calendars_after_30_seconds_or_when_the_clock_is_set_back(int secondsLater, int reads)
    {
        var start = FakeRunHistory.Midnight;
        var clock = new FakeTimeProvider(start);
        var client = DispatchProxy.Create<IDcronClient, CalendarReadCounter>();
        var timeline = new Timeline(client, FakeRunHistory.New(), clock);

        await timeline.ListDueJobsAsync(start, start.AddDays(1), null, 1, CancellationToken.None);
        clock.AdjustTime(start.AddSeconds(secondsLater));
        await timeline.ListDueJobsAsync(start, start.AddDays(1), null, 1, CancellationToken.None);

        Assert.Equal(reads, ((CalendarReadCounter)client).Reads);
    }

    public class CalendarReadCounter : DispatchProxy
    {
        public int Reads { get; private set; }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            Assert.Equal(nameof(IDcronClient.ListCalendarsAsync), targetMethod!.Name);
            Reads++;
            return Task.FromResult(ImmutableArray<CalendarSummary>.Empty);
        }
    }
}
