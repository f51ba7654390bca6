using System.Runtime.Serialization;
using CsCheck;
using Dcron.Actors.Protocol;
using Dcron.Actors.Wire;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;
using Dcron.Core.Updates;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Wire;

public sealed class WireTableSpec
{
    public static TheoryData<string> Names => [.. Samples.All.Select(sample => sample.Name)];

    public static TheoryData<Type> MessageBaseTypes =>
        [
            typeof(JobEvent),
            typeof(Order),
            typeof(Report),
            typeof(Update),
            typeof(JobCommand),
            typeof(JobReply),
            typeof(ExecutorMessage),
            typeof(WorkSpec),
            typeof(CalendarCommand),
            typeof(CalendarReply),
        ];

    public static TheoryData<Type, Type> Enums =>
        new()
        {
            { typeof(Outcome), typeof(Actors.Wire.Proto.Outcome) },
            { typeof(Trigger), typeof(Actors.Wire.Proto.Trigger) },
            { typeof(JobChange), typeof(Actors.Wire.Proto.JobChange) },
            { typeof(LedgerPhase), typeof(Actors.Wire.Proto.LedgerPhase) },
            { typeof(AttemptPhase), typeof(Actors.Wire.Proto.AttemptPhase) },
            { typeof(OverlapPolicy), typeof(Actors.Wire.Proto.OverlapPolicy) },
            { typeof(OnLost), typeof(Actors.Wire.Proto.OnLost) },
            { typeof(PlacementPolicy), typeof(Actors.Wire.Proto.Placement) },
            { typeof(CatchUp), typeof(Actors.Wire.Proto.CatchUp) },
            { typeof(OnExcluded), typeof(Actors.Wire.Proto.OnExcluded) },
            { typeof(OutputPlace), typeof(Actors.Wire.Proto.OutputPlace) },
            { typeof(AfterOn), typeof(Actors.Wire.Proto.AfterOn) },
            { typeof(AfterJoin), typeof(Actors.Wire.Proto.AfterJoin) },
        };

    [Theory, MemberData(nameof(Names))]
    public void Round_trips_each_sample(string name)
    {
        var (_, value) = Samples.All.Single(sample => sample.Name == name);
        var row = WireTable.ByType[value.GetType()];

        var read = row.Deserialize(row.Serialize(value));

        Assert.Equal(Shape.Describe(value), Shape.Describe(read));
        Assert.Equal(name.Split('.')[0], row.Manifest);
    }

    [Fact]
    public void Has_a_sample_for_every_registered_message_type() =>
        Assert.Empty(WireTable.WireTypes.Select(row => row.Manifest).Except(Samples.All.Select(sample => sample.Name)));

    [Fact]
    public void Every_manifest_has_two_or_three_letters() =>
        Assert.All(WireTable.WireTypes, row => Assert.Matches("^[a-z]{2,3}$", row.Manifest));

    [Theory, MemberData(nameof(MessageBaseTypes))]
    public void Has_a_sample_for_every_subtype(Type family)
    {
        var sampled = Samples.All.SelectMany(sample => Shape.TypesIn(sample.Value)).ToHashSet();
        var members = family.Assembly.GetTypes().Where(type => type.IsSubclassOf(family) && !type.IsAbstract).ToList();

        Assert.NotEmpty(members);
        Assert.Empty(members.Where(member => !sampled.Contains(member)).Select(member => member.FullName));
    }

    [Theory, MemberData(nameof(Enums))]
    public void Wire_enums_have_the_same_names_and_numbers_as_the_model(Type model, Type wire)
    {
        var written = Enum.GetNames(wire)
            .Where(name => name != "Unspecified")
            .ToDictionary(name => name, name => (int)Enum.Parse(wire, name));
        var meant = Enum.GetNames(model).ToDictionary(name => name, name => (int)Enum.Parse(model, name));

        Assert.Equal(meant, written);
    }

    [Fact]
    public void Rejects_an_unknown_enum_value()
    {
        var update = new UpdateBatch([
            new Update.AttemptFinished(
                default,
                new AttemptId(ExecutionId.Parse("backup.20261124T120000Z"), "node-1", 1),
                (Outcome)99
            ),
        ]);

        var error = Assert.Throws<SerializationException>(() =>
            WireTable.ByType[typeof(UpdateBatch)].Serialize(update)
        );

        Assert.Contains("Outcome 99", error.Message);
    }

    [Fact]
    public void Rejects_an_unknown_event_kind()
    {
        var entry = new Actors.Wire.Proto.PartitionEvents
        {
            Events = { new Actors.Wire.Proto.JobEvent { Job = "backup" } },
        };

        var error = Assert.Throws<SerializationException>(() =>
            WireTable.ByManifest["pe"].Deserialize(Google.Protobuf.MessageExtensions.ToByteArray(entry))
        );

        Assert.Contains("Job event", error.Message);
    }

    [Fact]
    public void Rejects_a_due_time_with_fractional_seconds()
    {
        var query = new AskOpen(
            ExecutionId.Scheduled(JobId.Parse("backup"), DateTimeOffset.UnixEpoch.AddMilliseconds(1))
        );

        var error = Assert.Throws<SerializationException>(() => WireTable.ByType[query.GetType()].Serialize(query));

        Assert.Contains("whole seconds", error.Message);
    }

    [Fact]
    public void Round_trips_every_generated_job_definition()
    {
        var row = WireTable.ByType[typeof(JobDefinition)];
        GenJob
            .Any.Seeded()
            .Sample(
                job => job.Equals((JobDefinition)row.Deserialize(row.Serialize(job))),
                print: job => Shape.Describe(job)
            );
    }
}
