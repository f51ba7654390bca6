using System.Runtime.Serialization;
using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.TestKit.Xunit;
using CsCheck;
using Dcron.Actors.Protocol;
using Dcron.Actors.Wire;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Wire;

/// <summary>With a node's real settings, unregistered types are rejected in both directions.</summary>
public sealed class StrictSpec(ITestOutputHelper output) : TestKit(StrictNode.Settings("remote"), "strict", output)
{
    private Akka.Serialization.Serialization Wire => ((ExtendedActorSystem)Sys).Serialization;

    [Fact]
    public void Uses_the_Dcron_serializer_for_every_registered_type() =>
        Assert.All(Samples.All, sample => Assert.IsType<DcronSerializer>(Wire.FindSerializerFor(sample.Value)));

    [Fact]
    public void Round_trips_every_sample_through_Akka_serialization() => Assert.All(Samples.All, sample =>
        {
            var serializer = Wire.FindSerializerFor(sample.Value);
            var manifest = Akka.Serialization.Serialization.ManifestFor(serializer, sample.Value);

            var read = Wire.Deserialize(serializer.ToBinary(sample.Value), serializer.Identifier, manifest);

            Assert.Equal(Shape.Describe(sample.Value), Shape.Describe(read));
        });

    [Fact]
    public void Refuses_to_write_a_type_that_is_not_registered()
    {
        var error = Assert.Throws<SerializationException>(() => Wire.FindSerializerFor(new Intruder("a")));

        Assert.Contains(nameof(Intruder), error.Message);
    }

    [Fact]
    public void Refuses_to_write_an_unregistered_type_through_the_journal_fallback_serializer()
    {
        // The journal and snapshot plugins look up a serializer this way, passing their own default.
        var error = Assert.Throws<SerializationException>(() =>
            Wire.FindSerializerForType(typeof(Intruder), "json").ToBinary(new Intruder("a"))
        );

        Assert.Contains(nameof(Intruder), error.Message);
    }

    [Fact]
    public void Rejects_an_unknown_manifest()
    {
        var error = Assert.Throws<SerializationException>(() => Wire.Deserialize([1, 2, 3], 4707, "zz"));

        Assert.Contains("'zz'", error.Message);
    }

    [Fact]
    public void Rejects_an_unknown_serializer_ID() =>
        Assert.Throws<SerializationException>(() => Wire.Deserialize([1, 2, 3], 4711, "zz"));

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Never_instantiates_a_type_named_in_a_payload(int serializer)
    {
        var name = typeof(Intruder).AssemblyQualifiedName!;
        var payload = Encoding.UTF8.GetBytes($$"""{"$type":"{{name}}","Name":"a"}""");

        var error = Assert.Throws<SerializationException>(() => Wire.Deserialize(payload, serializer, name));

        Assert.Contains(nameof(Intruder), error.Message);
        Assert.Equal(0, Intruder.Created);
        Assert.Throws<SerializationException>(() => Wire.Deserialize(payload, serializer, (string?)null));
    }

    [Fact]
    public void Arbitrary_bytes_either_deserialize_or_fail_with_the_type_name() =>
        Gen.Select(Gen.OneOf([.. WireTable.WireTypes]), Gen.Byte.Array[0, 100])
            .Seeded()
            .Sample(
                (row, bytes) =>
                {
                    try
                    {
                        return Wire.Deserialize(bytes, 4707, row.Manifest).GetType() == row.Type;
                    }
                    catch (SerializationException e)
                    {
                        return e.Message.Contains(row.Type.Name);
                    }
                }
            );

    [Fact]
    public async Task Stays_connected_to_a_peer_that_sends_an_unregistered_type()
    {
        var careless = ActorSystem.Create(
            "careless",
            ConfigurationFactory
                .ParseString(
                    """akka.actor { serializers.dcron = "Dcron.Actors.Wire.DcronSerializer, Dcron.Actors", serialization-bindings { "Dcron.Actors.Protocol.TermEntered, Dcron.Actors" = dcron } }"""
                )
                .WithFallback(StrictNode.Remoting("remote"))
        );
        try
        {
            var to = await careless
                .ActorSelection(TestActor.Path.ToStringWithAddress(StrictNode.AddressOf(Sys)))
                .ResolveOne(TimeSpan.FromSeconds(60));

            to.Tell(new Intruder("by json"));
            to.Tell(new TermEntered(7));

            await ExpectMsgAsync(new TermEntered(7), TimeSpan.FromSeconds(60));
        }
        finally
        {
            await careless.Terminate();
        }
    }

    [Fact]
    public async Task Does_not_send_unregistered_types()
    {
        var peer = ActorSystem.Create("peer", StrictNode.Settings("remote"));
        try
        {
            var to = await peer.ActorSelection(TestActor.Path.ToStringWithAddress(StrictNode.AddressOf(Sys)))
                .ResolveOne(TimeSpan.FromSeconds(60));

            to.Tell(new Intruder("by mistake"));
            to.Tell(new AskOpen(ExecutionId.Parse("backup.20261124T120000Z")));

            await ExpectMsgAsync(
                new AskOpen(
                    ExecutionId.Scheduled(
                        JobId.Parse("backup"),
                        new DateTimeOffset(2026, 11, 24, 12, 0, 0, TimeSpan.Zero)
                    )
                ),
                TimeSpan.FromSeconds(60)
            );
        }
        finally
        {
            await peer.Terminate();
        }
    }
}

/// <summary>An unregistered type that counts the instances that a serializer creates.</summary>
public sealed class Intruder
{
    private static int created;

    public Intruder() => Interlocked.Increment(ref created);

    public Intruder(string name) => Name = name;

    public static int Created => created;

    public string Name { get; set; } = "";
}
