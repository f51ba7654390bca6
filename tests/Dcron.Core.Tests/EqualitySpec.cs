using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.CompilerServices;
using Dcron.Core.Calendars;
using Dcron.Core.Connectors;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;
using Dcron.Core.Tests.Rules;
using Dcron.Core.Trust;
using Dcron.Core.Work;

namespace Dcron.Core.Tests;

/// <summary>Records with collections implement Equals themselves, because collections compare by reference. If Equals
/// omits a member, an edit of that member is ignored, because saving an equal job changes nothing.</summary>
public sealed class EqualitySpec
{
    private static readonly ImmutableSortedDictionary<string, string> EmptyMap = ImmutableSortedDictionary<
        string,
        string
    >.Empty;

    private static readonly Dictionary<string, object> Samples = new object[]
    {
        Story.Definition("@daily"),
        new ShellWork(),
        new HttpWork { Url = "http://localhost" },
        new ForeignWork(),
        new ConnectorWork { Connector = ConnectorKind.Nats },
        Target.AnyOneNode,
        RunOverrides.None,
        new JobInput("region", InputKind.Text),
        new CalendarDefinition { Name = CalendarId.Parse("holidays") },
        Blackout.AllJobs,
        new NodeIdentity("c1", "n1", []),
        new JobSlots(JobId.Parse("j"), [], 0, 0, []),
        new Candidates([], 0, [], 0),
        new ExecutionSummary(0, []),
        new NodeResultGroup(null, "", "", []),
        new CrontabSource
        {
            File = "",
            Line = 1,
            Key = "",
            Digest = "",
            Nodes = [],
        },
    }.ToDictionary(sample => sample.GetType().Name);

    // Values that no sample has. Each call creates a new instance, so collections are equal only by content.
    private static readonly Dictionary<Type, Func<object>> OtherValues = new()
    {
        [typeof(string)] = () => "other",
        [typeof(bool)] = () => true,
        [typeof(int)] = () => 7,
        [typeof(long)] = () => 7L,
        [typeof(TimeSpan)] = () => TimeSpan.FromSeconds(7),
        [typeof(DateTimeOffset)] = () => Story.Noon,
        [typeof(JobId)] = () => JobId.Parse("other"),
        [typeof(CalendarId)] = () => CalendarId.Parse("other"),
        [typeof(Owner)] = () => new Owner("other", ""),
        [typeof(CrontabSource)] = () =>
            new CrontabSource
            {
                File = "",
                Line = 1,
                Key = "",
                Digest = "",
                Nodes = ["n1"],
            },
        [typeof(Expectations)] = () => new Expectations { RunsAtMost = RunLength.HistoryBased },
        [typeof(AlertOptions)] = () => new AlertOptions { AfterFailures = 3 },
        [typeof(Schedule)] = () => ScheduleParser.Parse("@hourly", null, JobId.Parse("j")),
        [typeof(WorkSpec)] = () => new NoopWork(),
        [typeof(HttpTls)] = () => HttpTls.Default with { SkipVerify = true },
        [typeof(Target)] = () => Target.AnyOneNode with { Nodes = 7 },
        [typeof(MisfirePolicy)] = () => MisfirePolicy.Default with { Policy = CatchUp.All },
        [typeof(RetryPolicy)] = () => RetryPolicy.None with { Attempts = 7 },
        [typeof(HistoryPolicy)] = () => HistoryPolicy.Default with { Keep = 7 },
        [typeof(Blackout)] = () => new Blackout(EmptyMap.Add("name", "value")),
        [typeof(ImmutableSortedDictionary<string, string>)] = () => EmptyMap.Add("name", "value"),
        [typeof(ImmutableSortedSet<DateOnly>)] = () => ImmutableSortedSet.Create(new DateOnly(2026, 3, 2)),
        [typeof(ImmutableSortedSet<YearlyDate>)] = () => ImmutableSortedSet.Create(new YearlyDate(3, 2)),
        [typeof(ImmutableSortedSet<DayOfWeek>)] = () => ImmutableSortedSet.Create(DayOfWeek.Monday),
        [typeof(ImmutableArray<string>)] = () => ImmutableArray.Create("other"),
        [typeof(ImmutableArray<NodeResultGroup>)] = () =>
            ImmutableArray.Create(new NodeResultGroup(null, "", "", ["n1"])),
        [typeof(ImmutableArray<int>)] = () => ImmutableArray.Create(7),
        [typeof(ImmutableArray<CalendarId>)] = () => ImmutableArray.Create(CalendarId.Parse("other")),
        [typeof(ImmutableArray<CalendarWindow>)] = () =>
            ImmutableArray.Create(
                new CalendarWindow(ScheduleParser.Parse("@hourly", null, JobId.Parse("j")), TimeSpan.FromMinutes(7))
            ),
        [typeof(ImmutableArray<JobInput>)] = () => ImmutableArray.Create(new JobInput("region", InputKind.Text)),
        [typeof(ImmutableArray<OutputCopy>)] = () => ImmutableArray.Create(new OutputCopy(OutputPlace.Log)),
        [typeof(ImmutableArray<RejectedCandidate>)] = () =>
            ImmutableArray.Create(new RejectedCandidate("n1", "it was being drained")),
        [typeof(ImmutableArray<SlotRequest>)] = () =>
            ImmutableArray.Create(
                new SlotRequest(
                    new AttemptId(ExecutionId.Scheduled(JobId.Parse("j"), Story.Noon), "n1", 1),
                    Story.Noon,
                    1
                )
            ),
    };

    public static TheoryData<string> Records =>
        [.. typeof(JobDefinition).Assembly.GetTypes().Where(HasCustomEquals).Select(type => type.Name)];

    [Theory, MemberData(nameof(Records))]
    public void Equals_compares_every_member_by_value(string record)
    {
        var sample = Samples[record];
        var members = sample.GetType().GetProperties().Where(p => p.SetMethod is { IsPublic: true }).ToList();

        Assert.NotEmpty(members);
        Assert.All(members, member =>
        {
            var one = CopyWithChangedMember(sample, member);
            var another = CopyWithChangedMember(sample, member);
            Assert.False(sample.Equals(one), $"{record} forgets {member.Name}.");
            Assert.True(one.Equals(another), $"{record} compares {member.Name} by reference.");
            Assert.Equal(one.GetHashCode(), another.GetHashCode());
        });
    }

    private static bool HasCustomEquals(Type type) =>
        type.GetMethod("<Clone>$") is not null
        && type.GetMethod(
            nameof(Equals),
            BindingFlags.Instance | BindingFlags.Public | BindingFlags.DeclaredOnly,
            [type]
        )
            is { } equals
        && equals.GetCustomAttribute<CompilerGeneratedAttribute>() is null;

    private static object CopyWithChangedMember(object sample, PropertyInfo member)
    {
        var copy = sample.GetType().GetMethod("<Clone>$")!.Invoke(sample, null)!;
        member.SetValue(copy, CreateOtherValue(Nullable.GetUnderlyingType(member.PropertyType) ?? member.PropertyType));
        return copy;
    }

    private static object CreateOtherValue(Type type) =>
        type.IsEnum ? Enum.GetValues(type).Cast<object>().Last() : OtherValues[type]();
}
