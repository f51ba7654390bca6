using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;

namespace Akka.Persistence.Etcd.Tests.Contracts;

/// <summary>A payload with a custom serializer that identifies it by manifest.</summary>
public sealed record TextPayload(string Text);

public sealed record ActorRefPayload(IActorRef Actor);

/// <summary>A payload whose serialization always fails.</summary>
public sealed record UnserializablePayload;

/// <summary>Appends a marker in each direction, so that a test can verify that a payload was serialized.</summary>
public sealed class PayloadSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    /// <summary>Binds the payloads to this serializer.</summary>
    public static Config Bindings { get; } =
        ConfigurationFactory.ParseString(
            $$"""
            akka.actor {
              serializers.contract = "{{Name(typeof(PayloadSerializer))}}"
              serialization-bindings {
                "{{Name(typeof(TextPayload))}}" = contract
                "{{Name(typeof(ActorRefPayload))}}" = contract
                "{{Name(typeof(UnserializablePayload))}}" = contract
              }
            }
            """
        );

    public override int Identifier => 7_310;

    public override string Manifest(object o) =>
        o switch
        {
            TextPayload => "noted",
            ActorRefPayload => "asked",
            _ => "unstorable",
        };

    public override byte[] ToBinary(object obj) =>
        obj switch
        {
            TextPayload noted => Encoding.UTF8.GetBytes(noted.Text + " out"),
            ActorRefPayload asked => Encoding.UTF8.GetBytes(
                Akka.Serialization.Serialization.SerializedActorPath(asked.Actor)
            ),
            _ => throw new InvalidOperationException("This cannot be stored."),
        };

    public override object FromBinary(byte[] bytes, string manifest) =>
        manifest switch
        {
            "noted" => new TextPayload(Encoding.UTF8.GetString(bytes) + " in"),
            _ => new ActorRefPayload(system.Provider.ResolveActorRef(Encoding.UTF8.GetString(bytes))),
        };

    private static string Name(Type type) => $"{type.FullName}, {type.Assembly.GetName().Name}";
}
